#include "checker/etcd/real_time.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

namespace ordeal::checker::etcd {
namespace {

// The lowest compaction after which etcd rejects the command. A compacted revision itself remains readable.
std::optional<Revision> rejecting_compaction(const Command& command) {
  if (command.kind == Command::Kind::compact) return command.revision;
  if (command.revision > 0) return command.revision + 1;
  return std::nullopt;
}

}  // namespace

const Request* RealTime::Proofs::of(Revision revision) const {
  const auto found = first_.lower_bound(revision);
  return found == first_.end() ? nullptr : found->second;
}

void RealTime::Proofs::add(Revision revision, const Request& request) {
  if (const Request* known = of(revision); known != nullptr && known->returned <= request.returned) return;
  const auto at = first_.insert_or_assign(revision, &request).first;
  while (at != first_.begin() && std::prev(at)->second->returned >= request.returned) first_.erase(std::prev(at));
}

RealTime::RealTime(const Report& report) {
  using enum Request::Outcome;
  for (const Request& request : report.requests) {
    if (request.revision > 0) existed_.add(request.revision, request);
    const std::optional<Revision> compaction = rejecting_compaction(request.command);
    if (!compaction) continue;
    const bool compacts = request.command.kind == Command::Kind::compact;
    if (compacts && (request.outcome == ok || request.outcome == indeterminate)) {
      compactions_.emplace(*compaction, &request);
    }
    if ((compacts && request.outcome == ok) || request.outcome == compacted) {
      compacted_.add(*compaction, request);
      existed_.add(*compaction, request);
    }
  }
  // A successful read precedes the compaction that would reject it, and so does the revision in its response.
  for (const Request& read : report.requests) {
    if (read.revision == 0 || read.command.revision == 0) continue;
    const Request* later = compacted_.of(read.command.revision + 1);
    if (later != nullptr && later->returned >= read.called) existed_.add(read.revision, *later);
  }
}

const Request* RealTime::earlier_proof(Revision revision, const Request& request) const {
  const Request* proof = existed_.of(revision);
  return proof != nullptr && proof->returned < request.called ? proof : nullptr;
}

std::optional<std::string> RealTime::compaction_violation(const Request& request) const {
  const std::optional<Revision> revision = rejecting_compaction(request.command);
  const auto rejecting = revision ? compactions_.lower_bound(*revision) : compactions_.end();
  if (request.outcome == Request::Outcome::compacted &&
      std::none_of(rejecting, compactions_.end(),
                   [&](const auto& one) { return one.second->called <= request.returned; })) {
    return describe(request) + " was rejected as compacted, but no client had requested such a compaction";
  }
  if (!revision || request.outcome != Request::Outcome::ok) return std::nullopt;
  if (const Request* proof = compacted_.of(*revision); proof != nullptr && proof->returned < request.called) {
    return fmt::format("{} succeeded, although {} had shown the revision to be compacted", describe(request),
                       describe(*proof));
  }
  for (auto at = rejecting; at != compactions_.end() && at->second->command == request.command; ++at) {
    if (at->second == &request || at->second->outcome != Request::Outcome::ok) continue;
    return fmt::format("{} and {} both succeeded", describe(request), describe(*at->second));
  }
  return std::nullopt;
}

std::optional<std::string> RealTime::violation(const Request& request) const {
  if (request.outcome == Request::Outcome::future_revision) {
    if (const Request* proof = earlier_proof(request.command.revision, request)) {
      return fmt::format("{} was rejected as a future revision, although {} had already reached that revision",
                         describe(request), describe(*proof));
    }
  }
  if (request.revision > 0) {
    if (request.command.revision > request.revision) {
      return fmt::format("{} succeeded when the store was only at revision {}", describe(request), request.revision);
    }
    if (const Request* proof = earlier_proof(request.revision + 1, request)) {
      return fmt::format("{} returned the stale revision {}, although {} had already completed at a later revision",
                         describe(request), request.revision, describe(*proof));
    }
  }
  return compaction_violation(request);
}

}  // namespace ordeal::checker::etcd
