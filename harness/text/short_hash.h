// A name for a text that is equal in every version and on every machine. Pure; any thread.

#pragma once

#include <fmt/format.h>

#include <boost/crc.hpp>
#include <string>
#include <string_view>

namespace ordeal::harness {

// Eight hexadecimal digits.
inline std::string short_hash(std::string_view text) {
  boost::crc_32_type hash;
  hash.process_bytes(text.data(), text.size());
  return fmt::format("{:08x}", hash.checksum());
}

}  // namespace ordeal::harness
