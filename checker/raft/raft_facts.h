// What remains of the servers' events for the rules that compare several servers. Pure; one thread.

#pragma once

#include <fmt/format.h>

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "checker/raft/raft_check.h"

namespace ordeal::checker {

// Many libraries store the absence of a vote as 0 or -1.
inline bool may_mean_no_vote(const std::string& candidate) {
  return candidate.empty() || candidate == "0" || candidate == "-1";
}

// The terms in which some events of a server may be missing. At first, that is every term.
class IncompleteTerms {
 public:
  void begin_at(std::uint64_t term) { open_from_ = open_from_.value_or(term); }

  void end_before(std::uint64_t term) {
    std::pair range(open_from_.value_or(term), term);
    open_from_.reset();
    if (range.first >= range.second) return;
    for (; !ranges_.empty() && ranges_.back().second >= range.first; ranges_.pop_back())
      range = {std::min(range.first, ranges_.back().first), std::max(range.second, ranges_.back().second)};
    ranges_.push_back(range);
  }

  bool contains(std::uint64_t term) const {
    const auto range = std::ranges::upper_bound(ranges_, term, {}, [](const auto& one) { return one.second; });
    return (open_from_ && term >= *open_from_) || (range != ranges_.end() && range->first <= term);
  }

 private:
  std::optional<std::uint64_t> open_from_ = 0;
  std::vector<std::pair<std::uint64_t, std::uint64_t>> ranges_;  // ascending and half-open
};

struct RaftFacts {
  struct Origin {  // of a fact
    std::size_t server = 0;
    std::uint64_t line = 0;
    std::uint64_t term = 0;  // that the server had reached at least
    bool removes_entries = false;
  };
  struct Entry {
    EntryId id;
    Origin origin;
  };
  struct Vote {
    std::string candidate;
    Origin origin;
    std::uint64_t start = 0;  // of the voter, from 1; 0: the candidate reported the vote
    bool synced = true;
  };
  struct Server {
    std::string node, id;
    bool is_damaged = false, reports_appends = false;
    std::map<std::uint64_t, std::vector<Vote>> votes{};  // by term
    std::map<std::uint64_t, std::uint64_t> stored{};     // the highest index that it ever held, by the entry's term
    IncompleteTerms missing_votes{}, missing_entries{};
  };
  // An election or a commit. It may have been counted just before a change of the configuration, so a majority of
  // either is enough. 0: the configuration is unknown.
  struct Decision {
    EntryId entry;
    Origin origin;
    std::size_t configuration = 0, previous_configuration = 0;
  };
  struct Term {
    std::vector<Decision> elections, commits;
    std::optional<Entry> elected_with;  // the leader's last entry, as it reported it
    std::optional<Entry> parent;        // the entry before the first of this term, in some log
    std::optional<Entry> first_stored, first_committed, last_committed;
    std::vector<std::pair<std::string, Vote>> received_votes;  // with the voter
  };
  struct Removal {
    TermLog::Range entries;
    Origin origin;
    bool by_restart = false;
    std::optional<Origin> commit{};  // in which the server itself had reported them as committed
  };

  std::vector<Server> servers;
  std::map<std::uint64_t, Term> terms;
  std::vector<VoterSets> configurations = std::vector<VoterSets>(1);
  std::vector<Removal> removals;
  bool has_votes = false, has_commits = false;
  std::map<RaftRule, RaftViolation> violations;
  RaftVerdict verdict;

  const std::string& node(const Origin& origin) const { return servers[origin.server].node; }

  // Keeps the violation if it is the earliest of its rule. `when` has its index and the term in which it happened.
  template <typename... Arguments>
  void report(RaftRule rule, EntryId when, std::initializer_list<Origin> origins, fmt::format_string<Arguments...> fact,
              Arguments&&... arguments) {
    const auto [place, is_new] = violations.try_emplace(rule);
    RaftViolation& kept = place->second;
    if (!is_new && std::pair(kept.term, kept.index) <= std::pair(when.term, when.index)) return;
    kept = {rule, when.term, when.index, fmt::format(fact, std::forward<Arguments>(arguments)...)};
    for (const Origin& origin : origins) kept.events.push_back({node(origin), origin.line, origin.removes_entries});
  }
};

// Adds the violations that show only when all servers have been read.
void compare_servers(RaftFacts& facts);

}  // namespace ordeal::checker
