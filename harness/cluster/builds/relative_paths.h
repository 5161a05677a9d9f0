// Finds the relative paths in a node's command. Nodes run in their own directories, so a path beside the target file
// must begin with ${here}. Pure; any thread.

#pragma once

#include <functional>
#include <string>
#include <vector>

namespace ordeal::harness {

using IsFile = std::function<bool(const std::string& path)>;

std::string below_here(const std::string& path);

// A bare argument such as "server" stays, even if a file has that name.
std::vector<std::string> with_anchored_paths(std::vector<std::string> command, const IsFile& is_file);

}  // namespace ordeal::harness
