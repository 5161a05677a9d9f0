// The open changes of a store with revisions, grouped by their effect. Finds one that could have made a certain value
// and is not used yet. One thread at a time.

#pragma once

#include <cstdint>
#include <numeric>
#include <vector>

#include "checker/linearizability/revisions/revision_facts.h"

namespace ordeal::checker {

// Finds for each number the largest one up to it that was not taken; 0 is never taken.
class Untaken {
 public:
  explicit Untaken(std::size_t size) : up_to_(size) { std::iota(up_to_.begin(), up_to_.end(), 0U); }
  std::uint32_t last_up_to(std::uint32_t i) {
    while (up_to_[i] != i) i = up_to_[i] = up_to_[up_to_[i]];
    return i;
  }
  void take(std::uint32_t i) { up_to_[i] = i - 1; }

 private:
  std::vector<std::uint32_t> up_to_;
};

class OpenChanges {
 public:
  explicit OpenChanges(const RevisionFacts& facts);  // `facts` must outlive it

  // Takes the last change that was called early enough to make that revision, preferring a put to a cas, which needs a
  // certain value. Returns an index into facts.open; RevisionFacts::nobody: none is left.
  std::uint32_t take(KeyId key, Atom makes, Revision revision);
  // Whether any open change, taken or not, could have made this value, or with `is_other` another one, by then.
  bool anyone(KeyId key, Atom makes, bool is_other, Revision revision) const;

 private:
  const RevisionFacts& facts_;
  std::vector<std::uint32_t> by_effect_;  // those without a claim, sorted by key, value, kind and call
  Untaken taken_;                         // positions in by_effect_, counted from 1
  std::vector<bool> is_removed_;          // for each key: some answered delete may have made a revision
  std::vector<bool> is_claimed_;          // for each key: some open change was answered after the cut
};

}  // namespace ordeal::checker
