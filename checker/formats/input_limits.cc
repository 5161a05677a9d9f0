#include "checker/formats/input_limits.h"

#include <fmt/format.h>

namespace ordeal::checker {

void reject_large_item(std::string_view place, std::string_view item) {
  throw InputTooLarge(
      fmt::format("{}: a {} exceeds the limit of {} MiB; check that this file is a history, and replace large values "
                  "by their hashes",
                  place, item, largest_item / mebibyte));
}

void reject_for_memory(std::string_view place, std::string_view item, ReadMemory memory) {
  throw InputTooLarge(
      fmt::format("{}: reading this {} needs more than the memory limit of {} MiB; raise --memory-limit", place, item,
                  memory.bytes() / mebibyte));
}

void check_expansion(std::string_view file_name, std::uint64_t compressed, std::uint64_t expanded) {
  if (expanded <= free_expansion || expanded / largest_ratio <= compressed) return;
  throw InputTooLarge(
      fmt::format("{}: the data expands to more than {} MiB and {} times its compressed size, which is the limit; if "
                  "it is a history, decompress it first",
                  file_name, free_expansion / mebibyte, largest_ratio));
}

}  // namespace ordeal::checker
