#include "checker/formats/binary/binary_stream.h"

#include <fmt/format.h>

#include <cstring>
#include <utility>

#include "checker/formats/binary/crc32c.h"

namespace ordeal::checker {

using binary::Form;

namespace {

std::uint32_t u32_at(const char* at) {
  std::uint32_t number = 0;
  std::memcpy(&number, at, sizeof number);
  return number;
}

constexpr std::size_t batch_size = 512;  // such a batch fits into the first-level cache, with the data that checks it

}  // namespace

BinaryStream::BinaryStream(ByteSource& bytes, std::string file_name, ReadMemory memory)
    : file_name_(std::move(file_name)), memory_(memory), reader_(bytes) {
  begin_file();
}

const std::string& BinaryStream::format() const {
  static const std::string name = "binary";
  return name;
}

void BinaryStream::refuse(const std::string& what) const {
  throw FormatError(fmt::format("{}: in the block at byte {}: {}; recreate the file from its source", file_name_,
                                reader_.offset(), what));
}

void BinaryStream::begin_file() {
  while (reader_.available().size() < binary::file_header_size && reader_.more()) {
  }
  const std::string_view head = reader_.available();
  const std::size_t version_at = binary::magic.size() - 1;
  if (head.size() > version_at && head[version_at] != binary::magic[version_at]) {
    throw FormatError(fmt::format("{}: byte {}: found version {} of the binary format; expected version 1", file_name_,
                                  version_at, static_cast<unsigned>(static_cast<unsigned char>(head[version_at]))));
  }
  if (head.substr(0, binary::magic.size()) != binary::magic.substr(0, head.size())) {
    throw FormatError(fmt::format("{}: byte 0: expected the magic number of a binary history", file_name_));
  }
  names_.assign(1, "");
  key_of_name_.assign(1, no_key);
  values_.clear();
  shapes_.clear();
  slots_.clear();
  full_slots_.clear();
  next_index_ = last_time_ = events_ = 0;
  left_ = 0;
  block_size_ = 0;
  in_block_ = false;
  damage_ = nullptr;
  ended_ = head.size() < binary::file_header_size;
  if (ended_) {
    cut_ = fmt::format("{}: the file is truncated at byte {}, before its first event", file_name_, head.size());
    return;
  }
  nil_reads_say_nothing_ = (head[binary::magic.size()] & 1) != 0;
  reader_.consume(binary::file_header_size);
}

void BinaryStream::rewind() {
  begin_again(false, true);
}

void BinaryStream::begin_again(bool in_full, bool with_atoms) {
  full_ = in_full;
  with_atoms_ = with_atoms;
  reader_.rewind();
  begin_file();
}

bool BinaryStream::begin_block() {
  if (ended_) return false;
  std::size_t size = binary::block_header_size;
  bool has_header = false;
  while (!has_header || reader_.available().size() < size) {
    if (reader_.available().size() >= binary::block_header_size) {
      const char* header = reader_.available().data();
      size = binary::block_header_size + u32_at(header) + u32_at(header + 4);
      has_header = true;
      if (reader_.available().size() >= size) break;
    }
    if (reader_.available().size() >= largest_item) reject_large_item(file_name_, "block");
    if (reader_.more()) continue;
    ended_ = true;
    cut_ = fmt::format(
        "{}: the file is truncated at byte {}, in the block that begins at byte {}; events read before the cut: {}",
        file_name_, reader_.offset() + reader_.available().size(), reader_.offset(), events_);
    return false;
  }
  const std::string_view block = reader_.available().substr(0, size);
  const std::uint32_t checksum = crc32c(crc32c(0, block.substr(0, 12)), block.substr(binary::block_header_size));
  if (checksum != u32_at(block.data() + 12)) refuse("checksum mismatch, the file is damaged");
  at_ = block.data() + binary::block_header_size;
  times_ = records_end_ = at_ + u32_at(block.data());
  times_end_ = block.data() + size;
  left_ = u32_at(block.data() + 8);
  block_size_ = size;
  if (size > binary::block_header_size || left_ > 0) {
    if (left_ > size) refuse("the header declares more events than bytes");
    return true;
  }
  ended_ = true;
  reader_.consume(size);
  if (!reader_.available().empty() || reader_.more()) refuse("unexpected data after the end marker");
  return false;
}

void BinaryStream::end_block() {
  if (at_ != records_end_) refuse("the size of the records does not match the header");
  if (full_ && times_ != times_end_) refuse("the size of the timestamps does not match the header");
  reader_.consume(block_size_);
}

// The padding behind the buffer makes it safe to read past the end of a block.
inline std::uint64_t BinaryStream::varint() {
  std::uint64_t number = 0;
  for (unsigned shift = 0; shift < 70; shift += 7) {
    const auto byte = static_cast<unsigned char>(*at_++);
    number |= std::uint64_t{byte & 0x7fU} << shift;
    if (byte < 0x80) return number;
  }
  refuse("a varint is longer than ten bytes");
}

// For numbers within values and definitions: a record may hold more of them than the padding allows to read ahead.
std::uint64_t BinaryStream::checked_varint() {
  if (at_ >= records_end_) refuse("a record extends past the end of the records");
  return varint();
}

std::uint32_t BinaryStream::number_below(std::uint64_t bound, const char* what) {
  const std::uint64_t number = checked_varint();
  if (number >= bound) refuse(fmt::format("{} {} is not defined", what, number));
  return static_cast<std::uint32_t>(number);
}

inline Atom BinaryStream::atom_of(std::int64_t number) {
  if (number >= Atom::smallest_integer && number <= Atom::largest_integer) return Atom::integer(number);
  return vocabulary_.atom(number);
}

void BinaryStream::set_value(Slot& slot, const Value& value) {
  if (!with_atoms_) return;
  const List* pair = slot.f == verb::cas ? value.get_if<List>() : nullptr;
  if (pair != nullptr && pair->size() == 2) {
    slot.value = vocabulary_.atom((*pair)[0]);
    slot.second = vocabulary_.atom((*pair)[1]);
  } else if (slot.process != nemesis_process) {
    slot.value = vocabulary_.atom(value);
  }
}

inline void BinaryStream::read_value(const Shape& shape, Slot& slot) {
  if (shape.form == Form::same) return;
  slot.second = Atom::absent();
  if (full_) full_slot_->full_number = -1;
  switch (shape.form) {
    case Form::nil:
    case Form::same:
      slot.value = Atom();
      if (full_) full_slot_->full = Nil();
      return;
    case Form::integer: {
      const std::int64_t number = binary::unzigzag(varint());
      slot.value = atom_of(number);
      if (full_) full_slot_->full = number;
      return;
    }
    case Form::pair: {
      const std::int64_t first = binary::unzigzag(varint()), second = binary::unzigzag(varint());
      if (full_ || slot.f != verb::cas) {
        const Value list = List{first, second};
        if (slot.f != verb::cas) set_value(slot, list);
        if (full_) full_slot_->full = list;
      }
      if (slot.f == verb::cas) {
        slot.value = atom_of(first);
        slot.second = atom_of(second);
      }
      return;
    }
    case Form::numbered: {
      const std::uint32_t number = number_below(values_.size(), "value");
      slot.value = values_[number].atom;
      if (full_) full_slot_->full_number = number;
      return;
    }
    case Form::inline_value: {
      Value read = value(0);
      set_value(slot, read);
      if (full_) full_slot_->full = std::move(read);
    }
  }
}

// For an event that itself says its function, node and key, instead of taking them from the slot's last event.
void BinaryStream::begin_call() {
  KeyId key = no_key;
  std::int64_t key_name = -1;
  if (shape_->has_key) {
    const std::uint32_t name = number_below(names_.size(), "name");
    if (key_of_name_[name] == no_key) key_of_name_[name] = vocabulary_.key(names_[name]);
    key = key_of_name_[name];
    key_name = name;
  }
  slot_->key = key;
  slot_->f = shape_->f;
  slot_->is_used = true;
  if (!full_) return;
  full_slot_->f_name = shape_->f_name;
  full_slot_->node = shape_->node;
  full_slot_->key_name = key_name;
}

bool BinaryStream::begin_event() {
  if (left_ == 0) {
    while (at_ < records_end_) {  // definitions after the last event
      if (varint() != 0) refuse("more events than the header declares");
      define();
    }
    return false;
  }
  std::uint64_t number = varint();
  for (; number == 0; number = varint()) {
    if (at_ >= records_end_) refuse("fewer events than the header declares");
    define();
  }
  if (number > shapes_.size()) refuse(fmt::format("shape {} is not defined", number - 1));
  shape_ = &shapes_[number - 1];
  const std::uint64_t slot = varint();
  if (slot >= slots_.size()) refuse(fmt::format("slot {} is not defined", slot));
  slot_ = &slots_[slot];
  index_ = next_index_;
  if (shape_->has_index) index_ += static_cast<std::uint64_t>(binary::unzigzag(varint()));
  if (full_) full_slot_ = &full_slots_[slot];
  if (!shape_->as_called) {
    begin_call();
  } else if (!slot_->is_used) {
    refuse(fmt::format("an event refers to the previous event of slot {}, but the slot is empty", slot));
  }
  read_value(*shape_, *slot_);
  if (at_ > records_end_) refuse("a record extends past the end of the records");
  next_index_ = index_ + 1;
  --left_;
  ++events_;
  return true;
}

inline CompactEvent BinaryStream::compact_event() const {
  return {.index = index_,
          .process = slot_->process,
          .value = slot_->value,
          .second = slot_->second,
          .key = slot_->key,
          .f = slot_->f,
          .type = shape_->type,
          .mismatch = shape_->mismatch};
}

Event BinaryStream::full_event() {
  const FullSlot& slot = *full_slot_;
  return {.index = index_,
          .time = std::chrono::nanoseconds(static_cast<std::int64_t>(last_time_)),
          .process = slot_->process,
          .type = shape_->type,
          .f = names_[slot.f_name],
          .key = slot.key_name < 0 ? std::nullopt : std::optional(names_[static_cast<std::size_t>(slot.key_name)]),
          .value = slot.full_number < 0 ? slot.full : values_[static_cast<std::size_t>(slot.full_number)].value,
          .node = names_[slot.node],
          .error = names_[shape_->error]};
}

// Damage is reported only after all events before it have been handed out.
std::span<const CompactEvent> BinaryStream::next() {
  if (damage_) std::rethrow_exception(damage_);
  batch_.clear();
  try {
    while (batch_.empty() && (in_block_ || begin_block())) fill();
  } catch (...) {
    if (batch_.empty()) throw;
    damage_ = std::current_exception();
  }
  return batch_;
}

// Decodes until the batch is full or the block ends.
void BinaryStream::fill() {
  in_block_ = true;
  while (in_block_ && batch_.size() < batch_size) {
    in_block_ = begin_event();
    if (!in_block_) {
      end_block();
    } else if (slot_->process != nemesis_process) {
      batch_.push_back(compact_event());
    }
  }
}

bool BinaryStream::advance_in_full() {
  while (in_block_ || begin_block()) {
    in_block_ = begin_event();
    if (!in_block_) {
      end_block();
      continue;
    }
    if (times_ >= times_end_) refuse("fewer timestamps than events");
    std::swap(at_, times_);
    last_time_ += static_cast<std::uint64_t>(binary::unzigzag(varint()));
    std::swap(at_, times_);
    return true;
  }
  return false;
}

std::optional<Event> BinaryStream::next_in_full() {
  return advance_in_full() ? std::optional(full_event()) : std::nullopt;
}

History BinaryStream::fetch(const std::function<bool(const CompactEvent&)>& wanted, std::uint64_t last) {
  History out;
  begin_again(true, true);
  while (advance_in_full() && index_ <= last) {
    if (slot_->process != nemesis_process && wanted(compact_event())) out.push_back(full_event());
  }
  rewind();
  return out;
}

HistoryStatistics BinaryStream::read_statistics() {
  HistoryStatistics counted;
  rewind_in_full();
  while (advance_in_full()) {
    if (slot_->process == nemesis_process) {
      counted.observe(full_event());
    } else {
      counted.observe(compact_event(), vocabulary_, std::chrono::nanoseconds(last_time_), names_[shape_->error]);
    }
  }
  rewind();
  return counted;
}

std::vector<std::string> BinaryStream::warnings() const {
  if (cut_) return {*cut_};
  return {};
}

}  // namespace ordeal::checker
