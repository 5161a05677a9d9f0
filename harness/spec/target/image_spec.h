// The container images that a target file names. Plain values; any thread.

#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::harness {

// How nodes run from a container image. The image's path takes the place of the target's binary.
struct ImageSpec {
  std::string tag{};                                  // empty: the only image at that path
  std::string program{};                              // replaces the image's entrypoint, unless it is empty
  bool default_arguments = false;                     // the target has no command, so the image's CMD applies
  std::optional<int> user{};                          // nullopt: the image's
  std::optional<std::vector<std::string>> volumes{};  // directories that are stored in ${data}; nullopt: the image's
  std::map<std::string, std::string> mounts{};        // paths on this machine, by their paths in the image
  bool operator==(const ImageSpec&) const = default;
};

// The image of a role or of the test commands.
struct OwnImage {
  std::string path{};
  ImageSpec spec{};
  bool operator==(const OwnImage&) const = default;
};

}  // namespace ordeal::harness
