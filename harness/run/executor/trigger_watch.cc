#include "harness/run/executor/trigger_watch.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <utility>
#include <vector>

#include "harness/record/logs/log_tail.h"
#include "harness/run/executor/event_source.h"
#include "harness/run/executor/progress.h"

namespace ordeal::harness {

namespace {

struct ElectionSource final : EventSource {
  using EventSource::EventSource;

  void poll() override {
    const std::optional<nemesis::Node> leader = cluster_.leader();
    if (leader && std::exchange(last, leader) != leader && ++count == event_.count) report(*leader);
  }

  std::optional<nemesis::Node> last = cluster_.leader();
  std::int64_t count = 0;
};

struct AcknowledgementSource final : EventSource {
  using EventSource::EventSource;
  ~AcknowledgementSource() override { context_.environment.recorder.unlisten(this); }

  void begin() override {
    context_.environment.recorder.listen(this, [this, count = std::int64_t{0}](const checker::Event& event) mutable {
      const bool succeeded = event.process != checker::nemesis_process && event.type == checker::EventType::ok;
      if (succeeded && event.f != "read" && ++count == event_.count) report(event.node);
    });
  }
};

struct LogLineSource final : EventSource {
  using EventSource::EventSource;

  void begin() override {
    for (const nemesis::Node& node : event_.at == nemesis::Place::named ? places() : members_and_spares()) {
      for (const std::filesystem::path& file : cluster_.outputs(node)) {
        std::error_code error;
        const std::uintmax_t size = std::filesystem::file_size(file, error);
        tails.emplace_back(node, LogTail(file, error ? 0 : size));
      }
    }
  }

  void poll() override {
    for (auto& [node, tail] : tails) {
      const std::int64_t lines = tail.count({event_.text});
      if (lines > 0 && places().contains(node) && (counts[node] += lines) >= event_.count) report(node);
    }
  }

  std::vector<std::pair<nemesis::Node, LogTail>> tails;
  std::map<nemesis::Node, std::int64_t> counts;
};

// Uses each node's latest status. For a node that is partitioned or paused, that is the status from before.
struct LagSource final : EventSource {
  using EventSource::EventSource;

  void poll() override {
    const std::map<std::string, NodeView> views = context_.environment.status.latest(/*metrics=*/false);
    std::int64_t committed = 0;
    for (const auto& [node, view] : views)
      committed = std::max(committed, reported_index(view, "commit_index").value_or(0));
    for (const auto& [node, view] : views) {
      const std::optional<std::int64_t> applied = reported_index(view, "applied_index");
      if (!applied || committed - *applied < event_.count || !places().contains(node)) continue;
      report(node, fmt::format("{} of {} entries applied", *applied, committed));
    }
  }
};

// The event's node is the first whose status the condition reads.
struct ConditionSource final : EventSource {
  using EventSource::EventSource;

  void poll() override {
    Bindings bindings = context_.bindings;
    if (const auto leader = cluster_.leader()) bindings.nodes.emplace(current_leader_name, *leader);
    if (!std::ranges::all_of(mentioned.nodes, [&](const auto& name) { return bindings.nodes.contains(name); })) return;
    bindings.views = context_.environment.status.latest(mentioned.metrics);
    bindings.notes[std::string(now_note)] = context_.environment.recorder.now() / std::chrono::milliseconds(1);
    const Observation observed = decide(condition, bindings);
    if (observed.holds != true) return;
    report(mentioned.asked.empty() ? "" : bindings.nodes.at(*mentioned.asked.begin()), observed.seen);
  }

  const Condition condition = std::get<Condition>(parse_condition(event_.text));
  const Mentioned mentioned = mentioned_in(condition);
};

struct SyncSource final : EventSource {
  using EventSource::EventSource;
  ~SyncSource() override { watch_only({}); }

  void poll() override { watch_only(places()); }  // the leader may have changed

  void watch_only(nemesis::Nodes nodes) {
    for (const nemesis::Node& node : nodes) {
      if (watched.erase(node) == 0) cluster_.watch_syncs(node, id_, event_, [this, node] { report(node); });
    }
    for (const nemesis::Node& node : std::exchange(watched, std::move(nodes))) cluster_.unwatch_syncs(node, id_);
  }

  nemesis::Nodes watched;
};

// Has one packet watch for each node at which the event counts.
struct PacketSource final : EventSource {
  using EventSource::EventSource;
  ~PacketSource() override {
    for (const auto& [id, links] : watched) context_.packets.end(id);
  }

