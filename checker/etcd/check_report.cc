// Every response carries a revision, so the order of the requests is nearly known. The check replays the revisions on a
// model of the store. At each revision it executes the request that created it, and then compares the reads and watch
// events of that revision.
//
// A revision that no response claims is a gap. A request without a response or a lease revocation must have created it:
//
//   put a=1 -> revision 2     put a=2 -> timeout     delete a -> timeout     get a -> absent, revision 3
//
// Revision 3 is a gap with two candidates, and the get rules out the put. The replay tries the candidates in turn and
// backtracks. A watch of all keys, which etcd's tests always run, leaves almost no choice.

#include "checker/etcd/check_report.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "checker/etcd/key_space.h"
#include "checker/etcd/real_time.h"
#include "checker/etcd/watch_stream.h"
#include "checker/linearizability/problem/budget.h"
#include "checker/phrases.h"

namespace ordeal::checker::etcd {
namespace {

// Backtracking is exponential in the number of gaps, so more time rarely helps.
constexpr std::size_t most_backtracks = 100'000;

bool reports_a_change(const Request& request) {
  for (std::size_t i = 0; i < request.results.size(); ++i) {
    const Access::Kind kind = request.branch()[i].kind;
    if (kind == Access::Kind::put || (kind == Access::Kind::remove && request.results[i].count > 0)) return true;
  }
  return false;
}

class RevisionReplay {
 public:
  RevisionReplay(const Report& report, Revision initial) : real_time_(report), initial_(initial), last_(initial) {
    for (const Request& request : report.requests) index(request);
    for (const Watch& watch : report.watches) index(watch);
    std::ranges::stable_sort(indeterminate_, {}, &Request::called);
  }

  Verdict run(const LinearizableOptions& limits) {
    if (violation_ || !holds(initial_, observe(initial_, nullptr))) return Verdict::invalid;
    std::vector<Step> path;
    std::size_t backtracks = 0;
    for (Revision revision = initial_ + 1; revision <= last_; ++revision) {
      if (backtracks > most_backtracks || is_out_of_time(limits)) return Verdict::unknown;
      path.push_back({.untried = candidates(revision)});
      for (; !advance(path.back(), revision); --revision, ++backtracks) {
        path.pop_back();
        if (path.empty()) return Verdict::invalid;
      }
    }
    return Verdict::valid;
  }

  // The violation on the path that came furthest.
  const std::optional<std::string>& violation() const { return violation_; }

 private:
  struct Evidence {
    const Request* creator = nullptr;                  // nullptr: the revision is a gap
    std::vector<const Request*> observers = {};        // the other requests that saw the state at this revision
    std::map<std::string, const Entry*> written = {};  // what reads and watches attribute to this revision, by key
  };
  struct Step {
    std::vector<const Request*> untried = {};  // the next candidate is last
    const Request* chosen = nullptr;
    std::vector<KeyChange> changes = {};
  };

  bool holds(Revision revision, std::optional<std::string> violation) {
    if (!violation) return true;
    if (!violation_ || revision > furthest_) {
      violation_ = std::move(violation);
      furthest_ = revision;
    }
    return false;
  }

  void index(const Request& request) {
    const Command& command = request.command;
    holds(0, real_time_.violation(request));
    if (command.lease != 0) lease_requests_[command.lease].push_back(&request);
    if (request.outcome == Request::Outcome::indeterminate) {
      if (command.kind == Command::Kind::txn || command.kind == Command::Kind::revoke)
        indeterminate_.push_back(&request);
    } else if (request.outcome != Request::Outcome::future_revision) {
      last_ = std::max({last_, request.revision, command.revision});
    }
    if (request.revision == 0) return;
    const Revision revision = command.revision > 0 ? std::max(command.revision, initial_) : request.revision;
    const bool creates = reports_a_change(request);
    if (request.revision < initial_ || (creates && revision == initial_)) {
      holds(0, fmt::format("{} returned revision {}, but the store began at revision {}", describe(request),
                           request.revision, initial_));
    }
    if (!creates) {
      evidence_[revision].observers.push_back(&request);
    } else if (const Request* other = std::exchange(evidence_[revision].creator, &request)) {
      holds(0, fmt::format("{} and {} both created revision {}", describe(*other), describe(request), revision));
    }
    for (std::size_t i = 0; i < request.results.size(); ++i) {
      if (request.branch()[i].keys_only) continue;
      for (const Entry& entry : request.results[i].entries) index(entry, creates ? revision - 1 : revision);
    }
  }

