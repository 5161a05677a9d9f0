#include "checker/transactions/value_numbers.h"

#include <algorithm>
#include <utility>

namespace ordeal::checker {

void ValueNumbers::expect(std::uint32_t object, Atom value) {
  Range& range = ranges_[object];
  ++range.count;
  if (!value.is_integer()) return;
  range.least = std::min(range.least, value.as_integer());
  range.most = std::max(range.most, value.as_integer());
}

void ValueNumbers::settle() {
  std::size_t numbers = 0;
  for (Range& range : ranges_) {
    if (range.least > range.most) continue;
    const std::uint64_t span = static_cast<std::uint64_t>(range.most) - static_cast<std::uint64_t>(range.least);
    range.dense = span < 4 * std::uint64_t{range.count} + 16;
    range.first = numbers;
    if (range.dense) numbers += span + 1;
  }
  dense_.assign(numbers, 0);
}

std::size_t ValueNumbers::find(std::uint32_t object, Atom value) const {
  const std::size_t mask = hashed_.size() - 1;
  std::uint64_t hash = (value.bits() ^ std::uint64_t{object} << 40) * 0x9e3779b97f4a7c15ULL;
  std::size_t at = static_cast<std::size_t>(hash ^ hash >> 32) & mask;
  while (hashed_[at].used && (hashed_[at].value != value.bits() || hashed_[at].object != object)) at = (at + 1) & mask;
  return at;
}

void ValueNumbers::grow() {
  std::vector<Slot> before(std::max<std::size_t>(hashed_.size() * 2, 64));
  std::swap(before, hashed_);
  for (const Slot& slot : before) {
    if (slot.used) hashed_[find(slot.object, Atom::of_bits(slot.value))] = slot;
  }
}

std::uint32_t ValueNumbers::get(std::uint32_t object, Atom value) const {
  if (ranges_[object].holds(value)) return dense_[ranges_[object].place(value)];
  return hashed_.empty() ? 0 : hashed_[find(object, value)].number;
}

std::uint32_t& ValueNumbers::at(std::uint32_t object, Atom value) {
  if (ranges_[object].holds(value)) return dense_[ranges_[object].place(value)];
  if (hashed_.size() < 2 * (used_ + 1)) grow();
  Slot& slot = hashed_[find(object, value)];
  if (!slot.used) {
    slot = {.value = value.bits(), .object = object, .number = 0, .used = true};
    ++used_;
  }
  return slot.number;
}

}  // namespace ordeal::checker
