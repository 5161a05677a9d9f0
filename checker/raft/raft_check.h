// Verifies Raft's safety rules from the events that servers report. Pure; one thread.
//
// The idea: no clock orders the events of different servers, but terms do. So the servers are read one after the other
// and reduced to facts about each term (raft_facts.h), which raft_rules.cc then compares.
//
//   n1   leader 2   append 5 of term 2   commit 5      term 2: its leader committed index 5
//   n3   leader 3   append 5 of term 3                 term 3: its leader had only 4 entries     leader completeness
//
// A crash may cut off a server's last events. A missing vote or entry therefore counts only in the terms for which the
// server's events are known to be complete. Time and memory are linear in the events, apart from lookups of terms.

#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "checker/raft/raft_event.h"
#include "checker/raft/term_log.h"

namespace ordeal::checker {

// Within a term, breaking one rule tends to break those after it.
enum class RaftRule : std::uint8_t {
  one_vote,
  persistent_state,
  latest_configuration,
  one_change,
  election_safety,
  leader_append_only,
  leader_completeness,
  log_matching,
  commit_rule,
  state_machine_safety,
  truncation_rule
};

std::string_view rule_name(RaftRule rule);       // "election safety"
std::string_view rule_statement(RaftRule rule);  // one sentence

struct RaftViolation {
  struct Citation {
    std::string node;
    std::uint64_t line = 0;
    bool removes_entries = false;  // so the log before the event is the evidence
  };
  RaftRule rule = RaftRule::one_vote;
  std::uint64_t term = 0;   // in which the rule was broken
  std::uint64_t index = 0;  // 0: it concerns no entry
  std::string fact{};
  std::vector<Citation> events{};
};

struct RaftVerdict {
  std::vector<RaftViolation> violations{};  // the first of each rule, by term and then by rule
  std::set<RaftRule> checked{};             // the rules to which any event was relevant
  std::uint64_t events = 0;
};

class RaftCheck {
 public:
  RaftCheck();
  ~RaftCheck();

  // The calls that follow describe a server that began with an empty disk. If `is_damaged`, it may lose synced state.
  void begin_server(const std::string& node, const std::string& id, bool is_damaged = false);
  void observe(const RaftEvent& event);
  void restart();  // the process ended, and another began
  void gap();      // events are missing here

  // Of the current server.
  bool reports_log() const;
  const TermLog& log() const;
  std::uint64_t committed() const;

  RaftVerdict finish() &&;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace ordeal::checker
