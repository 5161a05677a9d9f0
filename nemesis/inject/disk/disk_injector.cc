// Injects power failures, and disks that fail, are slow or are full, on nodes whose system calls are watched
// (node_disk.h).
//
//   power failure:  the nodes' calls are no longer answered --> SIGKILL to all --> what was not synced is undone
//
// So whatever a node acknowledged before that moment must have been synced. A node that was already down loses what it
// had not synced when it ended.
//
// Damaged files: the node is killed, one of its files is changed, and it is started again. It may refuse to run as long
// as the damage exists, but if it runs, it must be correct. A node whose folder was emptied since then no longer counts
// as damaged.
//
// No target can reliably detect a wipe. A voter that comes back without its votes and its log may vote twice in a term,
// and entries that it had acknowledged exist on one node less. So from then on the target may lose data.
//
// A node may end after a call has failed. It is started again when the fault heals, or as soon as it ends after that,
// unless another fault holds it down. A segmentation fault counts as a bug of the target, whatever the disk did.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cassert>
#include <cerrno>
#include <chrono>
#include <functional>
#include <map>
#include <thread>
#include <utility>
#include <vector>

#include "nemesis/inject/control.h"
#include "nemesis/inject/disk/corrupt_files.h"
#include "nemesis/inject/disk/node_disk.h"
#include "nemesis/inject/findings.h"
#include "nemesis/inject/injectors.h"
#include "nemesis/plan/draw.h"

namespace ordeal::nemesis {
namespace {

using std::chrono::steady_clock;

// How long heal() and settle() wait for the exit of a node that got an error. A crash handler can take seconds.
constexpr std::chrono::milliseconds end_bound{100}, late_end_bound{5000};
constexpr std::chrono::milliseconds exit_poll_interval{50};
constexpr std::size_t most_losses = 10;  // how many losses of a node are recorded

class DiskInjector final : public Injector {
 public:
  // `control`: nullptr if the target cannot be asked who its members are.
  DiskInjector(Cluster& cluster, Control* control, Injector& processes, std::vector<CorruptibleFiles> corruptible)
      : cluster_(cluster), control_(control), processes_(processes), corruptible_(std::move(corruptible)) {}
  Evidence inject(std::uint64_t id, const Fault& fault, const Aim& aim) override;
  Evidence heal(std::uint64_t id) override;
  steady_clock::time_point act() override;
  std::optional<std::string> settle(std::chrono::milliseconds within) override;

 private:
  // A node that was still running when its disk error healed.
  struct Survivor {
    std::uint64_t fault;
    steady_clock::time_point healed;
  };
  struct Active {
    Fault fault;
    Nodes nodes;
    Evidence evidence{};
    std::string lost{};  // what a power failure undid, in words
  };

  NodeDisk& disk(const Node& node) const;
  std::size_t damaged_nodes() const;
  void fail_power(std::uint64_t id, const PowerFailure& fault, const Aim& aim, Findings& findings);
  void lose(const Node& node, bool torn, std::uint64_t draw, Findings& findings);
  Nodes corrupt_files(std::uint64_t id, const CorruptFile& fault, const Aim& aim, Findings& findings);
  Nodes may_be_damaged(const CorruptFile& fault, const Nodes& aimed, Findings& findings) const;
  void damage(const Node& node, CorruptKind kind, std::uint64_t draw, Findings& findings);
  void wipe(const Node& node, Findings& findings);
  void heal_disk_fault(std::uint64_t id, const Active& active, Findings& findings);
  void start_if_it_ended(std::uint64_t id, const Node& node, Findings& findings);
  Evidence restart(std::uint64_t id, const Node& node);

