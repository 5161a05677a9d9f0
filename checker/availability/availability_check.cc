#include "checker/availability/availability_check.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <unordered_map>
#include <utility>

#include "checker/availability/adapter_backlog.h"
#include "checker/availability/cluster_health.h"
#include "checker/availability/key_outages.h"
#include "checker/availability/served.h"
#include "checker/availability/tcp_backoff.h"

namespace ordeal::checker {
namespace {

using std::chrono::nanoseconds;

constexpr nanoseconds most_silence = std::chrono::seconds(1);
constexpr nanoseconds least_calm = std::chrono::seconds(2);
constexpr std::uint64_t least_attempts = 3;
constexpr std::size_t most_causes = 3;

double seconds(nanoseconds time) {
  return std::chrono::duration<double>(time).count();
}

// Running totals at one point of the history; two of them are subtracted to measure what lies between.
struct TimeAndEvent {
  nanoseconds time{0};
  nanoseconds awake{0};           // the part of `time` in which somebody wanted to write and the harness was awake
  std::uint64_t failed = 0;       // writes that have failed so far
  std::uint64_t outstanding = 0;  // writes that are under way
};

// The time since the last successful write.
struct Wait {
  TimeAndEvent from;
  nanoseconds overdue{0}, calm{0}, longest_calm{0};
  std::map<std::string, nanoseconds> causes{};  // what was struck while no demand could be made
  std::map<HealthProblem, nanoseconds> last_active{};
};

struct OpenWrite {
  std::string node;
  nanoseconds called{0};
};

struct Breach {
  nanoseconds from{0}, to{0};
  std::string sentence;
  std::vector<std::string> faults{};
};

// Everything except a read needs the agreement of a majority, so it counts as a write.
bool is_write(const Event& event) {
  return !only_observes(event.f);
}

std::string most_frequent(const std::map<std::string, nanoseconds>& causes) {
  std::vector<std::pair<std::string, nanoseconds>> all(causes.begin(), causes.end());
  std::ranges::stable_sort(all, [](const auto& a, const auto& b) { return a.second > b.second; });
  std::string text;
  for (std::size_t i = 0; i < std::min(all.size(), most_causes); ++i) text += (i == 0 ? "" : ", ") + all[i].first;
  return text + (all.size() > most_causes ? ", ..." : "");
}

}  // namespace

struct AvailabilityCheck::State {
  const nanoseconds within, settled;  // a majority that has been whole for `settled` should have served
  ClusterHealth health;
  KeyOutages keys{settled};
  std::vector<TimeAndEvent> epochs{TimeAndEvent()};  // when each epoch of `health` began

  bool expected = false;  // between begin() and end()
  std::unordered_map<Process, OpenWrite> underway;
  nanoseconds last_failure{0};  // of a write at a healthy node, on the clock `awake`
  nanoseconds last_event{0}, last_write_event{0};
  TimeAndEvent now;
  std::uint64_t writes = 0;  // that were called under load

  Wait wait;
  nanoseconds load{0}, well{0}, unjudged{0};
  nanoseconds longest_while_well{0};
  std::map<std::string, nanoseconds> causes;
  std::optional<Breach> worst;
  AdapterBacklog backlog;
  TcpBackoff backoff{within};
  bool is_certain = false;  // that TCP does not explain a breach

  explicit State(const AvailabilityOptions& options)
      : within(options.within), settled(std::max(options.within / 3, least_calm)), health(options.nodes) {}

  TimeAndEvent moment() const {
    TimeAndEvent moment = now;
    moment.outstanding = underway.size();
    return moment;
  }

  // How many writes failed that had been called after `since`. Those already under way at `since` do not count.
  std::uint64_t attempts_since(const TimeAndEvent& since) const {
    const std::uint64_t former = since.failed + since.outstanding;
    return now.failed < former ? 0 : now.failed - former;
  }

  // When the present calm began: a majority is whole, and a write is awaited. The later of the two counts.
  const TimeAndEvent& calm_began() const {
    const TimeAndEvent& whole = epochs[health.majority()->since];
    return whole.awake > wait.from.awake ? whole : wait.from;
  }

  void pass_time(nanoseconds time) {
    const nanoseconds passed = std::max(time - last_event, nanoseconds(0));
    last_event = std::max(last_event, time);
    const bool wanted = !underway.empty() || time - last_write_event <= most_silence;
    const nanoseconds counted = wanted ? std::min(passed, most_silence) : nanoseconds(0);
    now.time = last_event;
    now.awake += counted;
    if (!expected) return;
    load += passed;
    if (health.majority()) {
      well += passed;
      add_calm(counted);
    }
    if (is_excused() && now.awake - wait.from.awake > least_calm) remember_causes(counted);
  }