  void index(const Watch& watch) {
    const WatchStream& stream = watches_.emplace_back(watch, initial_);
    holds(0, stream.order_violation());
    last_ = std::max(last_, stream.last());
    for (const auto& [revision, event] : stream.events()) index(event->entry, revision);
  }

  void index(const Entry& entry, Revision seen_at) {
    evidence_[entry.modified].written.try_emplace(entry.key, &entry);
    Revision& until = unchanged_until_[entry.key][entry.modified];
    until = std::max(until, seen_at);
    if (entry.value) seen_values_.insert(*entry.value);
  }

  // Rejects a candidate now that a read would rule out many revisions later.
  bool fits_later_reads(Revision revision, const std::vector<KeyChange>& changes) {
    const auto is_written = [&](const auto& seen) {
      return std::ranges::any_of(changes, [&](const KeyChange& one) { return agrees(*seen.second, one.after); });
    };
    const auto may_change = [&](const KeyChange& one) {
      const std::map<Revision, Revision>& spans = unchanged_until_[one.after.key];
      const auto next = spans.lower_bound(revision);
      return next == spans.begin() || std::prev(next)->second < revision;
    };
    return std::ranges::all_of(evidence_[revision].written, is_written) && std::ranges::all_of(changes, may_change);
  }

  std::vector<const Request*> candidates(Revision revision) {
    const Evidence& evidence = evidence_[revision];
    if (evidence.creator != nullptr) return {evidence.creator};
    std::vector<const Request*> all = evidence.observers, fitting;
    all.insert(all.end(), indeterminate_.begin(), indeterminate_.end());
    for (const Request* request : all) {
      if (created_.contains(request) || real_time_.earlier_proof(revision, *request) != nullptr) continue;
      const Execution trial = keys_.execute(*request, revision);
      keys_.undo(trial.changes);
      if (trial.changes.empty() || trial.violation || !fits_later_reads(revision, trial.changes)) continue;
      // Equal requests are interchangeable, because a request that is early enough for this gap is so for later gaps.
      if (std::ranges::any_of(fitting, [&](const Request* one) { return one->command == request->command; })) continue;
      fitting.push_back(request);
    }
    if (fitting.empty()) {
      holds(revision, fmt::format("no recorded request can have created revision {}{}", revision,
                                  evidence.written.empty() ? ""
                                                           : ", yet a read or watch returned " +
                                                                 describe(*evidence.written.begin()->second)));
    }
    // A put whose value was seen is probably needed for another gap, so it is tried last.
    std::ranges::reverse(fitting);
    std::stable_partition(fitting.begin(), fitting.end(), [&](const Request* request) {
      return std::ranges::any_of(request->branch(),
                                 [&](const Access& one) { return seen_values_.contains(one.value); });
    });
    return fitting;
  }

  // Whether the lease can exist just before `revision`.
  bool has_lease(std::int64_t lease, Revision revision) {
    std::optional<std::pair<Revision, std::int64_t>> granted, revoked;  // the latest, by revision and time
    for (const Request* request : lease_requests_[lease]) {
      const Revision at = created_.contains(request) ? created_[request] : request->revision;
      if (at >= revision) continue;
      if (request->command.kind == Command::Kind::grant) {
        granted = std::max(granted, std::optional(std::pair(at, request->returned)));
      } else if (at > 0) {
        revoked = std::max(revoked, std::optional(std::pair(at, request->called)));
      }
    }
    return granted && granted >= revoked;
  }

