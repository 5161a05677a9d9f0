// The rules that compare several servers. Wherever a fact is unknown, it is assumed to be what a correct cluster needs.

#include <fmt/ranges.h>

#include <algorithm>
#include <functional>

#include "checker/raft/raft_facts.h"

namespace ordeal::checker {
namespace {

class ServerComparison {
 public:
  explicit ServerComparison(RaftFacts& facts) : facts_(facts) {
    for (Server& server : facts.servers) {
      for (const std::string& name : {server.node, server.id}) {
        Server*& known = by_name_.try_emplace(name, &server).first->second;
        if (known != &server) known = nullptr;
      }
    }
    for (const VoterSets& sets : facts.configurations) {
      for (const std::string& name : sets.voters) by_name_.try_emplace(name);
    }
  }

  void run() {
    check_votes();
    for (const auto& [number, term] : facts_.terms) {
      check_elections(number, term);
      check_completeness(number, term);
      check_beginning(number, term);
      check_commits(number, term);
      check_committed_entries(term);
      note_inherited_entries(number, term);
    }
    for (const RaftFacts::Removal& removal : facts_.removals) check_removal(removal);
  }

 private:
  using Server = RaftFacts::Server;
  using Term = RaftFacts::Term;
  using Entry = RaftFacts::Entry;
  using Vote = RaftFacts::Vote;
  using Decision = RaftFacts::Decision;
  using Supports = std::function<bool(const Server&)>;

  void checks(RaftRule rule) { facts_.verdict.checked.insert(rule); }

  // nullptr: the name is unknown or ambiguous.
  Server* find(const std::string& name) const {
    const auto found = by_name_.find(name);
    return found == by_name_.end() ? nullptr : found->second;
  }
  std::string node_of(const std::string& name) const { return find(name) != nullptr ? find(name)->node : name; }

  bool is_nobody(const std::string& name) const { return may_mean_no_vote(name) && !by_name_.contains(name); }

  // "n2 and n3 (of the voters n1, n2, n3)"; empty: the others are a majority.
  std::string opponents_in(std::size_t configuration, const Supports& supports) const {
    const auto opposes = [&](const std::string& name) {
      const Server* server = find(name);
      return server != nullptr && !supports(*server);
    };
    const VoterSets& sets = facts_.configurations[configuration];
    for (const auto* voters : {&sets.voters, &sets.old_voters}) {
      if (voters->empty() || 2 * std::ranges::count_if(*voters, opposes) < std::ssize(*voters)) continue;
      std::vector<std::string> all, opponents;
      for (const std::string& name : *voters) {
        all.push_back(node_of(name));
        if (opposes(name)) opponents.push_back(all.back());
      }
      return fmt::format("{} (of the voters {})", fmt::join(opponents, opponents.size() == 2 ? " and " : ", "),
                         fmt::join(all, ", "));
    }
    return "";
  }

  std::string opponents_of(const Decision& decision, const Supports& supports) const {
    const std::size_t previous = decision.previous_configuration;
    return previous > 0 && opponents_in(previous, supports).empty() ? ""
                                                                    : opponents_in(decision.configuration, supports);
  }

  void check_votes() {
    for (const auto& [number, term] : facts_.terms) {
      for (const auto& [name, vote] : term.received_votes) {
        Server* voter = find(name);
        // A candidate may count its own vote before it has stored it.
        if (voter != nullptr && !voter->is_damaged && voter != &facts_.servers[vote.origin.server])
          voter->votes[number].push_back(vote);
      }
    }
    for (const Server& server : facts_.servers) {
      for (const auto& [term, votes] : server.votes) check_votes(server, term, votes);
    }
  }

