// Makes the evidence of a violation, in a form that convinces a person.  Pure; any thread.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "checker/linearizability/problem/problem.h"
#include "checker/linearizability/search/search.h"
#include "checker/linearizability/witness/shrink.h"
#include "checker/verdict.h"

namespace ordeal::checker {

// At most `limit` different states in which the object could be just before `position`, each with the reason why the
// operation that returns there is impossible. For a long history only its end is searched: from an operation on that
// fixes the state, or, if there is none, as far as the sentence says.
std::vector<LastState> last_states(KeyHistory& key, std::uint32_t position, std::size_t limit, Budget& budget);

// "the register could be 2 (process 7's write of 4 may still take effect); in that state, a read cannot return 0"
std::string sentence(const LastState& state);

// What went wrong, for a person who has never seen the run. The text does not name the anomaly.
struct Account {
  WitnessAnomaly anomaly = WitnessAnomaly::unnamed;
  std::string text{};
};
// `witness` must be complete except for this account.
Account explain(const KeyHistory& key, std::uint32_t position, const Core& core, const Witness& witness);

std::string anomaly_name(const Witness& witness);    // "stale read"; empty: it is unnamed
std::string explanation_of(const Witness& witness);  // from its anomaly and its account

// Why the operations of a core begin in the middle of the history; empty: they do not.
std::string where_it_begins(const KeyHistory& key, const Core& core);

// Two values, each written at most once before `position`, for which operations of the core prove that each was there
// before the other (the zones of Gibbons and Korach).
std::optional<Contradiction> contradicting_blocks(const KeyHistory& key, std::uint32_t position, const Core& core);

struct WitnessScope {
  // The search steps that the verdict took. The witness may take about as many; whatever is not small or confirmed by
  // then is shown as it is.
  std::uint64_t verdict_steps = 0;
  bool in_part = false;  // the operations are only those that an engine named as contradictory
};
// The complete witness, except for Witness::prefix_operations, which needs the whole history. Witness::confirmed tells
// whether brute force and second opinion agree that the core is contradictory; nullopt: it is too large for both.
Witness make_witness(KeyHistory& key, std::uint32_t position, const LinearizableOptions& options,
                     const WitnessScope& scope = {});

}  // namespace ordeal::checker
