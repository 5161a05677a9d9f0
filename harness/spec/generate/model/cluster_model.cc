#include "harness/spec/generate/model/cluster_model.h"

#include <fmt/format.h>

#include "harness/spec/generate/random_script.h"
#include "harness/spec/plan/nemesis_section.h"
#include "harness/spec/script/cluster_status.h"

namespace ordeal::harness::generate {

using namespace std::chrono_literals;

Names without(Names names, const Names& unwanted) {
  std::erase_if(names, [&](const std::string& name) { return contains(unwanted, name); });
  return names;
}

Names joined(Names names, const Names& more) {
  for (const std::string& name : without(more, names)) names.push_back(name);
  return names;
}

std::pair<Names, Names> split(const Names& names, std::size_t size) {
  const auto border = names.begin() + static_cast<std::ptrdiff_t>(size);
  return {Names(names.begin(), border), Names(border, names.end())};
}

ClusterModel::ClusterModel(Profile chosen, const Capabilities& allowed, nemesis::Draw& draw)
    : profile(std::move(chosen)), capabilities(allowed), random(draw), voters(node_names(profile.settings.nodes)) {}

void ClusterModel::start(bool with_load) {
  switch_load(with_load);
  await_leader();
  commit();
}

void ClusterModel::repeat(const std::function<void(bool is_first)>& episode) {
  constexpr std::size_t max_steps = 19'000;  // leaves room for the end within what a scenario file may have
  for (std::uint64_t done = 0; done < profile.scale.episodes && steps().size() < max_steps; ++done) {
    const std::size_t earlier_requests = in_flight_.size();
    episode(done == 0);
    receive_oldest(earlier_requests);
  }
  switch_load(true);
}

void ClusterModel::conclude(bool every_voter_leads) {
  if (every_voter_leads) require_every_voter_leads();
  // It may reject the final reads.
  for (const std::string& learner : Names(learners)) complete(Change::remove, learner);
  maybe_lose_node();
}

script::Script ClusterModel::take_script(std::string_view strategy, std::string_view row, std::uint64_t seed) {
  receive_oldest(in_flight_.size());
  return for_load_of(capabilities,
                     {.settings = profile.settings,
                      .description = fmt::format("Generated {} focused on {}; seed {}", strategy, row, seed),
                      .has_load = true,
                      .exploratory = true,
                      .steps = take_steps()});
}

Names ClusterModel::random_subset(const Names& names) {
  Names subset;
  std::ranges::copy_if(names, std::back_inserter(subset), [&](const std::string&) { return one_in(2); });
  return subset;
}

Names ClusterModel::shuffled(Names names) {
  random.shuffle(names);
  return names;
}

Names ClusterModel::absent() const {
  Names all;
  for (const Absence& absence : absences) all = joined(all, absence.nodes);
  return all;
}

std::string ClusterModel::pick(const Names& nodes) {
  if (nodes.empty()) return leader;
  return contains(nodes, suspect) && (profile.keeps_suspect || !one_in(4)) ? suspect : random.one_of(nodes);
}

std::chrono::milliseconds ClusterModel::progress_bound() const {
  return std::chrono::ceil<milliseconds>(2 * target.elects_within) + timeouts(500) + profile.transfer_time / 4;
}

void ClusterModel::wait(milliseconds min, milliseconds max) {
  const Duration time = random.spread(std::max(min, 1ms), std::max({min, max, 1ms}));
  add(script::Await{script::Elapsed{std::chrono::floor<milliseconds>(time)}});
}

void ClusterModel::wait_for_status_polls(int polls) {
  const milliseconds time = polls * status_interval + 10ms;
  wait(time, time);
}

void ClusterModel::await_leader(std::optional<milliseconds> within) {
  const Names candidates = without(present(), doubtful()), others = without(voters, candidates);
  if (candidates.empty()) return;
  script::Leader wanted{leader = name('L'), with_non_voters(others)};
  while (wanted.followers.size() + 1 < candidates.size()) wanted.followers.push_back(name('F'));
  voters = joined(joined({leader}, wanted.followers), others);
  add(script::Await{wanted, within.value_or(progress_bound()), /*may_not_happen=*/within.has_value()});
}

std::string ClusterModel::await_election(const Names& except, milliseconds within) {
  const script::Leader wanted{.name = name('L'), .except = with_non_voters(except), .newly_elected = true};
  add(script::Await{.what = wanted, .within = within, .may_not_happen = true});
  return wanted.name;
}

std::string ClusterModel::let(const std::string& expression) {
  std::string variable = name('v');
  add(script::Let{variable, std::get<Expression>(parse_expression(expression))});
  return variable;
}

void ClusterModel::await_all(const Names& conditions, std::optional<Duration> within, bool may_not_happen) {
  script::Conditions parsed;
  for (const std::string& condition : conditions) parsed.all.push_back(std::get<Condition>(parse_condition(condition)));
  add(script::Await{parsed, within, may_not_happen});
}

}  // namespace ordeal::harness::generate
