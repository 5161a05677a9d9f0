#include "nemesis/plan/swarm.h"

#include <algorithm>
#include <array>
#include <functional>
#include <utility>

#include "nemesis/plan/draw.h"

namespace ordeal::nemesis {
namespace {

using std::chrono::milliseconds;
using std::chrono::nanoseconds;
using std::chrono::seconds;

// From a fault every third of a second, which leaves no time to recover, to a quiet run.
constexpr std::array<milliseconds, 6> intervals{milliseconds(300), milliseconds(700), seconds(1),
                                                seconds(2),        seconds(4),        seconds(8)};
// Shorter and longer than an election timeout, and long enough to fall behind a snapshot.
constexpr std::array<DurationRange, 5> lastings{{{milliseconds(50), milliseconds(400)},
                                                 {milliseconds(200), seconds(2)},
                                                 {milliseconds(500), seconds(4)},
                                                 {seconds(1), seconds(8)},
                                                 {seconds(4), seconds(20)}}};
constexpr int most_at_once = 3;

// For episodes: around an election timeout, whatever that is. So the cluster is changing its state when the next fault
// comes, and has hardly settled when the next episode begins.
constexpr std::array<DurationRange, 4> lastings_in_episodes{{{milliseconds(20), milliseconds(400)},
                                                             {milliseconds(100), milliseconds(800)},
                                                             {milliseconds(400), milliseconds(1500)},
                                                             {milliseconds(300), seconds(3)}}};
constexpr std::array<DurationRange, 3> aparts{
    {{milliseconds(1), milliseconds(50)}, {milliseconds(1), milliseconds(200)}, {milliseconds(50), milliseconds(600)}}};
constexpr std::array<DurationRange, 3> calms{
    {{milliseconds(50), milliseconds(250)}, {milliseconds(100), milliseconds(600)}, {milliseconds(400), seconds(2)}}};
constexpr std::array<Range<int>, 3> sizes{{{1, 2}, {2, 3}, {2, 5}}};

// Keeps two of three elements, and always at least one.
template <typename T>
void thin_out(std::vector<T>& items, Draw& draw) {
  if (items.empty()) return;
  const T spared = draw.one_of(items);
  std::vector<T> kept;
  for (const T& item : items) {
    if (item == spared || draw.below(3) != 0) kept.push_back(item);
  }
  items = std::move(kept);
}

template <typename Spec>
struct ThinOut : PassOver {
  Spec& spec;
  Draw& draw;

