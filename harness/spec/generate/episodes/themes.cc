// Fixed sequences of faults, for races that the grammar composes too rarely. They start on an idle, healthy cluster
// with at least three voters.

#include <fmt/format.h>

#include "harness/spec/generate/episodes/strategies.h"

namespace ordeal::harness::generate {
namespace {

using namespace std::chrono_literals;

// Gives the reachable followers the time to receive the write, so that any of them can be elected.
void replicate_write(ClusterModel& model) {
  model.invoke(model.leader, Op::write);
  model.wait(20ms, 40ms);
}

// Leadership is transferred to a node whose messages are slow, and all others restart between their votes and its first
// entry. Only their votes record its term. Nodes whose votes it does not need may receive nothing, and campaign in the
// same term. The others continue without the elected node, which later leads again.
void restart_voters(ClusterModel& model) {
  const std::string elected = model.pick(model.followers()), key = model.fresh_key();
  const Names voters = without(model.present(), {elected});
  const milliseconds lag = model.timeouts(model.random.between(30, 60));
  replicate_write(model);
  const auto [unaware, aware] = split(joined(joined({model.leader}, voters), {elected}), model.largest_minority());
  const Heal slow = model.delay({elected}, voters, lag),
             one_way = model.one_in(3) ? Heal{} : model.drop(aware, unaware);
  const std::string requested = model.let("now");
  model.transfer(model.leader, elected, lag);
  // Some servers open a connection for their vote request, which takes one more delay.
  model.await_all({fmt::format("now > {} + {}", requested, (lag / 3 + (model.one_in(4) ? 2 : 1) * lag).count())},
                  std::nullopt);
  model.send(elected, Op::write, key);
  const Heal down = model.crash(voters);
  model.absences.push_back({{elected}, model.cut({elected}, voters)});
  for (const Heal& fault : {slow, one_way, down}) model.heal(fault);
  model.await_leader();
  model.invoke(model.leader, Op::write, key);
  model.heal_everything();
  model.wait(model.timeouts(60), model.timeouts(200));
  model.await_leader();
  model.transfer(model.leader, elected, 500ms);
  model.wait(model.timeouts(10), model.timeouts(200));
  model.invoke(elected, Op::read, key);
}

// The votes for a candidate take so long that they may arrive during its next candidacy. By then the voters no longer
// receive from it, and have held an election of their own.
void delayed_votes(ClusterModel& model) {
  const std::string candidate = model.pick(model.followers());
  const Names voters = without(model.followers(), {candidate});
  replicate_write(model);
  const milliseconds lag = model.timeouts(model.random.between(150, 250));
  // The leader's request for the transfer must not be delayed, so its vote is prevented instead.
  const Heal slow = model.delay(voters, {candidate}, lag), to_leader = model.drop({candidate}, {model.leader});
  model.transfer(model.leader, candidate, 20ms);
  // Some servers respond before the candidate has sent its requests.
  model.wait(model.timeouts(10), model.timeouts(10));
  const Heal to_followers = model.drop({candidate}, voters), from_leader = model.drop({model.leader}, {candidate});
  model.send(candidate, Op::write);
  model.wait(lag, lag + model.timeouts(100));
  model.wait_for_status_polls(1);
  model.heal({to_followers, to_leader, from_leader, slow});
}

// Only two nodes can be elected. They cannot reach each other, and need the same votes. One receives its responses
// later than the other, so its requests reach the voters in any phase: before they vote, after that, or when they
// already follow the winner.
void competing_candidates(ClusterModel& model) {
  // Without the leader and its rival, neither would have a majority.
  if (model.voters.size() < 5) return perform(model, Activity::election);
  const auto [rivals, voters] = split(model.followers(), 2);
  const Heal apart = model.cut({rivals.front()}, {rivals.back()});
  const Heal slow = model.delay(voters, {rivals.front()}, model.timeouts(model.random.between(25, 45)));
  const Heal slower = model.delay(voters, {rivals.back()}, model.timeouts(model.random.between(60, 90)));
  const Heal behind = model.cut({model.leader}, voters);
  replicate_write(model);
  const Heal paused = model.pause({model.leader});
  model.await_election({model.leader}, model.timeouts(500));
  model.wait(model.timeouts(150), model.timeouts(150));
  for (const std::string& rival : rivals) model.send(rival, Op::write);
  model.wait_for_status_polls(1);
  model.heal({apart, behind, slow, slower});
  model.heal(paused);
}

// One follower loses the leader and becomes a candidate, while the others still receive heartbeats. If they elect the
// candidate, the leader finds out late, and must not trust its lease meanwhile.
void disruptive_candidate(ClusterModel& model) {
  const Names candidate{model.followers().back()};
  replicate_write(model);
  const Heal slow = model.delay(model.followers(), {model.leader}, model.timeouts(model.random.between(25, 45)));
  const Heal partition = model.cut({model.leader}, candidate);
  model.provoke_stale_reads({model.leader},
                            model.await_election(without(model.present(), candidate), model.timeouts(230)));
  model.wait(model.timeouts(30), model.timeouts(30));
  model.heal({slow, partition});
}

// The followers' messages take so long that the leader barely stays in office. After a leadership transfer, it keeps
// receiving the responses and requests that they sent while it was the leader.
void lagging_leader(ClusterModel& model) {
  replicate_write(model);
  const milliseconds lag = model.timeouts(model.random.between(50, 80));
  const Heal slow = model.delay(model.followers(), {model.leader}, lag);
  model.send(model.followers().back(), Op::read);
  model.wait(lag, 3 * lag);
  model.transfer(model.leader, model.followers().front(), 20ms);
  model.provoke_stale_reads({model.leader}, model.await_election({model.leader}, lag));
  model.wait(lag, lag);
  model.heal(slow);
}

// Messages between the leader and one follower arrive out of order while clients write. Then the other nodes are
// killed, so that nobody repairs what the last messages do to the receiver.
void reordered_messages(ClusterModel& model) {
  Names sender{model.leader}, receiver{model.followers().front()};
  if (model.one_in(4)) std::swap(sender, receiver);
  const milliseconds lag = model.timeouts(200);
  const Heal reordering = model.delay(sender, receiver, lag, /*reorder=*/true);
  const Heal of_responses = model.one_in(2) ? model.delay(receiver, sender, lag / 2, /*reorder=*/true) : Heal{};
  for (int left = 10; left > 0; --left) {
    model.invoke(model.leader, Op::write);
    model.wait(lag / 30, lag / 15);
  }
  const Heal down = model.crash(without(model.present(), receiver));
  model.wait(lag + 100ms, lag + 200ms);
  model.heal({reordering, of_responses});
  model.heal(down);
}

// The successor starts a term of which nobody hears, and falls behind. The next election needs its vote.
void failed_transfer(ClusterModel& model) {
  const Names successor{model.pick(model.followers())}, others = without(model.voters, successor);
  const Heal one_way = model.drop(successor, others);
  model.transfer(model.leader, successor.front(), 100ms);
  model.wait(model.timeouts(120), model.timeouts(250));
  model.invoke(model.leader, Op::write);
  const auto [leaving, staying] = split(model.shuffled(others), model.largest_minority());
  model.absences.push_back({leaving, model.crash(leaving)});
  model.restart(model.one_in(3) ? staying : joined(staying, successor));  // discards the messages that wait to be sent
  model.heal(one_way);
  model.await_leader();
  model.commit();
}

struct Theme : Case {
  void (*race)(ClusterModel&);
  ThemeSettings settings;
};
constexpr int with_transfer = Case::packets | Case::transfer;
// The two themes with a weight of 1 detect less than half as many mutants per minute as the typical one.
constexpr Theme themes[]{
    {{"alternating majorities", Case::packets, 2}, alternating_majorities, {.episodes = 1, .has_large_values = true}},
    {{"voter restarts", with_transfer, 2}, restart_voters, {}},
    {{"delayed votes", with_transfer, 1}, delayed_votes, {.disables_pre_vote = true}},
    {{"competing candidates", Case::packets, 1}, competing_candidates, {.nodes = 5}},
    {{"alternating majorities of four nodes", Case::packets, 2}, alternating_majorities, {.episodes = 1, .nodes = 4}},
    {{"disruptive candidates", Case::packets, 2}, disruptive_candidate, {.episodes = 2}},
    {{"delayed messages to the leader", with_transfer, 2}, lagging_leader, {.nodes = 3}},
    {{"reordered messages", Case::packets, 2}, reordered_messages, {.nodes = 3}},
    {{"failed leadership transfers", with_transfer, 2}, failed_transfer, {.episodes = 2, .nodes = 3}},
};

}  // namespace

std::ptrdiff_t count_themes(const Capabilities& capabilities) {
  return std::ranges::count_if(themes, [&](const Theme& theme) { return theme.is_supported(capabilities); });
}

std::optional<script::Script> theme_at(std::uint64_t seed, std::uint64_t turn, const Capabilities& capabilities) {
  const Theme* theme = case_at(turn, themes, capabilities);
  if (theme == nullptr) return std::nullopt;
  nemesis::Draw random(seed);
  ClusterModel model(theme_profile(theme->settings, capabilities, random), capabilities, random);
  model.start(/*with_load=*/false);
  model.repeat([&](bool is_first) {
    if (model.largest_minority() == 0) {
      random_episode(model, is_first);
    } else {
      model.switch_load(false);
      random.shuffle(model.voters);
      theme->race(model);
    }
    model.verify(/*is_brief=*/true);  // another attempt at the race is worth more
  });
  model.conclude(/*every_voter_leads=*/model.target.transfer.has_value());
  if (model.chooses_corruption()) {
    model.switch_load(false);
    model.corrupt_bare_majority();
  }
  return model.take_script("scenario", theme->name, seed);
}

}  // namespace ordeal::harness::generate
