#include "harness/cluster/clients/key_mapping.h"

#include <fmt/format.h>

#include <cstdint>
#include <mutex>
#include <unordered_map>

#include "harness/spec/schema/units.h"

namespace ordeal::harness {
namespace {

// Percent-encoding with `z` for the percent sign. Capitals are encoded, too, since a target may ignore case.
std::string alphanumeric_key(const std::string& key) {
  std::string result;
  for (const char c : key) {
    const bool is_plain = (c >= '0' && c <= '9') || (c >= 'a' && c < 'z');
    result += is_plain ? std::string(1, c) : fmt::format("z{:02x}", static_cast<unsigned char>(c));
  }
  return result;
}

// A hash that fits 32 bits would collide, and so make a correct target look broken. All clients of a run are in one
// process, so they can share a table instead.
std::string integer_key(const std::string& key) {
  constexpr std::uint64_t first_assigned = 1'000'000'000;
  const auto number = parse_decimal<std::uint64_t>(key);
  if (number && *number < first_assigned && std::to_string(*number) == key) return key;
  static std::mutex mutex;
  static std::unordered_map<std::string, std::uint64_t> assigned;
  const std::lock_guard lock(mutex);
  return std::to_string(assigned.try_emplace(key, first_assigned + assigned.size()).first->second);
}

}  // namespace

std::string mapped_key(const std::string& key, KeyFormat format) {
  if (format == KeyFormat::any) return key;
  return format == KeyFormat::integer ? integer_key(key) : alphanumeric_key(key);
}

}  // namespace ordeal::harness
