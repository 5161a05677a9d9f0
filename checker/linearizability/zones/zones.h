// Decides by blocks and zones whether a register's history is linearizable, in nearly linear time.  Pure; any thread.
//
// Works for registers and cas-registers if it is certain which write every read saw: each value is written only once,
// or time rules out all other writes of it. Its answers are exact; otherwise it says that it is not applicable, and
// why. zones.cc explains the theorem. Takes about 20 bytes for each operation that writes, and 4 for each state.

#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "checker/linearizability/problem/budget.h"
#include "checker/linearizability/problem/problem.h"

namespace ordeal::checker {

struct ZonesResult {
  enum class Answer : std::uint8_t { linearizable, not_linearizable, not_applicable };

  Answer answer = Answer::not_applicable;
  std::string_view reason = {};                           // for not_applicable
  Budget::Exceeded exceeded = Budget::Exceeded::nothing;  // for not_applicable, if a limit was the reason
  // For not_linearizable: at most eight operations that contradict each other, as ascending indices into
  // problem.operations. (If values are written more than once, others may be needed to tell which write a read saw.)
  std::vector<std::uint32_t> contradiction = {};
  std::size_t bytes = 0;
};

// Judges the events before `cut`: operations called later are left out, those that return later are optional.
ZonesResult judge_by_zones(const Problem& problem, Budget& budget, std::uint32_t cut = PreparedOperation::forever);

// Finds the return that ends the shortest prefix without a linearization, if it stands before `below`. `answer`:
// not_linearizable, and `position` is set; linearizable: there is none before `below`; or not_applicable.
struct FirstFailing {
  ZonesResult::Answer answer = ZonesResult::Answer::not_applicable;
  std::uint32_t position = PreparedOperation::forever;
};
FirstFailing first_failing_by_zones(const Problem& problem, Budget& budget,
                                    std::uint32_t below = PreparedOperation::forever);

}  // namespace ordeal::checker
