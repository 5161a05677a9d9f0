// The conditions of a scenario: parses one line of a small language, and decides it from what was observed. Pure; any
// thread.
//
//   L.last_log_index > base           a field of a node's status; a number that an earlier step has noted
//   M.term >= term + 2                sums and differences; every operator needs blanks around it
//   L.role == "follower"              a text in quotes
//   F.metrics.raftd_elections_total   a node's metric, summed over its labels
//   F.term > 3 or G.term > 3          either comparison
//   M == F                            whether two names stand for the same node
//
// Nodes are n1, n2, ..., or names with a capital letter that an earlier step binds; notes begin with a small letter.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace ordeal::harness {

// A note that always exists: the number of milliseconds since the run began.
inline constexpr std::string_view now_note = "now";
// In the condition of a trigger: the current leader.
inline constexpr std::string_view current_leader_name = "Leader";

// Whether the name of a node, note or field may contain it: a letter, a digit or _.
bool is_name_letter(char c);

struct Operand {
  enum class Kind : std::uint8_t { number, text, note, node, status, metric };
  Kind kind = Kind::number;
  std::int64_t number = 0;
  std::string name{};   // of a note or node; or a text
  std::string field{};  // of the status or the metrics
  bool operator==(const Operand&) const = default;
};

struct Term {
  bool minus = false;
  Operand operand;
  bool operator==(const Term&) const = default;
};

using Expression = std::vector<Term>;  // the sum of these terms; there is at least one

enum class Relation : std::uint8_t { equal, unequal, less, at_most, greater, at_least };

struct Condition {
  Expression left;
  Relation relation = Relation::equal;
  Expression right;
  std::string text;                      // as the user wrote it
  std::vector<Condition> alternative{};  // what follows `or`, if anything
  bool operator==(const Condition&) const = default;
};

// What is wrong with the text and, after a semicolon, what would be right.
struct Mistake {
  std::string what;
};
std::variant<Expression, Mistake> parse_expression(std::string_view text);
std::variant<Condition, Mistake> parse_condition(std::string_view text);
std::string to_string(const Expression& expression);  // parse_expression() reads it back

// The names that occur in an expression or in conditions.
struct Mentioned {
  std::set<std::string> nodes, notes;
  std::set<std::string> asked;   // names of nodes whose status or metrics are needed
  std::set<std::string> fields;  // fields of the status
  bool metrics = false;
};
Mentioned mentioned_in(const Expression& expression);
Mentioned mentioned_in(const Condition& condition);
Mentioned mentioned_in(const std::vector<Condition>& conditions);

using Quantity = std::variant<std::int64_t, std::string>;
std::string to_string(const Quantity& quantity);

// What a node reported.
struct NodeView {
  std::string silent{};  // why it did not answer; empty: it did
  std::map<std::string, Quantity> status{};
  std::map<std::string, std::int64_t> metrics{};
};

struct Bindings {
  std::map<std::string, std::string> nodes;  // what each name stands for: "L" is "n2"; "n2" is "n2"
  std::map<std::string, Quantity> notes;
  std::map<std::string, NodeView> views;  // by node: "n2"
};

// The result of an expression or a condition.
struct Observation {
  std::optional<Quantity> value{};  // for an expression
  std::optional<bool> holds{};      // for a condition
  std::string seen{};               // "L.term = 3, term = 2"
  std::string silent{};             // why there is no answer now; there may be one later
  std::string lacking{};            // what the target does not report at all
};
Observation evaluate(const Expression& expression, const Bindings& known);
Observation decide(const Condition& condition, const Bindings& known);
// Decides all conditions. The result is that of the first one that is false or cannot be decided.
Observation decide(const std::vector<Condition>& conditions, const Bindings& known);

}  // namespace ordeal::harness