  // No majority is whole, or it has not been for long enough: no write can be demanded.
  bool is_excused() const { return !health.majority() || now.awake - calm_began().awake < settled; }

  void remember_causes(nanoseconds counted) {
    for (const HealthProblem& problem : health.problems()) wait.causes[problem.what] += counted;
    if (health.problems().empty()) wait.causes["recently healed faults"] += counted;
  }

  // A majority was whole for another `counted`, and no write succeeded.
  void add_calm(nanoseconds counted) {
    const nanoseconds age = now.awake - calm_began().awake;
    longest_while_well = std::max(longest_while_well, age);
    wait.calm += counted;
    wait.longest_calm = std::max(wait.longest_calm, age);
    if (age >= settled) wait.overdue += std::min(counted, age - settled);
  }

  // Failures during an election say nothing about a long time afterwards in which no healthy node was asked.
  bool writes_still_fail() const {
    return now.awake - last_failure <= settled || std::ranges::any_of(underway, [this](const auto& one) {
             return now.time - one.second.called > most_silence && is_of_the_well(one.second.node);
           });
  }

  // Must be called before a calm ends, whatever ends it: a fault, a successful write, or the end of the load.
  void judge_calm() {
    if (!expected || !health.majority()) return;
    const TimeAndEvent& began = calm_began();
    if (now.awake - began.awake > within && attempts_since(began) >= least_attempts && writes_still_fail()) {
      blame(began.time, words_of_one_calm(began));
    } else if (wait.overdue > within && attempts_since(wait.from) >= least_attempts && writes_still_fail()) {
      blame(wait.from.time, words_of_all_calms());
    }
  }

  void blame(nanoseconds from, std::string sentence) {
    is_certain |= !backoff.may_explain_outage_at(now.time);
    if (worst && worst->to - worst->from > now.time - from) return;
    worst = {.from = from, .to = now.time, .sentence = std::move(sentence)};
    // The end of a run heals its faults, so those that explain an outage are often gone just before it ends.
    for (const auto& [problem, until] : wait.last_active) {
      if (until <= from || std::ranges::count(health.problems(), problem) > 0) continue;
      worst->faults.push_back(fmt::format("{} until {:.3f} s", words_of(problem), seconds(until)));
    }
    for (const HealthProblem& problem : health.problems()) worst->faults.push_back(words_of(problem));
  }

  std::string words_of_one_calm(const TimeAndEvent& began) const {
    return fmt::format(
        "no write succeeded for {:.1f} s, from {:.3f} s to {:.3f} s, although a majority ({}) was up and connected ({} "
        "writes failed or timed out; the limit is {:.1f} s)",
        seconds(now.time - began.time), seconds(began.time), seconds(now.time),
        fmt::join(health.names_of(*health.majority()), ", "), attempts_since(began), seconds(within));
  }

  std::string words_of_all_calms() const {
    return fmt::format(
        "no write succeeded from {:.3f} s to {:.3f} s ({} writes failed or timed out), although a majority was up and "
        "connected for {:.1f} s of that time, in periods of up to {:.1f} s; allowing {:.1f} s per period for recovery "
        "leaves {:.1f} s without progress (the limit is {:.1f} s)",
        seconds(wait.from.time), seconds(now.time), attempts_since(wait.from), seconds(wait.calm),
        seconds(wait.longest_calm), seconds(settled), seconds(wait.overdue), seconds(within));
  }

  // A write succeeded, or no more writes are expected.
  void end_wait() {
    judge_calm();
    const nanoseconds length = now.awake - wait.from.awake;
    if (length > within) {
      unjudged += length;
      for (const auto& [cause, time] : wait.causes) causes[cause] += time;
    }
    wait = Wait{.from = moment()};
  }

  // Whether `node` belongs to the majority that should have served. Assumed where the event names no node.
  bool is_of_the_well(const std::string& node) const {
    if (node.empty() || !health.majority()) return true;
    const std::vector<std::string> names = health.names_of(*health.majority());
    return std::ranges::find(names, node) != names.end();
  }

