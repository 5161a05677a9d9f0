// CRC-32C (Castagnoli, reflected polynomial 0x82f63b78), by the processor's instruction if it has one.  Pure.

#pragma once

#include <cstdint>
#include <string_view>

namespace ordeal::checker {

// The checksum of `bytes` appended to what `before` is the checksum of; 0 for nothing.
std::uint32_t crc32c(std::uint32_t before, std::string_view bytes);

// The same from a table, for processors without the instruction.
std::uint32_t crc32c_by_table(std::uint32_t before, std::string_view bytes);

}  // namespace ordeal::checker
