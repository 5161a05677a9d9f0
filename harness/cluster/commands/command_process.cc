#include "harness/cluster/commands/command_process.h"

#include <fmt/format.h>

#include <csignal>
#include <system_error>

#include <thread>
#include "harness/cluster/nodes/launch.h"
#include "harness/cluster/nodes/process_table.h"
#include "harness/record/events/crash_report.h"
#include "harness/record/events/reason_for_end.h"
#include "harness/record/redaction/printable.h"

namespace ordeal::harness {

CommandProcess::CommandProcess(CommandSite& site, const TestCommand& command, int number, std::uint64_t seed)
    : site_(site), state_{command.name, command.kind, CommandEvent::State::started, number} {
  os::Command line = site.command_line(command, number, seed);
  mark_ = line.environment[std::string(node_mark)] = fmt::format("{}/{}", line.directory, number);
  line.output = line.errors = output_.write_end.get();
  ::fcntl(output_.read_end.get(), F_SETFL, O_NONBLOCK);
  if (!simulator::guest::is_active) {  // the simulator reports the opened files itself
    listener_.emplace(
        nemesis::CallListener::Handlers{.observe = [](pid_t, const seccomp_data&) {},
                                        .before_open = std::bind_front(&CommandSite::before_open, &site)});
  }
  const os::Descriptor socket(listener_ ? listener_->release_socket() : -1);
  if (line.arguments.size() > 1 && line.arguments[0].ends_with("sh") &&
      os::open_file(line.arguments[1]).read_at(0, 4096).find("\r\n") != std::string::npos) {
    state_.state = CommandEvent::State::not_started;
    state_.status = printable(line.arguments[1]) + " has Windows line endings, which a shell misreads";
    return;
  }
  try {
    process_.emplace(launch(line, site.sandbox(), socket.get()));
  } catch (const std::system_error& error) {
    state_.state = CommandEvent::State::not_started;
    const bool lacks_interpreter =
        os::open_file(line.arguments.front()).read_at(0, 2) == "#!" && error.code().value() == ENOENT;
    state_.status =
        printable(error.what()) +
        (lacks_interpreter ? "; the interpreter in its first line is missing, or the file has Windows line endings"
                           : "");
  }
  output_.write_end.close();
}

bool CommandProcess::poll() {
  copy_output();
  if (process_ && os::has_ended(process_->pid())) end(CommandEvent::State::exited);
  return process_.has_value();
}

void CommandProcess::end(CommandEvent::State as) {
  constexpr std::size_t recorded_lines = 20;
  constexpr int reads_of_largest_pipe = 16;
  if (!process_) return;
  state_.state = os::has_ended(process_->pid()) ? CommandEvent::State::exited : as;
  if (state_.state != CommandEvent::State::exited) ::kill(-process_->pid(), SIGKILL);
  state_.status = os::describe_status(process_->wait());
  process_.reset();
  if (state_.state != CommandEvent::State::exited) kill_children();
  for (int reads = 0; reads < reads_of_largest_pipe && copy_output();) ++reads;
  if (!line_.empty()) site_.log(take_line());
  if (state_.status.code() != 0 || failed_tests_.has_failed_thread())
    state_.failed_tests = failed_tests_.descriptions();
  if (is_verifier(state_.kind) && state_.state == CommandEvent::State::exited && failed_tests_.ran_nothing()) {
    state_.state = CommandEvent::State::not_started;
    state_.status = "all of its tests were skipped or deselected";
  }
  if (state_.has_succeeded()) return;
  const NodeExit exit{.node = {}, .status = state_.status, .last_lines = {last_lines_.begin(), last_lines_.end()}};
  while (last_lines_.size() > recorded_lines) last_lines_.pop_front();
  state_.last_lines.assign(last_lines_.begin(), last_lines_.end());
  // A long stack trace has pushed its cause out of the last lines.
  if (is_crash_exit(exit.status, exit.last_lines) && !is_crash_exit(exit.status, state_.last_lines))
    state_.last_lines = crash_report(exit).excerpt;
}

std::vector<pid_t> CommandProcess::children(const std::vector<os::TaskStat>& table) const {
  std::vector<pid_t> all;
  for (const pid_t orphan : daemons_of(mark_, table))
    std::ranges::copy(live_processes_of(orphan, table), std::back_inserter(all));
  return all;
}

// A child may fork while it is being killed.
void CommandProcess::kill_children() {
  for (int rounds = 0; rounds < 1000; ++rounds) {
    const std::vector<pid_t> left = children(read_process_table());
    if (left.empty()) return;
    for (const pid_t child : left) ::kill(child, SIGKILL);
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
}

// False: there was none.
bool CommandProcess::copy_output() {
  std::array<char, 64 << 10> block{};
  const ssize_t size = output_.read_end.read_some(block);
  if (size <= 0) return false;
  std::string lines;
  for (const char byte : std::span(block).first(static_cast<std::size_t>(size))) {
    if (byte == '\n') {
      lines += take_line();
    } else if (line_.size() < block.size()) {
      line_ += byte;
    }
  }
  site_.log(lines);
  return true;
}

std::string CommandProcess::take_line() {
  constexpr std::size_t kept_lines = 1000, longest_line = 4000;
  if (line_.ends_with('\r')) line_.pop_back();
  if (!line_.empty()) failed_tests_.observe(last_lines_.emplace_back(printable(line_)));
  if (last_lines_.size() > kept_lines) last_lines_.pop_front();
  return fmt::format("{} #{} | {}\n", state_.name, state_.number, printable(std::exchange(line_, {}), longest_line));
}

}  // namespace ordeal::harness
