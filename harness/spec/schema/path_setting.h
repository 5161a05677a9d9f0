// Resolves a path that a YAML file contains. Any thread.

#pragma once

#include <string>

#include "harness/spec/schema/reader.h"

namespace ordeal::harness {

// Returns the setting's text. A relative path that does not exist in the working directory, but exists beside the file
// that contains the setting, is returned with that file's directory in front. Values of --set are never changed.
// Prints a warning if a file in the working directory hides a different one beside that file.
std::string file_path_of(const Setting& setting);

// The same for a setting that may also be the name of a bundled file, such as `raftd`. A name is returned unchanged.
std::string name_or_path_of(const Setting& setting);

}  // namespace ordeal::harness
