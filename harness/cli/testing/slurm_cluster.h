// Starts a Slurm cluster for a test: two nodes with two CPUs each, with all daemons on the loopback and all files in
// one folder. The machine's own Slurm is not touched, and no cgroup is needed. It ends with this object. For tests;
// from the main thread only.

#pragma once

#include <arpa/inet.h>
#include <netinet/in.h>
#include <pwd.h>
#include <sys/socket.h>
#include <unistd.h>

#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <list>
#include <optional>
#include <random>
#include <stdexcept>
#include <string>
#include <thread>
#include <tuple>
#include <utility>
#include <vector>

#include "harness/cluster/builds/find_binary.h"
#include "harness/record/testing/ended_program.h"

namespace ordeal::harness {

class SlurmCluster {
 public:
  // The first program that is not installed; nullopt: all are.
  static std::optional<std::string> missing_program() {
    for (const char* program : {"munged", "slurmctld", "slurmd", "sbatch", "squeue", "scancel", "scontrol"}) {
      if (!find_binary(program, "/usr/sbin")) return program;
    }
    return std::nullopt;
  }

  // Sets $SLURM_CONF, by which programs that are started later find this cluster.
  explicit SlurmCluster(std::filesystem::path folder) : folder_(std::move(folder)) {
    for (const char* part : {"state", "spool-n1", "spool-n2"}) std::filesystem::create_directories(folder_ / part);
    std::random_device random;
    std::ofstream key(folder_ / "key", std::ios::binary);
    for (int at = 0; at < 256; ++at) key.put(static_cast<char>(random()));
    key.close();
    std::filesystem::permissions(folder_ / "key", std::filesystem::perms::owner_read);
    std::ofstream(folder_ / "slurm.conf") << settings();
    ::setenv("SLURM_CONF", (folder_ / "slurm.conf").c_str(), 1);
    start({"munged", "--foreground", "--force", "--socket=" + file("munge"), "--key-file=" + file("key"),
           "--pid-file=" + file("munged.pid"), "--seed-file=" + file("seed"), "--log-file=" + file("munged.log")});
    while (!std::filesystem::exists(folder_ / "munge")) pause();
    start({"slurmctld", "-D"});
    for (const char* node : {"n1", "n2"}) start({"slurmd", "-D", "-N", node});
    while (ask({"sinfo", "--noheader", "--states=idle", "--format=%D"}).output != "2\n") pause();
  }
  ~SlurmCluster() {
    ask({"scancel", "--me"});
    for (EndedProgram queue{0, "?"}; queue.exit_code == 0 && !queue.output.empty();) {
      queue = ask({"squeue", "--noheader"});
      std::this_thread::sleep_for(std::chrono::milliseconds(50));
    }
    ::unsetenv("SLURM_CONF");
  }
  SlurmCluster(const SlurmCluster&) = delete;
  SlurmCluster& operator=(const SlurmCluster&) = delete;

  // Runs one of Slurm's commands and returns what it printed.
  EndedProgram ask(std::vector<std::string> words) const {
    words.front() = find_binary(words.front(), "/usr/sbin").value();
    return run_to_its_end(words, folder_ / "answer");
  }

  // Kills all nodes with their jobs, and brings them back.
  void lose_all_nodes() const {
    ask({"scontrol", "update", "nodename=n1,n2", "state=down", "reason=test"});
    ask({"scontrol", "update", "nodename=n1,n2", "state=resume"});
  }

 private:
  // Waits a moment. Throws when a daemon has ended, with what it printed.
  void pause() {
    for (auto& [name, daemon] : daemons_) {
      if (daemon.wait_status()) throw std::runtime_error(name + " ended: " + text_of(folder_ / (name + ".out")));
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
  }

  std::string file(const std::string& name) const { return folder_ / name; }

  void start(std::vector<std::string> words) {
    const std::string name = words.front();
    words.front() = find_binary(name, "/usr/sbin").value();
    daemons_.emplace_back(std::piecewise_construct, std::forward_as_tuple(name),
                          std::forward_as_tuple(words, folder_ / (name + ".out")));
  }

  // Free ports. All sockets stay open until the last is found, so that no port is returned twice.
  static std::vector<int> free_ports(std::size_t count) {
    std::vector<int> ports, sockets;
    while (ports.size() < count) {
      sockaddr_in address{};
      address.sin_family = AF_INET;
      address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
      socklen_t size = sizeof address;
      sockets.push_back(::socket(AF_INET, SOCK_STREAM, 0));
      auto* plain = reinterpret_cast<sockaddr*>(&address);
      if (::bind(sockets.back(), plain, size) != 0 || ::getsockname(sockets.back(), plain, &size) != 0) std::abort();
      ports.push_back(ntohs(address.sin_port));
    }
    for (const int socket : sockets) ::close(socket);
    return ports;
  }

  std::string settings() const {
    const std::vector<int> ports = free_ports(3);
    const std::string user = ::getpwuid(::getuid())->pw_name;
    return "ClusterName=test\nSlurmctldHost=localhost(127.0.0.1)\nSlurmctldPort=" + std::to_string(ports[0]) +
           "\nCommunicationParameters=NoCtldInAddrAny,NoInAddrAny\nAuthType=auth/munge\nAuthInfo=socket=" +
           file("munge") + "\nSlurmUser=" + user + "\nSlurmdUser=" + user + "\nStateSaveLocation=" + file("state") +
           "\nSlurmdSpoolDir=" + file("spool-%n") + "\nSlurmctldPidFile=" + file("slurmctld.pid") +
           "\nSlurmdPidFile=" + file("slurmd-%n.pid") +
           "\nProctrackType=proctrack/linuxproc\nTaskPlugin=task/none\nJobAcctGatherType=jobacct_gather/none\n"
           "MpiDefault=none\nSelectType=select/cons_tres\nSelectTypeParameters=CR_CPU\nReturnToService=2\n"
           "SlurmdParameters=config_overrides\nSchedulerParameters=batch_sched_delay=0,sched_interval=1\n"
           "MaxArraySize=10\nNodeName=n1 CPUs=2 NodeHostname=localhost NodeAddr=127.0.0.1 Port=" +
           std::to_string(ports[1]) +
           "\nNodeName=n2 CPUs=2 NodeHostname=localhost NodeAddr=127.0.0.1 Port=" + std::to_string(ports[2]) +
           "\nPartitionName=all Nodes=n1,n2 Default=YES State=UP\n";
  }

  std::filesystem::path folder_;
  std::list<std::pair<std::string, Child>> daemons_;
};

}  // namespace ordeal::harness
