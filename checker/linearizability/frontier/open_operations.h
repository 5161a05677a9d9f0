// Tracks which operations are open while a walk goes along the events of an outline: gives each required operation a
// slot, and keeps the rows of the outline up to date.  One thread.
//
// A call always gets the lowest free slot. So which operations are open after a number of events, and in which slots,
// depends only on these events, however often the walk went back and forth.

#pragma once

#include <bit>
#include <cstdint>

#include "checker/linearizability/frontier/outline.h"

namespace ordeal::checker {

class OpenOperations {
 public:
  using Mask = std::uint64_t;  // one bit for each slot
  static constexpr std::uint32_t most = 64;

  struct Pending {
    std::uint32_t returned;
    std::uint32_t slot;
  };

  // The outline must have been rewound. This object changes it.
  explicit OpenOperations(Outline& outline) : outline_(outline) {}

  const Outline& outline() const { return outline_; }
  const Outline::Row& row(StateId state) const { return outline_.rows[state]; }
  const Outline::Step& in(std::uint32_t slot) const { return *occupants_[slot]; }
  Mask writes() const { return writes_; }
  Mask cas() const { return cas_; }
  Mask observers() const { return observers_; }    // open operations that never change the state
  Mask forbidders() const { return forbidders_; }  // open operations that only need the state to be another one

  bool none() const { return pending_count_ == 0; }
  bool full() const { return pending_count_ == most; }
  Pending next_return() const { return pending_[pending_count_ - 1]; }

  // For a call of an optional operation, or while a slot is free. Returns the slot; 0 for an optional operation, which
  // needs none.
  std::uint32_t call(const Outline::Step& step);
  // Handles the next return.
  void pass_return();
  // Undo the latest return or the latest call.
  void take_return_back(const Outline::Step& step, std::uint32_t slot);
  void take_call_back(const Outline::Step& step, std::uint32_t slot);

 private:
  void place(const Outline::Step& step, std::uint32_t slot);
  void forget(std::uint32_t slot);

  Outline& outline_;
  Mask open_ = 0, writes_ = 0, cas_ = 0, observers_ = 0, forbidders_ = 0;
  std::uint32_t pending_count_ = 0;
  Pending pending_[most];  // those that will return latest come first
  const Outline::Step* occupants_[most];
};

}  // namespace ordeal::checker
