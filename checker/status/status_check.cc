#include "checker/status/status_check.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <unordered_map>
#include <utility>
#include <vector>

#include "checker/phrases.h"
#include "checker/status/affected.h"
#include "checker/status/node_status.h"
#include "checker/status/optional_invariants.h"

namespace ordeal::checker {
namespace {

constexpr std::chrono::seconds durable_after{2};
constexpr std::size_t most_violations = 20;

struct Node {
  NodeStatus last;                            // since the node was last started
  NodeStatus term_began;                      // the first answer with the present term since then
  std::optional<NodeStatus> durable;          // the one with the largest term that must survive a restart
  std::chrono::nanoseconds last_affected{0};  // by a fault
};

// A follower's answer that waits to be compared with its leader's log.
struct FollowersLog {
  NodeStatus answer;
  std::optional<std::int64_t> leader_index{};  // the last index in the leader's first status since then
  bool is_confirmed = false;                   // by the next status of the follower
};

std::optional<NodeStatus> answer_of(const Event& event) {
  if (event.process != nemesis_process || event.f != status_observation) return std::nullopt;
  return NodeStatus{.node = event.value.text_at("node"),
                    .time = event.time,
                    .event = event.index,
                    .life = event.value.integer_at("life").value_or(0),
                    .role = event.value.text_at("role"),
                    .hash = event.value.text_at("hash"),
                    .server = event.value.integer_at("server"),
                    .term = event.value.integer_at("term"),
                    .commit = event.value.integer_at("commit"),
                    .applied = event.value.integer_at("applied"),
                    .log_begin = event.value.integer_at("log_begin"),
                    .log_end = event.value.integer_at("log_end"),
                    .monotonic_commit = event.value.field_or<bool>("monotonic_commit"),
                    .commit_term = event.value.integer_at("commit_term"),
                    .match_index = event.value.field_or<Map>("match_index"),
                    .next_index = event.value.field_or<Map>("next_index")};
}

// "n2 at 3.125 s: leader in term 7, commit index 210, state 91ab at 209 (event 88)"
std::string evidence(const NodeStatus& answer) {
  std::string text = fmt::format("{} at {:.3f} s:", answer.node, std::chrono::duration<double>(answer.time).count());
  if (!answer.role.empty()) text += " " + answer.role;
  if (answer.term) text += fmt::format(" in term {}", *answer.term);
  if (answer.commit) text += fmt::format(", commit index {}", *answer.commit);
  if (answer.applied) text += fmt::format(", applied index {}", *answer.applied);
  if (answer.log_end) text += fmt::format(", last log index {}", *answer.log_end);
  if (!answer.hash.empty()) text += fmt::format(", state hash {}", answer.hash);
  return text + fmt::format(", incarnation {} (event {})", answer.life + 1, answer.event);
}

// The nodes whose data folders were emptied. For a fault that emptied some: all nodes at which it was aimed, since
// older histories tell no more.
std::vector<std::string> emptied_by(const Event& event) {
  if (event.process != nemesis_process) return {};
  if (event.f == folder_emptied) return {event.value.text_at("node")};
  if (event.f != "corrupt-file") return {};
  const Value* counts = event.value.find("evidence");
  if (counts == nullptr || counts->integer_at("folders_wiped").value_or(0) == 0) return {};
  if (event.value.text_at("phase") != "injected") return {};
  std::vector<std::string> names;
  const List* list = event.value.find_as<List>("nodes");
  for (const Value& node : list == nullptr ? List() : *list)
    if (const auto* name = node.get_if<std::string>()) names.push_back(*name);
  return names;
}

// Whether a correct node may report a lower commit index in `now` than in `last`.
bool commit_may_fall(const NodeStatus& last, const NodeStatus& now) {
  const bool lost_entries =
      now.log_end && now.log_end < last.commit && now.log_end < last.log_end && now.log_begin < last.commit;
  const bool lost_state = now.applied && now.applied < last.applied;
  return !now.monotonic_commit && !kept_leading(last, now) && !lost_entries && !lost_state;
}

using Kind = StatusConflict::Kind;

struct Violation {
  std::optional<Kind> kind{};  // nullopt: an optional invariant
  std::string anomaly;
  std::string sentence;
  NodeStatus before, now;
  std::chrono::nanoseconds since{0};
};

}  // namespace

struct StatusCheck::State {
  std::map<std::string, Node> nodes;
  std::set<std::string> emptied;               // nodes that will have forgotten everything when they start again
  std::map<std::int64_t, NodeStatus> leaders;  // by term: the first who claimed to lead in it
  // By term, without those that were told of after later ones: until when nobody had told of it.
  std::map<std::int64_t, std::chrono::nanoseconds> untold;
  std::unordered_map<std::int64_t, NodeStatus> states;     // by applied index: the first answer with a hash for it
  std::map<std::string, std::chrono::nanoseconds> agreed;  // when a node last had the state of another one
  std::map<std::string, FollowersLog> uncompared;          // by node
  std::map<std::int64_t, Affected> faults;                 // by id: those that affect a node now
  std::map<std::string, std::int64_t> replicas;            // by node, if the statuses are those of one of its groups
  OptionalInvariants optional_invariants;
  std::vector<Violation> violations;
  NamedViolations anomalies;
  std::uint64_t violated = 0;
  std::uint64_t answers = 0;
  std::set<std::string> responding;  // at any time, whereas `nodes` forgets those of an earlier cluster
  bool has_checked = false;          // any of them
  bool is_rebuilding = false;        // a restore may create one Raft group after another
  std::optional<std::string> first;