  void choice(const About& about, auto list, auto) {
    if (about.thinned_out) thin_out(std::invoke(list, spec), draw);
  }
};

// How long the fault lasts, if its kind has its own way to vary that.
template <typename Spec>
std::optional<DurationRange> vary(Spec& spec, Draw& draw) {
  ThinOut<Spec> choices{{}, spec, draw};
  Spec::describe(choices);
  if constexpr (requires { spec.vary(draw); }) {
    return spec.vary(draw);
  } else {
    return std::nullopt;
  }
}

DurationRange within(DurationRange range, nanoseconds duration) {
  return {std::min(range.least, duration), std::min(range.most, duration)};
}

Episodes draw_episodes_of_swarm(nanoseconds duration, Draw& draw) {
  return {.faults = draw.one_of(sizes),
          .apart = within(draw.one_of(aparts), duration),
          .calm = within(draw.one_of(calms), duration)};
}

// One of four faults waits for a stage, and may then strike the node that has reached it.
void draw_stage(const std::vector<Trigger>& stages, FaultSpec& fault, Draw& draw) {
  if (stages.empty() || draw.below(4) != 0) return;
  fault.when = draw.one_of(stages);
  if (draw.heads()) fault.when->hold = draw.between(nanoseconds(0), milliseconds(100));
  std::visit(
      [](auto& what) {
        if constexpr (requires { what.targets; }) what.targets.push_back({NodeChoice::event});
        if constexpr (requires { what.repeat; }) what.repeat.times = 1;  // the stage comes only once
      },
      fault.what);
}

// The fault occurs in one of this many runs. A node that refuses to run on a damaged file is lost for the rest of the
// run, and with it much of what could still happen.
std::uint64_t one_run_of(const FaultSpec& fault) {
  const std::vector<Fault> choices = choices_of(fault);
  return !choices.empty() && hurts(choices.front()) == Hurts::afterwards_too ? 6 : 2;
}

template <typename Spec>
FaultSpec widest(const RunSize& size) {
  FaultSpec fault;
  if constexpr (requires { Spec::widest(size); }) {
    fault.what = Spec::widest(size);
  } else {
    fault.what = Spec{};
  }
  if constexpr (requires { Spec::usual_lasting; }) fault.lasting = {{Spec::usual_lasting, Spec::usual_lasting}};
  return fault;
}

// Entries of their own, beside those that strike whole nodes.
void add_faults_of_programs(const RunSize& size, std::vector<FaultSpec>& faults) {
  FaultKinds::for_each([&]<typename Spec>(std::type_identity<Spec>) {
    if constexpr (requires(Spec spec) { spec.programs; }) {
      FaultSpec fault = widest<Spec>(size);
      std::get<Spec>(fault.what).programs = size.programs;
      faults.push_back(std::move(fault));
    }
  });
}

}  // namespace

std::vector<FaultSpec> all_faults(const RunSize& size) {
  std::vector<FaultSpec> faults;
  FaultKinds::for_each([&]<typename Spec>(std::type_identity<Spec>) { faults.push_back(widest<Spec>(size)); });
  std::erase_if(faults, [](const FaultSpec& fault) { return choices_of(fault).empty(); });
  if (!size.programs.empty()) add_faults_of_programs(size, faults);
  return faults;
}

std::vector<Trigger> all_stages() {
  const std::vector<std::vector<Event>> stages{
      {{.kind = EventKind::elected}},
      {{.kind = EventKind::elected}, {.kind = EventKind::append}},
      {{.kind = EventKind::elected}, {.kind = EventKind::acknowledged}},
      {{.kind = EventKind::elected}, {.kind = EventKind::synced, .at = Place::leader}},
      {{.kind = EventKind::acknowledged}},
      {{.kind = EventKind::acknowledged, .count = 30}},
      {{.kind = EventKind::append}},
      {{.kind = EventKind::append, .count = 4}},
      {{.kind = EventKind::fsync, .at = Place::leader}},
      {{.kind = EventKind::fsync, .at = Place::follower}},
      {{.kind = EventKind::synced, .at = Place::leader}},
      {{.kind = EventKind::synced, .at = Place::follower}},
      {{.kind = EventKind::behind, .count = 20}},
  };
  std::vector<Trigger> triggers;
  for (const std::vector<Event>& events : stages) triggers.push_back({.events = events, .within = seconds(1)});
  return triggers;
}

NemesisSpec draw_swarm(const SwarmChoices& possible, nanoseconds duration, int nodes, std::uint64_t seed) {
  Draw draw(seed);
  NemesisSpec spec;
  if (draw.below(8) != 0) {
    spec.episodes = draw_episodes_of_swarm(duration, draw);
    spec.lasting = within(draw.one_of(lastings_in_episodes), duration);
  } else {
    spec.interval = std::min<nanoseconds>(draw.one_of(intervals), std::max(duration / 4, nanoseconds(1)));
    spec.lasting = within(draw.one_of(lastings), duration);
    spec.at_once = draw.between(1, std::min(most_at_once, nodes));
  }
  const std::vector<FaultSpec>& faults = possible.faults;
  const std::size_t spared = faults.empty() ? 0 : draw.below(faults.size());
  for (std::size_t i = 0; i < faults.size(); ++i) {
    if (i != spared && draw.below(one_run_of(faults[i])) != 0) continue;
    FaultSpec fault = faults[i];
    const auto lasting = std::visit([&](auto& what) { return vary(what, draw); }, fault.what);
    if (lasting) fault.lasting = lasting;
    if (fault.lasting) fault.lasting = within(*fault.lasting, duration);
    draw_stage(possible.stages, fault, draw);
    spec.faults.push_back(std::move(fault));
  }
  return spec;
}

}  // namespace ordeal::nemesis
