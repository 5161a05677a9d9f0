// Keeps a stored campaign page consistent with the files beside it, which later campaigns delete. Any thread.

#pragma once

#include <filesystem>
#include <string>

namespace ordeal::harness {

// Replaces each relative link to a file that `directory` lacks with the text of the link.
std::string without_dead_links(const std::string& html, const std::filesystem::path& directory);

}  // namespace ordeal::harness
