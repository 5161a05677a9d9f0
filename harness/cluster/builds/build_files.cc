#include "harness/cluster/builds/build_files.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <sstream>
#include <string>

#include "harness/spec/schema/config_error.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

bool is_interpreter(const fs::path& program) {
  static const re2::RE2 names(
      R"((python|pypy|java|node|nodejs|deno|bun|ruby|perl|php|lua|luajit|dotnet|mono|elixir|escript|bb|sh|bash|dash|env)[\d.]*)");
  return re2::RE2::FullMatch(program.filename().string(), names);
}

// Skips hidden files and Python's cache, which change while the code stays the same.
void add_build_files(const fs::path& path, std::vector<fs::path>& files) {
  std::error_code ignored;
  if (fs::is_regular_file(path, ignored)) return files.push_back(path);
  std::vector<fs::path> entries(fs::directory_iterator(path, ignored), {});
  std::ranges::sort(entries);
  for (const fs::path& entry : entries) {
    const std::string name = entry.filename();
    const bool may_loop = fs::is_symlink(entry, ignored) && fs::is_directory(entry, ignored);
    if (!name.starts_with('.') && name != "__pycache__" && !may_loop) add_build_files(entry, files);
  }
}

// Relative paths are left out, since they refer to a node's directory.
std::vector<fs::path> absolute_paths_in(const std::string& list) {
  std::vector<fs::path> paths;
  std::istringstream text(list);
  for (std::string path; std::getline(text, path, ':');) {
    if (path.starts_with('/')) paths.emplace_back(path.ends_with("/*") ? path.substr(0, path.size() - 1) : path);
  }
  return paths;
}

// The code that an interpreter's argument names, given the argument before it.
std::vector<fs::path> code_named_by(const std::string& flag, const std::string& argument, const Target& target) {
  if (flag == "-cp" || flag == "-classpath" || flag == "--class-path") return absolute_paths_in(argument);
  std::vector<fs::path> paths;
  if (flag == "-m" && target.environment.contains("PYTHONPATH")) {
    const std::string package = argument.substr(0, argument.find('.'));
    for (const fs::path& root : absolute_paths_in(target.environment.at("PYTHONPATH")))
      paths.insert(paths.end(), {root / package, root / (package + ".py")});
    return paths;
  }
  const fs::path file = fs::path(target.directory) / argument;
  std::error_code ignored;
  if (file.is_absolute() && !is_interpreter(file) && fs::is_regular_file(file, ignored)) paths.push_back(file);
  return paths;
}

// The first node's command, with the script of `sh -c` split at spaces.
std::vector<std::string> flattened_command(const Target& target) {
  std::vector<std::string> arguments;
  for (std::string argument : target.command) {
    re2::RE2::GlobalReplace(&argument, R"(\$\{id\})", "1");
    const char separator = !arguments.empty() && arguments.back() == "-c" ? ' ' : '\0';
    std::istringstream text(argument);
    for (std::string part; std::getline(text, part, separator);) arguments.push_back(part);
  }
  return arguments;
}

}  // namespace

std::vector<fs::path> build_files(const Target& target, const fs::path& binary) {
  std::vector<fs::path> files;
  if (!target.build.empty()) {
    add_build_files(target.build, files);
    if (!files.empty()) return files;
    throw ConfigError(
        fmt::format("target {}: build: found no file at {}; specify the server's code, such as ${{here}}/src",
                    target.name, target.build));
  }
  const std::vector<std::string> command = flattened_command(target);
  for (std::size_t i = 1; i < command.size() && files.empty() && is_interpreter(binary); ++i) {
    for (const fs::path& path : code_named_by(command[i - 1], command[i], target)) add_build_files(path, files);
  }
  return files.empty() ? std::vector{binary} : files;
}

bool is_only_launcher(const Target& target, const fs::path& binary) {
  static const re2::RE2 others("erl|iex|mix|rebar3|clojure|clj|lein|mvn|gradle|sbt|scala|kotlin|cargo|go|npm|npx|uv");
  return target.build.empty() && !target.image &&
         (is_interpreter(binary) || re2::RE2::FullMatch(binary.filename().string(), others)) &&
         build_files(target, binary) == std::vector{binary};
}

}  // namespace ordeal::harness
