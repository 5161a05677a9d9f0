#include "harness/spec/generate/swept_script.h"

#include <algorithm>
#include <span>

#include "harness/spec/generate/builder.h"
#include "harness/spec/generate/random_script.h"
#include "harness/spec/script/names.h"
#include "harness/spec/script/scenario.h"
#include "harness/spec/target/capabilities.h"
#include "harness/spec/target/pace.h"
#include "nemesis/plan/voting_group.h"

namespace ordeal::harness::generate {
namespace {

using namespace std::chrono_literals;

// After such a step, it is unknown which nodes are a majority.
bool may_change_voters(const script::Step& step) {
  const auto* inject = std::get_if<script::Inject>(&step.action);
  if (inject == nullptr) return std::holds_alternative<script::ChangeMember>(step.action);
  return std::holds_alternative<nemesis::Membership>(inject->fault) ||
         nemesis::hurts(inject->fault) == nemesis::Hurts::afterwards_too;
}

class DisturbedScript : Builder {
 public:
  DisturbedScript(const SweptScript& swept, const Capabilities& capabilities)
      : Builder(9000), swept_(swept), capabilities_(capabilities) {}

  script::Script build(const std::vector<Disturbance>& disturbances) && {
    const std::vector<script::Step> original = with_explicit_heals();
    append(std::span(original).first(swept_.first_step));
    const Duration longest = arm(disturbances);
    append(relaxed(std::span(original).subspan(swept_.first_step)));
    if (longest > 0s) keep_clients_busy(longest + timeout_);
    const Heal faults{.names = open(script::Name::Kind::fault)};
    const std::vector<script::Step> earlier = take_steps();

    const Disturbance& last = disturbances.back();
    const std::string node = std::ranges::count(voters_, last.node()) > 0 ? last.node() : voters_.back();
    if (last.kind == Disturbance::Kind::none) {
      restore(faults);
      require_service({});
      heal(pause({node}));  // its stall never begins, and a run in which no pause took effect is not exercised
    } else {
      prove_recovery(node, last.tests_durability(), faults);
    }
    restart(node);
    const std::vector<script::Step> proof = take_steps();
    append(earlier);
    append(std::ranges::any_of(earlier, may_change_voters) ? relaxed(proof) : proof);
    for (const std::string& request : open(script::Name::Kind::request)) add(script::Receive{request, any_outcome()});

    script::Script script = swept_.script;
    script.description = swept_.name;
    for (const Disturbance& one : disturbances) script.description += "; " + to_string(one);
    script.exploratory = script.strict = true;
    script.steps = take_steps();
    return script;
  }

 private:
  void append(std::span<const script::Step> more) {
    for (const script::Step& step : more) add(step.action);
  }

  Names open(script::Name::Kind kind) const {
    script::Scope scope(settings_);
    for (const script::Step& step : steps()) scope.add(step);
    return scope.defined(kind);
  }

  // `heal: all` would cancel the disturbance.
  std::vector<script::Step> with_explicit_heals() const {
    std::vector<script::Step> all;
    script::Scope scope(settings_);
    for (script::Step step : swept_.script.steps) {
      Heal* const healing = std::get_if<Heal>(&step.action);
      if (healing != nullptr && *healing == Heal()) healing->names = scope.defined(script::Name::Kind::fault);
      scope.add(step);
      if (healing == nullptr || !healing->names.empty()) all.push_back(step);
    }
    return all;
  }

  std::vector<script::Step> relaxed(std::span<const script::Step> some) const {
    script::Script part = swept_.script;
    part.strict = false;
    part.steps.assign(some.begin(), some.end());
    part = script::compile({part}, capabilities_).script;
    for (script::Step& step : part.steps) {
      auto* await = std::get_if<script::Await>(&step.action);
      if (await != nullptr && script::awaited<script::Elapsed>(step) == nullptr) await->may_not_happen = true;
    }
    return part.steps;
  }

