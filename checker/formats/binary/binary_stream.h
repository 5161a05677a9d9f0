// Reads binary_format.h one block at a time.  Not thread-safe.
//
// A file that was cut short is read up to its last complete block, and a warning says so. A damaged block is an error,
// and so is one whose checksum holds but whose content is invalid.

#pragma once

#include <cstddef>
#include <exception>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checker/formats/binary/binary_format.h"
#include "checker/formats/history_stream.h"
#include "checker/formats/piece_reader.h"

namespace ordeal::checker {

class BinaryStream final : public HistoryStream {
 public:
  // `bytes` must outlive the stream and stand at their start. Throws FormatError unless they begin with the magic and a
  // version that this program can read.
  BinaryStream(ByteSource& bytes, std::string file_name, ReadMemory memory = {});

  const std::string& format() const override;
  bool nil_reads_say_nothing() const override { return nil_reads_say_nothing_; }
  std::span<const CompactEvent> next() override;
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
  struct Slot {  // the last event in this slot
    Process process = 0;
    Atom value = {}, second = Atom::absent();
    KeyId key = no_key;
    Verb f = 0;
    bool is_used = false;
  };
  struct FullSlot {  // the rest of that event, only if full_ is set
    std::uint32_t f_name = 0, node = 0;
    std::int64_t key_name = -1;
    // The value itself, or its number in values_: values may be long, and slots many.
    Value full = {};
    std::int64_t full_number = -1;
  };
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
  void begin_call();
  void read_value(const Shape& shape, Slot& slot);
  void set_value(Slot& slot, const Value& value);
  Atom atom_of(std::int64_t number);
  CompactEvent compact_event() const;
  Event full_event();
  bool advance_in_full();  // false: the end

  std::uint64_t varint();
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
  ReadMemory memory_;
  std::size_t elements_ = 0;  // in the value that is being read
  PieceReader reader_;
  Vocabulary vocabulary_;
  std::vector<CompactEvent> batch_;  // what next() returns
  bool nil_reads_say_nothing_ = false, full_ = false, ended_ = false, in_block_ = false;
  // False: values go into the vocabulary only if they are small, since others may be long and many.
  bool with_atoms_ = true;
  std::optional<std::string> cut_;
  std::exception_ptr damage_;  // an error that is thrown once the events before it were handed out

  std::vector<std::string> names_;
  std::vector<KeyId> key_of_name_;  // the key of each name; no_key: it has not been used as one
  std::vector<Numbered> values_;
  std::vector<Shape> shapes_;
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
