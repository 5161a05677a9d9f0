#include "harness/cluster/builds/relative_paths.h"

#include <filesystem>

namespace ordeal::harness {

std::string below_here(const std::string& path) {
  if (path.starts_with("${")) return path;
  return "${here}" / std::filesystem::path(path).lexically_normal();
}

std::vector<std::string> with_anchored_paths(std::vector<std::string> command, const IsFile& is_file) {
  for (std::string& argument : command) {
    const bool is_path = &argument == command.data()
                             ? argument.find('/') != std::string::npos
                             : argument.find_first_of("./") != std::string::npos && is_file(argument);
    if (is_path) argument = below_here(argument);
  }
  return command;
}

}  // namespace ordeal::harness
