// Pairs each event with the call that it completes, as the events come.  Not thread-safe.
//
//   OpenCalls calls(vocabulary);
//   for (const CompactEvent& event : batch) {
//     if (event.type == EventType::invoke) calls.begin(event).note = whatever;
//     else use(calls.complete(event), event);
//   }
//
// For callers that need only the time and value of a call, pair() does the same faster for most events.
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
  // Parts of last_word(). `slow_part` is zero only in the call or ok of a read or write.
  static constexpr std::uint64_t key_and_verb = 0xff'ffff'ffff, type_part = 0xffULL << LastWord::type_at,
                                 ok_part = std::uint64_t{1} << LastWord::type_at, slow_part = 0xff'fefe'0000'0000;
  static_assert(static_cast<unsigned>(EventType::invoke) == 0 && static_cast<unsigned>(EventType::ok) == 1 &&
                verb::read == 0 && verb::write == 1);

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

  // What is passed on for the call or ok of a read or write.
  struct Pair {
    std::uint64_t index = 0, called = 0;  // position of the event, and of its call, which may be the same event
    Atom value = {};                      // the value of the call; for the ok of a read, what it read
    std::uint64_t what = 0;               // the last_word() of the event
    KeyId key() const { return static_cast<KeyId>(what); }
    bool is_write() const { return (what >> LastWord::verb_at & 1) != 0; }
    bool is_ok() const { return (what >> LastWord::type_at & 1) != 0; }
  };
  // Does the work of begin() or complete() for the calls and oks of reads and writes, which are nearly all events. It
  // has no branch that depends on which of them comes, and leaves no note. Calls use(pair) for each event until one is
  // anything else or is_known(key) is false, and returns how many it has used. The event at which it stopped must go to
  // begin() or complete(), which also report all errors.
  template <typename IsKnown, typename Use>
  std::size_t pair(std::span<const CompactEvent> events, const IsKnown& is_known, const Use& use) {
    Entry* entries = entries_.data();
    unsigned shift = shift_;
    std::uint64_t next_index = next_index_, oks = 0;
    const CompactEvent* at = events.data();
    for (const CompactEvent* const end = at + events.size(); at != end; ++at) {
      const Process process = at->process;
      Entry* entry = &entries[place(process, shift)];
      if (entry->call.event.process != process) [[unlikely]] {
        if (process < 0) break;
        entry = &find_elsewhere(process);
        entries = entries_.data();
        shift = shift_;
      }
      CompactEvent& call = entry->call.event;
      Pair pair{.index = at->index, .value = at->value, .what = last_word(*at)};
      const std::uint64_t is_ok = pair.what >> LastWord::type_at & 1, if_ok = std::uint64_t{0} - is_ok;
      // An ok must have the key and function of its call; a call is allowed if the last event of its process was an ok.
      const std::uint64_t differs = (pair.what ^ last_word(call)) & (type_part | (key_and_verb & if_ok));
      const bool is_other = ((pair.what & slow_part) | (differs ^ ok_part)) != 0;
      if (is_other || pair.index < next_index || !is_known(pair.key())) [[unlikely]]
        break;
      next_index = pair.index + 1;
      const auto chosen = [](std::uint64_t mask, std::uint64_t a, std::uint64_t b) { return b ^ ((a ^ b) & mask); };
      pair.called = chosen(if_ok, call.index, pair.index);
      const std::uint64_t if_of_call = if_ok & (std::uint64_t{0} - std::uint64_t{pair.is_write()});
      pair.value = Atom::of_bits(chosen(if_of_call, call.value.bits(), pair.value.bits()));
      // This also overwrites fields when an ok is stored, which does no harm: nobody reads them after an ok, and a read
      // or write has no second value.
      call.index = pair.called;
      call.value = pair.value;
      set_last_word(call, pair.what);
      oks += is_ok;
      use(pair);
    }
    next_index_ = next_index;
    const auto used = static_cast<std::size_t>(at - events.data());
    begun_ += used - oks;
    ended_ += oks;
    return used;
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
  static std::size_t place(Process process, unsigned shift) {
    return static_cast<std::size_t>((static_cast<std::uint64_t>(process) * 0x9e3779b97f4a7c15ULL) >> shift);
  }
  std::size_t place(Process process) const { return place(process, shift_); }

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
