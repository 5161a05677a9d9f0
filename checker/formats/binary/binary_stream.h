// Reads binary_format.h one block at a time.  Not thread-safe.
//
// A file that was cut short is read up to its last complete block, and a warning says so. A damaged block is an error,
// and so is one whose checksum holds but whose content is invalid.
//
// Nearly every event takes at most eight bytes and four numbers: shape, slot, key, value. take_events() decodes such
// events from one word without a branch that depends on their content, since nobody can predict which kind comes next.
// Everything else, and every error, goes the plain way (begin_event()); tests check that both ways agree.

#pragma once

#include <array>
#include <cstddef>
#include <exception>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checker/formats/binary/binary_format.h"
#include "checker/formats/binary/binary_numbers.h"
#include "checker/formats/history_stream.h"
#include "checker/formats/piece_reader.h"

namespace ordeal::checker {

class BinaryStream final : public HistoryStream {
 public:
  // `bytes` must outlive the stream and stand at their start. Throws FormatError unless they begin with the magic and a
  // version that this program can read. `may_use_pext`: false avoids that instruction, which not every processor has.
  BinaryStream(ByteSource& bytes, std::string file_name, bool may_use_pext = true, ReadMemory memory = {});

  const std::string& format() const override;
  bool nil_reads_say_nothing() const override { return nil_reads_say_nothing_; }
  std::span<const CompactEvent> next() override;
  std::size_t next_into(std::span<CompactEvent> into) override;
  void rewind() override;
  const Vocabulary& vocabulary() const override { return vocabulary_; }
  Vocabulary& vocabulary() override { return vocabulary_; }
  void rewind_in_full() override { begin_again(true, false); }
  std::optional<Event> next_in_full() override;
  History fetch(const std::function<bool(const CompactEvent&)>& wanted, std::uint64_t last) override;
  std::vector<std::string> warnings() const override;

 private:
  struct Shape {
    EventType type = EventType::invoke;
    bool has_index = false, as_called = false, has_key = false, mismatch = false;
    binary::Form form = binary::Form::nil;
    Verb f = 0;
    std::uint32_t f_name = 0, node = 0, error = 0;
  };
  // The end of a CompactEvent (last_word()) as far as it is known: for a slot the key and the function, for an event
  // also its type and whether it is a mismatch. The highest bit is set in `nothing`.
  using KeyAndVerb = std::uint64_t;
  static constexpr KeyAndVerb nothing = std::uint64_t{1} << 63;
  struct Slot {  // the last event in this slot
    Process process = 0;
    Atom value = {}, second = Atom::absent();
    KeyAndVerb of = nothing;  // until the slot has had an event
    KeyId key() const { return static_cast<KeyId>(of); }
    Verb f() const { return static_cast<Verb>(of >> LastWord::verb_at); }
    void set(KeyId key, Verb f) { of = key | KeyAndVerb{f} << LastWord::verb_at; }
    bool is_used() const { return of != nothing; }
  };
  struct FullSlot {  // the rest of that event, only if full_ is set
    std::uint32_t f_name = 0, node = 0;
    std::int64_t key_name = -1;
    // The value itself, or its number in values_: values may be long, and slots many.
    Value full = {};
    std::int64_t full_number = -1;
  };
  // A shape whose events take_events() can decode. Masks are all ones or all zeros, except where noted.
  struct alignas(64) PlainShape {
    std::uint64_t keys = 0, values = 0;  // whether the event has a number for the key, and one for the value
    std::uint64_t same_value = 0;        // whether it has the same value as the slot's last event
    std::uint64_t second = 0;            // the bits of its second value, unless that is the slot's
    std::uint64_t as_called = 0;         // as_called_part, if key and function are those of the slot's last event
    KeyAndVerb fixed = 0;                // the bits that the shape itself determines
  };
  static constexpr KeyAndVerb as_called_part = nothing | 0xffULL << LastWord::verb_at | 0xffffffff;
  struct Numbered {
    Value value;
    Atom atom;
  };

  HistoryStatistics read_statistics() override;
  void begin_again(bool in_full, bool with_atoms);
  void begin_file();
  bool begin_block();  // false: the end
  bool begin_event();  // decodes the next event into shape_, slot_ and index_; false: the block has no more
  void end_block();
  void fill();
  void take_events();  // as many as it can, to into_
  void take_events_by_pext();
  template <typename Number>
  void take_events_by();
  void begin_call();
  void read_value(const Shape& shape, Slot& slot);
  void set_value(Slot& slot, const Value& value);
  Atom atom_of(std::int64_t number);
  CompactEvent compact_event() const;
  Event full_event();
  bool advance_in_full();  // false: the end

  std::uint64_t varint();
  std::uint64_t long_varint();
  std::uint64_t checked_varint();
  std::uint32_t number_below(std::uint64_t bound, const char* what);
  [[noreturn]] void refuse(const std::string& what) const;

  // In binary_definitions.cc:
  void define();
  void define_slot();
  void define_shape();
  std::string text();
  Value value(int depth);
  Value large_integer();

  std::string file_name_;
  bool use_pext_;
  ReadMemory memory_;
  std::size_t elements_ = 0;  // in the value that is being read
  PieceReader reader_;
  Vocabulary vocabulary_;
  std::vector<CompactEvent> batch_;  // what next() returns
  std::span<CompactEvent> into_;     // where the next events go
  bool nil_reads_say_nothing_ = false, full_ = false, ended_ = false, in_block_ = false;
  // False: values go into the vocabulary only if they are small, since others may be long and many.
  bool with_atoms_ = true;
  std::optional<std::string> cut_;
  std::exception_ptr damage_;  // an error that is thrown once the events before it were handed out

  std::vector<std::string> names_;
  std::vector<KeyAndVerb> key_of_name_;  // the key of each name; `nothing`: it has not been used as one
  std::vector<Numbered> values_;
  std::vector<Shape> shapes_;
  // plain_shapes_: by the number that an event begins with, the shapes that take_events() can decode. lengths_: by the
  // first byte of an event, how to find its length.
  std::array<PlainShape, 128> plain_shapes_;
  std::array<const binary::Lengths*, 256> lengths_;
  std::vector<Slot> slots_;
  std::vector<FullSlot> full_slots_;
  std::uint64_t next_index_ = 0, last_time_ = 0, events_ = 0;

  // What is left of the present block: its records, its times, and (left_) the number of its events.
  const char *at_ = nullptr, *records_end_ = nullptr, *times_ = nullptr, *times_end_ = nullptr;
  std::size_t block_size_ = 0;
  std::uint32_t left_ = 0;
  // The present event:
  const Shape* shape_ = nullptr;
  Slot* slot_ = nullptr;
  FullSlot* full_slot_ = nullptr;  // when full_ is set
  std::uint64_t index_ = 0;
};

}  // namespace ordeal::checker
