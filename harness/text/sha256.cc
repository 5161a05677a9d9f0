#include "harness/text/sha256.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <openssl/evp.h>
#include <openssl/sha.h>

#include <array>
#include <cstdint>
#include <memory>

#include "os/descriptor.h"

namespace ordeal::harness {

std::string sha256_of_file(const std::filesystem::path& path) {
  const os::Descriptor file = os::open_file(path);
  const std::unique_ptr<EVP_MD_CTX, void (*)(EVP_MD_CTX*)> hash(EVP_MD_CTX_new(), EVP_MD_CTX_free);
  if (!hash || EVP_DigestInit(hash.get(), EVP_sha256()) != 1) return "";
  std::array<char, 65536> block;
  while (const ssize_t size = file.read_some(block)) {
    if (size < 0) return "";
    EVP_DigestUpdate(hash.get(), block.data(), static_cast<std::size_t>(size));
  }
  std::array<std::uint8_t, SHA256_DIGEST_LENGTH> digest;
  EVP_DigestFinal(hash.get(), digest.data(), nullptr);
  return fmt::format("{:02x}", fmt::join(digest, ""));
}

std::string sha256_of_text(const std::string& text) {
  std::array<std::uint8_t, SHA256_DIGEST_LENGTH> digest;
  SHA256(reinterpret_cast<const std::uint8_t*>(text.data()), text.size(), digest.data());
  return fmt::format("{:02x}", fmt::join(digest, ""));
}

}  // namespace ordeal::harness
