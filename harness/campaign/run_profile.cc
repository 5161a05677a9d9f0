#include "harness/campaign/run_profile.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <set>
#include <variant>

#include "harness/spec/script/script.h"
#include "harness/spec/target/pace.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness {
namespace {

constexpr std::uint64_t large_value_bytes = 4 << 10, large_state_bytes = 32 << 20;

// Collects what the steps and the load of a script do.
struct ScriptSurvey {
  std::set<std::string> traits{};  // each follows "runs with"
  int faults = 0;
  bool is_disturbed = false;
  std::set<std::string> forced;  // activities
  std::uint64_t written = 0;     // bytes
  script::Duration sleep{0};

  void add_writes(std::uint64_t count, std::uint64_t bytes) {
    written += count * bytes;
    if (bytes >= large_value_bytes) traits.insert("large values");
    if (written >= large_state_bytes) traits.insert("a large state");
  }
  void add_load(const Plan& plan, script::Duration length) {
    constexpr double unlimited_rate = 1000;
    const double operations =
        std::chrono::duration<double>(length).count() * (plan.rate > 0 ? plan.rate : unlimited_rate);
    add_writes(static_cast<std::uint64_t>(operations / 2), plan.value_bytes);
    traits.insert("the read mode " + workloads::read_mode_of(plan.workload));
    for (const std::string& request : workloads::requests_of(plan.workload)) traits.insert(request + " requests");
    if (const auto* watch = std::get_if<workloads::WatchSpec>(&plan.workload)) {
      if (watch->progress > 0) traits.insert("progress notifications");
      if (watch->crowded > 0) traits.insert("crowded watches");
      if (watch->historic_reads > 0) traits.insert("historic reads");
      if (watch->other_revisions > 0) traits.insert("watches at other revisions");
    }
    const ClientBehaviors behaviors = plan.behaviors.value_or(ClientBehaviors());
    if (behaviors.retry) traits.insert("clients that retry");
    if (behaviors.pipeline) traits.insert("clients that pipeline");
    if (behaviors.abandon) traits.insert("clients that abandon requests");
  }

  void add(const script::Inject& inject) {
    ++faults;
    is_disturbed = true;
    traits.insert(nemesis::kind_of(inject.fault) + " faults");
    if (!inject.during.empty()) traits.insert("faults during " + inject.during);
    if (!inject.is_scheduled() && inject.name.empty()) sleep += inject.duration.value_or(script::Duration(0));
  }
  void add(const script::Heal&) { is_disturbed = false; }
  void add(const script::Call& call) {
    traits.insert(call.f == "write" && call.value.is_nil() ? "delete requests" : call.f + " requests");
    if (call.f == "read") traits.insert("the read mode " + call.read_modes.front());
    add_writes(1, call.bytes);
  }
  void add(const script::Invoke& invoke) { add(invoke.call); }
  void add(const script::Send& send) { add(send.call); }
  void add(const script::Bulk& bulk) {
    constexpr std::array kinds{"bulk writes", "delete requests", "bulk reads"};
    traits.insert(kinds.at(static_cast<std::size_t>(bulk.kind)));
    forced.insert(bulk.forces);
    if (bulk.sessions) traits.insert("many sessions");
    if (bulk.kind == script::Bulk::Kind::write) add_writes(bulk.count, bulk.bytes);
  }
  // These steps do what the faults of the same name do, and find the same bugs.
  void add(const script::TransferLeadership&) { traits.insert("transfer faults"); }
  void add(const script::ChangeMember& change) {
    traits.insert("membership faults");
    if (is_disturbed && change.kind == script::ChangeMember::Kind::promote && change.expect == script::Expect::done)
      traits.insert("promotions during faults");
    traits.insert(change.kind == script::ChangeMember::Kind::remove ? "removed members" : "added members");
  }
  void add(const script::Operation auto& operation) {
    is_disturbed &= !std::is_same_v<decltype(operation), const script::Rebuild&>;
    traits.insert(operation.trait());
  }
  void add(const script::CompareState&) { traits.insert("same-state steps"); }
  void add(const script::Await& await) {
    if (const auto* elapsed = std::get_if<script::Elapsed>(&await.what)) sleep += elapsed->duration;
    if (std::holds_alternative<script::ClientsContinue>(await.what)) traits.insert("clients-continue steps");
    if (std::holds_alternative<script::SameMembers>(await.what)) traits.insert("same-members steps");
  }
  void add(const auto&) {}  // the other steps cause no failure by themselves
};

}  // namespace

RunProfile profile_of(const script::Script& script, const std::string& plan, const Target& target) {
  constexpr std::chrono::milliseconds usual_step{50};
  constexpr std::chrono::seconds long_run{90};
  constexpr std::uint64_t copies = 4;  // a log, a snapshot, and their frozen copies
  const Plan& settings = script.settings;
  ScriptSurvey survey;
  script::Duration length{0};
  for (const script::Step& step : script.steps) {
    if (step.action == script::Action(script::Resources{script::Resources::Kind::end_if_stable}))
      break;  // most runs do
    std::visit([&](const auto& action) { survey.add(action); }, step.action);
    length += usual_step;
  }
  length += survey.sleep;
  if (script.has_load) survey.add_load(settings, length);
  for (const auto& [knob, choice] : settings.knobs) survey.traits.insert(fmt::format("the knob {}: {}", knob, choice));

  const auto nodes = static_cast<std::uint64_t>(settings.nodes) + static_cast<std::uint64_t>(settings.spares);
  const bool measures_resources = script::has_step<script::Resources>(script);
  // Such a script repeats its cycle until the measurements are stable, so its steps understate its length.
  if (measures_resources) length = std::max<script::Duration>(length, long_run);
  RunProfile profile{
      .features = {{fmt::format("with {} node{}", settings.nodes, settings.nodes == 1 ? "" : "s"), "nodes"},
                   {fmt::format("with the workload {}", workloads::name_of(settings.workload)),
                    "unsupported.workloads"},
                   {"of " + plan}},
      .faults = survey.faults,
      .disk_bytes = nodes * copies * std::min(survey.written, target.limits.state_bytes),
      .is_long = length >= long_run,
      .is_heavy = length < long_run && survey.written >= large_state_bytes,
      .length = pace_of(target, settings.knobs).stretch(length),
      .suits_simulation =
          survey.written < large_state_bytes && settings.hosts.empty() && !measures_resources &&
          std::ranges::all_of(
              survey.forced, [&](const std::string& activity) { return is_cheap(volume_of(target, activity)); })};
  for (const std::string& trait : survey.traits) profile.features.push_back({"with " + trait});
  return profile;
}

}  // namespace ordeal::harness
