// Combines what was seen on several nodes into one Evidence. One thread at a time.

#pragma once

#include <concepts>
#include <string>
#include <utility>
#include <vector>

#include "nemesis/inject/injector.h"

namespace ordeal::nemesis {

// For notes: "1 process", "2 processes".
inline std::string quantity(std::integral auto count, const char* one, const char* many) {
  return std::to_string(count) + ' ' + (count == 1 ? one : many);
}

class Findings {
 public:
  explicit Findings(Evidence so_far = {}) : evidence_(std::move(so_far)) {}
  void count(const std::string& what, std::int64_t more) {
    for (auto& [name, value] : evidence_.counts)
      if (name == what) {
        value += more;
        return;
      }
    evidence_.counts.emplace_back(what, more);
  }
  // Counts the nodes that were started when a kill or stop healed.
  void count_starts(const Evidence& healed, const std::string& as = "nodes_started") {
    for (const auto& [name, value] : healed.counts)
      if (name == "nodes_started") count(as, value);
  }
  void note(const std::string& text) { evidence_.note += (evidence_.note.empty() ? "" : "; ") + text; }
  void saw_effect() { evidence_.effect = true; }
  void add(const Evidence& more) {
    if (more.effect) saw_effect();
    for (const auto& [name, value] : more.counts) count(name, value);
    if (!more.note.empty()) note(more.note);
    lost(more.losses);
  }
  void lost(const std::vector<Loss>& more) {
    evidence_.losses.insert(evidence_.losses.end(), more.begin(), more.end());
  }
  const Evidence& evidence() const { return evidence_; }

 private:
  Evidence evidence_;
};

}  // namespace ordeal::nemesis
