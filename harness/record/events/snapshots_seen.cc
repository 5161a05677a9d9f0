#include "harness/record/events/snapshots_seen.h"

#include "checker/status/status_check.h"

namespace ordeal::harness {

void SnapshotsSeen::observe(const checker::Event& event) {
  if (event.process != checker::nemesis_process) return;
  const auto* node = event.value.find_as<std::string>("node");
  if (node != nullptr && event.f == checker::folder_emptied) logs_.erase(*node);
  if (event.f != checker::status_observation) return;
  const auto* begin = event.value.find_as<std::int64_t>("log_begin");
  const auto* end = event.value.find_as<std::int64_t>("log_end");
  if (node == nullptr || begin == nullptr || end == nullptr) return;
  const Log now{.life = event.value.field_or<std::int64_t>("life"), .begin = *begin, .end = *end};
  const auto [found, is_new] = logs_.try_emplace(*node, now);
  const Log before = found->second;
  found->second = now;
  if (is_new) return;
  const auto see = [&](SnapshotSeen::How how) {
    seen_.push_back({.time = event.time, .node = *node, .upto = now.begin, .how = how});
  };
  if (now.life != before.life) {
    if (now.begin > 0) see(SnapshotSeen::How::started_from);
  } else if (now.begin > before.end) {
    const bool leads = event.value.text_at("role") == "leader";
    if (!leads) see(SnapshotSeen::How::installed);  // a leader got none: it made one, of entries that are newer
  } else if (now.begin > before.begin && now.begin > event.value.field_or("commit", now.begin)) {
    see(SnapshotSeen::How::ahead);
  }
}

}  // namespace ordeal::harness
