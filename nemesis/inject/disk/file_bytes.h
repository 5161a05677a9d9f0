// Reads and writes bytes anywhere in an open file, repeating short reads and writes. Any thread.

#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace ordeal::nemesis {

std::uint64_t size_of_descriptor(int descriptor);                                    // 0: it has no size
std::string read_bytes(int descriptor, std::uint64_t offset, std::uint64_t length);  // shorter if the file ends before
// These return false if they fail, and leave the reason in errno.
bool write_bytes(int descriptor, std::string_view bytes, std::uint64_t offset);
bool write_zeros(int descriptor, std::uint64_t from, std::uint64_t to);

}  // namespace ordeal::nemesis
