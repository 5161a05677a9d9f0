// How a process ended. A plain value; any thread.

#pragma once

#include <fmt/format.h>

#include <optional>
#include <string>

namespace ordeal::os {

class ExitStatus {
 public:
  // From the stored form: "signal 9" or "exit status 1". Other text, such as "never started", is neither of them.
  ExitStatus(std::string text);                                         // NOLINT(*-explicit-*)
  ExitStatus(const char* text = "") : ExitStatus(std::string(text)) {}  // NOLINT(*-explicit-*)

  const std::string& text() const { return text_; }
  std::optional<int> code() const { return code_; }
  std::optional<int> signal() const { return signal_; }
  // A wrapper script reports signal n of its child as exit status 128 + n.
  bool means_signal(int number) const { return signal_ == number || code_ == 128 + number; }
  bool came_from_outside() const;  // by SIGHUP, SIGINT, SIGKILL or SIGTERM
  bool operator==(const ExitStatus&) const = default;

 private:
  std::string text_;
  std::optional<int> code_, signal_;
};

}  // namespace ordeal::os

template <>
struct fmt::formatter<ordeal::os::ExitStatus> : fmt::formatter<std::string> {
  auto format(const ordeal::os::ExitStatus& status, format_context& context) const {
    return formatter<std::string>::format(status.text(), context);
  }
};
