// Real raftd processes on loopback, for tests only. One thread, except where noted.

#pragma once

#include <sys/types.h>

#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "target-raftd/daemon/testing/loopback_socket.h"
#include "target-raftd/storage/testing/folder.h"

namespace raftd::daemon {

struct Reply {
  unsigned status = 0;  // 0: no answer
  std::string body;

  // A member of the JSON body as text: strings without quotes; empty if it is absent.
  std::string operator[](std::string_view name) const;
};

std::string summary(const Reply& error);  // status, code and whether it is definite: "503 no_leader true"

using Headers = std::map<std::string, std::string>;

// One request over a connection of its own. Any thread.
Reply http(int port, const std::string& method, const std::string& target, const std::string& body = "",
           const Headers& headers = {});
Reply get(int port, const std::string& key);
Reply put(int port, const std::string& key, const std::string& value, const Headers& headers = {});

// Repeats a write until it succeeds, because the cluster may be electing a leader. Returns the last reply.
Reply put_until_done(int port, const std::string& key, const std::string& value, const Headers& headers = {});

// Sends bytes as they are, and reads until the other side closes (or until a time that only a hang reaches).
std::string send_raw(int port, const std::string& bytes);

// Reads an endless answer line by line.
class LineReader {
 public:
  LineReader(int port, const std::string& target);
  std::string line() { return up_to("\n"); }  // the next one; waits for it. Empty: the server has closed

 private:
  std::string up_to(std::string_view end);  // takes all text up to the next `end`, and returns it without `end`

  LoopbackSocket socket_;
  std::string unread_;
};

int free_port();

// Polls until the condition holds; false after a time that only a hang reaches.
bool eventually(const std::function<bool()>& condition);

// Limits that the kernel sets for a process.
struct ProcessLimits {
  std::optional<std::size_t> file_size = {};    // writes beyond it fail, like those to a full disk
  std::optional<std::size_t> descriptors = {};  // open at once
};

// A running program; its standard error goes to a file.
class Process {
 public:
  Process(const std::vector<std::string>& arguments, std::filesystem::path log, ProcessLimits limits = {});
  ~Process();  // SIGKILL
  Process(const Process&) = delete;
  Process& operator=(const Process&) = delete;

  void signal(int number);
  int wait();  // waits for its end; returns the exit code, or 128 + signal
  std::string log() const;
  std::string last_line() const;

 private:
  pid_t pid_ = 0;
  std::optional<int> ended_;
  std::filesystem::path log_;
};

class TestCluster {
 public:
  explicit TestCluster(int size, std::vector<std::string> more_flags = {});

  std::vector<std::string> command(int id) const;
  void start(int id, ProcessLimits limits = {}, const std::vector<std::string>& more_flags = {});
  void add(int id);   // prepares a server that will join: its ports, and --join among its flags
  int start_all();    // returns leader()
  int restart_all();  // kills all before it starts any; returns leader()
  void kill(int id);  // sends SIGKILL, and waits for the end

  Process& process(int id) { return *processes_.at(id); }
  int port(int id) const { return client_ports_.at(id); }
  std::string peer_address(int id) const;
  int peer_port(int id) const { return peer_ports_.at(id); }
  std::filesystem::path data(int id) const { return folder_.path() / std::to_string(id); }

  // Waits until one server leads and all running voters follow it. Returns its id.
  int leader();
  int follower();  // any server that does not lead
  std::string status(int id, std::string_view name) const;

 private:
  int size_;                // the number of servers at the start
  storage::Folder folder_;  // outlives the processes
  std::vector<std::string> more_flags_;
  std::map<int, int> peer_ports_;
  std::map<int, int> client_ports_;
  std::map<int, std::unique_ptr<Process>> processes_;
};

}  // namespace raftd::daemon