  std::optional<std::string> observe(Revision revision, const Request* creator) {
    for (const Request* request : evidence_[revision].observers) {
      if (request == creator) continue;
      Execution execution = keys_.execute(*request, revision + 1);
      keys_.undo(execution.changes);
      if (execution.violation) return std::move(execution.violation);
      if (execution.changes.empty()) continue;
      return fmt::format("{} did not delete {}", describe(*request), describe(execution.changes.front().before));
    }
    return std::nullopt;
  }

  std::optional<std::string> create(Step& step, Revision revision) {
    const Request& request = *step.chosen;
    Execution execution = keys_.execute(request, revision);
    step.changes = std::move(execution.changes);
    created_[&request] = revision;
    if (execution.violation) return std::move(execution.violation);
    if (const Request* proof = real_time_.earlier_proof(revision, request)) {
      return fmt::format("{} created revision {}, which {} had already reached", describe(request), revision,
                         describe(*proof));
    }
    for (const KeyChange& change : step.changes) {
      if (change.after.lease == 0 || has_lease(change.after.lease, revision)) continue;
      return fmt::format("{} used lease {}, which was revoked or never granted", describe(request), change.after.lease);
    }
    for (const WatchStream& watch : watches_) {
      if (auto found = watch.violation_at(revision, step.changes)) return found;
    }
    return observe(revision, &request);
  }

  // Replaces the step's request by its next candidate that passes. False: none is left, and the step is undone.
  bool advance(Step& step, Revision revision) {
    while (true) {
      keys_.undo(step.changes);
      created_.erase(step.chosen);
      if (step.untried.empty()) return false;
      step.chosen = step.untried.back();
      step.untried.pop_back();
      if (holds(revision, create(step, revision))) return true;
    }
  }

  const RealTime real_time_;
  const Revision initial_;
  Revision last_;
  std::map<Revision, Evidence> evidence_;
  std::vector<WatchStream> watches_;
  std::vector<const Request*> indeterminate_;
  std::map<std::int64_t, std::vector<const Request*>> lease_requests_;
  std::map<std::string, std::map<Revision, Revision>> unchanged_until_;  // by key and modification revision
  std::set<std::string> seen_values_;

  KeySpace keys_;
  std::map<const Request*, Revision> created_;  // on the current path
  std::optional<std::string> violation_;
  Revision furthest_ = 0;
};

std::string scope_of_report(const Report& report) {
  std::size_t events = 0, indeterminate = 0;
  for (const Request& request : report.requests) {
    if (request.outcome == Request::Outcome::indeterminate) ++indeterminate;
  }
  for (const Watch& watch : report.watches) {
    for (const WatchResponse& response : watch.responses) events += response.events.size();
  }
  return fmt::format("{} ({} indeterminate) and {}", quantity(report.requests.size(), "request"), indeterminate,
                     quantity(events, "watch event"));
}

}  // namespace

Finding check_report(const Report& report, Revision initial, const LinearizableOptions& limits) {
  RevisionReplay replay(report, initial);
  Finding finding{.check = "linearizable", .verdict = replay.run(limits)};
  if (finding.verdict == Verdict::valid) {
    finding.summary = fmt::format("linearizable: {} match etcd's model", scope_of_report(report));
  } else if (finding.verdict == Verdict::invalid) {
    finding.summary = replay.violation().value();
  } else {
    finding.summary = fmt::format(
        "{} were not fully checked: {}", scope_of_report(report),
        is_out_of_time(limits)
            ? in_words(over_a_limit(limits, 0), limits)
            : "the indeterminate requests have too many possible orders; include a watch.json that covers all keys");
    if (replay.violation()) finding.details.push_back("In the best order that was found, " + *replay.violation());
  }
  return finding;
}

}  // namespace ordeal::checker::etcd
