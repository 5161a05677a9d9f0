// The part of a TriggerWatch that finds one event. One thread at a time, except where noted.

#pragma once

#include <mutex>

#include "harness/run/executor/trigger_watch.h"

namespace ordeal::harness {

// Watches for one event from its construction on. Its destruction releases what it holds.
class EventSource {
 public:
  EventSource(const nemesis::Event& event, std::uint64_t id, const WatchContext& context)
      : event_(event), id_(id), context_(context), cluster_(context.environment.cluster) {}
  virtual ~EventSource() = default;

  virtual void begin() {}
  virtual void poll() {}

  std::optional<SeenEvent> seen() const {
    const std::lock_guard lock(mutex_);
    return seen_;
  }

 protected:
  static constexpr std::uint64_t max_nodes = 1000;  // each source has this many IDs for packet watches

  // Any thread. Only the first report counts.
  void report(const nemesis::Node& node, const std::string& detail = "") {
    const std::lock_guard lock(mutex_);
    if (!seen_) seen_ = SeenEvent{.node = node, .at = context_.environment.recorder.now(), .detail = detail};
    context_.wake();
  }

  // The nodes at which the event counts, as far as the leader is known.
  nemesis::Nodes places() const {
    if (event_.at == nemesis::Place::named) return {context_.bindings.nodes.at(event_.node)};
    const std::vector<nemesis::Node> nodes = event_.at == nemesis::Place::any ? cluster_.nodes() : cluster_.members();
    nemesis::Nodes all(nodes.begin(), nodes.end());
    const nemesis::Place at = event_.kind == nemesis::EventKind::append ? nemesis::Place::leader : event_.at;
    if (at == nemesis::Place::any) return all;
    const std::optional<nemesis::Node> leader = cluster_.leader();
    if (!leader) return {};
    if (at == nemesis::Place::leader) return {*leader};
    all.erase(*leader);
    return all;
  }

  // A spare node may join while the event is awaited.
  nemesis::Nodes members_and_spares() const {
    const std::vector<nemesis::Node> members = cluster_.nodes();
    nemesis::Nodes all(members.begin(), members.end());
    for (const auto& [name, node] : context_.bindings.nodes) {
      if (node != nemesis::clients_name) all.insert(node);
    }
    return all;
  }

  const nemesis::Event& event_;
  const std::uint64_t id_;
  const WatchContext& context_;
  nemesis::Cluster& cluster_;

 private:
  mutable std::mutex mutex_;
  std::optional<SeenEvent> seen_;  // guarded by mutex_
};

// For an event of which nemesis::is_point() is true.
std::unique_ptr<EventSource> make_point_source(const nemesis::Event& event, std::uint64_t id,
                                               const WatchContext& context);

}  // namespace ordeal::harness
