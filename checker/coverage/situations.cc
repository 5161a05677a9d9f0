#include "checker/coverage/situations.h"

namespace ordeal::checker {
namespace {

using Now = const Occurrence&;
using What = OccurrenceKind;

std::vector<Situation> table() {
  return {
      {.name = election_under_load,
       .words = "a leader was elected while clients were writing",
       .needs = Needs::leaders,
       .needs_operations = true,
       .came = [](Now now) { return now.what == What::elected && now.written; }},
      {.name = "deposed-under-load",
       .words = "a leader was deposed while clients were writing to it",
       .needs = Needs::leaders,
       .needs_operations = true,
       .came = [](Now now) { return now.what == What::deposed && now.written_here; }},
      {.name = "read-at-deposed-leader",
       .words = "a client sent a read to a deposed leader that had not yet stepped down",
       .needs = Needs::leaders,
       .needs_operations = true,
       .came = [](Now now) { return now.what == What::read_begun && now.of_deposed; }},
      {.name = "leader-struck",
       .words = "a fault targeted the leader or its links",
       .needs = Needs::leaders,
       .came = [](Now now) { return now.what == What::struck && now.leader_struck; }},
      {.name = "write-unanswered",
       .words = "a write had an indeterminate outcome",
       .needs_operations = true,
       .came = [](Now now) { return now.what == What::write_unanswered; }},
      {.name = "caught-up-by-log",
       .words = "a node fell behind and caught up by log replication",
       .needs = Needs::commits,
       .came = [](Now now) { return now.what == What::answered && now.caught_up && !now.by_snapshot; }},
      {.name = "caught-up-by-snapshot",
       .words = "a node fell behind, and caught up with a log that starts beyond its former end",
       .needs = Needs::log_begins,
       .came = [](Now now) { return now.what == What::answered && now.by_snapshot; }},
      {.name = "entries-truncated",
       .words = "a node truncated entries from the end of its log",
       .needs = Needs::log_ends,
       .came = [](Now now) { return now.what == What::answered && now.lost_entries; }},
      {.name = "restarted-behind",
       .words = "a node restarted while it was behind",
       .needs = Needs::commits,
       .faults = {"kill", "stop", "power-failure", "crash-loop", "upgrade"},
       .came = [](Now now) { return now.what == What::answered && now.restarted_behind; }},
      {.name = "members-changed-under-load",
       .words = "the membership changed while clients were writing",
       .needs_operations = true,
       .faults = {"membership"},
       .came = [](Now now) { return now.what == What::members_changed && now.written; }},
      {.name = "majority-struck",
       .words = "no majority was up and connected",
       .came = [](Now now) { return now.what == What::struck && !now.majority_left; }},
      {.name = "all-struck",
       .words = "faults affected all nodes at the same time",
       .came = [](Now now) { return now.what == What::struck && !now.anybody_left; }},
      {.name = "faults-overlapped",
       .words = "several faults were active at the same time",
       .came = [](Now now) { return now.what == What::struck && now.faults_at_once > 1; }},
  };
}

}  // namespace

const std::vector<Situation>& situations() {
  static const std::vector<Situation> all = table();
  return all;
}

}  // namespace ordeal::checker
