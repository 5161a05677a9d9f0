// Waits for a point (nemesis/inject/point.h) and holds it. If the point never comes, saves those that came instead.

#include <algorithm>
#include <system_error>

#include "harness/record/directory/points_file.h"
#include "harness/run/executor/event_source.h"
#include "nemesis/inject/disk/node_disk.h"
#include "nemesis/inject/process/thread_points.h"
#include "os/log.h"

namespace ordeal::harness {
namespace {

class PointSource final : public EventSource {
 public:
  using EventSource::EventSource;

  void begin() override {
    const nemesis::PointListener listener = std::bind_front(&PointSource::visit, this, nullptr);
    nemesis::Grudge links;
    for (const nemesis::Node& node : nodes_) {
      (links[node] = nodes_).erase(node);
      if (event_.kind != nemesis::EventKind::file_operation) continue;
      cluster_.disk(node)->watch_points(
          id_, [this, node](const std::string& name, const nemesis::Hold& hold, const nemesis::UndoLog& disk) {
            visit(&disk, {node, name}, hold);
          });
    }
    if (event_.kind == nemesis::EventKind::message)
      context_.packets.watch(id_ * max_nodes, {.kind = event_.kind, .links = links, .listener = listener}, {});
    if (event_.kind == nemesis::EventKind::thread) threads_ = nemesis::watch_thread_points(listener);
  }

  ~PointSource() override {
    end().reset();
    threads_ = {};
    if (event_.kind == nemesis::EventKind::message) context_.packets.end(id_ * max_nodes);
    for (const nemesis::Node& node : nodes_) cluster_.unwatch_syncs(node, id_);
    try {
      if (!seen()) context_.environment.save_points(passed_);
    } catch (const std::system_error& error) {
      os::log_warning("the points were not saved: {}", error.what());
    }
  }

 private:
  // Any thread. Only a file operation has a `disk`.
  void visit(const nemesis::UndoLog* disk, const nemesis::Point& point, const nemesis::Hold& hold) {
    if (!point.sender.empty() && context_.is_cut(point.sender, point.node)) return;
    const bool is_of_kind =
        event_.kind == nemesis::EventKind::file_operation && point.name.starts_with(event_.text + " ");
    const bool matches = (event_.text.empty() || event_.text == point.name || is_of_kind) &&
                         (event_.sender.empty() || context_.bindings.nodes.at(event_.sender) == point.sender) &&
                         (event_.at == nemesis::Place::any || places().contains(point.node));
    const std::lock_guard lock(visiting_);
    if (has_ended_) return;
    const bool is_under_test = !bystanders_.contains(point.node) && !bystanders_.contains(point.sender);
    if (is_under_test && passed_.size() < max_points) {
      passed_.push_back({name_of(point.node), point.name, name_of(point.sender)});
      if (disk != nullptr) context_.environment.before_file_operation(point.node, passed_.back(), *disk);
    }
    if (!matches || ++counts_[point.node] < event_.count) return;
    has_ended_ = true;
    held_ = hold;
    report(point.node);
  }

  nemesis::Hold end() {
    const std::lock_guard lock(visiting_);
    has_ended_ = true;
    return std::move(held_);
  }

  // A name such as L sorts before n1, and also fits a run in which another node leads.
  std::string name_of(const nemesis::Node& node) const {
    const auto& names = context_.bindings.nodes;
    const auto found = std::ranges::find_if(names, [&](const auto& name) { return name.second == node; });
    return found == names.end() ? node : found->first;
  }

  nemesis::Nodes outside_of_group() const {
    nemesis::Nodes others;
    for (const auto& [name, group] : cluster_.groups()) others.insert(group.members.begin(), group.members.end());
    for (const nemesis::Node& member : cluster_.members()) others.erase(member);
    return others;
  }

  const nemesis::Nodes nodes_ = members_and_spares(), bystanders_ = outside_of_group();
  std::mutex visiting_;  // guards the next four
  bool has_ended_ = false;
  std::vector<nemesis::Point> passed_;
  std::map<nemesis::Node, std::int64_t> counts_;
  nemesis::Hold held_;
  std::jthread threads_;
};

}  // namespace

std::unique_ptr<EventSource> make_point_source(const nemesis::Event& event, std::uint64_t id,
                                               const WatchContext& context) {
  return std::make_unique<PointSource>(event, id, context);
}

}  // namespace ordeal::harness
