#include "harness/report/text/consistency_words.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <utility>

#include "checker/pipeline/catalogue.h"

namespace ordeal::harness {

std::string promise_words(std::string_view check) {
  using Words = std::pair<std::string_view, std::string_view>;
  constexpr std::array<Words, 25> table = {{
      {"linearizable",
       "Each operation takes effect atomically between its invocation and completion, so a read returns the latest "
       "value."},
      {"set", "Every acknowledged element appears in all later reads."},
      {"counter", "Each increment is applied exactly once and is visible to all later reads."},
      {"queue", "Each enqueued element is dequeued exactly once, in order."},
      {"lock", "Only one client at a time holds a lock."},
      {"bank", "The total balance is the same in every read."},
      {"long-fork", "No two clients see two writes in different orders."},
      {"causal-reverse", "A read that sees a write also sees every write that completed before that write began."},
      {"monotonic",
       "A client never sees an increasing value go backwards, and no two increments return the same value."},
      {"txn",
       "Transactions satisfy the declared isolation level. Serializable transactions appear to run one at a time."},
      {"status", "Each term has at most one leader, and nodes that applied the same entries have the same state."},
      {"raft", "The events that the nodes report obey the safety rules of Raft."},
      {"liveness", "Every node serves requests again after all faults are healed."},
      {"audit", "Every replica holds the keys and members that its writes and changes have established."},
      {"read-back", "Every acknowledged write can be read after all faults are healed."},
      {"convergence", "Every member catches up with the others after all faults are healed."},
      {"availability", "Writes succeed whenever a majority of nodes is running and connected."},
      {"log-alarms", "No node logs a crash or data corruption."},
      {"final-write", "Every group accepts a write after all faults are healed."},
      {"sanitizers", "The target has no data race, memory error or undefined behavior."},
      {"assertions", "The assertions in the code of the target hold."},
      {"exits", "No node exits unexpectedly."},
      {"steady-leader", "A healthy leader is not deposed."},
      {"step-down", "A leader that is cut off from its majority steps down in time."},
      {"steps", "Every step of the scenario has the expected result."},
  }};
  const auto found = std::ranges::find(table, check, &Words::first);
  if (found != table.end()) return std::string(found->second);
  const checker::Judge* judge = checker::judge_named(check);  // such as watch, or a promise weaker than linearizable
  if (judge == nullptr) return "";
  std::string sentence = std::string(judge->promise) + ".";
  sentence.front() = static_cast<char>(std::toupper(static_cast<unsigned char>(sentence.front())));
  return sentence;
}

std::string violated_guarantee(const Results& failed) {
  if (failed.broken_rule) return failed.broken_rule->statement;
  if (failed.outage && !failed.outage->lagging.empty())
    return "Every voter that is running and connected catches up with its leader.";
  const std::string& check = decisive_finding(failed)->check;
  return promise_words(failed.outage && check == "steps" ? "availability" : check);
}

}  // namespace ordeal::harness
