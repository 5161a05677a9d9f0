#include "harness/spec/script/condition.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/spec/schema/units.h"

namespace ordeal::harness {
namespace {

using Kind = Operand::Kind;

constexpr std::pair<std::string_view, Relation> relations[] = {
    {"==", Relation::equal},   {"!=", Relation::unequal}, {"<", Relation::less},
    {"<=", Relation::at_most}, {">", Relation::greater},  {">=", Relation::at_least},
};

std::vector<std::string> tokens_of(std::string_view text) {
  std::vector<std::string> words;
  std::string word;
  bool quoted = false;
  for (const char c : text) {
    if (c == '"') quoted = !quoted;
    if (c == ' ' && !quoted) {
      if (!word.empty()) words.push_back(std::move(word));
      word.clear();
    } else {
      word += c;
    }
  }
  if (!word.empty()) words.push_back(std::move(word));
  return words;
}

bool is_word(std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, is_name_letter);
}

bool is_node(std::string_view name) {
  if (!is_word(name)) return false;
  if (name[0] >= 'A' && name[0] <= 'Z') return true;
  const std::size_t number = name.starts_with("spare") ? 5 : name.starts_with('n') ? 1 : name.size();
  return name.size() > number && name.find_first_not_of("0123456789", number) == std::string_view::npos;
}

std::variant<Operand, Mistake> parse_operand(const std::string& word) {
  if (const auto number = parse_decimal<std::int64_t>(word)) return Operand{.kind = Kind::number, .number = *number};
  if (word.size() >= 2 && word.front() == '"' && word.back() == '"') {
    return Operand{.kind = Kind::text, .name = word.substr(1, word.size() - 2)};
  }
  const std::size_t dot = word.find('.');
  const std::string name = word.substr(0, dot);
  if (dot == std::string::npos) {
    if (is_node(word)) return Operand{.kind = Kind::node, .name = word};
    if (is_word(word)) return Operand{.kind = Kind::note, .name = word};
    return Mistake{
        fmt::format("invalid operand \"{}\"; use a field (L.term), a variable, an integer or a quoted string", word)};
  }
  constexpr std::string_view metrics = "metrics.";
  std::string field = word.substr(dot + 1);
  const bool metric = field.starts_with(metrics);
  if (metric) field.erase(0, metrics.size());
  if (!is_node(name) || !is_word(field)) {
    return Mistake{fmt::format("invalid node field \"{}\"; use the form L.term or L.metrics.NAME", word)};
  }
  return Operand{.kind = metric ? Kind::metric : Kind::status, .name = name, .field = field};
}

std::variant<Expression, Mistake> parse_words(const std::vector<std::string>& words) {
  Expression expression;
  bool minus = false;
  bool wants_operand = true;
  for (const std::string& word : words) {
    if (!wants_operand) {
      if (word != "+" && word != "-") {
        return Mistake{fmt::format("expected an operator, got \"{}\"; use + or - with spaces around it", word)};
      }
      minus = word == "-";
      wants_operand = true;
      continue;
    }
    auto operand = parse_operand(word);
    if (auto* mistake = std::get_if<Mistake>(&operand)) return std::move(*mistake);
    expression.push_back({.minus = minus, .operand = std::get<Operand>(std::move(operand))});
    wants_operand = false;
  }
  if (wants_operand) return Mistake{"missing operand; use an expression such as L.term + 1"};
  return expression;
}

std::variant<Condition, Mistake> parse_comparisons(const std::vector<std::string>& words, std::string_view text) {
  for (auto at = words.begin(); at != words.end(); ++at) {
    const auto* relation = std::ranges::find(relations, *at, &std::pair<std::string_view, Relation>::first);
    if (relation == std::end(relations)) continue;
    auto end = at + 1;
    while (end != words.end() && (*end != "or" || (end - at) % 2 == 1)) ++end;  // an operand may have that name
    auto left = parse_words({words.begin(), at});
    if (auto* mistake = std::get_if<Mistake>(&left)) return std::move(*mistake);
    auto right = parse_words({at + 1, end});
    if (auto* mistake = std::get_if<Mistake>(&right)) return std::move(*mistake);
    Condition condition{std::get<Expression>(left), relation->second, std::get<Expression>(right), std::string(text)};
    if (end == words.end()) return condition;
    auto alternative = parse_comparisons({end + 1, words.end()}, text);
    if (auto* mistake = std::get_if<Mistake>(&alternative)) return std::move(*mistake);
    condition.alternative.push_back(std::get<Condition>(std::move(alternative)));
    return condition;
  }
  return Mistake{fmt::format("\"{}\" is not a comparison; use spaces around the operator, as in L.term > 3", text)};
}

std::string written(const Operand& operand) {
  switch (operand.kind) {
    case Kind::number:
      return std::to_string(operand.number);
    case Kind::text:
      return "\"" + operand.name + "\"";
    case Kind::note:
    case Kind::node:
      return operand.name;
    case Kind::status:
      return operand.name + "." + operand.field;
    case Kind::metric:
      return operand.name + ".metrics." + operand.field;
  }
  return "";
}

void add_seen(Observation& judged, const std::string& seen) {
  if (judged.seen.find(seen) != std::string::npos) return;
  judged.seen += (judged.seen.empty() ? "" : ", ") + seen;
}

template <typename Fields>
std::optional<Quantity> look_up(const Operand& operand, const std::string& node, const NodeView& view,
                                const Fields& fields, Observation& judged) {
  if (!view.silent.empty()) {
    const std::string name = operand.name == node ? node : fmt::format("{} ({})", operand.name, node);
    judged.silent = fmt::format("{} did not respond: {}", name, view.silent);
    return std::nullopt;
  }
  const auto found = fields.find(operand.field);
  if (found == fields.end()) {
    judged.lacking = fmt::format("the target does not report {}", operand.field);
    return std::nullopt;
  }
  return Quantity(found->second);
}

std::optional<Quantity> quantity_of(const Operand& operand, const Bindings& known, Observation& judged) {
  switch (operand.kind) {
    case Kind::number:
      return operand.number;
    case Kind::text:
      return operand.name;
    case Kind::note: {
      const auto note = known.notes.find(operand.name);
      if (note != known.notes.end()) return note->second;
      judged.lacking = fmt::format(
          "variable {} is not set, because the target does not report the value that it records", operand.name);
      return std::nullopt;
    }
    case Kind::node:
      return known.nodes.at(operand.name);
    case Kind::status:
    case Kind::metric:
      break;
  }
  const std::string& node = known.nodes.at(operand.name);
  const NodeView& view = known.views.at(node);
  return operand.kind == Kind::status ? look_up(operand, node, view, view.status, judged)
                                      : look_up(operand, node, view, view.metrics, judged);
}

// nullopt: the two cannot be compared as numbers.
std::optional<bool> compare(const Quantity& left, Relation relation, const Quantity& right) {
  if (relation == Relation::equal) return left == right;
  if (relation == Relation::unequal) return left != right;
  const auto* a = std::get_if<std::int64_t>(&left);
  const auto* b = std::get_if<std::int64_t>(&right);
  if (a == nullptr || b == nullptr) return std::nullopt;
  switch (relation) {
    case Relation::less:
      return *a < *b;
    case Relation::at_most:
      return *a <= *b;
    case Relation::greater:
      return *a > *b;
    default:
      return *a >= *b;
  }
}

void mention(const Expression& expression, Mentioned& mentioned) {
  for (const Term& term : expression) {
    const Operand& operand = term.operand;
    if (operand.kind == Kind::note) mentioned.notes.insert(operand.name);
    if (operand.kind == Kind::node) mentioned.nodes.insert(operand.name);
    if (operand.kind != Kind::status && operand.kind != Kind::metric) continue;
    mentioned.nodes.insert(operand.name);
    mentioned.asked.insert(operand.name);
    if (operand.kind == Kind::status) mentioned.fields.insert(operand.field);
    if (operand.kind == Kind::metric) mentioned.metrics = true;
  }
}

void mention(const Condition& condition, Mentioned& mentioned) {
  mention(condition.left, mentioned);
  mention(condition.right, mentioned);
  for (const Condition& alternative : condition.alternative) mention(alternative, mentioned);
}

Observation decide_comparison(const Condition& condition, const Bindings& known) {
  Observation judged = evaluate(condition.left, known);
  if (!judged.value) return judged;
  const Observation right = evaluate(condition.right, known);
  if (!right.seen.empty()) add_seen(judged, right.seen);
  judged.silent = right.silent;
  judged.lacking = right.lacking;
  if (right.value) {
    judged.holds = compare(*judged.value, condition.relation, *right.value);
    if (!judged.holds) judged.lacking = fmt::format("\"{}\" compares a value that is not a number", condition.text);
  }
  judged.value.reset();
  return judged;
}

}  // namespace

