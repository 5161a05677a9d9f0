// Reads small text files that a person has named. Any thread.

#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::harness {

// Returns the file's text. `what` names its kind in messages: "plan". Throws ConfigError if the file does not exist, is
// a folder, cannot be read, or is far too large for its kind. A file of a run directory is migrated (stored_names.h).
std::string read_input_file(const std::filesystem::path& file, const std::string& what);

bool is_in_run_directory(const std::filesystem::path& file);  // of a run that has started

// Finds the file that a person calls `name`: a path if it contains a slash or ends in .yaml, otherwise NAME.yaml in the
// first folder that has it. If none has it, throws ConfigError with a similar name. `what` names its kind: "target".
std::filesystem::path find_named_file(const std::string& name, const std::vector<std::filesystem::path>& folders,
                                      const std::string& what);

// The names of the YAML files in a folder, without .yaml and sorted; empty if there is no such folder.
std::vector<std::string> yaml_files(const std::filesystem::path& folder);

}  // namespace ordeal::harness
