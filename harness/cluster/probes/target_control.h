// Sends the requests about members and leadership that the target's YAML describes. Knows no system itself. Blocks the
// calling thread until the answer comes. Any thread.

#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "harness/cluster/nodes/node_processes.h"
#include "harness/spec/target/target.h"
#include "nemesis/inject/control.h"

namespace ordeal::harness {

class TargetControl final : public nemesis::Control {
 public:
  // Both must outlive it. Functions that the target's YAML does not describe must not be called (assertion).
  TargetControl(const Target& target, NodeProcesses& nodes) : target_(target), nodes_(nodes) {}

  // Passes every later transfer or membership request to `trace`, with its response. Call it before any request.
  using ChangeTrace = std::function<void(const ProbeSpec& request, const ProbeResponse& response)>;
  void trace_changes(ChangeTrace trace) { trace_ = std::move(trace); }

  nemesis::ChangeRules rules() const override;
  nemesis::Reply transfer(const nemesis::Node& leader, const nemesis::Node& to, Within within) override;
  bool tells_members() const override { return target_.members.has_value(); }
  std::optional<nemesis::Members> members(const nemesis::Node& asked, Within within) override;
  nemesis::Reply add(const nemesis::Node& asked, const nemesis::Node& node, Within within) override;
  nemesis::Reply promote(const nemesis::Node& asked, const nemesis::Member& member, Within within) override;
  nemesis::Reply remove(const nemesis::Node& asked, const nemesis::Member& member, Within within) override;
  std::map<std::string, std::string> actions() const override;
  nemesis::PerformedAction perform(const std::string& name, const nemesis::Node& at, std::uint64_t seed) override;
  nemesis::Reply effect_of(const nemesis::PerformedAction& action) override;
  nemesis::Reply undo(const nemesis::PerformedAction& action) override;
  bool restart_crashed() override;
  nemesis::Reply back_up(const nemesis::Node& at) override;
  bool backup_has_changed() const override;
  bool shut_down(const nemesis::Node& survivor) override;
  nemesis::Reply rebuild(const nemesis::Node& survivor) override;
  nemesis::Reply finish_rebuild(const nemesis::Node& survivor, const nemesis::Node& leader) override;
  nemesis::Reply announce_move(const nemesis::Node& asked, const nemesis::Member& moved, Within within) override;
  void move_server(const nemesis::Node& from, const nemesis::Node& to) override;
  nemesis::Nodes spares() const override;
  void start_anew(const nemesis::Node& node, const nemesis::Nodes& beside, const nemesis::Node& first) override;
  void retire(const nemesis::Node& node) override;

 private:
  nemesis::Reply run_steps(const std::vector<SetupStep>& steps, const nemesis::PerformedAction& action);
  nemesis::Reply run_with_evidence(const nemesis::PerformedAction& action);
  nemesis::Reply choose_point(nemesis::PerformedAction& action, std::uint64_t seed) const;
  std::vector<NodeExit> exits_since(const nemesis::PerformedAction& action) const;
  nemesis::Reply send(const ChangeRequest& request, const nemesis::Node& asked, const nemesis::Member& about,
                      Within within) const;
  ProbeResponse ask(const ProbeSpec& question, const nemesis::Node& asked, const MemberVariables& about,
                    Within within) const;

  const Target& target_;
  NodeProcesses& nodes_;
  ChangeTrace trace_;
  std::string saved_files_;  // their names, sizes and times when the last backup ended
  std::mutex mutex_;
  std::map<nemesis::Node, int> announced_;                          // by add(); guarded by mutex_
  std::set<std::pair<nemesis::Node, std::string>> enabled_points_;  // guarded by mutex_
};

// Reads the list of members in a target's answer; nullopt: it contains none. `node_by_text` maps the text that
// `list.equals` gives for each node to the node; other members are left out. In a plain-text list, the
// empty text is the node that responded. Pure.
std::optional<nemesis::Members> members_in(std::string_view answer, const MemberList& list,
                                           const std::map<std::string, nemesis::Node>& node_by_text);

}  // namespace ordeal::harness
