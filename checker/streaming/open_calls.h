// Pairs each event with the call that it completes, as the events come.  Not thread-safe.
//
//   OpenCalls calls(vocabulary);
//   for (const CompactEvent& event : batch) {
//     if (event.type == EventType::invoke) calls.begin(event).note = whatever;
//     else use(calls.complete(event), event);
//   }
//
// The rules are those of pair_operations (checker/history.h), with which the tests compare it: both throw
// MalformedHistory at the same events. The memory grows with the number of calls that are open at once, not with the
// history. An idle process is forgotten when its place is needed, and one that ended as info takes a single bit. A few
// processes need no memory outside of the object itself.

#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "checker/compact_event.h"
#include "checker/history.h"
#include "checker/streaming/retired_processes.h"

namespace ordeal::checker {

class OpenCalls {
 public:
  struct Call {
    CompactEvent event;      // the call; after complete() its type is that of the completion
    std::uint64_t note = 0;  // for the caller
  };

  // `vocabulary` is used in error messages, and must outlive this object.
  explicit OpenCalls(const Vocabulary& vocabulary) : vocabulary_(vocabulary) {}
  OpenCalls(const OpenCalls&) = delete;  // entries_ may point into the object itself
  OpenCalls& operator=(const OpenCalls&) = delete;

  // `event` must be an invoke. The result is valid until the next event.
  Call& begin(const CompactEvent& event) {
    Entry& entry = find(event);
    if (!entry.is_idle()) [[unlikely]]
      refuse_call(entry, event);
    entry.call.event = event;
    entry.call.note = 0;
    ++begun_;
    return entry.call;
  }

  // `event` must not be an invoke. Returns the call that it completes, valid until the next event.
  Call& complete(const CompactEvent& event) {
    Entry& entry = find(event);
    CompactEvent& call = entry.call.event;
    if (!entry.is_open() || call.f != event.f || call.key != event.key) [[unlikely]] {
      refuse_completion(entry, event);
    }
    ++ended_;
    if (event.type == EventType::info) [[unlikely]]
      return retire(entry);
    call.type = event.type;
    return entry.call;
  }

  std::size_t begun() const { return begun_; }  // the number of calls so far
  std::size_t open() const { return begun_ - ended_; }
  // The open calls, in their order; valid until the next event.
  std::vector<Call*> open_calls();
  // Calls visit(call, is_open) for places() calls in any order; all open ones are among them.
  template <typename Visit>
  void visit(const Visit& visit) const {
    for (const Entry& entry : entries_) visit(entry.call.event, entry.is_open());
  }
  std::size_t places() const { return entries_.size(); }
  std::size_t bytes() const { return entries_.size() * sizeof(Entry) + retired_.bytes(); }

 private:
  // Takes one cache line. The call's process stays there after the call has been completed.
  struct alignas(64) Entry {
    Call call = {.event = {.process = nobody, .type = EventType::info}};
    bool is_open() const { return call.event.type == EventType::invoke; }
    bool is_idle() const { return call.event.type == EventType::ok || call.event.type == EventType::fail; }
    // Or empty: that is found only by a negative process number.
    bool is_retired() const { return call.event.type == EventType::info; }
    bool is_empty() const { return call.event.process == nobody; }
  };
  static constexpr Process nobody = -1;
  Entry& find(const CompactEvent& event) {
    if (event.index < next_index_) [[unlikely]]
      refuse_index(event);
    next_index_ = event.index + 1;
    Entry& entry = entries_[place(event.process)];
    if (entry.call.event.process == event.process) [[likely]]
      return entry;
    if (event.process < 0) refuse_process(event);
    return find_elsewhere(event.process);
  }
  // Fibonacci hashing, which also spreads numbers with a common stride well.
  std::size_t place(Process process) const {
    return static_cast<std::size_t>((static_cast<std::uint64_t>(process) * 0x9e3779b97f4a7c15ULL) >> shift_);
  }

  std::size_t behind(std::size_t place) const { return (place + 1) & (entries_.size() - 1); }
  std::size_t free_place(Process process) const;
  Entry& find_elsewhere(Process process);
  Call& retire(Entry& entry);
  void remove(const Entry& entry);
  void make_room();
  [[noreturn]] void refuse_index(const CompactEvent& event) const;
  [[noreturn]] static void refuse_process(const CompactEvent& event);
  [[noreturn]] void refuse_call(const Entry& entry, const CompactEvent& event) const;
  [[noreturn]] void refuse_completion(const Entry& entry, const CompactEvent& event) const;

  static constexpr unsigned few_bits = 5;
  const Vocabulary& vocabulary_;
  std::array<Entry, std::size_t{1} << few_bits> few_;
  std::vector<Entry> many_;
  std::span<Entry> entries_ = few_;  // or many_; the size is a power of two, and at most half is used; linear probing
  unsigned shift_ = 64 - few_bits;
  std::size_t used_ = 0;  // places that are not empty
  std::size_t begun_ = 0, ended_ = 0;
  std::uint64_t next_index_ = 0;  // the lowest index that the next event may have
  RetiredProcesses retired_;
  Call last_retired_;
};

}  // namespace ordeal::checker
