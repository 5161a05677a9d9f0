#include "checker/pipeline/eras.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "checker/audit/events.h"

namespace ordeal::checker {
namespace {

class Eras {
 public:
  void observe(const Event& event) {
    if (const std::optional<Audit> audit = audit_of(event); audit && audit->purpose == Audit::Purpose::rebuilt)
      return begin(*audit);
    if (event.process == nemesis_process || (event.key && unexplained_.contains(*event.key))) return;
    all.back().push_back(event);
    if (!event.key || (event.f != "write" && event.f != "cas")) return;
    if (event.type == EventType::invoke) {
      calls_[event.process] = event;
      return;
    }
    // The value may have survived without the one that a cas expected, and in a log although its write failed.
    std::pair write{calls_[event.process], event};
    const List* pair = event.f == "cas" ? write.first.value.get_if<List>() : nullptr;
    const Value value = pair != nullptr ? pair->back() : write.first.value;
    for (Event* one : {&write.first, &write.second}) one->f = "write", one->value = value;
    if (event.type == EventType::fail) write.second.type = EventType::ok;
    const auto [known, is_new] = writes_.try_emplace({*event.key, to_string(value)}, write);
    if (event.type == EventType::ok) known->second = write;
  }

  std::vector<History> all{1};

 private:
  void begin(const Audit& audit) {
    History& era = all.emplace_back();
    unexplained_.clear();
    for (const Replica& replica : audit.replicas) {
      for (const KeyState& one : replica.keys) {
        if (one.value.is_nil()) continue;
        const auto write = writes_.find({one.key, to_string(one.value)});
        if (write == writes_.end()) {
          unexplained_.insert(one.key);
        } else {
          era.insert(era.end(), {write->second.first, write->second.second});
        }
      }
    }
    std::ranges::sort(era, {}, &Event::index);
  }

  std::map<Process, Event> calls_;
  std::map<std::pair<std::string, std::string>, std::pair<Event, Event>> writes_;  // by key and value
  std::set<std::string> unexplained_;  // no client wrote the values of these keys
};

}  // namespace

std::optional<CheckedEra> decisive_era(const Check& check, HistoryStream& history, const LinearizableOptions& options) {
  Eras eras;
  history.for_all([&](const Event& event) { eras.observe(event); });
  if (eras.all.size() == 1) return std::nullopt;
  std::optional<CheckedEra> decisive;
  for (History& events : eras.all) {
    std::unique_ptr<HistoryStream> era = held({.events = std::move(events), .format = history.format()});
    CheckResult result = check.conclude(*era, options);
    const Verdict worst = decisive ? decisive->result.finding.verdict : Verdict::valid;
    if (result.finding.verdict <= worst && worst != Verdict::valid) continue;
    if (std::optional<Witness>& witness = result.finding.witness; witness && decisive)
      witness->explanation +=
          " This happened after a restore or recovery. Of the writes before that, only those count whose values the "
          "new cluster first returned.";
    decisive = CheckedEra{std::move(era), std::move(result)};
  }
  return decisive;
}

}  // namespace ordeal::checker
