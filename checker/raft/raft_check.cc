#include "checker/raft/raft_check.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <boost/unordered/unordered_flat_map.hpp>
#include <deque>
#include <utility>

#include "checker/raft/raft_facts.h"

namespace ordeal::checker {
namespace {

constexpr std::array<std::pair<std::string_view, std::string_view>, 11> raft_rules{{
    {"one vote per term", "A server votes for at most one candidate in a term, even across restarts."},
    {"persistent state", "The term, the vote and the log survive a restart once they are stored."},
    {"latest configuration", "A server uses the latest configuration in its log, whether or not it is committed."},
    {"one change at a time",
     "A leader changes the voters only after it has committed its previous change, and an entry of its own term."},
    {"election safety", "A term has at most one leader, which a majority of the voters has elected."},
    {"leader append-only", "A leader never removes or overwrites entries in its own log."},
    {"leader completeness", "A leader has every entry that was committed in an earlier term."},
    {"log matching", "Logs that have an entry with the same index and term are identical up to that entry."},
    {"commit rule", "A leader commits only through an entry of its own term that a majority of the voters has stored."},
    {"state machine safety", "All servers commit the same entry at each index, and reach the same state."},
    {"truncation rule", "A follower removes only entries that conflict with the leader's, so never a committed one."},
}};

// What the first server reported about an entry, by index and term.
struct EntryReports {
  using ByEntry =
      boost::unordered_flat_map<std::pair<std::uint64_t, std::uint64_t>, std::pair<std::uint64_t, RaftFacts::Origin>>;
  ByEntry hashes, configurations;
};

std::string voters_text(const VoterSets& sets) {
  return fmt::format("{}{}{}", fmt::join(sets.voters, ", "), sets.old_voters.empty() ? "" : " jointly with ",
                     fmt::join(sets.old_voters, ", "));
}

// Follows the events of one server, and adds to the facts.
class ServerReader {
 public:
  ServerReader(RaftFacts& facts, EntryReports& reports)
      : facts_(facts), reports_(reports), here_{.server = facts.servers.size() - 1} {}

  void observe(const RaftEvent& event) {
    using enum RaftEvent::Kind;
    if (declares_id(event)) server().id = event.id;
    has_id_ |= declares_id(event);
    here_.line = event.line;
    here_.term = std::max({here_.term, event.term, event.leader_term});
    synced_ = event.synced && !server().is_damaged;
    if (std::exchange(has_restarted_, false) && !(event.kind == start && event.last)) log_ = {};
    switch (event.kind) {
      case start:
        return recover(event);
      case term:
      case vote:
        return store_term(event);
      case leader:
        return lead(event);
      case append:
        return store_entries(event);
      case truncate:  // a server may store a snapshot first, and then clear the log that it replaces
        return remove_from(std::max(event.index, log_.snapshot + 1), /*by_restart=*/false);
      case snapshot:
        install(event);
        log_.snapshot = event.index;
        [[fallthrough]];
      case commit:
      case apply:
        return learn_commit(event);
      case configuration:
        if (event.last) compare_voters(*event.last, event.configuration);
        return configure(event.configuration);
    }
  }

  void restart() {
    ++starts_;
    has_restarted_ = true;
    lose_events(stored_.term);
  }

  void gap() {
    std::deque<StoredEntry> unsynced = std::move(process_.unsynced);
    lose_events(stored_.term);
    process_.unsynced = std::move(unsynced);
    log_ = {};
  }

  void finish() {
    for (const StoredEntry& entry : process_.unsynced) compare_entry(entry);  // no crash has undone them
    lose_events(std::max(stored_.term, process_.term));
  }

  bool is_of_other_server(const RaftEvent& event) { return has_id_ && declares_id(event) && event.id != server().id; }
  const TermLog& log() const { return log_.terms; }
  std::uint64_t committed() const { return log_.committed ? log_.committed->id.index : 0; }