  // Until now every client waited at a node that was struck, as when all of them hang at a stopped leader. Nobody asked
  // the healthy nodes, so this time proves nothing against them.
  void restart_wait() {
    const nanoseconds length = now.awake - wait.from.awake;
    if (length > within) {
      unjudged += length;
      causes["clients were blocked on faulty nodes"] += length;
    }
    wait = Wait{.from = moment()};
  }

  void client_event(const Event& event) {
    backlog.observe(event);
    // The nodes that hold a key are unknown, so a single key must be served only while all nodes are healthy.
    if (expected && event.type != EventType::invoke && health.problems().empty())
      keys.observe(event, is_write(event), was_served(event));
    if (!is_write(event)) return;
    last_write_event = event.time;
    if (event.type == EventType::invoke) {
      underway[event.process] = {event.node, event.time};
      writes += expected ? 1 : 0;
      return;
    }
    judge_calm();  // while this write still counts as open
    underway.erase(event.process);
    if (was_declined(event)) return;
    if (was_served(event)) {
      if (expected) end_wait();
      if (expected && !is_certain) worst.reset();
    } else if (is_of_the_well(event.node)) {
      ++now.failed;
      last_failure = now.awake;
    } else if (expected && attempts_since(wait.from) == 0) {
      restart_wait();
    }
  }

  std::string judged_part() const {
    if (unjudged < std::chrono::milliseconds(100)) return "";
    return fmt::format(
        "checked for {:.1f} of {:.1f} s, because in the remaining time no write succeeded and no majority stayed "
        "healthy for long enough ({}); ",
        seconds(load - unjudged), seconds(load), most_frequent(causes));
  }
};

AvailabilityCheck::AvailabilityCheck(AvailabilityOptions options) : state_(new State(options)) {}
AvailabilityCheck::~AvailabilityCheck() = default;

void AvailabilityCheck::begin(nanoseconds load_began) {
  state_->last_event = state_->last_write_event = state_->now.time = load_began;
  state_->expected = true;
  state_->epochs.back() = state_->moment();
  state_->wait = Wait{.from = state_->moment()};
}

void AvailabilityCheck::end(nanoseconds load_ended) {
  if (!state_->expected) return;
  state_->pass_time(load_ended);
  state_->end_wait();
  state_->expected = false;
}

void AvailabilityCheck::observe(const Event& event) {
  state_->pass_time(event.time);
  if (event.process != nemesis_process) return state_->client_event(event);
  state_->judge_calm();
  for (const HealthProblem& problem : state_->health.problems()) state_->wait.last_active[problem] = state_->now.time;
  if (!state_->health.observe(event)) return;
  state_->epochs.push_back(state_->moment());
  state_->keys.end_streaks();
  state_->backoff.observe(event);
}

Finding AvailabilityCheck::finding() const {
  const State& seen = *state_;
  Finding finding{.check = "availability", .verdict = Verdict::valid};
  if (seen.worst) {
    finding.verdict = Verdict::unavailable;
    finding.summary = seen.worst->sentence;
    const std::vector<std::string>& faults = seen.worst->faults;
    finding.details.push_back(faults.empty()
                                  ? "no fault stopped a node or cut a link between nodes during the outage"
                                  : fmt::format("faults active during the outage: {}", fmt::join(faults, ", ")));
    return seen.backlog.qualify(finding, seen.worst->from, seen.worst->to);
  }
  if (const std::optional<KeyOutage>& outage = seen.keys.longest()) {
    const std::string sentence = fmt::format(
        "no {} of key {} succeeded for {:.1f} s, from {:.3f} s to {:.3f} s, although no fault was active and other "
        "keys were served (last error: {}; the limit is {:.1f} s)",
        outage->of_writes ? "write" : "read", outage->key, seconds(outage->length()), seconds(outage->from),
        seconds(outage->to), outage->error, seconds(seen.within));
    if (outage->length() > seen.within)
      return seen.backlog.qualify({finding.check, Verdict::unavailable, sentence}, outage->from, outage->to);
    finding.details.push_back(sentence);
  }
  if (seen.writes == 0) return skipped_finding(finding.check, "no client attempted a write under load");
  if (seen.unjudged * 2 > seen.load) finding.verdict = Verdict::not_exercised;
  finding.summary = fmt::format(
      "{}the longest wait for a write was {:.1f} s while a majority was up and connected ({:.1f} of {:.1f} s of load)",
      seen.judged_part(), seconds(seen.longest_while_well), seconds(seen.well), seconds(seen.load));
  return finding;
}

}  // namespace ordeal::checker
