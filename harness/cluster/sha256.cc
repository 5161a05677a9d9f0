#include "harness/cluster/sha256.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nettle/sha2.h>
#include <nettle/version.h>

#include <array>

#include "os/descriptor.h"

namespace ordeal::harness {

std::string sha256_of_file(const std::filesystem::path& path) {
  const os::Descriptor file = os::open_file(path);
  sha256_ctx hash;
  sha256_init(&hash);
  std::array<char, 65536> block;
  while (const ssize_t size = file.read_some(block)) {
    if (size < 0) return "";
    sha256_update(&hash, static_cast<std::size_t>(size), reinterpret_cast<const std::uint8_t*>(block.data()));
  }
  std::array<std::uint8_t, SHA256_DIGEST_SIZE> digest;
#if NETTLE_VERSION_MAJOR >= 4
  sha256_digest(&hash, digest.data());
#else
  sha256_digest(&hash, digest.size(), digest.data());
#endif
  return fmt::format("{:02x}", fmt::join(digest, ""));
}

}  // namespace ordeal::harness
