// ordeal's own clients as the load of a run.

#include <fmt/format.h>

#include <algorithm>
#include <random>

#include "harness/run/load/command_load.h"
#include "harness/run/load/run_load.h"
#include "harness/run/process/interruption.h"
#include "harness/spec/target/pace.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;

class ClientLoad final : public RunLoad {
 public:
  explicit ClientLoad(Run run) : run_(std::move(run)) {}

  // A node may be ready long before the first election. The first faults would then hit a cluster without any data.
  void prepare() override {
    if (load_ == nullptr) return;
    const Scheduler::Time deadline = scheduler_.now() + 2 * pace_of(session_.target(), plan_.knobs).extra_outage;
    while (scheduler_.now() < deadline && !session_.cluster().leader() && !interrupted()) scheduler_.sleep(20ms);
  }

  bool await_first_write() override {
    start();
    const auto bound = std::max(session_.target().ready_within, plan_.availability_within);
    const Scheduler::Time deadline = scheduler_.now() + bound;
    const auto served = [this] {
      return workloads::writes(plan_.workload) ? load_->counts().written : load_->counts().ok;
    };
    while (load_ != nullptr && served() == 0 && !load_->failure() && !session_.lost_a_node() && !interrupted()) {
      session_.rethrow_failures();
      if (scheduler_.now() > deadline) {
        session_.say(fmt::format("injecting no fault, because no write succeeded within {}", duration_text(bound)));
        return false;
      }
      scheduler_.sleep(1ms);
    }
    return true;
  }

  void start() override {
    if (load_ != nullptr && !std::exchange(load_has_started_, true)) load_->start();
  }

  void end_steps() override {
    if (load_ == nullptr) session_.recorder().record(stage_event(stage::load_ended));
  }

  // After healing, the clients continue until one of them has written: a cluster that serves reads but no writes has
  // not recovered. If that takes too long, the availability check reports it.
  void end(bool steps_hold) override {
    if (load_ == nullptr) return;
    run_.show("first write after healing", 0, 0);
    load_->set_paused(false);
    const std::uint64_t before = load_->counts().written;
    const Scheduler::Time deadline = scheduler_.now() + run_.faults->with_tcp_backoff(plan_.availability_within) + 1s;
    Scheduler::Time next_write = run_.test.policy.accepts_new_client ? scheduler_.now() + 100ms : Scheduler::never;
    while (steps_hold && workloads::writes(plan_.workload) && continues() && load_->counts().written == before &&
           scheduler_.now() < deadline) {
      scheduler_.sleep(10ms);
      if (scheduler_.now() < next_write || load_->counts().ok == 0) continue;
      if (run_.executor->accepts_writes()) break;
      next_write = scheduler_.now() + 250ms;
    }
    load_->stop();
    if (workloads::writes(plan_.workload)) load_wrote_after_healing_ = load_->counts().written > before;
    load_has_ended_ = true;
    supervise();
    session_.recorder().record(stage_event(stage::load_ended));
  }

  bool recover(bool is_decided) override {
    if (is_decided) {
      session_.await_majority(clients_.probe(), clients_.next_process());
      return false;
    }
    return session_.await_recovery(clients_.probe(), clients_.next_process(), recovery_bound()) || !checks_liveness_;
  }

  bool verify(bool has_failed) override {
    // This comes first, because some targets append reads to their log, which could free a stuck follower.
    if (!has_failed && checks_liveness_) compare_members();
    read_keys_back(has_failed);
    if (!has_failed && checks_liveness_) write_at_the_end();
    return true;
  }

  bool supervise() override {
    if (load_ != nullptr && load_->failure()) std::rethrow_exception(load_->failure());
    record_silence();
    return true;
  }

 private:
  bool continues() const { return run_.supervise() == RunState::running; }
  std::chrono::nanoseconds recovery_bound() const { return run_.faults->with_tcp_backoff(plan_.recovery_within); }

  void compare_members() {
    run_.show("convergence", 0, 0);
    const std::vector<MemberProgress> members = run_.executor->await_convergence();
    if (!continues()) return;  // the wait was cut short
    for (const MemberProgress& member : members) session_.recorder().record(to_event(member));
  }

  void write_at_the_end() {
    run_.show("final write", 0, 0);
    FinalWrites writes = run_.executor->await_final_writes(clients_.acknowledged().keys_that_reject_writes());
    if (writes.accepted == 0 && writes.failure.empty() && load_wrote_after_healing_) {  // the client has no plain write
      writes.accepted = *load_wrote_after_healing_ ? 1 : 0;
      if (writes.accepted == 0) writes.excuse = "the client supports no other write with which to try longer";
      if (writes.accepted == 0) writes.failure = "no write of the load succeeded after all faults were healed";
    }
    if (continues()) session_.recorder().record(to_event(writes));
  }

  // The availability check takes a long silence for a suspended harness.
  void record_silence() {
    if (load_ == nullptr || load_has_ended_ || scheduler_.now() < next_silence_check_) return;
    next_silence_check_ = scheduler_.now() + 400ms;
    const LoadCounts counts = load_->counts();
    const std::uint64_t completed = counts.ok + counts.fail + counts.info;
    if (std::exchange(completed_, completed) == completed && counts.open > 0)
      session_.recorder().record(stage_event(stage::waiting));
  }

  // After a failure, the reads only help to explain it.
  void read_keys_back(bool has_failed) {
    run_.show("final reads", 0, 0);
    std::vector<workloads::Operation> reads = clients_.final_reads();
    if (!has_failed) std::ranges::shuffle(reads, std::mt19937_64(*plan_.seed));  // so that any prefix is a fair sample
    session_.read_at_the_end(reads,
                             {.within = has_failed ? 0s : recovery_bound(),
                              .budget = has_failed ? 10s : plan_.recovery_within + session_.recorder().now(),
                              .at_every_node = !has_failed && checks_liveness_ && plan_.pin.empty(),
                              .value_bytes = plan_.value_bytes,
                              .writes = &clients_.acknowledged(),
                              .interrupted = interrupted,
                              .progress = [&](std::size_t done) { run_.show("final reads", done, reads.size()); }});
  }

  const Run run_;
  ClusterSession& session_ = run_.session;
  ClusterClients& clients_ = run_.clients;
  Load* const load_ = clients_.load();
  const Plan& plan_ = run_.test.script.settings;
  const bool checks_liveness_ = std::ranges::count(plan_.checks, "liveness") > 0;
  Scheduler& scheduler_ = real_time();
  Scheduler::Time next_silence_check_;
  std::optional<std::uint64_t> completed_;        // operations of the load, at the last such check
  std::optional<bool> load_wrote_after_healing_;  // nullopt: there is no load that writes
  bool load_has_started_ = false, load_has_ended_ = false;
};

}  // namespace

std::unique_ptr<RunLoad> make_load(const RunLoad::Run& run) {
  if (const auto& test = run.test.target.target.test) return std::make_unique<CommandLoad>(run, *test);
  return std::make_unique<ClientLoad>(run);
}

}  // namespace ordeal::harness
