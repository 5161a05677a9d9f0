// What a history tells about one impossible read, beyond what reports show of every run: who led when it was answered,
// and what became of the newer value that it misses. Pure; one thread.
//
//   write 7 → ok at n1     n2 leads in term 4     read at n3 → 5   ← impossible     read at n1 → 7
//                                                                                   7 was not lost

#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "checker/verdict.h"

namespace ordeal::harness {

struct Clues {
  struct Answer {  // of a node that was asked whether it leads
    std::chrono::nanoseconds time{0};
    bool leads = false;
    std::int64_t term = 0;  // 0: not told
    // When it first said, as the leader of this term, that it had applied all of its log.
    std::optional<std::chrono::nanoseconds> settled{};
  };
  // Nodes are asked now and then only: what they said last until a moment, and what they said next.
  struct Around {
    std::optional<Answer> before{}, after{};
  };
  using Nodes = std::map<std::string, Around>;

  Nodes at_read{};             // when the impossible read returned
  Nodes at_acknowledgement{};  // when the newer value was acknowledged
  // true: somebody later read the newer value, or replaced it by a cas. false: after healing the key still holds the
  // value that the newer one had replaced, so that one is lost. nullopt: neither can be seen, for example because of
  // later writes, or since the node that was asked last had not caught up.
  std::optional<bool> shows_later{};
  // The node that answered the impossible read had ended and started again since the newer value was acknowledged.
  bool restarted = false;
};

// The return of the newest change that the impossible operation should have seen; nullptr: none is known. Points into
// the witness.
const checker::Event* newest_change(const checker::Witness& witness);

// After a redirect, this is not the node that the client asked.
const std::string& serving_node(const checker::Witness& witness);

class ClueFinder {
 public:
  explicit ClueFinder(const checker::Witness& witness);  // which must outlive this
  void observe(const checker::Event& event);             // all events, in the order of the history
  const Clues& clues() const { return clues_; }

 private:
  void observe_nemesis(const checker::Event& event);
  void observe_progress(const checker::Event& event);
  void weigh_old_answer();

  const checker::Witness& witness_;
  const checker::Event* newest_;
  Clues clues_;
  bool recovered_ = false;
  std::int64_t committed_ = 0;                   // as far as nodes had said when the newest change returned
  std::map<std::string, std::int64_t> applied_;  // what each node said last; 0 after its end
  std::optional<std::string> answered_old_;      // the node that still showed the old value after healing
};

}  // namespace ordeal::harness
