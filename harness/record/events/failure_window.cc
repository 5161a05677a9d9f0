#include "harness/record/events/failure_window.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>

#include "checker/pipeline/check_kind.h"
#include "harness/record/results/witness_text.h"

namespace ordeal::harness {
namespace {

using checker::CheckKind;
using std::chrono::nanoseconds;

// A finding without a witness has its times only in its sentences, also in the results of earlier releases.
std::vector<nanoseconds> quoted_times(const std::string& sentence) {
  static const RE2 time(R"(\b(?:at|from|to) (\d{1,9})\.(\d{3}) s\b)");
  std::vector<nanoseconds> times;
  int seconds = 0, milliseconds = 0;
  for (re2::StringPiece rest(sentence); RE2::FindAndConsume(&rest, time, &seconds, &milliseconds);) {
    // Rounding must not move it before the event that it describes.
    times.emplace_back(std::chrono::seconds(seconds) + std::chrono::microseconds(1000 * milliseconds + 499));
  }
  return times;
}

}  // namespace

std::vector<FailureMoment> moments_of_finding(const checker::Finding& finding, const HistoryDigest& history) {
  const CheckKind kind = checker::check_kind(finding.check);
  std::vector<FailureMoment> moments = history.moments_of(kind);
  if (const auto times = quoted_times(finding.summary); kind == CheckKind::availability && times.size() == 2)
    return {{times[0], "the outage begins"}, {times[1], "no write has succeeded since the outage began"}};
  if (kind != CheckKind::status && kind != CheckKind::steady_leader) return moments;
  for (std::size_t at = 0; at < std::min<std::size_t>(finding.details.size(), 2); ++at) {
    for (const nanoseconds time : quoted_times(finding.details[at])) moments.push_back({time, finding.details[at]});
  }
  return moments;
}

nanoseconds FailureWindow::distance(nanoseconds time) const {
  nanoseconds least = nanoseconds::max();
  for (const FailureMoment& moment : moments) least = std::min(least, std::chrono::abs(moment.time - time));
  return least;
}

FailureWindow failure_window(const Results& results, const HistoryDigest& history, std::vector<FailureMoment> alarms) {
  constexpr std::size_t most_operations = 8;
  FailureWindow window{.moments = std::move(alarms)};
  std::vector<FailureMoment>& moments = window.moments;
  const bool failed = results.verdict >= checker::Verdict::unavailable;
  for (const checker::Finding& finding : results.findings) {
    if (finding.witness && window.witness == nullptr && has_times(evidence(*finding.witness))) {
      window.witness = &*finding.witness;
      window.operations = evidence(*finding.witness);
      keep_nearest(window.operations, *finding.witness, most_operations);
      for (const checker::Event& event : window.operations) {
        if (event.index <= finding.witness->completion.index) moments.push_back({event.time});
      }
    } else if (failed && finding.verdict == results.verdict) {
      std::ranges::move(moments_of_finding(finding, history), std::back_inserter(moments));
    }
  }
  if (const auto& broken = results.broken_rule) moments.push_back({broken->time, "first broken rule: " + broken->rule});
  if (moments.empty() && results.seen_online)
    moments.push_back({results.seen_online->time, results.seen_online->summary});
  if (const auto crash = std::ranges::find(results.exits, false, &NodeExit::expected); crash != results.exits.end()) {
    // A node needs a moment to exit after it has logged an alarm.
    const auto follows = [&](const FailureMoment& one) { return one.time + std::chrono::seconds(1) > crash->time; };
    if (moments.empty() || std::ranges::any_of(moments, follows)) moments.push_back({crash->time});
  }
  if (moments.empty() && failed && results.ended.count() > 0) moments.push_back({results.ended, "the run ends"});
  if (moments.empty()) return window;
  std::ranges::stable_sort(moments, {}, &FailureMoment::time);
  window.from = std::max(moments.front().time - std::chrono::seconds(3), nanoseconds(0));
  window.to = moments.back().time + std::chrono::milliseconds(200);
  return window;
}

std::string window_time_text(nanoseconds time) {
  return fmt::format("{:.3f} s", std::chrono::duration<double>(time).count());
}

}  // namespace ordeal::harness