  void check_votes(const Server& server, std::uint64_t term, const std::vector<Vote>& votes) {
    checks(RaftRule::one_vote);
    const Vote* binding = &votes.front();
    for (const Vote& vote : votes) {
      if (is_nobody(binding->candidate)) binding = &vote;
      const bool is_other = node_of(binding->candidate) != node_of(vote.candidate);
      if (is_other && (binding->synced || binding->start == vote.start)) {
        const bool has_restarted = binding->start > 0 && vote.start > binding->start;
        return facts_.report(RaftRule::one_vote, {0, term}, {binding->origin, vote.origin},
                             "{} voted for {} in term {},{} and voted for {} in term {}", server.node,
                             node_of(binding->candidate), term, has_restarted ? " restarted," : "",
                             node_of(vote.candidate), term);
      }
      if (!binding->synced) binding = &vote;
    }
  }

  bool may_have_elected(const Server& voter, const Server& leader, std::uint64_t term) const {
    if (&voter == &leader || !facts_.has_votes) return true;
    const auto votes = voter.votes.find(term);
    if (votes == voter.votes.end()) return voter.missing_votes.contains(term);
    const auto is_for_leader = [&](const Vote& vote) {
      if (is_nobody(vote.candidate)) return voter.missing_votes.contains(term);
      return find(vote.candidate) == nullptr || find(vote.candidate) == &leader;
    };
    return std::ranges::any_of(votes->second, is_for_leader) ||
           (voter.missing_votes.contains(term) && std::ranges::none_of(votes->second, &Vote::synced));
  }

  void check_elections(std::uint64_t number, const Term& term) {
    if (term.elections.empty()) return;
    checks(RaftRule::election_safety);
    const RaftFacts::Origin &first = term.elections.front().origin, &last = term.elections.back().origin;
    const Server* leader = nullptr;
    for (const Decision& election : term.elections) {
      // A restarted leader may resume its term, by then with other voters.
      const Server* const previous = std::exchange(leader, &facts_.servers[election.origin.server]);
      if (leader == previous) continue;
      const std::string opponents =
          opponents_of(election, [&](const Server& voter) { return may_have_elected(voter, *leader, number); });
      if (opponents.empty()) continue;
      facts_.report(RaftRule::election_safety, {0, number}, {election.origin},
                    "{} became the leader of term {}, although {} did not vote for it in that term", leader->node,
                    number, opponents);
    }
    if (first.server == last.server) return;
    facts_.report(RaftRule::election_safety, {0, number}, {first, last}, "{} and {} both became the leader of term {}",
                  facts_.node(first), facts_.node(last), number);
  }

  void check_completeness(std::uint64_t number, const Term& term) {
    const std::optional<Entry>& last = term.elected_with ? term.elected_with : term.parent;
    if (!last || decided_ == nullptr) return;
    checks(RaftRule::leader_completeness);
    const EntryId entry = decided_->entry;
    if (last->id.index >= entry.index && last->id.term >= entry.term) return;
    const std::string leader = term.elections.empty() ? "a server" : facts_.node(term.elections.front().origin);
    facts_.report(
        RaftRule::leader_completeness, {entry.index, number}, {decided_->origin, last->origin},
        "{} committed entry {} of term {}, but {} became the leader of term {} with a log that ended at entry "
        "{} of term {}",
        facts_.node(decided_->origin), entry.index, entry.term, leader, number, last->id.index, last->id.term);
  }

  void check_beginning(std::uint64_t number, const Term& term) {
    if (!term.parent || !term.first_stored || term.first_stored->id.index > term.parent->id.index) return;
    const Entry &first = *term.first_stored, &parent = *term.parent;
    facts_.report(RaftRule::log_matching, {parent.id.index + 1, std::max(first.origin.term, parent.origin.term)},
                  {first.origin, parent.origin}, "entry {} has term {} at {}, but that term begins with entry {} at {}",
                  first.id.index, number, facts_.node(first.origin), parent.id.index + 1, facts_.node(parent.origin));
  }

