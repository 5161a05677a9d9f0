#include "harness/cluster/hosts/host_connection.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <fstream>
#include <system_error>
#include <utility>

#include "harness/cluster/hosts/agent_script.h"
#include "harness/cluster/nodes/cluster_error.h"

namespace ordeal::harness {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using std::chrono::steady_clock;

constexpr seconds agent_answers_within{60};  // for each answer; if there is no connection, ssh gives up earlier
constexpr seconds undone_within{10};         // after the connection has ended
constexpr seconds sign_of_life{1};           // the agent ends when it hears nothing for much longer (agent_work.cc)

std::vector<std::string> ssh_command(const std::string& host) {
  std::vector<std::string> words = ssh_with_config();
  // Overrides what the user's configuration says about terminals, forwardings and commands: that is meant for people.
  for (const char* option : {"BatchMode=yes", "ConnectTimeout=15", "ServerAliveInterval=5", "ServerAliveCountMax=6",
                             "ClearAllForwardings=yes", "RemoteCommand=none", "RequestTTY=no"}) {
    words.insert(words.end(), {"-o", option});
  }
  words.insert(words.end(), {host, agent_command_line()});
  return words;
}

std::string cure_of(const std::string& said, const std::string& host) {
  const auto says = [&](const char* part) { return said.find(part) != std::string::npos; };
  if (says("Host key verification failed")) return "log in once manually to accept the host key: ssh " + host;
  if (says("Permission denied (")) return "set up key-based login: ssh-copy-id " + host;
  return fmt::format("check that this command works: ssh {} true", host);
}

AdapterProgram start_ssh(const std::string& host, int errors) {
  try {
    return AdapterProgram(ssh_command(host), errors);
  } catch (const AdapterError&) {
    throw ClusterError(
        fmt::format("host {}: cannot run ssh on this machine; install it: sudo apt-get install openssh-client", host));
  }
}

}  // namespace

std::vector<std::string> ssh_with_config() {
  std::vector<std::string> words{"ssh"};
  if (const char* config = std::getenv("ORDEAL_SSH_CONFIG")) words.insert(words.end(), {"-F", config});
  return words;
}

HostConnection::HostConnection(std::string host)
    : host_(std::move(host)),
      errors_(os::memory_file()),
      ssh_(start_ssh(host_, errors_.get())),
      to_agent_(ssh_.release_input()),
      from_agent_(ssh_.release_output()),
      reader_(from_agent_.get()) {}

HostConnection::~HostConnection() {
  end();
  to_agent_.close();
  ssh_.await_end(undone_within);
}

void HostConnection::refuse(const std::string& what) const {
  std::string said = last_lines_of(errors_);
  constexpr std::string_view end_of_line = "\\x0d";  // the carriage return with which ssh ends its lines, escaped
  for (std::size_t at = 0; (at = said.find(end_of_line)) != std::string::npos;) said.erase(at, end_of_line.size());
  throw ClusterError(fmt::format("host {}: {}; {}{}", host_, what, cure_of(said, host_), said));
}

std::string HostConnection::next_line() {
  const std::optional<std::string> line = reader_.next_line(agent_answers_within);
  if (!line) refuse(reader_.closed() ? "the SSH connection failed" : "timed out waiting for a response");
  return *line;
}

void HostConnection::send(const CopiedProgram& program) {
  std::ifstream in(program.file, std::ios::binary);
  std::string block(1 << 20, '\0');
  while (in.read(block.data(), std::ssize(block)), in.gcount() > 0) {
    write_bytes(to_agent_, std::string_view(block.data(), static_cast<std::size_t>(in.gcount())));
  }
}

