#include "target-raftd/raft/event_reporter.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

namespace raftd::raft {
namespace {

std::vector<NodeId> voter_ids(const Configuration& configuration) {
  std::vector<NodeId> voters;
  for (const auto& [id, member] : configuration.members) {
    if (member.voter) voters.push_back(id);
  }
  return voters;
}

}  // namespace

void EventReporter::started(const Persisted& found, std::uint64_t state_hash) {
  if (!print_) return;
  const auto& [term, vote] = found.hard_state;
  const LogPosition last =
      found.entries.empty() ? found.log_base : LogPosition{found.entries.back().term, found.entries.back().index};
  before_.last_log = last;
  print_(fmt::format(R"({{"raft":"start","term":{},"for":{},"last_index":{},"last_term":{}}})", term,
                     vote ? std::to_string(*vote) : "null", last.index, last.term));
  if (found.snapshot.meta.position.index > 0) applied(found.snapshot.meta.position, state_hash);
}

void EventReporter::recovered(const Raft& raft) {
  if (!print_) return;
  voters_ = voter_ids(raft.configuration());
  print_(fmt::format(R"({{"raft":"configuration","voters":[{}],"last_index":{},"last_term":{}}})",
                     fmt::join(voters_, ","), before_.last_log.index, before_.last_log.term));
}

void EventReporter::took(const Raft& raft, const Effects& effects) {
  if (!print_) return;
  const Status now = raft.status();
  const bool leads = now.role == Role::leader;
  const bool was_elected = leads && (before_.role != Role::leader || before_.term != now.term);
  const auto report_election = [&] { print_in_order(fmt::format(R"({{"raft":"leader","term":{}}})", now.term)); };
  report_configuration(raft.configuration());
  if (was_elected && !effects.hard_state) report_election();
  if (effects.hard_state || effects.install || !effects.entries.empty()) waiting_.emplace_back();
  report_votes(effects, now.id);
  if (effects.hard_state) print_in_order(fmt::format(R"({{"raft":"term","term":{}}})", now.term));
  const Index kept = effects.entries.empty() ? now.last_log.index : effects.entries.front().index - 1;
  if (kept < before_.last_log.index && !effects.install)
    print_in_order(fmt::format(R"({{"raft":"truncate","index":{}}})", kept + 1));
  report_entries(effects);
  // The only voter of a cluster can follow, campaign and win within one batch.
  if (was_elected && effects.hard_state) report_election();
  const auto committed = std::ranges::lower_bound(raft.log(), now.commit_index, {}, &Entry::index);
  if (leads && !was_elected && now.commit_index > before_.commit_index && committed != raft.log().end()) {
    print_(fmt::format(R"({{"raft":"commit","index":{},"term":{},"leader_term":{}}})", now.commit_index,
                       committed->term, now.term));
  }
  before_ = now;
}

void EventReporter::report_configuration(const Configuration& configuration) {
  const std::vector<NodeId> voters = voter_ids(configuration);
  if (std::exchange(voters_, voters) != voters)
    print_(fmt::format(R"({{"raft":"configuration","voters":[{}]}})", fmt::join(voters, ",")));
}

// One batch may vote in several terms, of which its hard state shows only the last.
void EventReporter::report_votes(const Effects& effects, NodeId self) {
  std::pair<Term, NodeId> reported;
  for (const Envelope& envelope : effects.messages) {
    const auto* request = std::get_if<RequestVote>(&envelope.message);
    const auto* reply = std::get_if<RequestVoteReply>(&envelope.message);
    std::pair vote = reported;
    if (request != nullptr && !request->pre_vote) vote = {request->term, self};
    if (reply != nullptr && !reply->pre_vote && reply->vote_granted) vote = {reply->term, envelope.peer};
    if (std::exchange(reported, vote) != vote)
      print_in_order(fmt::format(R"({{"raft":"vote","term":{},"for":{}}})", vote.first, vote.second));
  }
}

void EventReporter::report_entries(const Effects& effects) {
  if (effects.install) {
    const LogPosition position = effects.install->meta.position;
    print_in_order(fmt::format(R"({{"raft":"snapshot","index":{},"term":{}}})", position.index, position.term));
  }
  for (const Entry& entry : effects.entries) {
    const bool is_last = &entry == &effects.entries.back();
    print_in_order(fmt::format(R"({{"raft":"append","index":{},"term":{},"hash":"{:x}"{}}})", entry.index, entry.term,
                               std::hash<std::string>()(entry.command),
                               is_last ? fmt::format(R"(,"voters":[{}])", fmt::join(voters_, ",")) : ""));
  }
}

void EventReporter::writes(std::uint64_t job) {
  if (!waiting_.empty() && waiting_.back().job == 0) waiting_.back().job = job;
}

void EventReporter::written(std::uint64_t job) {
  for (; !waiting_.empty() && waiting_.front().job <= job; waiting_.pop_front()) {
    for (const std::string& line : waiting_.front().lines) print_(line);
  }
}

void EventReporter::applied(LogPosition position, std::uint64_t state_hash) {
  if (!print_) return;
  print_in_order(fmt::format(R"({{"raft":"apply","index":{},"term":{},"hash":"{:x}"}})", position.index, position.term,
                             state_hash));
}

void EventReporter::print_in_order(std::string line) {
  if (waiting_.empty()) return print_(line);
  waiting_.back().lines.push_back(std::move(line));
}

}  // namespace raftd::raft