  void complain(Violation violation) {
    ++violated;
    const auto [from, to] = std::minmax(violation.before.time, violation.now.time);
    add_if_new(anomalies, {violation.anomaly, violation.sentence, Interval{from, to}});
    if (!first) first = violation.sentence;
    if (violations.size() < most_violations) violations.push_back(std::move(violation));
  }

  void forget_reports() {
    nodes.clear();
    leaders.clear();
    untold.clear();
    states.clear();
    uncompared.clear();
    optional_invariants = {};
  }

  // When this node was last heard of; 0: never.
  std::chrono::nanoseconds heard_of(const std::string& node) const {
    const auto found = nodes.find(node);
    return found == nodes.end() ? std::chrono::nanoseconds(0) : found->second.last.time;
  }

  void observe(const NodeStatus& answer) {
    has_checked = true;
    if (answer.term && (untold.empty() || untold.rbegin()->first < *answer.term)) {
      untold[*answer.term] = heard_of(answer.node);
    }
    check_leader(answer);
    check_state(answer);
    check_log(answer);
    check_optional_invariants(answer);
    auto found = nodes.find(answer.node);
    if (found == nodes.end() || found->second.last.life < answer.life) {
      const bool forgot = emptied.erase(answer.node) > 0;
      if (found != nodes.end() && (forgot || found->second.last.server != answer.server)) {
        nodes.erase(found);  // the new server is not bound by what the old one said
        found = nodes.end();
      }
    }
    if (found == nodes.end()) {
      nodes.emplace(answer.node, Node{.last = answer, .term_began = answer, .durable = std::nullopt});
    } else if (found->second.last.life == answer.life) {
      check_in_same_life(found->second, answer);
    } else if (found->second.last.life < answer.life) {
      begin_life(found->second, answer);
    }
    Node& node = nodes.at(answer.node);
    if (answer.role == "leader" && nodes.size() > 1 && answer.term) must_survive(node, answer);
  }

  // A node may take arbitrarily long to sync while a fault affects it, so its two seconds begin again afterwards.
  void observe(const Affected& fault, std::chrono::nanoseconds time) {
    for (auto& [name, node] : nodes) {
      if (is_affected(name)) node.last_affected = time;
    }
    if (fault.nodes.empty() && !fault.unknown) {
      faults.erase(fault.fault);
    } else {
      faults.insert_or_assign(fault.fault, fault);
    }
  }

  bool is_affected(const std::string& node) const {
    return std::ranges::any_of(
        faults, [&](const auto& one) { return one.second.unknown || std::ranges::count(one.second.nodes, node) > 0; });
  }

  void check_optional_invariants(const NodeStatus& status) {
    const auto node = nodes.find(status.node);
    const bool same_life = node != nodes.end() && node->second.last.life == status.life;
    for (const auto& failure : optional_invariants.check(same_life ? node->second.last : status, status)) {
      complain({.anomaly = failure.anomaly, .sentence = failure.sentence, .before = failure.before, .now = status});
    }
  }

