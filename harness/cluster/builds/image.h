// Container images: OCI layouts, archives and root directories. Any thread.
//
// skopeo and umoci unpack an image once, into $XDG_CACHE_HOME/ordeal/images/SHA256. Parallel runs wait for the one that
// unpacks, and an entry appears only when it is complete. A root directory is used in place. Neither is ever modified.

#pragma once

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/spec/target/target.h"

namespace ordeal::harness {

// An unpacked image, with the settings of the target applied.
struct Image {
  std::string sha256{};  // identifies its content
  std::filesystem::path root{};
  std::vector<std::string> entrypoint{};  // never empty
  std::vector<std::string> arguments{};   // precede those of the target
  std::map<std::string, std::string> environment{};
  std::string directory = "/";
  int user = 0, group = 0;
  std::set<std::string> volumes{};

  std::string entrypoint_text() const;  // the value of ${binary}
};

// Throws ConfigError if the image is missing or invalid, or if the tools are not installed.
Image load_image(const std::filesystem::path& path, const ImageSpec& spec);

// The image of the target's `upgrade`, if the original version runs from `path`.
Image load_upgrade_image(const std::filesystem::path& path, const Target& target);

}  // namespace ordeal::harness
