#include "checker/availability/write_waits.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "checker/availability/served.h"

namespace ordeal::checker {
namespace {

double seconds(std::chrono::nanoseconds time) {
  return std::chrono::duration<double>(time).count();
}

std::string most_frequent(const std::map<std::string, std::chrono::nanoseconds>& causes) {
  constexpr std::size_t most_causes = 3;
  std::vector<std::pair<std::string, std::chrono::nanoseconds>> all(causes.begin(), causes.end());
  std::ranges::stable_sort(all, [](const auto& a, const auto& b) { return a.second > b.second; });
  std::string text;
  for (std::size_t i = 0; i < std::min(all.size(), most_causes); ++i) text += (i == 0 ? "" : ", ") + all[i].first;
  return text + (all.size() > most_causes ? ", ..." : "");
}

}  // namespace

WriteWaits::WriteWaits(const LoadConditions& conditions, std::optional<std::string> group)
    : conditions_(conditions),
      group_(std::move(group)),
      now_{conditions.time},
      awake_(conditions.awake),
      last_write_(conditions.time) {
  restart_wait();
}

void WriteWaits::advance() {
  Duration counted = conditions_.awake - std::exchange(awake_, conditions_.awake);
  if (open_.empty()) counted = std::clamp(last_write_ + longest_silence - now_.time, Duration(0), counted);
  const Duration passed = conditions_.time - std::exchange(now_.time, conditions_.time);
  now_.wanted += counted;
  if (!conditions_.is_under_load) return;
  load_ += passed;
  if (healthy_) {
    const Duration age = now_.wanted - healthy_since().wanted;
    healthy_load_ += passed;
    longest_wait_ = std::max(longest_wait_, age);
    wait_.healthy += counted;
    wait_.longest_healthy = std::max(wait_.longest_healthy, age);
    if (age >= conditions_.settled) return void(wait_.overdue += std::min(counted, age - conditions_.settled));
  }
  if (now_.wanted - wait_.from.wanted <= shortest_recovery) return;
  for (const HealthProblem& problem : conditions_.problems) wait_.causes[problem.what] += counted;
  if (conditions_.problems.empty()) wait_.causes["recently healed faults"] += counted;
}

void WriteWaits::observe(const Event& write) {
  if (group_ && is_idle()) restart_wait();
  last_write_ = write.time;
  if (write.type == EventType::invoke) {
    open_[write.process] = {write.node, write.time};
    now_.open = open_.size();
    return;
  }
  check_bound();  // while this write is still open
  open_.erase(write.process);
  now_.open = open_.size();
  if (was_declined(write) || !conditions_.is_under_load) return;
  if (was_served(write)) {
    end_wait();
    served_in_ = conditions_.epoch;
    if (proven_.empty()) outage_.reset();
  } else if (is_healthy(write.node)) {
    ++now_.failed;
    last_failure_ = now_.wanted;
    if (!write.error.empty()) last_error_ = fmt::format("{} (event {})", write.error, write.index);
  } else if (failures_since(wait_.from) == 0 && !writes_still_fail()) {  // as when all clients hang at a paused leader
    leave_unchecked({{"clients were blocked on faulty nodes", now_.wanted - wait_.from.wanted}});
  }
}

void WriteWaits::check_wait() {
  check_bound();
  for (const HealthProblem& problem : conditions_.problems) wait_.last_active[problem] = now_.time;
}

void WriteWaits::set_healthy(std::optional<HealthyNodes> healthy, bool has_other_members) {
  wait_.epochs.try_emplace(conditions_.epoch, now_);
  if (has_other_members || (healthy && !healthy->is_one_majority && (!healthy_ || healthy_->names != healthy->names)))
    wait_.last_reset = now_;
  healthy_ = std::move(healthy);
}

void WriteWaits::restart_wait() {
  wait_ = {now_, now_, {{conditions_.epoch, now_}}};
}

void WriteWaits::end_wait() {
  check_bound();
  leave_unchecked(wait_.causes);
}

void WriteWaits::leave_unchecked(const std::map<std::string, Duration>& causes) {
  if (const Duration length = now_.wanted - wait_.from.wanted; length > conditions_.within) {
    unchecked_ += length;
    for (const auto& [cause, time] : causes) causes_[cause] += time;
  }
  restart_wait();
}

bool WriteWaits::is_idle() const {
  return open_.empty() && now_.time - last_write_ > conditions_.within;
}

// Writes that were already open at `since` do not count.
std::uint64_t WriteWaits::failures_since(const Moment& since) const {
  return now_.failed - std::min(now_.failed, since.failed + since.open);
}

const WriteWaits::Moment& WriteWaits::healthy_since() const {
  const auto epoch = wait_.epochs.find(healthy_->since);
  return epoch != wait_.epochs.end() && epoch->second.wanted > wait_.last_reset.wanted ? epoch->second
                                                                                       : wait_.last_reset;
}

// A node that has rejoined has recovered once the cluster has served, or after the whole bound.
bool WriteWaits::is_healthy(const std::string& node) const {
  if (node.empty() || !healthy_ || std::ranges::count(healthy_->names, node) > 0) return true;
  const auto rejoined = healthy_->rejoined.find(node);
  if (rejoined == healthy_->rejoined.end()) return false;
  return rejoined->second <= served_in_ ||
         now_.time - conditions_.epoch_times.at(rejoined->second) > conditions_.within;
}

// Failures during an election prove nothing about a long time afterwards in which no healthy node got a request.
bool WriteWaits::writes_still_fail() const {
  return now_.wanted - last_failure_ <= conditions_.settled || std::ranges::any_of(open_, [this](const auto& one) {
           return now_.time - one.second.invoked > longest_silence && is_healthy(one.second.node);
         });
}

// An earlier write may have been forwarded to the old leader, and then shows nothing about the new one.
bool WriteWaits::has_late_hanging_write(const Moment& since) const {
  return !group_ && now_.wanted - since.wanted > conditions_.within && std::ranges::any_of(open_, [&](const auto& one) {
    const auto& [node, invoked] = one.second;
    return invoked - since.time > conditions_.settled && now_.time - invoked > conditions_.settled && is_healthy(node);
  });
}

void WriteWaits::check_bound() {
  // A group may get so few writes that each of them meets another election.
  const std::uint64_t min_failures = group_ ? 10 : 3;
  if (!conditions_.is_under_load || !healthy_) return;
  const Moment& began = healthy_since();
  const bool hangs = has_late_hanging_write(began);
  if (!hangs && (failures_since(wait_.from) < min_failures || !writes_still_fail())) return;
  const char* quorum = healthy_->is_one_majority ? "a majority" : "every necessary quorum";
  if (hangs || (now_.wanted - began.wanted > conditions_.within && failures_since(began) >= min_failures)) {
    report(began.time,
           fmt::format("for {:.1f} s, from {:.3f} s to {:.3f} s, although {} ({}) was up and connected ({} writes "
                       "failed or timed out{}; the limit is {:.1f} s)",
                       seconds(now_.time - began.time), seconds(began.time), seconds(now_.time), quorum,
                       fmt::join(healthy_->names, ", "), failures_since(began), hangs ? ", and at least one hung" : "",
                       seconds(conditions_.within)));
  } else if (wait_.overdue > conditions_.within) {
    report(wait_.from.time,
           fmt::format("from {:.3f} s to {:.3f} s ({} writes failed or timed out), although {} was up and connected "
                       "for {:.1f} s of that time, in periods of up to {:.1f} s; allowing {:.1f} s per period for "
                       "recovery leaves {:.1f} s without progress (the limit is {:.1f} s)",
                       seconds(wait_.from.time), seconds(now_.time), failures_since(wait_.from), quorum,
                       seconds(wait_.healthy), seconds(wait_.longest_healthy), seconds(conditions_.settled),
                       seconds(wait_.overdue), seconds(conditions_.within)));
  }
}

void WriteWaits::report(Duration from, const std::string& evidence) {
  const WriteOutage outage{
      from, now_.time,
      fmt::format("no write{} succeeded {}", group_.value_or("").empty() ? "" : " to group " + *group_, evidence)};
  if (!conditions_.backoff.may_explain_outage_at(now_.time))
    proven_[from] = outage;
  else if (!conditions_.problems.empty())
    doubt_ = outage.sentence;
  if (outage_ && outage_->to - outage_->from > now_.time - from) return;
  outage_ = outage;
  outage_->last_error = last_error_;
  // The end of a run heals its faults, so those that explain an outage are often gone just before it ends.
  for (const auto& [problem, until] : wait_.last_active) {
    if (until <= from || std::ranges::count(conditions_.problems, problem) > 0) continue;
    outage_->faults.push_back(fmt::format("{} until {:.3f} s", words_of(problem), seconds(until)));
  }
  for (const HealthProblem& problem : conditions_.problems) outage_->faults.push_back(words_of(problem));
}

std::string WriteWaits::summary() const {
  std::string longest = fmt::format(
      "the longest wait for a write was {:.1f} s while a majority was up and connected ({:.1f} of {:.1f} s of load; "
      "the limit is {:.1f} s)",
      seconds(longest_wait_), seconds(healthy_load_), seconds(load_), seconds(conditions_.within));
  if (unchecked_ < std::chrono::milliseconds(100)) return longest;
  return fmt::format(
      "checked for {:.1f} of {:.1f} s, because in the remaining time no write succeeded and no majority stayed "
      "healthy for long enough ({}); {}",
      seconds(load_ - unchecked_), seconds(load_), most_frequent(causes_), longest);
}

}  // namespace ordeal::checker