  void check_commits(std::uint64_t number, const Term& term) {
    for (const Decision& commit : term.commits) {
      checks(RaftRule::commit_rule);
      const EntryId entry = commit.entry;
      if (decided_ == nullptr || entry.index > decided_->entry.index) decided_ = &commit;
      if (entry.term != number) {
        facts_.report(RaftRule::commit_rule, {entry.index, number}, {commit.origin},
                      "{}, the leader of term {}, committed entry {} of term {} without an entry of its own term",
                      facts_.node(commit.origin), number, entry.index, entry.term);
        continue;
      }
      const std::string opponents = opponents_of(commit, [&](const Server& voter) {
        const auto stored = voter.stored.find(number);
        return (stored != voter.stored.end() && stored->second >= entry.index) || !voter.reports_appends ||
               voter.missing_entries.contains(number);
      });
      if (opponents.empty()) continue;
      facts_.report(RaftRule::commit_rule, {entry.index, number}, {commit.origin},
                    "{} committed entry {} in term {}, although {} never stored it", facts_.node(commit.origin),
                    entry.index, number, opponents);
    }
  }

  // Terms never decrease along the committed log.
  void check_committed_entries(const Term& term) {
    if (!term.first_committed || !term.last_committed) return;
    checks(RaftRule::state_machine_safety);
    const Entry& later = *term.first_committed;
    if (committed_ != nullptr && committed_->id.index >= later.id.index) {
      facts_.report(RaftRule::state_machine_safety,
                    {later.id.index, std::max(committed_->origin.term, later.origin.term)},
                    {committed_->origin, later.origin},
                    "{} treated the log up to entry {} of term {} as committed, and {} did so for entry {} of term {}",
                    facts_.node(committed_->origin), committed_->id.index, committed_->id.term,
                    facts_.node(later.origin), later.id.index, later.id.term);
    }
    if (committed_ == nullptr || term.last_committed->id.index > committed_->id.index)
      committed_ = &*term.last_committed;
  }

  // A leader that commits an entry of its own term also commits the entries of earlier terms that precede it.
  void note_inherited_entries(std::uint64_t number, const Term& term) {
    const auto own = std::ranges::find(term.commits, number, [](const Decision& one) { return one.entry.term; });
    if (own == term.commits.end()) return;
    for (const Term* child = &term; child->parent;) {
      const EntryId last = child->parent->id;
      const auto older = facts_.terms.find(last.term);
      if (!inherited_.try_emplace(last.term, last.index, &*own).second || older == facts_.terms.end()) return;
      child = &older->second;
    }
  }

  // An entry that only a later term commits may be removed before that (Figure 8 of the Raft paper).
  void check_removal(const RaftFacts::Removal& removal) {
    const RaftRule rule = removal.by_restart ? RaftRule::persistent_state : RaftRule::truncation_rule;
    checks(rule);
    const EntryId entry{removal.entries.first, removal.entries.term};
    std::optional<RaftFacts::Origin> commit = removal.commit;
    const std::vector<Decision>& commits = facts_.terms[entry.term].commits;
    const auto found =
        std::ranges::lower_bound(commits, entry.index, {}, [](const auto& one) { return one.entry.index; });
    if (found != commits.end() && found->entry.index >= entry.index) commit = found->origin;
    if (const auto inherited = inherited_.find(entry.term); !commit && inherited != inherited_.end()) {
      const auto& [last_index, by] = inherited->second;
      if (entry.index <= last_index && by->entry.term <= removal.origin.term) commit = by->origin;
    }
    if (!commit) return;
    facts_.report(rule, {entry.index, removal.origin.term}, {*commit, removal.origin},
                  "{} stored entry {} of term {}, which {} committed, and then {} it", facts_.node(removal.origin),
                  entry.index, entry.term, facts_.node(*commit), removal.by_restart ? "restarted without" : "removed");
  }

  RaftFacts& facts_;
  std::map<std::string, Server*> by_name_;
  // By term: its last entry that a later leader has committed, and that commit.
  std::map<std::uint64_t, std::pair<std::uint64_t, const Decision*>> inherited_;
  // The highest index of the terms so far:
  const Decision* decided_ = nullptr;  // that a leader has committed
  const Entry* committed_ = nullptr;   // that any server has treated as committed
};

}  // namespace

void compare_servers(RaftFacts& facts) {
  ServerComparison(facts).run();
}

}  // namespace ordeal::checker