 private:
  using Origin = RaftFacts::Origin;
  using Entry = RaftFacts::Entry;
  struct StoredEntry {
    Entry entry;
    std::uint64_t parent_term = 0;
    std::optional<std::uint64_t> hash;
  };

  RaftFacts::Server& server() { return facts_.servers[here_.server]; }
  std::string name_beside(const Origin& other) {
    return other.server == here_.server ? "later the same server" : server().node;
  }
  bool declares_id(const RaftEvent& event) { return !event.id.empty() && event.id != server().node; }
  void checks(RaftRule rule) { facts_.verdict.checked.insert(rule); }

  // A server votes only in its current term or a later one, but it may still store entries of earlier terms.
  void lose_events(std::uint64_t current_term) {
    process_ = {};
    server().missing_entries.begin_at(log_.terms.last().term);
    server().missing_votes.begin_at(std::max(current_term, log_.terms.last().term));
  }

  void complete_from(std::uint64_t term) {
    server().missing_entries.end_before(term);
    server().missing_votes.end_before(term);
  }

  void recover(const RaftEvent& event) {
    restart();
    has_restarted_ = false;
    // The recovered state shows all that the server has promised in its last term.
    complete_from(event.last && event.candidate ? event.term : event.term + 1);
    compare_with_stored(event);
    if (event.last) {
      recover_log(*event.last);
    } else {
      log_ = {};
    }
    here_.term = event.term;
    // After a kill, the server may have recovered writes that were never synced.
    if (event.candidate && !event.candidate->empty())
      server().votes[event.term].push_back({*event.candidate, here_, starts_, /*synced=*/false});
  }

  void compare_with_stored(const RaftEvent& start) {
    if (stored_.term == 0) return;
    checks(RaftRule::persistent_state);
    const bool lost_vote = start.term == stored_.term && stored_.has_vote && start.candidate == "";
    if (start.term >= stored_.term && !lost_vote) return;
    facts_.report(RaftRule::persistent_state, {0, stored_.term}, {stored_.origin, here_},
                  "{} {} term {}, and restarted in term {}{}", server().node, stored_.has_vote ? "voted in" : "stored",
                  stored_.term, start.term, lost_vote ? " without a vote" : "");
  }

  void recover_log(EntryId last) {
    TermLog& terms = log_.terms;
    remove_from(last.index + 1, /*by_restart=*/true);
    while (terms.last().term > last.term) remove_from(terms.range_at(terms.last().index).first, /*by_restart=*/true);
    if (terms.last().term != last.term) log_ = {};  // unreported entries may have replaced any others
    if (last.index > terms.last().index) terms.append({last.index, last.index, last.term});
    hold(last);
  }

  void store_term(const RaftEvent& event) {
    const bool is_vote = event.kind == RaftEvent::Kind::vote && event.candidate;
    if (is_vote && !event.voter.empty())
      return facts_.terms[event.term].received_votes.push_back({event.voter, {*event.candidate, here_}});
    complete_from(event.term + 1);
    process_.term = event.term;
    const bool has_vote = is_vote && !may_mean_no_vote(*event.candidate);
    if (synced_ && std::pair(event.term, has_vote) > std::pair(stored_.term, stored_.has_vote))
      stored_ = {event.term, has_vote, here_};
    if (!is_vote) return;
    facts_.has_votes = true;
    server().votes[event.term].push_back({*event.candidate, here_, starts_, synced_});
  }

  void lead(const RaftEvent& event) {
    RaftFacts::Term& term = facts_.terms[event.term];
    term.elections.push_back(decide({0, event.term}));
    if (event.last && !term.elected_with) term.elected_with = Entry{*event.last, here_};
    process_.election = Entry{{0, event.term}, here_};
    process_.removal.reset();
    process_.decided = process_.changed = 0;
  }

  RaftFacts::Decision decide(EntryId entry) {
    return {entry, here_, process_.configuration, std::exchange(process_.previous_configuration, 0)};
  }

  void configure(const VoterSets& configuration) {
    if (facts_.configurations[process_.configuration] == configuration) return;
    process_.previous_configuration = std::exchange(process_.configuration, facts_.configurations.size());
    facts_.configurations.push_back(configuration);
  }