  // The leader and the partitions may have changed.
  void poll() override {
    if (nemesis::Nodes current = places(); !current.empty()) counted = std::move(current);
    std::uint64_t id = id_ * max_nodes;
    for (const nemesis::Node& node : all) {
      ++id;
      if (counted.contains(node)) {
        watch(id, node);
      } else if (watched.erase(id) > 0) {
        context_.packets.end(id);
      }
    }
  }

  void watch(std::uint64_t id, const nemesis::Node& node) {
    const bool sends = event_.kind == nemesis::EventKind::sent || event_.kind == nemesis::EventKind::append;
    nemesis::Grudge links;
    for (const nemesis::Node& peer : all) {
      if (peer == node) continue;
      nemesis::Nodes& senders = links[sends ? peer : node];
      if (sends || !context_.is_cut(peer, node)) senders.insert(sends ? node : peer);
    }
    if (std::exchange(watched[id], links) == links) return;
    context_.packets.watch(id, {event_.kind, event_.count, links},
                           [this, node](const auto& from, const auto& to) { report(node, from + ">" + to); });
  }

  const nemesis::Nodes all = members_and_spares();
  nemesis::Nodes counted;
  std::map<std::uint64_t, nemesis::Grudge> watched;
};

bool depends_on_leader(const nemesis::Event& event) {
  return event.at != nemesis::Place::named;
}

std::unique_ptr<EventSource> make_source(const nemesis::Event& event, std::uint64_t id, const WatchContext& context) {
  using enum nemesis::EventKind;
  switch (event.kind) {
    case elected:
      return std::make_unique<ElectionSource>(event, id, context);
    case acknowledged:
      return std::make_unique<AcknowledgementSource>(event, id, context);
    case line:
      return std::make_unique<LogLineSource>(event, id, context);
    case behind:
      return std::make_unique<LagSource>(event, id, context);
    case condition:
      return std::make_unique<ConditionSource>(event, id, context);
    case fsync:
    case synced:
      return std::make_unique<SyncSource>(event, id, context);
    case append:
    case sent:
    case received:
    case received_bytes:
      return std::make_unique<PacketSource>(event, id, context);
    case file_operation:
    case message:
    case thread:
      return make_point_source(event, id, context);
  }
  return nullptr;
}

}  // namespace

bool has_only_points(const nemesis::Trigger& trigger) {
  return std::ranges::all_of(trigger.events, nemesis::is_point, &nemesis::Event::kind);
}

TriggerWatch::TriggerWatch(nemesis::Trigger trigger, std::uint64_t id, WatchContext context)
    : trigger_(std::move(trigger)),
      id_(id),
      context_(std::move(context)),
      observes_leader_(!has_only_points(trigger_) &&
                       (context_.needs_leader || std::ranges::any_of(trigger_.events, depends_on_leader))),
      source_(watch_next_event()) {
  if (observes_leader_) context_.environment.cluster.observe_leader_closely(true);
}

TriggerWatch::~TriggerWatch() {
  if (observes_leader_) context_.environment.cluster.observe_leader_closely(false);
}

std::unique_ptr<EventSource> TriggerWatch::watch_next_event() const {
  constexpr std::uint64_t max_events = 1000;
  auto source = make_source(trigger_.events[occurred_], id_ * max_events + occurred_, context_);
  source->begin();
  source->poll();
  return source;
}

const std::optional<SeenEvent>& TriggerWatch::poll() {
  if (!seen_ && !source_->seen()) source_->poll();
  while (!seen_ && source_->seen()) {
    if (++occurred_ == trigger_.events.size()) {
      seen_ = source_->seen();
    } else {
      source_ = watch_next_event();  // which begins before the previous source releases what it holds
    }
  }
  return seen_;
}

void TriggerWatch::release() {
  source_.reset();
}

std::string TriggerWatch::describe(const std::string& in_time) const {
  const std::string event = fmt::format("the event ({})", nemesis::to_string(trigger_));
  if (seen_) {
    return fmt::format("{} was seen at {:.3f} s{}{}", event, std::chrono::duration<double>(seen_->at).count(),
                       seen_->node.empty() ? "" : " at " + seen_->node,
                       seen_->detail.empty() ? "" : ": " + seen_->detail);
  }
  const std::string partly =
      fmt::format("; {} of {} events in the sequence occurred", occurred_, trigger_.events.size());
  return fmt::format("{} did not occur {}{}", event, in_time, occurred_ > 0 ? partly : "");
}

}  // namespace ordeal::harness
