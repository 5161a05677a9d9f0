#include "harness/spec/generate/growth_script.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "harness/spec/generate/builder.h"
#include "harness/spec/plan/nemesis_section.h"
#include "harness/spec/schema/input_file.h"
#include "harness/spec/script/scenario.h"
#include "harness/spec/target/capabilities.h"
#include "harness/spec/target/pace.h"
#include "nemesis/plan/draw.h"

namespace ordeal::harness::generate {
namespace {

using namespace std::chrono_literals;

// Frequent snapshots, and the fastest timing, because a cycle mostly waits for elections.
Plan growth_settings(const Target& target) {
  Plan settings = script::scenario_settings();
  settings.name = "growth";
  settings.target = target.name;
  settings.nodes = nearest_size(target, 3);
  for (const char* choice : {"often", "always"}) {
    if (target.knobs.contains("snapshots") && target.knobs.at("snapshots").contains(choice))
      settings.knobs.emplace("snapshots", choice);
  }
  for (const auto& [choice, timeout] : target.election_timeouts) {
    if (!choice.empty() && timeout < election_timeout(target, settings.knobs))
      settings.knobs[std::string(timing_knob)] = choice;
  }
  return settings;
}

// Between two parts of a cycle, all nodes run, and L is the leader.
class GrowthGenerator : Builder {
 public:
  GrowthGenerator(std::uint64_t seed, const Target& target) : seed_(seed), target_(target) {}

  script::Script generate() && {
    using enum script::Resources::Kind;
    if (!target_.roles.empty()) {  // the members of the group under test need not be n1, n2, ...
      for (std::string& node : nodes_) node.front() = 'M';
      add(script::Await{script::Leader{nodes_.front(), {}, {nodes_.begin() + 1, nodes_.end()}}, bound_});
    }
    await_service();
    write_live_data();
    for (int cycle = 1; cycle <= cycles; ++cycle) {
      add_cycle();
      add(script::Resources{sample});
      if (cycle == cycles / 8 || cycle == cycles / 4 || cycle == cycles / 2) add(script::Resources{end_if_stable});
    }
    add(script::Resources{check});
    return {.settings = settings_,
            .description = fmt::format("Generated scenario that looks for resource leaks; seed {}", seed_),
            .exploratory = true,
            .steps = take_steps()};
  }

 private:
  static constexpr int cycles = 72;
  static constexpr std::uint64_t live_bytes = 4 << 20, max_live_keys = 256, hot_keys = 8;

  void write_live_data() {
    const std::uint64_t total = std::min(live_bytes, target_.limits.state_bytes);
    const std::uint64_t bytes = std::min(total / 64, max_value_bytes(target_));
    const std::uint64_t keys = bytes == 0 ? hot_keys : std::min(total / bytes, max_live_keys);
    add(script::Bulk{.at = "L",
                     .count = keys,
                     .keys = keys,
                     .first_key = hot_keys,
                     .bytes = bytes,
                     .concurrency = 2,
                     .timeout = request_timeout_,
                     .within = bound_});
  }

  void add_cycle() {
    random_ = nemesis::Draw(seed_);  // every cycle makes the same choices
    if (nodes_.size() < 3) return disturb_small_cluster();
    using G = GrowthGenerator;
    std::vector parts{&G::disconnect_node, &G::change_leader, &G::abandon_requests};
    random_.shuffle(parts);
    if (!target_.is_volatile) {
      parts.resize(1 + random_.below(2));
      restart_node();
    }
    for (const auto part : parts) (this->*part)();
  }

  // No majority remains without any one node.
  void disturb_small_cluster() {
    overwrite(32, request_timeout_);
    const Heal fault = pause({nodes_.back()});
    overwrite(hot_keys, 50ms);
    heal(fault);
    await_service();
  }

  void restart_node() {
    const std::string& node = nodes_.back();
    const Heal fault = kill({node});
    leave_behind(node);
    rejoin(node, fault);
  }

  void disconnect_node() {
    const std::string& node = nodes_.front();
    const Heal fault = random_.heads() ? pause({node}) : cut({node}, {nodes_.begin() + 1, nodes_.end()});
    leave_behind(node);
    rejoin(node, fault);
  }

  void change_leader() {
    const Names followers = bind_roles();
    if (target_.transfer && random_.heads()) {
      transfer("K", followers.front(), request_timeout_);
      return await_service();
    }
    const Heal fault = random_.heads() ? pause({"K"}) : cut({"K"}, followers);
    await_service({"K"});
    rejoin("K", fault);
  }

  // The clients give up while the leader cannot commit. Their entries are then either committed or overwritten.
  void abandon_requests() {
    const Heal fault = cut({"K"}, bind_roles());
    overwrite(hot_keys, 50ms);
    if (random_.heads()) await_service({"K"});
    rejoin("K", fault);
  }

  // Binds the leader to K, which outlasts the next election, and returns the followers.
  Names bind_roles() {
    Names followers;
    while (followers.size() + 1 < nodes_.size()) followers.push_back(fmt::format("F{}", followers.size() + 1));
    add(script::Await{script::Leader{.name = "K", .followers = followers}, bound_});
    return followers;
  }

  void leave_behind(const std::string& node) {
    await_service({node});
    overwrite(128, request_timeout_);
  }

  void rejoin(const std::string& node, const Heal& fault) {
    heal(fault);
    await_service();
    add(script::Await{.what = script::Progress{script::Progress::Kind::caught_up, "L", {node}},
                      .within = pace_.stretch(3s) + pace_.extra_outage,
                      .may_not_happen = true});
  }

  void overwrite(std::uint64_t count, Duration timeout) {
    add(script::Bulk{.at = "L",
                     .count = count,
                     .keys = hot_keys,
                     .concurrency = 4,
                     .timeout = timeout,
                     .within = pace_.stretch(3s)});
  }

  void await_service(const Names& absent = {}) {
    add(script::Await{script::Leader{"L", absent}, bound_});
    add(script::Invoke{{.at = "L", .f = "write", .value = ++last_value_, .timeout = bound_}});
  }

  const std::uint64_t seed_;
  const Target& target_;
  const Plan settings_ = growth_settings(target_);
  Names nodes_ = node_names(settings_.nodes);
  const Pace pace_ = pace_of(target_, settings_.knobs);
  const Duration request_timeout_ = pace_.request_timeout(2s);
  const Duration bound_ = 2 * target_.elects_within + 5 * election_timeout(target_, settings_.knobs);
  nemesis::Draw random_{seed_};
  int last_value_ = 0;
};

}  // namespace

script::Script growth_script(std::uint64_t seed, const Capabilities& capabilities) {
  return GrowthGenerator(seed, capabilities.target).generate();
}

}  // namespace ordeal::harness::generate