  void hold(EntryId entry) {
    std::uint64_t& highest = server().stored[entry.term];
    highest = std::max(highest, entry.index);
  }

  void store_entries(const RaftEvent& event) {
    server().reports_appends = true;
    const std::uint64_t last = event.index + event.count - 1;
    const TermLog::Range present = log_.terms.range_at(event.index);
    const std::uint64_t first = present.term == event.term ? present.last + 1 : event.index;
    StoredEntry stored{{{event.index, event.term}, here_}, event.term, event.hash};
    if (first <= last) {
      // An entry whose term is unknown may merely be stored again.
      const EntryId end = log_.terms.last();
      if (first <= end.index && event.term <= end.term && log_.terms.term_at(first) == 0) log_ = {};
      remove_from(first, /*by_restart=*/false);
      check_append_only(event.term);
      stored.parent_term = log_.terms.term_at(first - 1);
      log_.terms.append({first, last, event.term});
    }
    hold({last, event.term});
    if (synced_) log_.synced = std::max(log_.synced, last);
    // After a crash, a leader may create another entry with the index and term of one that it never synced or sent.
    if (!event.synced) return process_.unsynced.push_back(stored);
    compare_entry(stored);
    store_voters(event);
  }

  // Logs that end with the same entry are identical, so they have the same latest configuration.
  void compare_voters(EntryId last, VoterSets sets) {
    if (sets.voters.empty() || last.index == 0) return;
    checks(RaftRule::latest_configuration);
    std::ranges::sort(sets.voters);
    std::ranges::sort(sets.old_voters);
    std::vector<VoterSets>& all = facts_.configurations;
    if (all[process_.logged.configuration] != sets) {
      process_.logged.configuration = all.size();
      all.push_back(sets);
    }
    process_.logged.last = last;
    const auto& [first, origin] =
        reports_.configurations.try_emplace({last.index, last.term}, process_.logged.configuration, here_)
            .first->second;
    if (all[first] == sets) return;
    facts_.report(RaftRule::latest_configuration, {last.index, std::max(here_.term, origin.term)}, {origin, here_},
                  "with a log that ended at entry {} of term {}, {} used the voters {}, but {} used {}", last.index,
                  last.term, facts_.node(origin), voters_text(all[first]), name_beside(origin), voters_text(sets));
  }

  void store_voters(const RaftEvent& append) {
    const LoggedVoters before = process_.logged;
    const std::uint64_t last = append.index + append.count - 1;
    compare_voters({last, append.term}, append.configuration);
    if (!process_.election || before.configuration == 0 || before.configuration == process_.logged.configuration)
      return;
    // The change must be in one of the leader's own entries.
    if (process_.election->id.term != append.term || log_.terms.term_at(before.last.index) != before.last.term ||
        log_.terms.term_at(before.last.index + 1) != append.term)
      return;
    checks(RaftRule::one_change);
    const bool is_joint =
        !facts_.configurations[before.configuration].old_voters.empty() || !append.configuration.old_voters.empty();
    const bool is_pending = std::exchange(process_.changed, before.last.index + 1) > process_.decided;
    if (!is_pending && (is_joint || process_.decided > 0)) return;
    facts_.report(RaftRule::one_change, {last, append.term}, {process_.election->origin, here_},
                  "{}, the leader of term {}, changed the voters to {} before it had committed {}", server().node,
                  append.term, voters_text(append.configuration),
                  is_pending ? "its previous change" : "an entry of its own term");
  }

  // A deposed leader truncates, too, but it replaces the entries with those of another term.
  void check_append_only(std::uint64_t term) {
    const std::optional<Entry> removal = std::exchange(process_.removal, std::nullopt);
    if (!process_.election) return;
    checks(RaftRule::leader_append_only);
    if (process_.election->id.term != term || here_.term > term) return process_.election.reset();
    if (!removal) return;
    facts_.report(RaftRule::leader_append_only, {removal->id.index, term}, {process_.election->origin, removal->origin},
                  "{}, the leader of term {}, removed its own entries from index {} on", server().node, term,
                  removal->id.index);
  }