  // Returns the longest duration of their faults.
  Duration arm(const std::vector<Disturbance>& disturbances) {
    Duration longest{0};
    nemesis::Trigger trigger{.within = 1min + 10 * bound_};
    for (const Disturbance& disturbance : disturbances) {
      if (disturbance.landmark) trigger.events.push_back(*disturbance.landmark);
      trigger.events.push_back(disturbance.point);
      for (script::Inject fault : faults_of(disturbance, voters_, timeout_)) {
        fault.name = name('f');
        fault.when = trigger;
        // The power fails late, when an acknowledgement that does not wait for the sync has arrived.
        const bool fails_late =
            disturbance.kind == Disturbance::Kind::blackout ||
            (disturbance.kind == Disturbance::Kind::power_failure && disturbance.point.text.starts_with("sync"));
        if (fails_late && std::holds_alternative<nemesis::PowerFailure>(fault.fault)) fault.when->hold = 5ms;
        longest = std::max(longest, fault.duration.value_or(0s));
        add(fault);
      }
      if (disturbance.kind != Disturbance::Kind::request) continue;
      for (const script::Call& call : {read(disturbance.node()), write(disturbance.node())}) {
        script::Send request{name('w'), call, trigger};
        request.call.client = request.name;
        // A sync waits for the request. A message overtakes it, so that the request meets the message's effect.
        if (disturbance.point.kind != nemesis::EventKind::message) request.when->hold = 5ms;
        add(request);
      }
    }
    return longest;
  }

  // Any node may take itself for the leader meanwhile, so each gets a write and then a read, once per election timeout.
  void keep_clients_busy(Duration duration) {
    const std::string key = name('k');
    std::int64_t value = 0;
    for (; duration > timeout_ / 2; duration -= timeout_) {
      for (const std::string& voter : voters_) {
        script::Call call = write(voter);
        if (call.f != "write") continue;
        call.key = key;
        call.value = ++value;
        send(call);
      }
      add(script::Await{script::Elapsed{timeout_ / 2}});
      for (const std::string& voter : voters_) {
        script::Call call = read(voter);
        call.key = key;
        send(call);
      }
      add(script::Await{script::Elapsed{timeout_ / 2}});
    }
  }

  // A leader would repair what the node has lost, and an election would free a node that is stuck. So in a test of
  // durability the node votes before it meets the leader, and in any other test it must first catch up.
  void prove_recovery(const std::string& node, bool votes_first, Heal faults) {
    if (!votes_first) {
      restore(std::exchange(faults, {}));
      require_catch_up();
    }
    Names outside, majority{node};
    for (const std::string& other : voters_) {
      if (other != node) (outside.size() < group_.tolerated_failures() ? outside : majority).push_back(other);
    }
    const Heal partition = outside.empty() ? Heal() : cut(outside, majority);
    if (votes_first) restore(faults);
    require_service(outside);
    heal(partition);
    make_leader(node, require_catch_up());
    std::string leader = require_service({});
    if (!target_.transfer) return add(script::Invoke{read(node), any_outcome()});
    for (const std::string& other : voters_) {  // the disturbance may have harmed them too
      if (other == node) continue;
      make_leader(other, leader);
      leader = require_service({});
    }
  }

  // This also gives all runs of a sweep the same interception of file operations, and so the same timing.
  void restart(const std::string& node) {
    if (capabilities_.can({nemesis::PowerFailureSpec{}})) {
      heal(fail_power({node}, /*torn=*/false));
    } else if (capabilities_.can({nemesis::KillSpec{}})) {
      heal(kill({node}));
    }
  }

  void restore(const Heal& faults) {
    heal(faults);
    const auto is_unnamed = [](const script::Step& step) {
      const auto* fault = std::get_if<script::Inject>(&step.action);
      return fault != nullptr && fault->name.empty() && !fault->duration;
    };
    if (std::ranges::none_of(swept_.script.steps, is_unnamed)) return;
    for (const Heal::Kind kind : {Heal::Kind::start, Heal::Kind::resume}) add(Heal{kind, voters_});
  }

