// The connection to one host of a run: an ssh process here, and ordeal's agent there. It has two phases:
//
//   before the sandbox   the constructor starts ssh; install() copies the programs; start_agent() sends the first
//                        message. The process has a single thread, and keeps it that way
//   in the sandbox       listen() starts a thread that passes on the agent's events, and any thread may call ask().
//                        Both use the descriptors that the sandbox has inherited
//
// When the connection ends, the agent undoes everything and ends. Only the harness' processes outside and inside the
// sandbox keep the connection open, so however they end, the host is cleaned up.

#pragma once

#include <atomic>
#include <cstdint>
#include <exception>
#include <filesystem>
#include <functional>
#include <future>
#include <map>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "harness/cluster/adapter/adapter_program.h"
#include "harness/cluster/hosts/frames.h"

namespace ordeal::harness {

struct CopiedProgram {
  std::filesystem::path file;
  std::string sha256;
  bool is_library = false;  // libraries precede the programs
};

// The beginning of every ssh command: the program, and the file that $ORDEAL_SSH_CONFIG names.
std::vector<std::string> ssh_with_config();

class HostConnection {
 public:
  // `host`: a name for ssh, which follows the user's configuration, or the file that $ORDEAL_SSH_CONFIG names. Throws
  // ClusterError when ssh is not installed.
  explicit HostConnection(std::string host);
  ~HostConnection();  // waits a while for the agent to undo what it did
  HostConnection(const HostConnection&) = delete;
  HostConnection& operator=(const HostConnection&) = delete;

  // Copies the programs that the host lacks. The first program is ordeal itself, the last the target's. Throws
  // ClusterError with the host, the reason and the cure.
  void install(const std::vector<CopiedProgram>& programs);
  // Returns the agent's response to `hello`, or throws likewise. The agent exits unless listen() follows within 30 s.
  Frame start_agent(const boost::json::object& hello);

  const std::string& host() const { return host_; }
  const std::vector<std::filesystem::path>& programs() const { return programs_; }  // where they lie on the host

  // Calls `reported` for each event of the agent until end(), on a thread of its own. An exception from it ends the
  // connection.
  void listen(std::function<void(const Frame&)> reported);
  // The future gets the agent's answer, or a ClusterError when the agent failed or is gone.
  std::future<Frame> ask(boost::json::object question);
  // Asks the agent to end, and waits for the thread of listen().
  void end();
  std::exception_ptr failure() const;  // why the thread of listen() gave up; nullptr: it did not

 private:
  [[noreturn]] void refuse(const std::string& what) const;
  std::string next_line();
  void send(const CopiedProgram& program);
  void run();
  void hear(const Frame& frame);
  void write(const boost::json::object& fields);
  void give_up(const std::exception_ptr& why);

  const std::string host_;
  os::Descriptor errors_;  // what ssh and the agent write to standard error
  AdapterProgram ssh_;
  os::Descriptor to_agent_, from_agent_;
  FrameReader reader_;
  std::vector<std::filesystem::path> programs_;

  std::function<void(const Frame&)> reported_;
  std::atomic<bool> ending_ = false;
  std::mutex writing_;
  mutable std::mutex mutex_;  // guards what follows
  std::map<std::int64_t, std::promise<Frame>> asked_;
  std::int64_t last_ = 0;
  std::exception_ptr failure_;
  std::thread thread_;
};

}  // namespace ordeal::harness
