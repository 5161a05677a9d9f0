#include "harness/report/promise_words.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <utility>

#include "checker/catalogue.h"

namespace ordeal::harness {

std::string promise_words(std::string_view check) {
  using Words = std::pair<std::string_view, std::string_view>;
  constexpr std::array<Words, 17> table = {{
      {"linearizable",
       "Each operation takes effect at one moment between its call and its return, so that a read shows the newest "
       "value."},
      {"set", "What was added stays, and every later read shows it."},
      {"counter", "Each increment counts exactly once, and every later read shows it."},
      {"queue", "What was put into a queue comes out of it once, and in the same order."},
      {"lock", "Only one client at a time holds a lock."},
      {"bank", "Transfers neither make money nor lose it, whoever looks and when."},
      {"long-fork", "No two clients see two writes in different orders."},
      {"causal-reverse", "Who sees a write also sees every write that had ended before it began."},
      {"monotonic", "Numbers that only grow never fall for who asks again, and no two clients get the same one."},
      {"txn",
       "Transactions are as isolated as the promised model says. Serializable ones take effect as if each had run "
       "alone, one after the other."},
      {"status", "A term has one leader, and nodes that applied the same entries hold the same state."},
      {"liveness", "When everything is healed, every node serves again."},
      {"availability", "As long as a connected majority runs, writes get through."},
      {"log-alarms", "No node writes a line that tells of a crash or of damaged data."},
      {"exits", "No node ends by itself."},
      {"steady-leader", "A healthy leader is not deposed."},
      {"steps", "The steps of the scenario go as its file says."},
  }};
  const auto found = std::ranges::find(table, check, &Words::first);
  if (found != table.end()) return std::string(found->second);
  const checker::Judge* judge = checker::judge_named(check);  // such as watch, or a promise weaker than linearizable
  if (judge == nullptr) return "";
  std::string sentence = std::string(judge->promise) + ".";
  sentence.front() = static_cast<char>(std::toupper(static_cast<unsigned char>(sentence.front())));
  return sentence;
}

}  // namespace ordeal::harness
