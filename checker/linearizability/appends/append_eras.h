// Building blocks of append_order.h: operations grouped by value, eras, and blocks. Only the files that implement this
// order include it.

#pragma once

#include <algorithm>
#include <cstdint>
#include <limits>
#include <memory_resource>
#include <span>
#include <vector>

#include "checker/linearizability/appends/append_values.h"
#include "checker/linearizability/problem/compact_problem.h"

namespace ordeal::checker {

// When an operation was called and returned. 64 bits leave room for a time before all events and one after them.
struct Span {
  static constexpr std::int64_t before_all = -1;
  static constexpr std::int64_t never = std::numeric_limits<std::int64_t>::max();

  std::int64_t called = before_all;
  std::int64_t returned = never;
};

// Operations that carry a value (appends, or puts), grouped by that value, each group in the order of the calls.
class ByValue {
 public:
  explicit ByValue(std::pmr::memory_resource* memory)
      : values_(memory), entries_(memory), operations_(memory), begins_(memory) {}

  void reserve(std::size_t operations) { entries_.reserve(operations); }
  void add(Atom value, Span span) { entries_.push_back({values_.id_of(value), span}); }
  void group();  // must be called after the last add()

  std::uint32_t values() const { return static_cast<std::uint32_t>(values_.states()); }
  Atom value(std::uint32_t number) const { return values_[number]; }
  std::span<const Atom> atoms() const { return values_.atoms(); }
  std::uint32_t size() const { return static_cast<std::uint32_t>(operations_.size()); }
  const Span& operator[](std::uint32_t operation) const { return operations_[operation].span; }
  std::uint32_t value_of(std::uint32_t operation) const { return operations_[operation].value; }
  // The first operation with this value ...
  std::uint32_t begin_of(std::uint32_t number) const { return begins_[number]; }
  std::uint32_t end_of(std::uint32_t number) const { return begins_[number + 1]; }  // ... and the end of its group
  std::uint32_t called_before(std::uint32_t number, std::int64_t time) const;  // the end of those called before `time`
  // Within a part of one group: the end of the first operations, which all returned before `time`.
  std::uint32_t returned_before(std::uint32_t from, std::uint32_t end, std::int64_t time) const;
  // Of the operations with the same value: the last return up to this one, and the first return from this one on.
  std::int64_t last_return_until(std::uint32_t operation) const { return operations_[operation].last_return_until; }
  std::int64_t first_return_from(std::uint32_t operation) const { return operations_[operation].first_return_from; }

 private:
  struct Entry {
    std::uint32_t value = 0;
    Span span;
  };
  struct Grouped {
    Span span;
    std::int64_t last_return_until = Span::before_all;
    std::int64_t first_return_from = Span::never;
    std::uint32_t value = 0;
  };
  AtomMachine values_;
  std::pmr::vector<Entry> entries_;
  std::pmr::vector<Grouped> operations_;
  std::pmr::vector<std::uint32_t> begins_;
};

struct AppendRead {
  Atom value = {};
  std::size_t length = 0;
  Span span;
};

// Summarises the reads that see an era up to a certain piece, and no further.
struct AppendStage {
  std::int64_t last_call = Span::before_all;
  std::int64_t first_return = Span::never;

  void add(const Span& read) {
    last_call = std::max(last_call, read.called);
    first_return = std::min(first_return, read.returned);
  }
};

// A block as the theorem sees it: its first return (f) and its last call (s).
struct Zone {
  std::int64_t first_return = Span::never;
  std::int64_t last_call = Span::before_all;

  // Appends the next part of the block. False: it returned before something earlier in the block was called.
  bool follows(const AppendStage& next) {
    if (next.first_return < last_call) return false;
    first_return = std::min(first_return, next.first_return);
    last_call = std::max(last_call, next.last_call);
    return true;
  }
};

// Whether the blocks can be ordered in real time, by the theorem of append_order.h. Reorders them.
bool can_be_ordered(std::span<Zone> zones);

struct Era {
  Era(Span put, Atom value, std::pmr::memory_resource* memory)
      : source(put), source_value(value), reads(memory), pieces(memory) {}

  static constexpr std::uint32_t unknown = UINT32_MAX;

  struct Piece {
    std::uint32_t appended = 0;         // number of its value
    std::uint32_t operation = unknown;  // index of the append that it came from
    AppendStage after = {};             // the reads that end with it
  };

  Span source;        // when the put ran; for the initial value before everything
  Atom source_value;  // the value that it put
  std::pmr::vector<AppendRead> reads;
  AppendStage begin = {};  // the reads that saw nothing appended to it
  std::pmr::vector<Piece> pieces;
};

}  // namespace ordeal::checker