bool is_name_letter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_';
}

std::variant<Expression, Mistake> parse_expression(std::string_view text) {
  return parse_words(tokens_of(text));
}

std::variant<Condition, Mistake> parse_condition(std::string_view text) {
  return parse_comparisons(tokens_of(text), text);
}

std::string to_string(const Expression& expression) {
  std::string text;
  for (const Term& term : expression) text += (text.empty() ? "" : term.minus ? " - " : " + ") + written(term.operand);
  return text;
}

Mentioned mentioned_in(const Expression& expression) {
  Mentioned mentioned;
  mention(expression, mentioned);
  return mentioned;
}

Mentioned mentioned_in(const Condition& condition) {
  Mentioned mentioned;
  mention(condition, mentioned);
  return mentioned;
}

Mentioned mentioned_in(const std::vector<Condition>& conditions) {
  Mentioned mentioned;
  for (const Condition& condition : conditions) mention(condition, mentioned);
  return mentioned;
}

std::string to_string(const Quantity& quantity) {
  if (const auto* number = std::get_if<std::int64_t>(&quantity)) return std::to_string(*number);
  return std::get<std::string>(quantity);
}

Observation evaluate(const Expression& expression, const Bindings& known) {
  Observation judged;
  std::int64_t sum = 0;
  for (const Term& term : expression) {
    const std::optional<Quantity> value = quantity_of(term.operand, known, judged);
    if (!value) return judged;
    const bool literal = term.operand.kind == Kind::number || term.operand.kind == Kind::text;
    if (!literal) add_seen(judged, fmt::format("{} = {}", written(term.operand), to_string(*value)));
    const auto* number = std::get_if<std::int64_t>(&*value);
    if (number == nullptr && expression.size() == 1) {
      judged.value = *value;
      return judged;
    }
    if (number == nullptr) {
      judged.lacking = fmt::format("{} is not a number: its value is {}", written(term.operand), to_string(*value));
      return judged;
    }
    sum += term.minus ? -*number : *number;
  }
  judged.value = sum;
  return judged;
}

Observation decide(const Condition& condition, const Bindings& known) {
  Observation first = decide_comparison(condition, known);
  if (first.holds == true || condition.alternative.empty()) return first;
  Observation second = decide(condition.alternative, known);
  if (!first.holds && second.holds != true) return first;  // the undecided one may be true
  add_seen(second, first.seen);
  return second;
}

Observation decide(const std::vector<Condition>& conditions, const Bindings& known) {
  Observation all{.holds = true};
  for (const Condition& condition : conditions) {
    Observation one = decide(condition, known);
    if (!one.holds.value_or(false)) return one;
    if (!one.seen.empty()) add_seen(all, one.seen);
  }
  return all;
}

}  // namespace ordeal::harness
