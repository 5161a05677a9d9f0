// The faults of a run as spans of time, read from the nemesis' events of its history. Pure; any thread.
//
// Nemesis events are {"process":"nemesis","type":"info","f":"partition","value":{"id":4,"phase":"injected"|"healed",
// "fault":"partition halves","grudge":{...}|"nodes":[...],"effect":true,"evidence":{"dropped_packets":112},
// "note":"..."}}; the effect of a fault is what its "healed" event says (the "injected" one when it was never healed).

#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checker/event.h"
#include "nemesis/plan/loss.h"

namespace ordeal::harness {

struct FaultSpan {
  std::int64_t id = 0;
  std::string kind;    // the event's f: "partition"
  std::string fault;   // "partition halves", "kill leader"
  std::string struck;  // "n2, n3"; of a grudge "n1 n2 | n3" (cut apart), else "n1 ⊘ n2 n3; n2 ⊘ n1" (n1 does not hear
                       // n2 and n3, n2 does not hear n1); of links "n1 n3 > n2" (from n1 and n3 to n2)
  std::set<std::string> nodes{};  // all that `struck` names
  std::chrono::nanoseconds injected{0};
  std::chrono::nanoseconds began{0};               // when its injection began, which may take a while
  std::optional<std::chrono::nanoseconds> healed;  // nullopt: the history ended before
  bool effect = false;                             // an effect was observed
  std::string evidence;                            // "dropped packets: 112"
  std::string note;
  std::vector<nemesis::Loss> losses{};  // what a power failure took
  bool missed_nodes = false;            // a power failure could discard nothing on some node
  bool missed_files = false;            // or nothing in some file
  bool spared_nodes = false;            // an upgrade has never replaced one of its nodes
  bool needed_kill = false;             // a node that was asked to stop
  std::string action{};                 // the name of a target's action
  std::string during{};                 // the activity that it interrupted; empty: unspecified
  std::string event{};                  // the last event of its trigger: "fsync"; empty: none
  std::int64_t event_count = 0;         // 3: the third such event
};

// Reads the spans event by event. What the `healed` event says replaces what the `injected` one said. Nemesis events of
// another form, such as Jepsen's own, are left out. One thread.
class FaultSpans {
 public:
  void observe(const checker::Event& event);
  const std::vector<FaultSpan>& spans() const { return spans_; }  // in the order of injection

 private:
  std::vector<FaultSpan> spans_;
  std::map<std::int64_t, std::size_t> active_;  // by id
};

}  // namespace ordeal::harness
