#include "harness/cluster/adapter/adapter_dialogue.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include "harness/record/redaction/printable.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

constexpr auto introduced_within = 10s;
constexpr auto reads_within = 5s;

}  // namespace

AdapterDialogue::AdapterDialogue(const std::vector<std::string>& command)
    : errors_(os::memory_file()),
      program_(command, errors_.get()),
      input_(program_.release_input()),
      output_(program_.release_output()) {
  ::fcntl(input_.get(), F_SETFL, O_NONBLOCK);
  write(greeting());
  const auto line = read(Clock::now() + introduced_within);
  if (!line) {
    throw BrokenPromise(
        fmt::format("handshake timed out after {} s{}", introduced_within.count(), last_lines_of(errors_)));
  }
  auto parsed = parse_abilities(*line);
  if (const auto* wrong = std::get_if<std::string>(&parsed)) {
    throw BrokenPromise(fmt::format("invalid handshake: {}: {}", *wrong, printable(*line, 200)));
  }
  abilities_ = std::get<AdapterAbilities>(std::move(parsed));
}

void AdapterDialogue::ended() {
  const bool by_itself = program_.await_end(1000ms);
  throw BrokenPromise(fmt::format("the adapter exited ({}){}",
                                  by_itself ? program_.end() : "standard output was closed", last_lines_of(errors_)));
}

void AdapterDialogue::write(std::string_view lines) {
  while (!lines.empty()) {
    if (!os::await_ready(input_.get(), POLLOUT, Clock::now() + reads_within)) {
      throw BrokenPromise(fmt::format("the adapter did not read its standard input for {} s", reads_within.count()));
    }
    const ssize_t size = ::write(input_.get(), lines.data(), lines.size());
    if (size < 0 && errno == EPIPE) ended();
    if (size > 0) lines.remove_prefix(static_cast<std::size_t>(size));
  }
}

std::optional<std::string> AdapterDialogue::read(Time until) {
  while (true) {
    const std::size_t end = received_.find('\n');
    if (end != std::string::npos) {
      std::string line = received_.substr(0, end);
      received_.erase(0, end + 1);
      return line;
    }
    if (!os::await_ready(output_.get(), POLLIN, until)) return std::nullopt;
    char bytes[65536];
    const ssize_t size = ::read(output_.get(), bytes, sizeof bytes);
    if (size == 0) ended();
    if (size > 0) received_.append(bytes, static_cast<std::size_t>(size));
  }
}

std::optional<AdapterResponse> AdapterDialogue::answer(Time until) {
  const auto line = read(until);
  if (!line) return std::nullopt;
  auto parsed = parse_answer(*line);
  if (const auto* wrong = std::get_if<std::string>(&parsed)) {
    throw BrokenPromise(fmt::format("malformed response ({}): {}", *wrong, printable(*line, 200)));
  }
  return std::get<AdapterResponse>(std::move(parsed));
}

bool AdapterDialogue::ends_within(std::chrono::milliseconds within) {
  input_.close();
  return program_.await_end(within);
}

}  // namespace ordeal::harness
