#include "harness/cluster/adapter/adapter_program.h"

#include <fmt/format.h>

#include <algorithm>

#include <system_error>
#include "harness/record/redaction/printable.h"

namespace ordeal::harness {

AdapterProgram::AdapterProgram(const std::vector<std::string>& command, int errors) try
    : process_(
          {.arguments = command, .input = input_.read_end.get(), .output = output_.write_end.get(), .errors = errors}) {
  input_.read_end.close();
  output_.write_end.close();
} catch (const std::system_error& error) {
  throw AdapterError(
      fmt::format("{}: cannot be started: {}; specify the adapter's executable followed by its arguments",
                  command.front(), error.code().message()));
}

std::string AdapterProgram::end() {
  process_.kill();
  return os::describe_status(process_.wait());
}

std::string last_lines_of(const os::Descriptor& file) {
  constexpr std::uint64_t most = 600;
  std::string text = file.read_at(std::max(file.size(), most) - most, most);
  if (text.empty()) return "";
  while (text.ends_with('\n')) text.pop_back();
  std::string lines;
  for (std::size_t at = 0; at != std::string::npos;) {
    const std::size_t end = text.find('\n', at);
    lines += "\n  | " + printable(std::string_view(text).substr(at, end == std::string::npos ? end : end - at));
    at = end == std::string::npos ? end : end + 1;
  }
  return lines;
}

}  // namespace ordeal::harness
