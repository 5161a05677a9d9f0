// The terms of a server's log entries, as far as they are known. Its size grows with the number of terms, not of
// entries. Pure; one thread.

#pragma once

#include <algorithm>
#include <cassert>
#include <cstdint>
#include <vector>

#include "checker/raft/raft_event.h"

namespace ordeal::checker {

class TermLog {
 public:
  struct Range {
    std::uint64_t first = 0, last = 0, term = 0;
  };

  EntryId last() const { return ranges_.empty() ? EntryId() : EntryId{ranges_.back().last, ranges_.back().term}; }

  // The entries of one term around `index`. Term 0 means that the entry is missing or unknown.
  Range range_at(std::uint64_t index) const {
    const auto found = std::ranges::lower_bound(ranges_, index, {}, &Range::last);
    return found != ranges_.end() && found->first <= index ? *found : Range();
  }
  std::uint64_t term_at(std::uint64_t index) const { return range_at(index).term; }

  // Any entries between the end of the log and the range stay unknown.
  void append(const Range& range) {
    assert(range.first > last().index && range.first <= range.last);
    if (!ranges_.empty() && ranges_.back().term == range.term) {
      ranges_.back().last = range.last;
    } else {
      ranges_.push_back(range);
    }
  }

  // Returns the known entries that were removed.
  std::vector<Range> truncate(std::uint64_t from) {
    std::vector<Range> removed;
    while (!ranges_.empty() && ranges_.back().last >= from) {
      Range& back = ranges_.back();
      removed.push_back({std::max(back.first, from), back.last, back.term});
      back.last = from - 1;
      if (back.first >= from) ranges_.pop_back();
    }
    return removed;
  }

 private:
  std::vector<Range> ranges_;
};

}  // namespace ordeal::checker
