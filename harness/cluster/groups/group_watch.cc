#include "harness/cluster/groups/group_watch.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/json.hpp>
#include <deque>

#include "checker/groups/group_status.h"
#include "harness/cluster/groups/group_list.h"
#include "harness/cluster/nodes/cluster_error.h"
#include "harness/cluster/nodes/node_processes.h"
#include "harness/cluster/probes/reported_status.h"
#include "harness/record/redaction/printable.h"
#include "harness/spec/schema/units.h"
#include "harness/text/json_field.h"

namespace ordeal::harness {

struct GroupWatch::Poller {
  static constexpr std::chrono::milliseconds interval{500}, timeout{1000};

  struct Request {
    NodeVariables node;
    std::int64_t life;
    const Role* role;  // whose leader probe it is; nullptr: the list of groups
    NodeProbe probe;
    ProbeResponse response{};
  };

  std::deque<Request> send_requests() {
    std::deque<Request> requests;
    boost::asio::io_context loop{1};
    const auto send = [&](const std::string& node, const Role* role, const ProbeSpec& probe) {
      Request& request = requests.emplace_back(
          Request{cluster.variables(node), cluster.observer().life_of(node), role, cluster.question(node, probe)});
      co_spawn(loop, ask(request.probe, timeout), [&request](const std::exception_ptr&, ProbeResponse response) {
        request.response = std::move(response);
      });
    };
    for (const nemesis::Node& node : cluster.nodes()) {
      if (cluster.end_of(node)) continue;
      if (const auto& groups = target.groups;
          groups && (groups->role.empty() || find_role(target, groups->role)->runs_on(node)))
        send(node, nullptr, groups->list);
      for (const Role& role : target.roles) {
        if (role.leader && role.runs_on(node)) send(node, &role, role.leader->question);
      }
    }
    loop.run();
    std::erase_if(requests, [this](const Request& request) {
      return request.life != cluster.observer().life_of(request.node.node);
    });
    return requests;
  }

  void read_list(const Request& request) {
    const std::string why = why_not(request.response, 0, "");
    auto parsed = why.empty() ? parse_group_list(request.response.body, *target.groups, request.node) : why;
    if (const auto* error = std::get_if<std::string>(&parsed))
      return void(last_error =
                      fmt::format("{}: {}: {}", request.node.node, as_said(request.probe.question), printable(*error)));
    reports[request.node.node] = std::get<0>(std::move(parsed));
    for (const GroupReport& report : reports[request.node.node]) {
      // Without it, the status check would take a new replica for an old one that has lost its state.
      if (replaces_replicas && report.status.size() > 1 && !report.status.contains("replica"))
        return void(last_error = fmt::format("{}: with groups.members, the status of {} needs the number `replica`",
                                             request.node.node, report.group.name));
      note_status(request, report);
      for (const char* field : {"commit_index", "applied_index"}) {
        if (const auto index = parse_decimal<std::int64_t>(as_text(report.status.if_contains(field))))
          indexes[report.group.name][request.node.node].status[field] = *index;
      }
    }
  }

  void read_claim(const Request& request) {
    if (request.response.status != 200) return;
    LeaderProbe probe = *request.role->leader;
    for (std::string* text : {&probe.equals, &probe.matches}) *text = substitute(*text, request.node);
    GroupReport report{{.name = request.role->name}, {{"role", "leader"}}, claimed_term(probe, request.response.body)};
    if (report.leads_in > 0U) report.status["term"] = *report.leads_in;
    if (request.role->name != target.group) note_status(request, report);
    reports[request.node.node].push_back(report);
  }

  // A node may read its role and its term at different moments, so a claim counts only when it is repeated.
  void note_status(const Request& request, const GroupReport& report) {
    auto& [claim, noted] = previous[{request.node.node, report.group.name}];
    const bool is_new_claim = std::exchange(claim, report.leads_in) != report.leads_in && report.leads_in;
    if (is_new_claim || report.status.size() < 2) return;
    checker::Event event = status_event(request.node.node, request.life, report.status);
    checker::Map fields = *event.value.get_if<checker::Map>();
    if (const auto* replica = report.status.if_contains("replica")) fields.emplace_back("replica", replica->as_int64());
    if (std::exchange(noted, fields) == checker::Value(fields)) return;
    fields.emplace_back("group", report.group.name);
    event.f = checker::group_status_observation;
    event.value = std::move(fields);
    statuses.push_back(std::move(event));
  }

  // A node that does not respond keeps its last list of members, but not its claims to lead.
  std::map<std::string, checker::Group> poll() {
    last_error.clear();
    statuses.clear();
    for (auto& [node, list] : reports) {
      std::erase_if(list, [](const GroupReport& report) { return report.group.members.empty(); });
      for (GroupReport& report : list) report.leads_in.reset();
    }
    for (const Request& request : send_requests()) request.role == nullptr ? read_list(request) : read_claim(request);
    return combine_groups(target, reports);
  }

