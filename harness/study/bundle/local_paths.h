// Recognizes absolute paths that are particular to this machine, and removes them from texts. One thread.
//
// A path is local if it is below a local root: an existing directory such as /home/ann or /tmp/work, or the home or
// working directory. Paths of the operating system, such as /usr/bin/python3, and paths of URLs are not local.

#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <string_view>

namespace ordeal::harness {

// The position of the next slash that can begin an absolute path; npos: there is none.
std::size_t next_path(std::string_view text, std::size_t from);

class LocalPaths {
 public:
  LocalPaths();

  // Makes the path a local root, which scrubbed() replaces with `replacement`.
  void add_root(const std::string& path, const std::string& replacement = "LOCAL");

  // The longest local root with which the text begins; empty: none.
  std::string root_of(std::string_view text) const;

  // Replaces each local root. With `keep_size`, which is for binary files, overwrites it with underscores instead.
  std::string scrubbed(std::string_view text, bool keep_size = false) const;

 private:
  std::map<std::string, std::string, std::greater<>> roots_;  // a path comes before its prefixes
};

}  // namespace ordeal::harness
