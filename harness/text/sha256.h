// Identifies a program by its content. Any thread.

#pragma once

#include <filesystem>
#include <string>

namespace ordeal::harness {

// In hexadecimal, as sha256sum prints it; empty if the file cannot be read.
std::string sha256_of_file(const std::filesystem::path& path);
std::string sha256_of_text(const std::string& text);

}  // namespace ordeal::harness
