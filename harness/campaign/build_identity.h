// What a stored result belongs to: the target file, the build, and the content of every file that the nodes read or
// executed. A record has a line for each, with a name that does not depend on the place of the checkout:
//
//   5e0c...  the target file
//   91ab...  ${here}/server.py
//   77d2...  ${PATH}/python3
//
// One thread, in a process that has no other.

#pragma once

#include <filesystem>
#include <map>
#include <string>

#include "harness/record/directory/run_directory.h"
#include "harness/record/directory/test.h"

namespace ordeal::harness {

inline constexpr const char* identity_extension = ".identity";

class BuildIdentity {
 public:
  explicit BuildIdentity(const Test& test);

  std::string declared_hash() const;  // of what is known without a run
  // Appends what the record lacks. Call it before the run's result is stored.
  void add_run(const RunDirectory& run, const std::filesystem::path& record);
  std::string first_change_since(const std::filesystem::path& record) const;  // its name; empty: nothing has changed

 private:
  std::string portable_name(const std::filesystem::path& file) const;
  std::filesystem::path local_file(const std::string& name) const;

  std::map<std::string, std::string> declared_;           // hashes by name
  std::map<std::string, std::filesystem::path> anchors_;  // by the variable that stands for them
  bool has_image_;
  std::map<std::string, std::filesystem::file_time_type> recorded_;  // by path
};

// The records BUILD.SHARD.identity of one build must agree. Returns a name that has two hashes; empty: none.
std::string conflict_among_identities(const std::filesystem::path& directory);

}  // namespace ordeal::harness
