#include "checker/formats/foreign/log_question.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <vector>

#include "checker/formats/text/cursor.h"

namespace ordeal::checker {
namespace {

constexpr std::size_t most_listed = 12, longest_word = 60;

// A pattern of FieldMapping that matches the word, and that a user can type.
std::string pattern_for(const std::string& word) {
  const auto is_plain = [](char c) { return c >= ' ' && c <= '~'; };
  const auto plain = static_cast<std::size_t>(std::ranges::find_if_not(word, is_plain) - word.begin());
  if (word.size() <= longest_word && printable(word) == word) return word;
  return word.substr(0, std::min(plain, longest_word)) + '*';
}

std::string examples_of(const LogColumn& column) {
  std::vector<std::string> texts;
  for (const Value* value : column.examples) texts.push_back(printable(in_words(*value)));
  texts.resize(std::min<std::size_t>(texts.size(), 4));
  return fmt::format("{}", fmt::join(texts, ", "));
}

std::string_view legend_of_words(Role role) {
  if (role == Role::op) {
    return "For op, MEANING is an operation of `ordeal list models`, such as read, write or cas. MIT 6.5840 numbers "
           "them 0=get, 1=put, 2=append.";
  }
  if (role == Role::type) return "For type, MEANING is invoke, ok, fail (no effect) or info (indeterminate).";
  if (role == Role::found) return "For found, MEANING is true or false.";
  return "MEANING is ok (for a read, an ordinary value), fail (certainly no effect), info (indeterminate), absent (no "
         "such "
         "key) or mismatch (a cas saw another value). A word that ends in * stands for all words that begin so.";
}

}  // namespace

void LogQuestion::leave_field(const LogColumn& column, const LogRow& row) {
  if (left_.size() < most_listed) left_.try_emplace(column.path, Left{&column});
  if (sample_ == nullptr) sample_ = &row;
}

void LogQuestion::leave_word(const LogCell& cell, const LogRow& row) {
  leave_field(*cell.column, row);
  sample_has_word_ = sample_has_word_ || sample_ == &row;
  const auto left = left_.find(cell.column->path);
  if (left != left_.end() && left->second.words.size() < most_listed)
    left->second.words.insert(pattern_for(cell.value->is_nil() ? "" : unquoted(*cell.value)));
}

std::string LogQuestion::text(const LogFields& fields, const std::string& understood) const {
  std::vector<std::string> mapping, findings, flags;
  std::set<std::string> legend;
  for (const LogColumn& column : fields.columns()) {
    if (!column.meaning.role || column.cells == 0 || mapping.size() == 2 * most_listed) continue;
    const FieldMapping used{.role = *column.meaning.role, .path = column.path};
    mapping.push_back(printable(to_string(column.mapping == nullptr ? used : *column.mapping)));
  }
  for (const Role role : missing_roles_) {
    findings.push_back(role == Role::type ? "no field has the role type, or the roles start and end"
                                          : fmt::format("no field has the role {}", name_of(role)));
    if (left_.empty()) flags.push_back(field_flag({.role = role, .path = "FIELD"}));
  }
  for (const auto& [path, left] : left_) {
    const LogColumn& column = *left.column;
    if (left.words.empty()) {
      findings.push_back(fmt::format("the field {}, with values such as {}", printable(path), examples_of(column)));
      flags.push_back(field_flag("ROLE=" + path));
      legend.insert(
          fmt::format("ROLE is one of {}. Only a field that cannot affect the verdict, such "
                      "as a latency, has the role ignore.",
                      role_names()));
      continue;
    }
    FieldMapping flag = column.mapping == nullptr ? FieldMapping{*column.meaning.role, path} : *column.mapping;
    if (flag.role == Role::error) flag.role = Role::outcome;  // as an error, any further word would be indeterminate
    for (const std::string& word : left.words) flag.meanings.emplace_back(word, "MEANING");
    findings.push_back(fmt::format("\"{}\" in the field {}", fmt::join(left.words, "\", \""), printable(path)));
    flags.push_back(field_flag(flag));
    legend.emplace(legend_of_words(flag.role));
  }
  std::vector<std::string> record;
  const LogRow& row = sample_ == nullptr ? fields.rows().front() : *sample_;
  for (const auto [column, value] : row.cells) {
    if (record.size() < 2 * most_listed) record.push_back(printable(column->path + '=' + in_words(*value)));
  }
  std::string text = fmt::format("  Mapping:   {}\n  {:<10} {}\n", fmt::join(mapping, " "),
                                 fmt::format("Line {}:", row.record->line), fmt::join(record, " "));
  if (!understood.empty()) text += fmt::format("  Read as:   {}\n", printable(understood));
  text +=
      fmt::format("  Left:      {}\n  Settle it: {}", fmt::join(findings, "\n             "), fmt::join(flags, " "));
  return legend.empty() ? text : fmt::format("{}\n{}", text, fmt::join(legend, "\n"));
}

}  // namespace ordeal::checker