  // If all logs agree on where each term begins and on the term before it, log matching follows by induction.
  void compare_entry(const StoredEntry& stored) {
    const auto& [entry, where] = stored.entry;
    if (stored.hash) compare_hash(stored.entry, *stored.hash);
    const EntryId parent{entry.index - 1, stored.parent_term};
    if (parent.term == entry.term) return;
    checks(RaftRule::log_matching);
    RaftFacts::Term& term = facts_.terms[entry.term];
    if (!term.first_stored || entry.index < term.first_stored->id.index) term.first_stored = stored.entry;
    if (parent.term == 0 && parent.index > 0) return;
    if (parent.term > entry.term) {
      return facts_.report(RaftRule::log_matching, {entry.index, where.term}, {where},
                           "{} stored entry {} of term {} after an entry of term {}", server().node, entry.index,
                           entry.term, parent.term);
    }
    if (!term.parent) term.parent = Entry{parent, where};
    if (const auto& [other, origin] = *term.parent; other != parent) {
      facts_.report(RaftRule::log_matching, {entry.index, std::max(where.term, origin.term)}, {origin, where},
                    "the entries of term {} follow entry {} of term {} at {}, but entry {} of term {} at {}",
                    entry.term, other.index, other.term, facts_.node(origin), parent.index, parent.term, server().node);
    }
  }

  void remove_from(std::uint64_t index, bool by_restart) {
    Origin origin = here_;
    origin.removes_entries = true;
    for (const TermLog::Range& range : log_.terms.truncate(index)) {
      if (range.term == 0 || (by_restart && range.first > log_.synced)) continue;
      facts_.removals.push_back({range, origin, by_restart});
      if (log_.committed && range.first <= committed()) facts_.removals.back().commit = log_.committed->origin;
      process_.removal = Entry{{index, range.term}, origin};
    }
    log_.synced = std::min(log_.synced, index - 1);
    log_.snapshot = std::min(log_.snapshot, index - 1);
    if (index <= committed()) log_.committed.reset();
  }

  // Implementations differ in whether they keep the entries after a snapshot, so those may vanish at a restart,
  // unless the server knows that they are committed.
  void install(const RaftEvent& event) {
    hold({event.index, event.term});
    log_.synced = std::min(log_.synced, std::max(event.index, committed()));
    const std::uint64_t term = log_.terms.term_at(event.index);
    const EntryId last = log_.terms.last();
    if (term == event.term || (term == 0 && last.index > event.index && last.term >= event.term)) return;
    log_ = {.synced = synced_ ? event.index : 0};
    log_.terms.append({event.index, event.index, event.term});
  }

  void learn_commit(const RaftEvent& event) {
    if (event.hash) compare_hash({{event.index, 0}, here_}, *event.hash);
    const std::uint64_t logged_term = log_.terms.term_at(event.index);
    const Entry entry{{event.index, event.term > 0 ? event.term : logged_term}, here_};
    if (entry.id.term == 0) return;
    if (event.leader_term > 0) {
      facts_.terms[event.leader_term].commits.push_back(decide(entry.id));
      facts_.has_commits = true;
      process_.decided = std::max(process_.decided, event.index);
      if (synced_ && event.leader_term > stored_.term) stored_ = {event.leader_term, false, here_};
    }
    if (event.index > committed() && logged_term == entry.id.term) log_.committed = entry;
    for (auto& waiting = process_.unsynced; !waiting.empty() && waiting.front().entry.id.index <= committed();
         waiting.pop_front())
      compare_entry(waiting.front());
    RaftFacts::Term& term = facts_.terms[entry.id.term];
    if (!term.first_committed || event.index < term.first_committed->id.index) term.first_committed = entry;
    if (!term.last_committed || event.index > term.last_committed->id.index) term.last_committed = entry;
  }