  const Target& target;
  NodeProcesses& cluster;
  const bool replaces_replicas = target.members && !replica_hosts(target).empty();
  std::map<std::string, std::vector<GroupReport>> reports{};  // by node
  std::map<std::pair<std::string, std::string>, std::pair<std::optional<std::uint64_t>, checker::Value>> previous{};
  std::vector<checker::Event> statuses{};                            // of the last poll
  std::map<std::string, std::map<std::string, NodeView>> indexes{};  // likewise
  std::string last_error{};                                          // likewise
  std::vector<checker::Event> early_statuses{};                      // from before the recording; guarded by the mutex
};

GroupWatch::GroupWatch(const Target& target, NodeProcesses& cluster)
    : target_(target), poller_(std::make_unique<Poller>(Poller{target, cluster})) {}

GroupWatch::~GroupWatch() {
  stop();
}

void GroupWatch::start() {
  if (target_.roles.empty()) return;
  for (const auto deadline = std::chrono::steady_clock::now() + target_.ready_within;;
       std::this_thread::sleep_for(Poller::interval / 5)) {
    poll();
    const std::string why = poller_->last_error.empty() ? choose_group() : poller_->last_error;
    if (why.empty()) break;
    if (std::chrono::steady_clock::now() > deadline) throw ClusterError("groups: " + why);
  }
  thread_ = std::thread([this] {
    const auto await_stop = [this] {
      std::unique_lock lock(mutex_);
      return stopped_.wait_for(lock, Poller::interval, [this] { return is_stopping_; });
    };
    try {
      while (!await_stop()) poll();
    } catch (const std::exception&) {
      const std::lock_guard lock(mutex_);
      failure_ = std::current_exception();
    }
  });
}

// Returns why there is none yet.
std::string GroupWatch::choose_group() {
  const std::lock_guard lock(mutex_);
  std::vector<const checker::Group*> candidates;
  std::string listed;
  for (const auto& [name, group] : topology_.groups()) {
    if (!group.is_role) listed += fmt::format(" {} ({})", name, fmt::join(group.members, ", "));
    const bool has_size = !group.is_role && std::ssize(group.members) == target_.groups->size;
    if (target_.group.empty() ? has_size : name == target_.group && (group.is_role || has_size))
      candidates.push_back(&group);
  }
  if (target_.groups && listed.empty()) return "the nodes list no group with members";
  for (const Role& role : target_.roles) {
    if (const checker::Group* own = topology_.find(role.group); !role.group.empty() && (own == nullptr || own->is_role))
      return fmt::format("the role {} names the group {}, but the nodes list{:.400}", role.name, role.group, listed);
    if (!role.data.empty() && !is_directory(poller_->cluster.data_folder(role.nodes.front()) / role.data))
      return fmt::format("the role {} has `data: {}`, but ${{data}} has no such directory", role.name, role.data);
  }
  if (!target_.group.empty() && topology_.find(target_.group) == nullptr)
    return fmt::format("there is no group named {}; the nodes list{:.400}", target_.group, listed);
  if (candidates.empty())
    return fmt::format("there is no group {}with {} members; the nodes list{:.400}",
                       target_.group.empty() ? "" : target_.group + " ", target_.groups->size, listed);
  under_test_ = *candidates[target_.groups ? target_.groups->seed % candidates.size() : 0];
  under_test_.is_under_test = true;
  topology_.update(under_test_);
  return "";
}

void GroupWatch::poll() {
  std::map<std::string, checker::Group> groups = poller_->poll();
  const std::lock_guard lock(mutex_);
  indexes_ = std::exchange(poller_->indexes, {});
  for (const auto& [name, known] : topology_.groups()) groups.try_emplace(name, checker::Group{.name = name});
  for (auto& [name, group] : groups) {
    group.is_under_test = name == under_test_.name;
    if (group.is_under_test && !group.members.empty()) under_test_.members = group.members;
    was_resized_ |= group.is_under_test && group.keys != under_test_.keys;
    if (const checker::Group* known = topology_.find(name); known != nullptr && *known == group) continue;
    topology_.update(group);
    if (record_) record_(group_event(group));
  }
  for (const checker::Event& status : poller_->statuses)
    record_ ? record_(status) : poller_->early_statuses.push_back(status);
}

void GroupWatch::record_to(std::function<void(checker::Event)> record) {
  const std::lock_guard lock(mutex_);
  record_ = std::move(record);
  for (const auto& [name, group] : topology_.groups()) record_(group_event(group));
  std::ranges::for_each(poller_->early_statuses, record_);
}

void GroupWatch::stop() {
  if (!thread_.joinable()) return;
  {
    const std::lock_guard lock(mutex_);
    is_stopping_ = true;
  }
  stopped_.notify_all();
  thread_.join();
}

std::exception_ptr GroupWatch::failure() const {
  const std::lock_guard lock(mutex_);
  return failure_;
}

checker::Group GroupWatch::under_test() const {
  const std::lock_guard lock(mutex_);
  return under_test_;
}

nemesis::GroupFate GroupWatch::fate() const {
  const std::lock_guard lock(mutex_);
  if (!was_resized_) return nemesis::GroupFate::intact;
  const std::string key = under_test_.keys.place("0");
  const bool has_successor = under_test_.keys.contains(key) && topology_.holder_of(key) != nullptr;
  return topology_.find(under_test_.name) == nullptr && has_successor ? nemesis::GroupFate::merged
                                                                      : nemesis::GroupFate::resized;
}

std::map<std::string, nemesis::GroupView> GroupWatch::views() const {
  const std::lock_guard lock(mutex_);
  std::map<std::string, nemesis::GroupView> views;
  for (const auto& [name, group] : topology_.groups())
    views[name] = {group.members, group.leader.empty() ? std::nullopt : std::optional(group.leader)};
  return views;
}

std::vector<GroupState> GroupWatch::listed_groups() const {
  const std::lock_guard lock(mutex_);
  std::vector<GroupState> states;
  for (const auto& [name, group] : topology_.groups()) {
    if (group.is_role) continue;
    states.push_back({group, topology_.quorums_of(&group), {}});
    if (indexes_.contains(name)) states.back().views = indexes_.at(name);
  }
  return states;
}

std::vector<checker::Quorum> GroupWatch::quorums_of(const std::string& key) const {
  const std::lock_guard lock(mutex_);
  return topology_.quorums_of(topology_.holder_of(key));
}

}  // namespace ordeal::harness
