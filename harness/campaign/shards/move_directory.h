// Copies and moves run folders and their logs. What is neither file, folder nor link is not copied, such as the socket
// of a node. Any thread.

#pragma once

#include <filesystem>

namespace ordeal::harness {

void copy_directory(const std::filesystem::path& from, const std::filesystem::path& to);

// Works between disks, too. `to` must not exist yet.
void move_directory(const std::filesystem::path& from, const std::filesystem::path& to);

}  // namespace ordeal::harness