  // Term 0 stands for the state after the entry.
  void compare_hash(const Entry& reported, std::uint64_t hash) {
    const auto& [entry, where] = reported;
    const RaftRule rule = entry.term == 0 ? RaftRule::state_machine_safety : RaftRule::log_matching;
    checks(rule);
    const auto& [first, origin] = reports_.hashes.try_emplace({entry.index, entry.term}, hash, where).first->second;
    if (first == hash) return;
    facts_.report(rule, {entry.index, std::max(where.term, origin.term)}, {origin, where},
                  "{} and {} {} entry {} with different hashes", facts_.node(origin), name_beside(origin),
                  entry.term == 0 ? "applied" : "stored", entry.index);
  }

  struct StoredTerm {
    std::uint64_t term = 0;
    bool has_vote = false;
    Origin origin{};
  };
  struct Log {
    TermLog terms{};
    std::uint64_t synced = 0, snapshot = 0;  // the last index of each
    std::optional<Entry> committed{};
  };
  struct LoggedVoters {
    EntryId last{};
    std::size_t configuration = 0;
  };
  struct VolatileState {
    std::uint64_t term = 0;
    std::deque<StoredEntry> unsynced{};  // and not yet committed
    LoggedVoters logged{};
    std::uint64_t decided = 0, changed = 0;  // as the leader: its commit index, and the least index of its last change
    std::size_t configuration = 0, previous_configuration = 0;
    std::optional<Entry> election{}, removal{};  // the removal since the last append
  };

  RaftFacts& facts_;
  EntryReports& reports_;
  Origin here_;         // of the current event
  bool synced_ = true;  // likewise
  std::uint64_t starts_ = 1;
  bool has_restarted_ = false, has_id_ = false;
  StoredTerm stored_;
  Log log_;
  VolatileState process_;
};

}  // namespace

std::string_view rule_name(RaftRule rule) {
  return raft_rules.at(static_cast<std::size_t>(rule)).first;
}

std::string_view rule_statement(RaftRule rule) {
  return raft_rules.at(static_cast<std::size_t>(rule)).second;
}

struct RaftCheck::State {
  RaftFacts facts;
  EntryReports reports;
  std::optional<ServerReader> reader;
};

RaftCheck::RaftCheck() : state_(std::make_unique<State>()) {}
RaftCheck::~RaftCheck() = default;

void RaftCheck::begin_server(const std::string& node, const std::string& id, bool is_damaged) {
  if (state_->reader) state_->reader->finish();
  state_->facts.servers.push_back({node, id, is_damaged});
  state_->reader.emplace(state_->facts, state_->reports);
}

void RaftCheck::observe(const RaftEvent& event) {
  ++state_->facts.verdict.events;
  if (state_->reader.value().is_of_other_server(event)) {
    const RaftFacts::Server& former = state_->facts.servers.back();
    begin_server(std::string(former.node), event.id, former.is_damaged);
  }
  state_->reader.value().observe(event);
}

void RaftCheck::restart() {
  state_->reader.value().restart();
}

void RaftCheck::gap() {
  state_->reader.value().gap();
}

bool RaftCheck::reports_log() const {
  return state_->facts.servers.back().reports_appends;
}

const TermLog& RaftCheck::log() const {
  return state_->reader.value().log();
}

std::uint64_t RaftCheck::committed() const {
  return state_->reader.value().committed();
}

RaftVerdict RaftCheck::finish() && {
  if (state_->reader) state_->reader->finish();
  RaftFacts& facts = state_->facts;
  compare_servers(facts);
  if (!facts.has_commits) {  // so every change has seemed too early
    facts.violations.erase(RaftRule::one_change);
    facts.verdict.checked.erase(RaftRule::one_change);
  }
  for (auto& [rule, violation] : facts.violations) facts.verdict.violations.push_back(std::move(violation));
  std::ranges::stable_sort(facts.verdict.violations, {}, &RaftViolation::term);
  return std::move(facts.verdict);
}

}  // namespace ordeal::checker
