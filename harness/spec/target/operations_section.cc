// The keys of a target file that describe what operators do, and the limits that the system sets for that.

#include <algorithm>

#include "harness/spec/target/target_sections.h"

namespace ordeal::harness {
namespace {

Allowed with_backup_variable() {
  Allowed allowed = of_node;
  allowed.names.emplace_back("backup");
  return allowed;
}

void describe_rebuild(Keys& keys, RebuildSpec& rebuild, const Allowed& allowed) {
  describe_files(keys, rebuild.files);
  keys.add("before-start", rebuild.before_start, an_action_step_list(allowed), "Commands to run at each stopped node");
  const auto needs_server = [](const SetupStep& step) { return step.question.way != ProbeSpec::Way::command; };
  keys.reject_key_if(std::ranges::any_of(rebuild.before_start, needs_server),
                     "the server does not run yet; use `command`, or move the request to after-start");
  keys.add("extra-args", rebuild.arguments, an_argument_list("[--force-new-cluster]", allowed),
           "Arguments to append to the command for one start");
  keys.add("after-start", rebuild.after_start, an_action_step_list(allowed),
           "Requests to send to the leader once the cluster accepts writes");
  keys.reject_map_if(rebuild == RebuildSpec(), "does nothing; specify files, before-start, extra-args or after-start");
}

void describe_backup(Keys& keys, BackupSpec& backup) {
  static const Allowed allowed = with_backup_variable();
  keys.add("save", backup.save, an_action_step_list(allowed),
           "Requests that make a node's backup appear as the file or directory `${backup}`", {.required = true});
  keys.add("may-lag", backup.may_lag, a_boolean(),
           "Whether a backup may lack writes that were acknowledged before it began");
  keys.add("atomic", backup.is_atomic, a_boolean(), "Whether a backup holds all keys as they were at one moment");
  keys.add("restore", backup.restore,
           a_section<RebuildSpec>([](Keys& inner, RebuildSpec& restore) { describe_rebuild(inner, restore, allowed); }),
           "How empty nodes become a cluster with the contents of `${backup}`; it has the keys of `recover`",
           {.required = true});
}

void describe_move(Keys& keys, MoveSpec& move) {
  if (std::string word; keys.add(bare_value, word, a_word("kind of move", {"without-request"}), ""))
    return move.request.reset();
  describe_change(keys, move.request.emplace());
}

}  // namespace

void describe_operations(Keys& keys, Target& target) {
  keys.add("stops-within", target.stops_within, a_duration(),
           "[Time to shut down](../guides/operations.md#stop) after `stop-signal`; a slower node fails the run",
           {.by_default = "killed after `5s`, with a warning"});
  keys.add("steps-down-within", target.steps_down_within, a_duration(),
           "Time for a leader to [step down](../guides/operations.md#step-down) after it has lost its majority",
           {.by_default = "not checked"});
  keys.add("backup", target.backup, a_section<BackupSpec>(describe_backup),
           "How to [back up and restore](../guides/operations.md#backup-and-restore) the cluster");
  keys.add("recover", target.recover,
           a_section<RebuildSpec>([](Keys& inner, RebuildSpec& recover) { describe_rebuild(inner, recover, of_node); }),
           "How [one survivor](../guides/operations.md#forced-recovery) becomes a cluster after the quorum is lost");
  keys.add(
      "move", target.move, a_section<MoveSpec>(describe_move),
      "Request that announces a member's [new address](../guides/operations.md#move-a-member), or `without-request`");
}

}  // namespace ordeal::harness
