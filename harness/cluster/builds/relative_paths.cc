#include "harness/cluster/builds/relative_paths.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>
#include <filesystem>

namespace ordeal::harness {

std::string below_here(const std::string& path) {
  if (path.starts_with("${") || path.starts_with('/')) return path;
  const std::filesystem::path normal = std::filesystem::path(path).lexically_normal();
  return normal == "." ? "${here}" : ("${here}" / normal).native();
}

std::string anchored_search_path(const std::string& list) {
  static const re2::RE2 item(R"(((?:\$\{[^}]*\}|[^:])+))", re2::RE2::Latin1);  // a variable may contain a colon
  std::vector<std::string> paths;
  re2::StringPiece rest(list);
  for (std::string path; re2::RE2::FindAndConsume(&rest, item, &path);) paths.push_back(below_here(path));
  return fmt::to_string(fmt::join(paths, ":"));
}

bool is_search_path_variable(const std::string& name) {
  return re2::RE2::FullMatch(name, "CLASSPATH|ERL_LIBS|LD_LIBRARY_PATH|NODE_PATH|PYTHONPATH|RUBYLIB");
}

std::vector<std::string> with_anchored_paths(std::vector<std::string> command, const IsFile& is_file) {
  std::string flag;  // whose value comes next
  for (std::string& argument : command) {
    const bool is_flag = argument.starts_with('-') || argument.starts_with('+');
    const bool is_erlang_path = !is_flag && (flag == "-pa" || flag == "-pz");  // these take several arguments
    if (is_erlang_path || (!is_flag && re2::RE2::FullMatch(flag, "-cp|-classpath|--class-path|--module-path"))) {
      argument = anchored_search_path(argument);
    } else if (&argument == command.data() ? argument.find('/') != std::string::npos
                                           : argument.find_first_of("./") != std::string::npos && is_file(argument)) {
      argument = below_here(argument);
    }
    if (!is_erlang_path) flag = argument;
  }
  return command;
}

std::string relative_path_hint(const std::vector<std::string>& command, const IsFile& is_file) {
  const std::vector<std::string> anchored = with_anchored_paths(command, is_file);
  const auto [written, meant] = std::ranges::mismatch(command, anchored);
  if (written == command.end()) return "";
  return fmt::format("each node runs in its own directory; for a path beside the target file, replace `{}` with `{}`",
                     *written, *meant);
}

}  // namespace ordeal::harness
