// What a power failure took, as a field of the fault's event in the history, and back. Pure; any thread.
//
//   "lost":[{"node":"n1","file":"raft.db","bytes":12,"age_ns":800000},
//           {"node":"n1","file":"wal-2","change":"renamed","former":"wal-2.new","age_ns":91000000}]

#pragma once

#include <string_view>
#include <vector>

#include "checker/value.h"
#include "nemesis/plan/loss.h"

namespace ordeal::harness {

checker::Value value_of(const std::vector<nemesis::Loss>& losses);
std::vector<nemesis::Loss> losses_of(const checker::Value& lost);  // leaves out what has another form

// Older histories have only the sentence: "n1 lost 12 bytes of raft.db, that wal-2 was created and 3 more; n2 had
// synced everything". Ages are not known then.
std::vector<nemesis::Loss> losses_in_note(std::string_view note);

}  // namespace ordeal::harness