  void check_leader(const NodeStatus& answer) {
    if (answer.role != "leader" || !answer.term) return;
    const auto [found, is_new] = leaders.emplace(*answer.term, answer);
    const NodeStatus& leader = found->second;
    if (is_new || leader.node == answer.node) return;
    complain({.kind = Kind::two_leaders,
              .anomaly = "two leaders",
              .sentence = fmt::format("split brain: {} and {} were both leader in term {}", leader.node, answer.node,
                                      *answer.term),
              .before = leader,
              .now = answer,
              .since = untold.lower_bound(*answer.term)->second});
  }

  void check_state(const NodeStatus& answer) {
    if (answer.applied <= 0 || answer.hash.empty()) return;  // before the first entry, the state may be half loaded
    const auto [state, is_new] = states.emplace(*answer.applied, answer);
    const NodeStatus& other = state->second;
    if (is_new) return;
    const bool same = other.node == answer.node;
    if (other.hash == answer.hash) {
      if (!same) agreed[other.node] = agreed[answer.node] = answer.time;
      return;
    }
    complain(
        {.kind = Kind::states_differ,
         .anomaly = "states differ",
         .sentence = fmt::format("state divergence: {} and {} have different state hashes at applied index {}",
                                 other.node, same ? answer.node + " at a later time" : answer.node, *answer.applied),
         .before = other,
         .now = answer,
         .since = std::min({agreed[other.node], agreed[answer.node], other.time})});
  }

  void check_log(const NodeStatus& answer) {
    confirm_or_withdraw(answer);
    const auto leader = answer.term ? leaders.find(*answer.term) : leaders.end();
    if (leader == leaders.end() || !leader->second.log_end || !answer.log_end) return;
    if (answer.node != leader->second.node) {
      const bool has_entry_of_term = answer.commit > leader->second.last_index();
      if (has_entry_of_term && answer.log_end > answer.commit)
        uncompared.try_emplace(answer.node, FollowersLog{answer});
    } else if (answer.role == "leader") {
      for (auto one = uncompared.begin(); one != uncompared.end();) {
        one = compare_logs(one->second, answer, leader->second.time) ? uncompared.erase(one) : std::next(one);
      }
    }
  }

  // The follower's earlier status may have combined fields from before and after a new term or a truncation.
  void confirm_or_withdraw(const NodeStatus& answer) {
    const auto waiting = uncompared.find(answer.node);
    if (waiting == uncompared.end()) return;
    waiting->second.is_confirmed = true;
    const NodeStatus& earlier = waiting->second.answer;
    if (answer.term != earlier.term || answer.log_end < earlier.log_end) uncompared.erase(waiting);
  }

  // Returns whether the follower's answer is done with.
  bool compare_logs(FollowersLog& log, const NodeStatus& leader, std::chrono::nanoseconds leads_since) {
    const NodeStatus& follower = log.answer;
    if (follower.term != leader.term) return follower.term < leader.term;
    if (!log.leader_index) log.leader_index = leader.last_index();
    if (follower.log_end <= leader.last_index()) return true;
    const bool is_later = leader.last_index() > log.leader_index && leader.commit > follower.commit;
    if (!log.is_confirmed || !is_later) return false;
    complain(
        {.kind = Kind::stale_entries,
         .anomaly = "stale entries",
         .sentence = fmt::format("stale log entries: {} follows {} in term {}, but keeps entries that the leader does "
                                 "not have: its log ends at index {}, the leader's at {}",
                                 follower.node, leader.node, *leader.term, *follower.log_end, *leader.last_index()),
         .before = leader,
         .now = follower,
         .since = leads_since});
    return true;
  }

  void check_in_same_life(Node& node, const NodeStatus& answer) {
    const NodeStatus& last = node.last;
    if (!commit_may_fall(last, answer)) check_growth("commit index", last.commit, answer.commit, last, answer);
    check_growth("applied index", last.applied, answer.applied, last, answer);
    check_growth("term", last.term, answer.term, last, answer);
    if (answer.term != node.term_began.term) {
      node.term_began = answer;
    } else if (answer.term && !is_affected(answer.node) &&
               answer.time - std::max(node.term_began.time, node.last_affected) >= durable_after &&
               answer.applied > node.term_began.applied) {
      must_survive(node, node.term_began);
    }
    node.last = answer;
  }

