#include "harness/verdict/lost_writes.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "nemesis/plan/fault.h"

namespace ordeal::harness {
namespace {

using checker::Event;
using checker::EventType;
using std::chrono::nanoseconds;
using namespace std::chrono_literals;

struct RegisterWrite {
  std::string value = "nil", node{};
  nanoseconds invoked{0}, acknowledged{0}, last_seen{-1};
};
struct RegisterRead {
  Event completion;
  nanoseconds invoked;
  std::size_t write, writes_before_completion;  // positions among the acknowledged writes of the key
};

// The reads of an indeterminate write are left out, since it may take effect at any time.
struct RegisterAccesses {
  std::map<checker::Process, nanoseconds> invoked;
  std::map<std::string, std::vector<RegisterWrite>> writes;
  std::map<std::pair<std::string, std::string>, std::size_t> position;  // by key and value
  std::vector<RegisterRead> reads;

  void observe(const Event& event) {
    const checker::List* pair = event.f == "cas" ? event.value.get_if<checker::List>() : nullptr;
    const std::string& key = *event.key;
    if (writes.try_emplace(key, 1).second) position[{key, "nil"}] = 0;
    const std::string value = to_string(pair != nullptr && pair->size() == 2 ? pair->back() : event.value);
    if (event.type == EventType::invoke) invoked[event.process] = event.time;
    if (event.type == EventType::invoke && event.f != "read") position.erase({key, value});
    if (event.type != EventType::ok) return;
    std::vector<RegisterWrite>& all = writes[key];
    if (event.f != "read") {
      position[{key, value}] = all.size();
      all.push_back({value, event.node, invoked[event.process], event.time});
    } else if (const auto found = position.find({key, value}); found != position.end()) {
      all[found->second].last_seen = invoked[event.process];
      if (found->second + 1 < all.size()) reads.push_back({event, invoked[event.process], found->second, all.size()});
    }
  }
};

}  // namespace

LostWrites lost_writes_in(checker::HistoryStream& history, const std::set<std::string>& keys,
                          const std::vector<FaultSpan>& faults) {
  constexpr std::size_t most_missed = 1000;  // keeps the time linear
  RegisterAccesses accesses;
  history.for_all([&](const Event& event) {
    if (event.process != checker::nemesis_process && event.key && keys.contains(*event.key)) accesses.observe(event);
  });
  std::vector<const FaultSpan*> kills;
  for (const FaultSpan& fault : faults) {
    if (fault.kind == nemesis::Kill::name || fault.kind == nemesis::PowerFailure::name) kills.push_back(&fault);
  }
  std::set<nanoseconds> stale_times;
  std::vector<std::pair<const Event*, const RegisterWrite*>> outdated;  // with the write that looks lost, if any
  for (const auto& [read, invoked, write, end] : accesses.reads) {
    const std::span<const RegisterWrite> writes(accesses.writes[*read.key]);
    const RegisterWrite* lost = nullptr;
    bool has_missed = false, was_seen = false;
    for (const RegisterWrite& missed : writes.subspan(write + 1, std::min(end - write - 1, most_missed))) {
      if (missed.invoked < writes[write].acknowledged || missed.acknowledged > invoked) continue;
      nanoseconds killed{0};  // what was seen before that may be gone
      for (const FaultSpan* kill : kills) {
        if (kill->injected < missed.invoked || kill->injected > invoked) continue;
        killed = kill->injected;
        if (kill->nodes.contains(missed.node)) lost = &missed;
      }
      if (missed.node == read.node && invoked - missed.acknowledged >= 1s) lost = &missed;
      has_missed = true;
      was_seen |= missed.last_seen >= killed;
    }
    if (was_seen) stale_times.insert(read.time);
    if (has_missed) outdated.emplace_back(&read, lost);
  }
  LostWrites found;
  for (const auto& [read, lost] : outdated) {
    if (stale_times.lower_bound(read->time - 1s) != stale_times.upper_bound(read->time + 1s)) continue;
    found.reads.insert(read->index);
    if (lost == nullptr || !found.sentence.empty()) continue;
    found.time = read->time;
    found.sentence = fmt::format("{} returned {} for key {} (event {}), after {} had acknowledged the write of {}",
                                 read->node, to_string(read->value), *read->key, read->index, lost->node, lost->value);
  }
  return found;
}

}  // namespace ordeal::harness
