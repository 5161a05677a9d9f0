// Saves and restores backups, recovers from a lost quorum and moves members, as the target file describes it.

#include <fmt/format.h>

#include <fmt/ranges.h>
#include <filesystem>
#include <set>

#include "harness/cluster/nodes/bring_up.h"
#include "harness/cluster/nodes/cluster_error.h"
#include "harness/cluster/probes/target_control.h"

namespace ordeal::harness {
namespace {

// A node in a container sees only its own directory.
std::filesystem::path backup_at(const NodeProcesses& nodes, const nemesis::Node& node) {
  return nodes.data_folder(node).parent_path() / backup_file;
}

std::filesystem::path latest_backup(const NodeProcesses& nodes) {
  return backup_at(nodes, "n1").replace_extension("latest");
}

std::string describe_files(const std::filesystem::path& path) {
  std::error_code gone;
  if (is_symlink(path) || !is_directory(path))
    return fmt::format("{} {} {};", path.filename().string(), file_size(path, gone),
                       last_write_time(path, gone).time_since_epoch().count());
  std::set<std::string> entries;
  for (const auto& entry : std::filesystem::directory_iterator(path))
    entries.insert(is_symlink(entry) ? "" : describe_files(entry));
  return fmt::format("{}", fmt::join(entries, ""));
}

const RebuildSpec& rebuild_of(const Target& target, const nemesis::Node& survivor) {
  return survivor.empty() ? target.backup.value().restore : target.recover.value();
}

}  // namespace

nemesis::Reply TargetControl::back_up(const nemesis::Node& at) {
  const std::filesystem::path saved = backup_at(nodes_, at);
  remove_all(saved);
  nemesis::Reply reply = run_steps(target_.backup.value().save, {.node = at});
  if (!reply.accepted) return reply;
  if (!exists(saved)) return {.said = "`backup.save` succeeded, but wrote nothing to ${backup}"};
  remove_all(latest_backup(nodes_));
  rename(saved, latest_backup(nodes_));
  saved_files_ = describe_files(latest_backup(nodes_));
  return reply;
}

bool TargetControl::backup_has_changed() const {
  return describe_files(latest_backup(nodes_)) != saved_files_;
}

bool TargetControl::shut_down(const nemesis::Node& survivor) {
  for (const nemesis::Node& node : nodes_.nodes()) {
    if (node != survivor) nodes_.retire(node);
  }
  return !survivor.empty() && nodes_.stop_and_retire(survivor);
}

nemesis::Reply TargetControl::rebuild(const nemesis::Node& survivor) {
  const RebuildSpec& spec = rebuild_of(target_, survivor);
  // Data that a command has restored holds everything that `setup` would create.
  const bool repeats_setup = survivor.empty() && spec.before_start.empty();
  survivor.empty() ? nodes_.prepare_restore(repeats_setup) : nodes_.prepare_recovery(survivor);
  for (const nemesis::Node& node : nodes_.nodes()) {
    if (survivor.empty()) {
      remove_all(backup_at(nodes_, node));
      using enum std::filesystem::copy_options;
      copy(canonical(latest_backup(nodes_)), backup_at(nodes_, node), recursive | copy_symlinks);
    }
    nodes_.write_files(node, spec.files);
    nodes_.add_arguments_once(node, spec.arguments);
    if (const nemesis::Reply reply = run_steps(spec.before_start, {.node = node}); !reply.accepted)
      return {.said = fmt::format("a `before-start` command failed at {}: {}", node, reply.said)};
  }
  Target forming = target_;
  if (!repeats_setup) forming.setup.clear();
  try {
    bring_up_again(nodes_, forming);
  } catch (const ClusterError& error) {
    const std::string_view message = error.what();
    return {.said = std::string(message.substr(0, message.find('\n')))};
  }
  return {.accepted = true};
}

nemesis::Reply TargetControl::finish_rebuild(const nemesis::Node& survivor, const nemesis::Node& leader) {
  return run_steps(rebuild_of(target_, survivor).after_start, {.node = leader});
}

nemesis::Reply TargetControl::announce_move(const nemesis::Node& asked, const nemesis::Member& moved, Within within) {
  const std::optional<ChangeRequest>& request = target_.move.value().request;
  return request ? send(*request, asked, moved, within) : nemesis::Reply{.accepted = true};
}

void TargetControl::move_server(const nemesis::Node& from, const nemesis::Node& to) {
  nodes_.move_server(from, to);
}

}  // namespace ordeal::harness