  void check_growth(const char* name, const std::optional<std::int64_t>& before, const std::optional<std::int64_t>& now,
                    const NodeStatus& last, const NodeStatus& answer) {
    if (!before || !now || *now >= *before) return;
    complain({.kind = Kind::fell,
              .anomaly = fmt::format("{} fell", name),
              .sentence = fmt::format("the {} of {} decreased from {} to {} without a restart", name, answer.node,
                                      *before, *now),
              .before = last,
              .now = answer,
              .since = last.time});
  }

  void begin_life(Node& node, const NodeStatus& answer) {
    if (node.durable && answer.term && *answer.term < *node.durable->term) {
      complain({.kind = Kind::term_forgotten,
                .anomaly = "term forgotten",
                .sentence = fmt::format("term not persisted: the term of {} decreased from {} to {} across a restart",
                                        answer.node, *node.durable->term, *answer.term),
                .before = *node.durable,
                .now = answer,
                .since = node.last.time});
    }
    node.last = answer;
    node.term_began = answer;
  }

  static void must_survive(Node& node, const NodeStatus& answer) {
    if (!node.durable || *node.durable->term < *answer.term) node.durable = answer;
  }

  Finding judged() const {
    Finding finding{.check = "status", .verdict = Verdict::valid};
    if (!has_checked) {
      finding.verdict = Verdict::not_exercised;
      finding.summary =
          answers == 0 ? "no node ever reported its status"
                       : "every status had term 0, so none was checked; if terms start at 0, report the term plus 1";
    } else if (violations.empty()) {
      const std::string responses =
          quantity(answers, "status response") + " from " + quantity(responding.size(), "node");
      finding.summary = "no conflict in " + responses;
      if (leaders.empty()) {
        finding.not_checked.emplace_back("leaders were not compared, because no status had both that role and a term");
      } else {
        finding.summary +=
            fmt::format(": one leader per term ({}), no index or term decreased", quantity(leaders.size(), "term"));
      }
      if (!states.empty())
        finding.summary += fmt::format(", one state hash per applied index ({} seen)", states.size());
    } else {
      finding.verdict = Verdict::invalid;
      finding.summary = violations.front().sentence;
      if (violated > 1) finding.summary += fmt::format(" (and {} more)", violated - 1);
      for (const Violation& violation : violations) {
        if (&violation != &violations.front()) finding.details.push_back(violation.sentence);
        finding.details.push_back(evidence(violation.before));
        finding.details.push_back(evidence(violation.now));
      }
    }
    return finding;
  }
};

bool is_still_loading(const Event& status) {
  return status.value.integer_at("term") == 0;
}

StatusCheck::StatusCheck() : state_(std::make_unique<State>()) {}
StatusCheck::~StatusCheck() = default;

void StatusCheck::observe(const Event& event) {
  // A node with many groups replaces a replica without a restart, and the new one is not bound by the old one's past.
  if (const auto replica = event.f == status_observation ? event.value.integer_at("replica") : std::nullopt) {
    const std::string node = event.value.text_at("node");
    if (std::exchange(state_->replicas[node], *replica) != *replica) state_->nodes.erase(node);
  }
  if (event.f == cluster_rebuilt) {
    state_->forget_reports();
    state_->is_rebuilding = !event.value.field_or("is_complete", false);
  }
  if (const auto answer = answer_of(event)) {
    ++state_->answers;
    state_->responding.insert(answer->node);
    if (!is_still_loading(event) && !state_->is_rebuilding) state_->observe(*answer);
  } else if (const auto fault = affected_by(event)) {
    state_->observe(*fault, event.time);
  }
  state_->optional_invariants.observe(event);
  for (std::string& node : emptied_by(event)) state_->emptied.insert(std::move(node));
}

const std::optional<std::string>& StatusCheck::violation() const {
  return state_->first;
}

NamedViolations StatusCheck::anomalies() const {
  return state_->anomalies;
}

std::optional<StatusConflict> StatusCheck::conflict() const {
  if (state_->violations.empty() || !state_->violations.front().kind) return std::nullopt;
  const Violation& first = state_->violations.front();
  const auto side = [](const NodeStatus& answer) {
    return StatusConflict::Answer{.node = answer.node, .time = answer.time, .term = answer.term.value_or(0)};
  };
  return StatusConflict{
      .kind = *first.kind, .before = side(first.before), .now = side(first.now), .since = first.since};
}

Finding StatusCheck::finding(const History&) const {
  return state_->judged();
}

}  // namespace ordeal::checker
