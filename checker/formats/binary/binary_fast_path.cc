// The fast path of BinaryStream, for events of binary_format.h that fit into one word. Nearly all do.
//
// The high bits of the word tell its numbers apart: the last byte of each number has none. The first number is the
// shape, the second the slot; the shape tells whether a key and a value follow. All of that is computed with masks,
// without a branch that depends on the event. The slowest dependency is finding where the next event begins, so two
// short look-ups determine that first, and everything else overlaps with the next event.

#include <algorithm>
#include <cstddef>

#include "checker/formats/binary/binary_numbers.h"
#include "checker/formats/binary/binary_stream.h"

namespace ordeal::checker {

using binary::up_to;

// Stops before the first event that does not fit, that is damaged, or that is the nemesis'.
template <typename Number>
[[gnu::always_inline]] inline void BinaryStream::take_events_by() {
  // The data bits of all bytes but the first, which is the shape.
  constexpr std::uint64_t digits = in_each_byte(0x7f) - 0x7f;
  const char *at = at_, *const records_end = records_end_;
  const PlainShape* const shapes = plain_shapes_.data();
  const binary::Lengths* const* const lengths = lengths_.data();
  Slot* const slots = slots_.data();
  const std::size_t slot_count = slots_.size(), name_count = key_of_name_.size();
  const KeyAndVerb* const key_of_name = key_of_name_.data();
  CompactEvent* out = into_.data();
  std::uint64_t index = next_index_;
  const auto most = static_cast<std::uint32_t>(std::min<std::size_t>(left_, into_.size()));
  const std::uint64_t end = index + most;
  for (; index != end; ++index) {
    const std::uint64_t word = word_at(at);
    const std::uint64_t length = Number::length(word, *lengths[static_cast<unsigned char>(*at)]);
    const char* const next = at + length;
    if (length == 0 || next > records_end) [[unlikely]]
      break;
    const PlainShape& shape = shapes[word & 0x7f];
    // The masks of the shape are all ones (-1) or zero. Adding -1 and masking clears the lowest set bit, so this
    // removes the end of the key's number if the event has one.
    const std::uint64_t slot_ends = ~word & binary::ends_behind_first;
    const std::uint64_t key_ends = slot_ends & (slot_ends + shape.keys);
    const std::uint64_t value_ends = key_ends & (key_ends + shape.values);
    const std::uint64_t slot_mask = up_to(slot_ends) & digits, key_mask = up_to(key_ends) & digits,
                        value_mask = up_to(value_ends) & digits;
    const std::uint64_t slot_number = Number::of(word, slot_mask), name = Number::of(word, key_mask ^ slot_mask);
    if (slot_number >= slot_count || name >= name_count) [[unlikely]]
      break;
    Slot& slot = slots[slot_number];
    const KeyAndVerb of = (key_of_name[name] & shape.keys) | (slot.of & shape.as_called) | shape.fixed;
    const Process process = slot.process;
    if ((of & nothing) != 0 || process == nemesis_process) [[unlikely]]
      break;
    at = next;

    const Atom number = Atom::integer(binary::unzigzag(Number::of(word, value_mask ^ key_mask)));
    // These are computed from registers instead of reading back what was stored: loading a word that was just stored in
    // two pieces would stall the processor.
    const Atom value = Atom::of_bits((number.bits() & shape.values) | (slot.value.bits() & shape.same_value));
    const Atom second = Atom::of_bits((slot.second.bits() & shape.same_value) | shape.second);
    slot.value = value;
    slot.second = second;
    slot.of = of;
    out->index = index;
    out->process = process;
    out->value = value;
    out->second = second;
    set_last_word(*out, of);
    ++out;
  }
  const auto taken = static_cast<std::uint32_t>(index - next_index_);
  at_ = at;
  next_index_ = index;
  events_ += taken;
  left_ -= taken;
  into_ = into_.subspan(taken);
}

#if defined(__x86_64__)
__attribute__((target("bmi,bmi2"))) void BinaryStream::take_events_by_pext() {
  take_events_by<binary::NumberByPext>();
}

void BinaryStream::take_events() {
  use_pext_ ? take_events_by_pext() : take_events_by<binary::NumberByShifts>();
}
#else
void BinaryStream::take_events() {
  take_events_by<binary::NumberByShifts>();
}
#endif

}  // namespace ordeal::checker
