// Finds the relative paths in a node's command. Nodes run in their own directories, so a path beside the target file
// must begin with ${here}. Pure; any thread.

#pragma once

#include <functional>
#include <string>
#include <vector>

namespace ordeal::harness {

using IsFile = std::function<bool(const std::string& path)>;

std::string below_here(const std::string& path);

// "lib/*:/opt/x.jar" becomes "${here}/lib/*:/opt/x.jar".
std::string anchored_search_path(const std::string& list);
bool is_search_path_variable(const std::string& name);  // such as CLASSPATH

// Anchors the program, the files, and the search paths of Java and Erlang. Any other directory may be meant for the
// node's own data, and stays. So does a bare argument such as "server", even if a file has that name.
std::vector<std::string> with_anchored_paths(std::vector<std::string> command, const IsFile& is_file);

// Explains the first argument that lacks its ${here}; empty: there is none.
std::string relative_path_hint(const std::vector<std::string>& command, const IsFile& is_file);

}  // namespace ordeal::harness
