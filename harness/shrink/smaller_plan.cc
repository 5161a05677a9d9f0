#include "harness/shrink/smaller_plan.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <variant>

#include "harness/config/config_error.h"
#include "harness/report/text/quantities.h"

namespace ordeal::harness {
namespace {

using nemesis::FaultKinds;
using nemesis::FaultSpec;

// A fault may name a node that no longer exists, or there may be fewer clients than readers.
bool makes_sense(const Plan& plan) {
  try {
    parse_plan(to_yaml(plan), "the smaller plan", {});
    return true;
  } catch (const ConfigError&) {
    return false;
  }
}

// The same fault on the leader alone, and on any one node; none if it strikes a single node already.
std::vector<FaultKinds::Spec> narrower(auto spec) {
  std::vector<FaultKinds::Spec> all;
  [[maybe_unused]] const auto narrow = [&]<typename Choice>(std::vector<Choice>& choices,
                                                            const std::vector<Choice>& narrow_ones) {
    if (std::ranges::find_first_of(choices, narrow_ones) != choices.end()) return;
    for (const Choice& one : narrow_ones) {
      choices = {one};
      all.emplace_back(spec);
    }
  };
  if constexpr (requires { spec.targets; }) {
    narrow(spec.targets, {{nemesis::NodeChoice::leader}, {nemesis::NodeChoice::one}});
  } else if constexpr (std::is_same_v<decltype(spec), nemesis::PartitionSpec>) {
    spec.graphs.clear();
    narrow(spec.kinds, {nemesis::PartitionKind::isolate_leader, nemesis::PartitionKind::isolate_one});
  }
  return all;
}

class Shrinker {
 public:
  Shrinker(Plan plan, const StillFails& still_fails) : plan_(std::move(plan)), still_fails_(still_fails) {}

  Plan shrunk() {
    drop_faults();
    narrow_faults();
    shorten_faults();
    fewer_nodes();
    fewer_clients();
    fewer_keys();
    drop_faults();  // the smaller plan may no longer need some of them
    return plan_;
  }

 private:
  // Keeps the smaller plan if it fails as well.
  bool take(Plan smaller, const std::string& what) {
    if (time_is_up_ || !makes_sense(smaller)) return false;
    const std::optional<bool> fails = still_fails_(smaller, what);
    time_is_up_ = !fails;
    if (!fails || !*fails) return false;
    plan_ = std::move(smaller);
    return true;
  }

  // Tries to drop half of the faults, then quarters, ... down to single ones.
  void drop_faults() {
    for (std::size_t size = std::max<std::size_t>(1, plan_.nemesis.faults.size() / 2);; size /= 2) {
      for (std::size_t begin = 0; begin < plan_.nemesis.faults.size();) {
        Plan smaller = plan_;
        std::vector<FaultSpec>& faults = smaller.nemesis.faults;
        const std::size_t end = std::min(begin + size, faults.size());
        faults.erase(faults.begin() + static_cast<std::ptrdiff_t>(begin),
                     faults.begin() + static_cast<std::ptrdiff_t>(end));
        const std::string what =
            faults.empty() ? "no faults"
                           : fmt::format("{} of {}", faults.size(), counted(plan_.nemesis.faults.size(), "fault"));
        if (!take(std::move(smaller), what)) begin = end;
      }
      if (size <= 1) return;
    }
  }

  void narrow_faults() {
    for (std::size_t at = 0; at < plan_.nemesis.faults.size(); ++at) {
      const auto narrow_ones =
          std::visit([](const auto& spec) { return narrower(spec); }, plan_.nemesis.faults[at].what);
      for (const FaultKinds::Spec& narrow : narrow_ones) {
        Plan smaller = plan_;
        smaller.nemesis.faults[at].what = narrow;
        if (take(std::move(smaller), "a fault on a single node")) break;
      }
    }
  }

  void shorten_faults() {
    for (std::size_t at = 0; at < plan_.nemesis.faults.size(); ++at) {
      while (plan_.nemesis.faults[at].lasting) {
        Plan smaller = plan_;
        nemesis::DurationRange& lasting = *smaller.nemesis.faults[at].lasting;
        lasting = {lasting.least / 2, lasting.most / 2};
        // Shorter ones would be hard to read, and no easier to understand.
        constexpr std::chrono::milliseconds least(200);
        if (lasting.least < least || !take(std::move(smaller), "shorter faults")) break;
      }
    }
  }

  // Tries only odd numbers, since clusters usually have one.
  void fewer_nodes() {
    while (plan_.nodes > 3) {
      Plan smaller = plan_;
      smaller.nodes -= plan_.nodes % 2 == 0 ? 1 : 2;
      const std::string what = fmt::format("{} nodes", smaller.nodes);
      if (!take(std::move(smaller), what)) return;
    }
  }

  void fewer_clients() {
    while (plan_.clients / 2 >= 2) {
      Plan smaller = plan_;
      smaller.clients /= 2;
      const std::string what = fmt::format("{} clients", smaller.clients);
      if (!take(std::move(smaller), what)) return;
    }
  }

  void fewer_keys() {
    const auto keys_of = [](Plan& plan) -> int* {
      return std::visit(
          [](auto& spec) -> int* {
            if constexpr (requires { spec.keys; }) {
              return &spec.keys;
            } else {
              return nullptr;
            }
          },
          plan.workload);
    };
    const int* keys = keys_of(plan_);
    if (keys == nullptr || *keys == 1) return;
    Plan smaller = plan_;
    *keys_of(smaller) = 1;
    take(std::move(smaller), "one key");
  }

  Plan plan_;
  const StillFails& still_fails_;
  bool time_is_up_ = false;
};

}  // namespace

Plan shrunk(Plan plan, const StillFails& still_fails) {
  return Shrinker(std::move(plan), still_fails).shrunk();
}

std::vector<Plan> tied_to_events(const Plan& plan, const Target& target) {
  using nemesis::EventKind;
  std::vector<Plan> plans;
  for (const EventKind stage : {EventKind::acknowledged, EventKind::append, EventKind::fsync}) {
    Plan tied = plan;
    for (FaultSpec& fault : tied.nemesis.faults) {
      if (!fault.when) fault.when = {.events = {{.kind = stage}}, .within = std::chrono::seconds(1)};
    }
    const bool is_new = tied.nemesis != plan.nemesis;
    if (is_new && missing_for(stage, target).empty() && makes_sense(tied)) plans.push_back(std::move(tied));
  }
  return plans;
}

std::optional<bool> is_failing(const Rate& rate) {
  constexpr double often = 0.6, seldom = 0.2, wrong = 0.1;
  const double evidence =
      rate.failed * std::log(often / seldom) + (rate.runs - rate.failed) * std::log((1 - often) / (1 - seldom));
  const double bound = std::log((1 - wrong) / wrong) - 1e-9;  // so that exactly two failures are enough
  if (evidence >= bound) return true;
  if (evidence <= -bound) return false;
  return std::nullopt;
}

}  // namespace ordeal::harness
