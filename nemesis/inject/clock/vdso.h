// Finds the clock functions that a vDSO exports, the library that the kernel maps into every program. Pure; any thread.

#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

namespace ordeal::nemesis {

struct VdsoSymbol {
  std::string name;          // "__vdso_clock_gettime"
  std::size_t value_at = 0;  // offset of the symbol's value (8 bytes) in the image
  std::uint64_t value = 0;   // an address, relative to the start of the image
};

// All functions that `image` exports, a vDSO as it lies in memory. Throws std::runtime_error if it is not a 64-bit one,
// or cannot be understood.
std::vector<VdsoSymbol> vdso_symbols(std::span<const std::byte> image);

}  // namespace ordeal::nemesis
