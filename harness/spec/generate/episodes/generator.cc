// The sequence of episodes, and the bookkeeping of nodes that they share.

#include "harness/spec/generate/episodes/generator.h"

#include "harness/spec/plan/nemesis_section.h"
#include "harness/spec/script/cluster_status.h"

namespace ordeal::harness::generate {

using namespace std::chrono_literals;

std::vector<script::Step> Generator::generate() && {
  constexpr std::size_t max_steps = 19'000;  // leaves room for the end within what a scenario file may have
  const std::vector<Activity> activities = supported_activities(capabilities_);
  voters_ = nemesis::VotingGroup::of_cluster(node_names(profile_.settings.nodes)).voters();
  if (is_mostly_idle()) switch_load(false);
  await_leader();
  commit();
  if (profile_.theme == nullptr && !profile_.tests_storage) fill_state();
  for (std::uint64_t left = profile_.scale.episodes; left > 0 && steps().size() < max_steps; --left) {
    const std::size_t earlier_requests = in_flight_.size();
    if (profile_.tests_storage) {
      storage_round();
    } else if (profile_.is_storm) {
      storm_round();
      if (profile_.scale.state_bytes > 0) episode(profile_.focus);  // a move rarely falls within a transfer of data
    } else if (profile_.theme != nullptr && largest_minority() > 0) {
      switch_load(false);
      themed_episode(profile_.theme->kind);
    } else {
      // New entries repair much of what a fault has left behind, so some episodes meet an idle cluster.
      if (one_in(2)) switch_load(one_in(2));
      // The settings for saving snapshots also suit installing them.
      const bool installs = profile_.focus == Activity::snapshot_save && one_in(2);
      const bool digresses = left < profile_.scale.episodes && one_in(3);
      episode(digresses ? random_.one_of(activities) : installs ? Activity::snapshot_transfer : profile_.focus);
    }
    receive_oldest(earlier_requests);
  }
  switch_load(true);
  if (profile_.tests_storage) wait(400ms, 600ms);  // So far, the load may have met only stopped nodes.
  if (profile_.theme == nullptr || target_.transfer) require_every_voter_leads();
  for (const std::string& learner : Names(learners_))
    complete(Change::remove, learner);  // it may reject the final reads
  if (!profile_.is_storm) corrupt_bare_majority();
  receive_oldest(in_flight_.size());
  return take_steps();
}

Names Generator::without(Names names, const Names& unwanted) {
  std::erase_if(names, [&](const std::string& name) { return contains(unwanted, name); });
  return names;
}

Names Generator::joined(Names names, const Names& more) {
  for (const std::string& name : without(more, names)) names.push_back(name);
  return names;
}

std::pair<Names, Names> Generator::split(const Names& names, std::size_t size) {
  const auto border = names.begin() + static_cast<std::ptrdiff_t>(size);
  return {Names(names.begin(), border), Names(border, names.end())};
}

Names Generator::random_subset(const Names& names) {
  Names subset;
  std::ranges::copy_if(names, std::back_inserter(subset), [&](const std::string&) { return one_in(2); });
  return subset;
}

Names Generator::shuffled(Names names) {
  random_.shuffle(names);
  return names;
}

Names Generator::absent() const {
  Names all;
  for (const Absence& absence : absences_) all = joined(all, absence.nodes);
  return all;
}

std::string Generator::pick(const Names& nodes) {
  if (nodes.empty()) return leader_;
  return contains(nodes, suspect_) && (profile_.is_swept || !one_in(4)) ? suspect_ : random_.one_of(nodes);
}

std::chrono::milliseconds Generator::progress_bound() const {
  return std::chrono::ceil<milliseconds>(2 * target_.elects_within) + timeouts(500) + profile_.transfer_time / 4;
}

void Generator::wait(milliseconds min, milliseconds max) {
  const Duration time = random_.spread(std::max(min, 1ms), std::max({min, max, 1ms}));
  add(script::Await{script::Elapsed{std::chrono::floor<milliseconds>(time)}});
}

void Generator::wait_for_status_polls(int polls) {
  const milliseconds time = polls * status_interval + 10ms;
  wait(time, time);
}

void Generator::await_leader(std::optional<milliseconds> within) {
  const Names candidates = without(present(), doubtful()), others = without(voters_, candidates);
  if (candidates.empty()) return;
  script::Leader leader{leader_ = name('L'), with_non_voters(others)};
  while (leader.followers.size() + 1 < candidates.size()) leader.followers.push_back(name('F'));
  voters_ = joined(joined({leader_}, leader.followers), others);
  add(script::Await{leader, within.value_or(progress_bound()), /*may_not_happen=*/within.has_value()});
}

std::string Generator::await_election(const Names& except, milliseconds within) {
  const script::Leader leader{.name = name('L'), .except = with_non_voters(except), .newly_elected = true};
  add(script::Await{.what = leader, .within = within, .may_not_happen = true});
  return leader.name;
}

std::string Generator::let(const std::string& expression) {
  std::string variable = name('v');
  add(script::Let{variable, std::get<Expression>(parse_expression(expression))});
  return variable;
}

void Generator::await_all(const Names& conditions, std::optional<Duration> within, bool may_not_happen) {
  script::Conditions parsed;
  for (const std::string& condition : conditions) parsed.all.push_back(std::get<Condition>(parse_condition(condition)));
  add(script::Await{parsed, within, may_not_happen});
}

}  // namespace ordeal::harness::generate
