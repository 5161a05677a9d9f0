// Do the reads of a counter fit the adds to it? For adds that are answered with nothing but ok.  Pure; any thread.
//
// If all adds have the same size, this is exact. Only their number matters then, and as few as possible have taken
// effect at any time: an add takes effect when it returns, or earlier if a read needs it. A read of n
//
//   - needs n adds by the time it returns. If fewer have taken effect, it takes from those already called the ones that
//     return soonest, as they must take effect soonest anyway, and last those whose outcome is unknown;
//   - is too low if more than n had taken effect before it was called. If not, there was a moment between its call and
//     its return with exactly n, since the number grows one by one.
//
//   0 invoke add 1   1 ok add 1   2 invoke read   3 ok read 0      one add had returned at event 2: 0 is too low
//
// If adds differ in size, trying every order would take exponential time. Then three necessary conditions are checked:
// a read lies between what was certain at its call and what was possible at its return; where few adds are in question,
// some subset of them gives the value that it saw; and if nothing is ever subtracted, it sees no less than any read
// that had returned before its call.

#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "checker/evidence.h"

namespace ordeal::checker {

struct CounterAdd {
  OperationPlace place;
  std::int64_t delta = 1;
  bool certain = false;  // it returned ok; else its outcome is unknown. Adds that failed are left out
};

struct CounterRead {
  OperationPlace place;
  std::int64_t value = 0;
  std::int64_t process = 0;
  bool is_superseded = false;  // its process tried to read again later, so this is not its final read
};

struct CounterHistory {
  std::int64_t initial = 0;
  std::vector<CounterAdd> adds;    // in the order of their calls
  std::vector<CounterRead> reads;  // only those that returned ok, in the order of their returns
};

// A read that no linearizable counter can have returned, and why.
struct CounterFault {
  enum class Kind : std::uint8_t {
    below_acknowledged,  // `others`: the adds that had returned before its call; `bound`: their sum
    below_seen,          // `others`: the earlier read that proves `bound`, and the adds since
    above_called,        // `bound`: the sum of all adds that were called before it returned
    no_sum,              // no subset of the adds in question gives its value
    no_order             // no order of the adds and the other reads allows it
  };

  Kind kind = Kind::no_order;
  CounterRead read;
  std::int64_t bound = 0;
  std::vector<OperationPlace> others = {};
};

// All adds are equal and positive: then linearizability_fault() is exact.
bool has_one_size(const CounterHistory& counter);

// The first read, by its return, that no linearizable counter can have given.
std::optional<CounterFault> linearizability_fault(const CounterHistory& counter);

// For an eventually consistent counter: every read must be a sum of adds that had been called, and the last read of
// each process must include all of them if it was called after all adds had ended.
struct LastReads {
  std::size_t judged = 0;
  std::optional<CounterFault> fault;
};
LastReads judge_last_reads(const CounterHistory& counter);

}  // namespace ordeal::checker
