#include "harness/children/child.h"

#include <cerrno>
#include <system_error>

namespace ordeal::harness {
namespace {

os::Process start_child(const std::vector<std::string>& command, const std::filesystem::path& output) {
  const os::Descriptor file = os::open_file(output, O_WRONLY | O_CREAT | O_APPEND);
  if (!file.is_open()) {
    throw std::system_error(errno, std::generic_category(),
                            "cannot write " + output.string() + " (choose another --store)");
  }
  return os::Process({.arguments = command, .output = file.get(), .errors = file.get(), .dies_with_thread = true});
}

}  // namespace

Child::Child(const std::vector<std::string>& command, const std::filesystem::path& output)
    : Process(start_child(command, output)) {}

}  // namespace ordeal::harness
