// The files that `ordeal init --ci` writes into a user's repository, made from configs/ci. Writes nothing; any
// thread.

#pragma once

#include <filesystem>
#include <map>
#include <string>

namespace ordeal::harness {

struct CiOptions {
  std::string system;            // "github" or "gitlab"
  std::string target;            // from target_for_ci()
  std::string build;             // a shell command; empty: the server needs no build
  std::string source, revision;  // of ordeal's Git repository; empty: CI variables name them, or an archive
};

// How a job names the target. Empty `given`: the only target file in the working directory. Throws ConfigError.
std::string target_for_ci(const std::string& given, const std::filesystem::path& configs);

// The text of each file, by its path below the working directory.
std::map<std::filesystem::path, std::string> ci_files(const CiOptions& options, const std::filesystem::path& configs);

// The new text of ./.gitignore; empty: it lists the store already, or Git tracks files there.
std::string gitignore_with_store();

bool has_ci_files(const std::filesystem::path& repository);

}  // namespace ordeal::harness