  Cluster& cluster_;
  Control* const control_;
  Injector& processes_;
  const std::vector<CorruptibleFiles> corruptible_;
  std::map<std::uint64_t, Active> active_;
  std::map<Node, Survivor> survivors_;
};

NodeDisk& DiskInjector::disk(const Node& node) const {
  NodeDisk* found = cluster_.disk(node);
  assert(found != nullptr && "a plan with faults of disks starts nodes that are watched");
  return *found;
}

std::size_t DiskInjector::damaged_nodes() const {
  const auto is_damaged = [this](const Node& node) { return disk(node).damaged(); };
  return static_cast<std::size_t>(std::ranges::count_if(cluster_.nodes(), is_damaged));
}

std::string text_of(std::chrono::nanoseconds delay) {
  return fmt::format("{:g} ms", std::chrono::duration<double, std::milli>(delay).count());
}

DiskFault disk_fault_of(const Fault& fault) {
  if (const auto* error = std::get_if<IoError>(&fault)) {
    return {.kind = DiskFault::Kind::fail,
            .call = error->call,
            .error = error->error == DiskError::eio ? EIO : ENOSPC,
            .once = error->once};
  }
  if (const auto* slow = std::get_if<SlowDisk>(&fault)) return {.kind = DiskFault::Kind::slow, .delay = slow->delay};
  assert(std::holds_alternative<DiskFull>(fault));
  return {.kind = DiskFault::Kind::full};
}

Evidence DiskInjector::inject(std::uint64_t id, const Fault& fault, const Aim& aim) {
  const auto [active, is_new] = active_.emplace(id, Active{fault, aim.nodes});
  assert(is_new);
  Findings findings;
  if (const auto* power = std::get_if<PowerFailure>(&fault)) {
    fail_power(id, *power, aim, findings);
  } else if (const auto* corrupt = std::get_if<CorruptFile>(&fault)) {
    active->second.nodes = corrupt_files(id, *corrupt, aim, findings);
  } else {
    const DiskFault on_disk = disk_fault_of(fault);
    for (const Node& node : aim.nodes) disk(node).begin(id, on_disk);
    if (on_disk.kind == DiskFault::Kind::slow)
      findings.note(fmt::format("each sync takes {} longer", text_of(on_disk.delay)));
  }
  active->second.evidence = findings.evidence();
  return findings.evidence();
}

void DiskInjector::fail_power(std::uint64_t id, const PowerFailure& fault, const Aim& aim, Findings& findings) {
  PowerFailureChoices choices(aim.draw);
  const bool torn = fault.torn == Torn::yes || (fault.torn == Torn::draw && choices.tears);
  for (const Node& node : aim.nodes) disk(node).cut_power();
  findings.add(processes_.inject(id, Kill{fault.selector}, aim));
  Findings losses;
  for (const Node& node : aim.nodes) {
    const std::uint64_t of_node = choices.for_next_node();
    if (cluster_.processes(node).empty()) lose(node, torn, of_node, losses);
  }
  active_.at(id).lost = losses.evidence().note;
  findings.add(losses.evidence());
}

Nodes DiskInjector::may_be_damaged(const CorruptFile& fault, const Nodes& aimed, Findings& findings) const {
  std::size_t room = most_damaged(cluster_, control_);
  room -= std::min(room, damaged_nodes());
  Nodes chosen;
  for (const Node& node : aimed) {
    if (disk(node).damaged()) {
      // A damaged node may be damaged again, unless it refuses to run already.
      if (!cluster_.processes(node).empty()) {
        chosen.insert(node);
      } else {
        findings.note(node + " already has a corrupted file");
      }
    } else if (!fault.beyond_minority && room == 0) {
      findings.note(node + " was skipped: corrupting another node could leave no intact majority");
    } else {
      chosen.insert(node);
      if (room > 0) --room;
    }
  }
  return chosen;
}

// Returns the nodes that it holds down.
Nodes DiskInjector::corrupt_files(std::uint64_t id, const CorruptFile& fault, const Aim& aim, Findings& findings) {
  const Nodes nodes = may_be_damaged(fault, aim.nodes, findings);
  if (nodes.empty()) return nodes;
  const Evidence killed = processes_.inject(id, Kill{fault.selector}, Aim{.nodes = nodes});
  if (!killed.note.empty()) findings.note(killed.note);
  Draw draw(aim.draw);
  for (const Node& node : nodes) {
    const std::uint64_t of_node = draw.next_seed();
    if (cluster_.processes(node).empty()) damage(node, fault.kind, of_node, findings);
  }
  const std::size_t damaged = damaged_nodes();
  findings.count("damaged_nodes", static_cast<std::int64_t>(damaged));
  if (damaged > most_damaged(cluster_, nullptr)) findings.count("majority_damaged", 1);
  return nodes;
}

void DiskInjector::wipe(const Node& node, Findings& findings) {
  const std::uintmax_t removed = cluster_.empty_data(node);
  if (removed == 0) return findings.note(node + " had an empty data directory");
  disk(node).damage();
  findings.saw_effect();
  findings.count("folders_wiped", 1);
  findings.note(fmt::format("{}: wiped the data directory ({})", node, quantity(removed, "entry", "entries")));
}

void DiskInjector::damage(const Node& node, CorruptKind kind, std::uint64_t draw, Findings& findings) {
  if (kind == CorruptKind::wipe) return wipe(node, findings);
  const std::optional<Damage> done = corrupt(cluster_.data_folder(node), corruptible_, kind, draw);
  if (!done) return findings.note(node + " has no corruptible file that is large enough yet");
  disk(node).damage();
  findings.saw_effect();
  const std::string file = done->file.native();
  if (kind == CorruptKind::bit_flip) {
    findings.count("bits_flipped", 1);
    findings.note(fmt::format("{}: flipped bit {} of byte {} in {}", node, done->bit, done->offset, file));
  } else {
    findings.count("files_truncated", 1);
    findings.note(fmt::format("{}: truncated {} from {} to {} bytes", node, file, done->length, done->offset));
  }
}

void DiskInjector::lose(const Node& node, bool torn, std::uint64_t draw, Findings& findings) {
  const UndoLog::Losses losses = disk(node).lose(torn, draw);
  const std::string trouble = disk(node).trouble();
  findings.count("bytes_dropped", losses.bytes);
  findings.count("writes_dropped", losses.writes);
  findings.count("writes_torn", losses.torn);
  findings.count("names_dropped", losses.names);
  if (losses.is_untracked || losses.has_kept_changes) findings.count("nodes_untracked", 1);
  if (!losses.not_compared.empty()) findings.count("files_untracked", std::ssize(losses.not_compared));
  if (losses.files > 0 || losses.names > 0) {
    findings.saw_effect();
    std::vector<Loss> lost = without_scratch_files(losses.what);
    for (Loss& one : lost) one.node = node;
    findings.note(lost.empty() ? node + " lost only files that it had already deleted" : words_of(lost));
    std::ranges::stable_sort(lost, std::greater(), &Loss::age);
    if (lost.size() > most_losses) lost.resize(most_losses);
    findings.lost(lost);
  } else {
    findings.note(node + (trouble.empty() && losses.not_compared.empty() ? " had synced everything" : " lost nothing"));
  }
  if (!losses.never_rewritten.empty())
    findings.note(fmt::format("{} repeated a failed sync of {} without writing the data again", node,
                              fmt::join(losses.never_rewritten, ", ")));
  if (!losses.not_compared.empty())
    findings.note(
        fmt::format("{}: memory-mapped writes to {} were not discarded: the mapped files are too large or too many",
                    node, fmt::join(losses.not_compared, ", ")));
  if (!trouble.empty()) findings.note(node + ": " + trouble);
}

Evidence DiskInjector::heal(std::uint64_t id) {
  const Active active = take_out(active_, id);
  if (std::holds_alternative<CorruptFile>(active.fault)) {
    Findings findings(active.evidence);
    if (!active.nodes.empty()) findings.count_starts(processes_.heal(id));
    return findings.evidence();
  }
  if (!std::holds_alternative<PowerFailure>(active.fault)) {
    Findings findings(active.evidence);
    heal_disk_fault(id, active, findings);
    return findings.evidence();
  }
  // The process injector reports everything since the injection; what was lost is added to that.
  Findings findings(processes_.heal(id));
  if (!active.lost.empty()) findings.note(active.lost);
  for (const auto& [name, value] : active.evidence.counts)
    if (name.ends_with("_dropped") || name.ends_with("_untracked") || name == "writes_torn")
      findings.count(name, value);
  findings.lost(active.evidence.losses);
  if (active.evidence.effect) findings.saw_effect();
  return findings.evidence();
}

void DiskInjector::heal_disk_fault(std::uint64_t id, const Active& active, Findings& findings) {
  const bool slow = std::holds_alternative<SlowDisk>(active.fault);
  for (const Node& node : active.nodes) {
    const std::int64_t struck = disk(node).end(id);
    findings.count(slow ? "calls_delayed" : "calls_failed", struck);
    if (struck == 0) continue;
    findings.saw_effect();
    if (!slow) start_if_it_ended(id, node, findings);
  }
}

void DiskInjector::start_if_it_ended(std::uint64_t id, const Node& node, Findings& findings) {
  std::optional<os::ExitStatus> end = cluster_.await_exit(node, end_bound);
  // A program beside it that goes on, such as Redis' Sentinel, hides the end of the node.
  if (!end) end = cluster_.end_of(node);
  if (!end) {
    survivors_[node] = {id, steady_clock::now()};
    return findings.note(node + " kept running after the error");
  }
  survivors_.erase(node);
  findings.note(fmt::format("{} exited after the error: {}", node, *end));
  findings.count_starts(restart(id, node));
}

Evidence DiskInjector::restart(std::uint64_t id, const Node& node) {
  processes_.inject(part_of(id, 0), Kill{}, Aim{.nodes = {node}});
  return processes_.heal(part_of(id, 0));
}

// The checks count a node as available once its fault has healed, so it must not stay down.
steady_clock::time_point DiskInjector::act() {
  for (const auto& [node, survivor] : std::exchange(survivors_, {})) {
    if (!cluster_.end_of(node)) {
      survivors_[node] = survivor;
    } else if (std::ranges::count(cluster_.nodes(), node) > 0) {
      restart(survivor.fault, node);
    }
  }
  return survivors_.empty() ? steady_clock::time_point::max() : steady_clock::now() + exit_poll_interval;
}

std::optional<std::string> DiskInjector::settle(std::chrono::milliseconds within) {
  const auto may_still_exit = [&](const auto& entry) {
    return steady_clock::now() < entry.second.healed + std::min(within, late_end_bound);
  };
  for (act(); std::ranges::any_of(survivors_, may_still_exit); act()) std::this_thread::sleep_for(exit_poll_interval);
  survivors_.clear();
  return std::nullopt;
}

}  // namespace

Injector& injector_of(KindTag<PowerFailure>, Injectors& all) {
  return all.only<DiskInjector>(all.cluster, all.control, injector_for<Kill>(all), all.corruptible);
}
Injector& injector_of(KindTag<IoError>, Injectors& all) {
  return injector_for<PowerFailure>(all);
}
Injector& injector_of(KindTag<SlowDisk>, Injectors& all) {
  return injector_for<PowerFailure>(all);
}
Injector& injector_of(KindTag<DiskFull>, Injectors& all) {
  return injector_for<PowerFailure>(all);
}
Injector& injector_of(KindTag<CorruptFile>, Injectors& all) {
  return injector_for<PowerFailure>(all);
}

}  // namespace ordeal::nemesis