void HostConnection::install(const std::vector<CopiedProgram>& programs) {
  try {
    while (next_line() != "ordeal host") continue;
    std::string lacking;
    for (const CopiedProgram& program : programs) {
      write_bytes(to_agent_, fmt::format("{} {} {}\n", program.sha256, std::filesystem::file_size(program.file),
                                         program.file.native()));
      std::string line = next_line();
      for (; !line.starts_with("have "); line = next_line()) {
        if (line == "send") send(program);
        if (line.starts_with("lacks ")) lacking += fmt::format("\n  | {}: {}", program.file.native(), line.substr(6));
      }
      if (!program.is_library) programs_.emplace_back(line.substr(5));
    }
    if (!lacking.empty()) {
      throw ClusterError(
          fmt::format("host {}: shared libraries are missing; install the packages that provide them on the host (run "
                      "`dpkg -S LIBRARY` on this machine to find them){}",
                      host_, lacking));
    }
  } catch (const std::system_error&) {
    refuse("the connection was lost");
  }
}

Frame HostConnection::start_agent(const boost::json::object& hello) {
  try {
    write_bytes(to_agent_, "run\n");
    write_frame(to_agent_, {hello});
    const std::optional<Frame> answer = reader_.next(agent_answers_within);
    if (!answer) refuse("the ordeal agent did not start");
    if (answer->has("error")) throw ClusterError(fmt::format("host {}: {}", host_, answer->text("error")));
    return *answer;
  } catch (const std::system_error&) {
    refuse("the connection was lost");
  }
}

void HostConnection::listen(std::function<void(const Frame&)> reported) {
  reported_ = std::move(reported);
  thread_ = std::thread([this] { run(); });
}

void HostConnection::run() {
  try {
    auto ends_at = steady_clock::time_point::max(), next_sign = steady_clock::now();
    while (steady_clock::now() < ends_at) {
      if (const std::optional<Frame> frame = reader_.next(milliseconds(100))) hear(*frame);
      const bool ending = ending_;
      if (reader_.closed() && ending) return;
      if (reader_.closed()) refuse("the connection was lost");
      if (ending) ends_at = std::min(ends_at, steady_clock::now() + undone_within);
      if (ending || steady_clock::now() < next_sign) continue;
      write({{"do", "go-on"}});
      next_sign = steady_clock::now() + sign_of_life;
    }
  } catch (...) {
    give_up(std::current_exception());
  }
}

void HostConnection::hear(const Frame& frame) {
  if (!frame.has("reply")) return reported_(frame);
  std::promise<Frame> promise;
  {
    const std::lock_guard lock(mutex_);
    auto asked = asked_.extract(frame.number("reply"));
    if (asked.empty()) return;
    promise = std::move(asked.mapped());
  }
  if (frame.has("error")) {
    promise.set_exception(
        std::make_exception_ptr(ClusterError(fmt::format("host {}: {}", host_, frame.text("error")))));
  } else {
    promise.set_value(frame);
  }
}

void HostConnection::give_up(const std::exception_ptr& why) {
  const std::lock_guard lock(mutex_);
  failure_ = why;
  for (auto& [number, promise] : asked_) promise.set_exception(why);
  asked_.clear();
}

// Ignores that the connection is lost: the thread of listen() notices it, too, finds the reason, and gives it to
// everybody who waits for an answer.
void HostConnection::write(const boost::json::object& fields) {
  const std::lock_guard lock(writing_);
  try {
    write_frame(to_agent_, {fields});
  } catch (const std::system_error&) {
  }
}

std::future<Frame> HostConnection::ask(boost::json::object question) {
  std::future<Frame> answer;
  {
    const std::lock_guard lock(mutex_);
    if (failure_) std::rethrow_exception(failure_);
    question["ask"] = ++last_;
    answer = asked_[last_].get_future();
  }
  write(question);
  return answer;
}

void HostConnection::end() {
  if (!thread_.joinable()) return;
  ending_ = true;
  write({{"do", "end"}});
  thread_.join();
}

std::exception_ptr HostConnection::failure() const {
  const std::lock_guard lock(mutex_);
  return failure_;
}

}  // namespace ordeal::harness
