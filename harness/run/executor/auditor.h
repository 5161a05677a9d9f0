// Reads the state of replicas and records it, so that checker/audit can decide whether it is right. One thread calls
// it; the audits that follow events run in a background task.
//
// A write, a restart or a snapshot soon repairs a damaged replica. So each event makes its nodes *due*, and a due node
// is read as soon as it has applied a write that began after the event:
//
//   n2 restarts    write k7: ok    n2 lacks k7, so it lags    n2 holds k7    all keys of n2 are read
//
// The steps and faults do not wait for that. Only a doubt that lag does not explain holds them and the load, so that
// the key stays as it is. If the doubt does not pass at once, all faults are healed, and the replica gets the recovery
// bound.

#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "checker/audit/audit_check.h"
#include "harness/record/events/obligation_events.h"
#include "harness/run/executor/membership.h"
#include "harness/run/executor/outcome.h"
#include "harness/spec/plan/nemesis_section.h"

namespace ordeal::harness {

class Auditor {
 public:
  using Purpose = checker::Audit::Purpose;

  // Both must outlive it. Follows the events that are recorded from now on.
  Auditor(const RunContext& run, const Membership& membership);
  ~Auditor();

  // The background task. start() does nothing for a directed test, whose every request matters.
  void start();
  void stop();          // first lets it read the due nodes, and settle a doubt
  void await_doubts();  // without the task, it repeats an outdated read itself
  // For a moment without a race: lets it read the due nodes. With `is_caught_up`, it may add keys of its own.
  void checkpoint(bool is_caught_up);
  bool has_healed_faults() const { return has_healed_faults_; }
  std::exception_ptr failure() const;

  // These need the task to be stopped (audit_steps.cc).
  StepOutcome compare(const script::CompareState& step, const nemesis::Nodes& nodes);
  void read_survivor(const nemesis::Node& node);
  // Reads all keys of a new cluster, and then its other nodes. nullopt: a key cannot be read, as `error` says.
  std::optional<StepOutcome> read_rebuilt(const nemesis::Node& leader, std::string& error);
  // At the end of a run. The result says who lags, if the client has local reads, and is empty otherwise.
  std::vector<MemberProgress> read_at_the_end(const nemesis::Nodes& members);

 private:
  using Time = Scheduler::Time;
  using Duration = script::Duration;
  using Doubt = checker::AuditCheck::Doubt;

  struct SeenWrite {
    std::string key{};
    Duration began = Duration::min();  // on the clock of the history, as are the times in Due
  };
  struct Due {
    Duration since{0};
    SeenWrite first_write{};  // that began after the event; without a key: none was acknowledged yet
    bool was_read = false;    // without such a write
    bool was_read_while_lagging = false;
    Duration pause{0}, next{0};
  };
  enum class OwnKey : std::uint8_t { once, twice, deleted, large };
  // Reads that are repeated until no doubt is left, or the bound has passed.
  struct Inquiry {
    nemesis::Nodes nodes;
    checker::Audit audit{};
    std::vector<std::string> keys{};
    std::vector<Doubt> only{};  // empty: every doubt and every failed read counts
  };

  // auditor.cc
  void observe(const checker::Event& event);
  void make_due(const std::string& node, Duration time);
  Time work();
  nemesis::Nodes readable_nodes() const;
  nemesis::Nodes audit_due_nodes(const nemesis::Nodes& readable, bool may_write);
  void audit_lagging_nodes(const nemesis::Nodes& nodes);
  void investigate(const nemesis::Nodes& nodes, std::vector<Doubt> doubts, bool may_write);
  void repeat_outdated_read();
  void add_own_keys();
  void hold(bool is_held);

  // audit_reads.cc
  std::vector<std::string> choose_keys(std::size_t most, std::uint64_t bytes);
  // Of `witness`, it reads only the first key and the members.
  std::vector<Doubt> read(const nemesis::Nodes& nodes, const std::vector<std::string>& keys, checker::Audit& audit,
                          bool lists_members, const nemesis::Node& witness = {});
  std::vector<Doubt> inquire(Inquiry& inquiry, Duration limit, const std::function<bool()>& must_end);
  std::string write_own_keys(const std::vector<OwnKey>& keys = {OwnKey::once});

  // audit_steps.cc
  std::vector<Doubt> inquire_now(Inquiry& inquiry);
  void lead_in_turn(const nemesis::Nodes& members);
  StepOutcome outcome_since(std::size_t violations, std::string detail) const;

  Duration now() const { return run_.environment.recorder.now(); }
  auto locked(const auto& work) const {
    const std::lock_guard lock(mutex_);
    return work();
  }

  const RunContext& run_;
  const Membership& membership_;
  const checker::AuditOptions options_;
  const bool has_local_reads_;
  const std::vector<std::string> all_names_ =
      node_names(cluster_size(run_.target, run_.script.settings.nodes) + run_.script.settings.spares);

  mutable std::mutex mutex_;  // guards the next seven; the recorder's lock is taken before it
  checker::AuditCheck check_{options_};
  std::map<nemesis::Node, Due> due_;
  std::map<checker::Process, Duration> calls_;  // when each client's open operation began
  SeenWrite newest_write_;
  std::pair<std::string, std::int64_t> leader_;  // with its term
  std::vector<std::string> stale_keys_;          // of which a client has read an outdated value
  std::unique_ptr<Scheduler::Task> task_;

  std::atomic<bool> is_holding_ = false, must_stop_ = false, has_healed_faults_ = false;
  std::atomic<bool> wants_own_keys_ = false, awaits_checkpoint_ = false;

  // Used by the task while it runs, and by the caller otherwise.
  std::size_t repeated_reads_ = 0;
  std::uint64_t samples_ = 0, batches_ = 0;
  std::int64_t own_keys_ = 0, own_writes_ = 0, own_failures_ = 0;
  Duration next_batch_{0};
  std::string saved_members_;  // by `save-state`, if all nodes listed those that the steps have established
  std::optional<std::uint64_t> saved_roster_revision_;
};

}  // namespace ordeal::harness
