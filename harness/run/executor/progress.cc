#include "harness/run/executor/progress.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/spec/target/pace.h"

namespace ordeal::harness {
namespace {

using PatternKind = script::PacketPattern::Kind;

// No entry for so long means that no more is on its way. It is longer than a leader waits between two heartbeats, with
// which followers learn what is committed.
constexpr std::chrono::milliseconds quiet_period{250};
// By then a request has reached its node. Until then, a new entry may be another client's, or the leader's own.
constexpr std::chrono::milliseconds arrival_time{50};

Observation not_yet(std::string missing) {
  return {.holds = false, .seen = std::move(missing)};
}

nemesis::Nodes bound_nodes(const auto& names, const Bindings& bindings) {
  nemesis::Nodes nodes;
  for (const std::string& name : names) nodes.insert(bindings.nodes.at(name));
  return nodes;
}

Observation lagging(const nemesis::Node& node, const NodeView& view, const std::string& field, std::int64_t goal) {
  if (!view.silent.empty()) return not_yet(fmt::format("{} did not respond: {}", node, view.silent));
  const auto index = reported_index(view, field);
  if (!index) return not_yet(fmt::format("{} does not report {}", node, field));
  return not_yet(fmt::format("{}.{} = {}, expected {}", node, field, *index, goal));
}

// What keeps the node from matching the pattern; empty: nothing.
std::string_view missing_packets(PatternKind kind, const nemesis::Node& node, const Traffic& traffic,
                                 script::Duration since, script::Duration now, script::Duration quiet) {
  script::Duration received{}, sent{}, entry{};  // the latest of each
  for (const auto& [link, seen] : traffic) {
    const auto& [from, to] = link;
    if (to == node) entry = std::max(entry, seen.entry);
    if (from == nemesis::clients_name || to == nemesis::clients_name) continue;
    if (to == node) received = std::max(received, seen.data);
    if (from == node) sent = std::max(sent, seen.data);
  }
  if (kind == PatternKind::received) {
    if (entry <= since) return "received no packet containing one of the scenario's keys";
    // A follower responds when it has written the entry. An isolated leader may send nothing more.
    return sent > entry || now - entry > quiet ? "" : "has not responded yet";
  }
  if (now - std::max(since, entry) < quiet) return "may still be receiving entries";
  const bool communicates = received > since && sent > since;
  return kind == PatternKind::quiet || communicates ? "" : "is not exchanging packets with the other nodes";
}

// False if the nodes encrypt their traffic.
bool shows_entries(const Traffic& traffic) {
  return std::ranges::any_of(traffic, [](const auto& link) {
    return link.first.first != nemesis::clients_name && link.second.entry.count() > 0;
  });
}

}  // namespace

std::optional<std::int64_t> reported_index(const NodeView& view, const std::string& field) {
  const auto value = view.status.find(field);
  if (value == view.status.end() || !std::holds_alternative<std::int64_t>(value->second)) return std::nullopt;
  return std::get<std::int64_t>(value->second);
}

ProgressWatch::ProgressWatch(const script::Script& script, const Target& target, ProgressSource source)
    : target_(target), source_(std::move(source)), has_load_(script.has_load) {
  for (const script::Step& step : script.steps) {
    const auto* progress = script::awaited<script::Progress>(step);
    if (progress == nullptr || progress->kind == script::Progress::Kind::caught_up) continue;
    if (!script::index_field(progress->kind, target).empty()) awaited_on_[progress->subject] = progress->nodes;
  }
}

void ProgressWatch::before(const script::Step& step, const Bindings& bindings) {
  began_ = source_.now();
  goal_.reset();
  first_seen_.clear();
  if (const auto* let = std::get_if<script::Let>(&step.action)) variables_[let->name] = began_;
  const auto* send = std::get_if<script::Send>(&step.action);
  if (send == nullptr) return;
  Request& request = requests_[send->name] = {.at = bindings.nodes.at(send->call.at)};
  script::Names candidates = awaited_on_[send->name];
  if (!candidates.empty()) candidates.insert(candidates.begin(), send->call.at);
  for (const std::string& name : candidates) {
    if (request.before || !bindings.nodes.contains(name)) continue;
    const nemesis::Node& node = bindings.nodes.at(name);
    request.before = reported_index(source_.status({node})[node], "last_log_index");
    if (request.before) request.at = node;
  }
  request.sent = source_.now();
}

Observation ProgressWatch::check(const script::Progress& progress, const Bindings& bindings) {
  const std::string field = script::index_field(progress.kind, target_);
  nemesis::Nodes nodes = bound_nodes(progress.nodes, bindings);
  if (progress.kind == script::Progress::Kind::caught_up) {
    const nemesis::Node& source = bindings.nodes.at(progress.subject);
    nodes.insert(source);
    return field.empty() ? check_packets(PatternKind::in_sync, nodes, began_) : check_caught_up(source, field, nodes);
  }
  Request& request = requests_.at(progress.subject);
  if (!field.empty()) return check_request(request, field, nodes);
  Observation logged = check_packets(PatternKind::received, nodes, request.sent);
  if (progress.kind == script::Progress::Kind::logged) return logged;
  if (logged.holds == false && shows_entries(source_.traffic())) return logged;
  return check_packets(PatternKind::in_sync, nodes, began_);
}

std::optional<Observation> ProgressWatch::infer(const Condition& condition, const Bindings& bindings) {
  const auto pattern = script::packet_pattern(condition, target_);
  if (!pattern) return std::nullopt;
  const auto set = variables_.find(pattern->variable);
  return check_packets(pattern->kind, bound_nodes(pattern->nodes, bindings),
                       set == variables_.end() ? began_ : set->second);
}

Observation ProgressWatch::check_request(Request& request, const std::string& field, const nemesis::Nodes& nodes) {
  if (!request.after && source_.now() - request.sent >= arrival_time) {
    const auto last = reported_index(source_.status({request.at})[request.at], "last_log_index");
    if (last > request.before) request.after = last;
    if (!last && request.before) request.after = *request.before + 1;  // the node is down or paused by now
  }
  if (!request.after) return not_yet(fmt::format("the request is not in the log of {}", request.at));
  std::map<std::string, NodeView> views = source_.status(nodes);
  Observation result{.holds = true, .seen = fmt::format("the request's index is at most {}", *request.after)};
  for (const nemesis::Node& node : nodes) {
    const std::int64_t index = reported_index(views[node], field).value_or(-1);
    if (index >= *request.after || (has_stalled(node, index) && request.before && index > *request.before)) continue;
    result = lagging(node, views[node], field, *request.after);
  }
  return result;
}

Observation ProgressWatch::check_caught_up(const nemesis::Node& source, const std::string& field,
                                           const nemesis::Nodes& nodes) {
  std::map<std::string, NodeView> views = source_.status(nodes);
  // Under load, the nodes may never reach a goal that moves.
  if (!goal_ || !has_load_)
    goal_ = std::max(reported_index(views[source], field), reported_index(views[source], "commit_index"));
  if (!goal_) return lagging(source, views[source], field, 0);
  for (const nemesis::Node& node : nodes) {
    const std::int64_t index = reported_index(views[node], field).value_or(-1);
    // Many state machines never see no-op and configuration entries, so their applied index rests below the goal.
    const bool rests = has_stalled(node, index) && index >= reported_index(views[source], field) &&
                       reported_index(views[node], "commit_index") >= goal_;
    if (index < *goal_ && !rests) return lagging(node, views[node], field, *goal_);
  }
  return {.holds = true, .seen = fmt::format("{} >= {}", field, *goal_)};
}

bool ProgressWatch::has_stalled(const nemesis::Node& node, std::int64_t index) {
  const script::Duration now = source_.now();
  return now - first_seen_.try_emplace({node, index}, now).first->second > quiet_period;
}

Observation ProgressWatch::check_packets(PatternKind kind, const nemesis::Nodes& nodes, script::Duration since) const {
  const Traffic traffic = source_.traffic();
  for (const nemesis::Node& node : nodes) {
    const std::string_view missing =
        missing_packets(kind, node, traffic, since, source_.now(), pace_of(target_).stretch(quiet_period));
    if (!missing.empty()) return not_yet(fmt::format("{} {}", node, missing));
  }
  // A node that has just started exchanges packets before it serves.
  if (kind == PatternKind::in_sync && (target_.leader || !target_.status_path.empty())) {
    for (const auto& [node, view] : source_.status(nodes)) {
      if (!view.silent.empty()) return lagging(node, view, "", 0);
    }
  }
  return {.holds = true, .seen = "inferred from network traffic"};
}

}  // namespace ordeal::harness