  // Both return the name of the leader.
  std::string require_service(const Names& outside) {
    std::string leader = name('L');
    add(script::Await{script::Leader{leader, outside}, bound_});
    add(script::Invoke{read(leader), any_outcome()});  // first, because a write makes a new leader catch up
    add(script::Invoke{write(leader)});
    return leader;
  }
  std::string require_catch_up() {
    std::string leader = require_service({});
    if (reports(target_, "commit_index")) {
      const std::string index = name('v');
      add(script::Let{index, std::get<Expression>(parse_expression(leader + ".commit_index"))});
      add(script::Invoke{write(leader)});  // some servers send their commit index only with entries
      script::Conditions reached;
      for (const std::string& voter : voters_)
        reached.all.push_back(std::get<Condition>(parse_condition(voter + ".commit_index >= " + index)));
      add(script::Await{reached, bound_});
    } else {
      for (const std::string& voter : voters_) add(script::Invoke{read(voter)});
    }
    return leader;
  }

  // Raft lets this fail. Without transfers, the node gets the longest log of a bare majority.
  void make_leader(const std::string& node, const std::string& leader) {
    Names others = voters_;
    std::erase(others, node);
    Heal first, second;
    if (target_.transfer) {
      transfer(leader, node, 2 * timeout_);
    } else if (group_.tolerated_failures() > 0) {
      script::Leader present{.name = name('L'), .except = {node}};
      while (present.followers.size() + 2 < voters_.size()) present.followers.push_back(name('F'));
      add(script::Await{present, 1ms, /*may_not_happen=*/true});
      const auto border = present.followers.begin() + static_cast<std::ptrdiff_t>(group_.majority() - 1);
      Names outside(border, present.followers.end());
      outside.push_back(present.name);
      first = cut(outside, Names(present.followers.begin(), border));
      add(script::Invoke{write(leader), any_outcome()});
      second = cut(outside, {node});
    }
    add(script::Await{script::Leader{name('L'), others}, 6 * timeout_, /*may_not_happen=*/true});
    heal({first, second});
  }

  script::Call read(const std::string& at) const {
    return {.client = "sweep", .at = at, .f = "read", .timeout = pace_of(target_, settings_.knobs).request_timeout(1s)};
  }
  // Each has its own key, since a later write would hide its loss. A scenario of counters cannot write, and reads.
  script::Call write(const std::string& at) {
    script::Call call = read(at);
    if (std::holds_alternative<workloads::CounterSpec>(settings_.workload) && !swept_.script.has_load) return call;
    call.f = "write";
    call.key = name('k');
    call.value = std::int64_t{1};
    return call;
  }

  const SweptScript& swept_;
  const Capabilities capabilities_;
  const Target& target_ = capabilities_.target;
  const Plan& settings_ = swept_.script.settings;
  const Names& voters_ = swept_.voters;
  const nemesis::VotingGroup group_{voters_};
  const Duration timeout_ = script::election_timeout(swept_.script, target_);
  const Duration bound_ = 2 * target_.elects_within + 5 * timeout_;
};

}  // namespace

// It binds names of its own, because the script may bind its names again.
SweptScript as_swept(script::Script script) {
  script::Leader first{.name = "FirstLeader"};
  Names voters{first.name};
  while (std::ssize(voters) < script.settings.nodes)
    voters.push_back(first.followers.emplace_back("FirstFollower" + std::to_string(voters.size())));
  script.steps.insert(script.steps.begin(), {script::Await{first}});
  script.steps.push_back({script::Await{script::Elapsed{50ms}}});  // for work in the background
  return {script.settings.name, script, 1, voters};
}

script::Script disturbed(const SweptScript& swept, const std::vector<Disturbance>& disturbances,
                         const Capabilities& capabilities) {
  return for_load_of(capabilities, DisturbedScript(swept, capabilities).build(disturbances));
}

}  // namespace ordeal::harness::generate
