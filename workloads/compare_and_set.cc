#include "workloads/compare_and_set.h"

#include <utility>

namespace ordeal::workloads {
namespace {

using checker::EventType;

constexpr std::size_t most_tries = 5, most_tries_of_all = 10;

}  // namespace

Step step_of_change(const Operation& operation, const std::vector<Outcome>& answers, ChangeOf change_of) {
  const Operation read{"read", operation.key, checker::Nil{}};
  if (answers.empty()) return read;
  const Outcome& last = answers.back();
  const bool has_read = answers.size() % 2 == 1;
  if (last.type != EventType::ok) {
    if (!has_read && last.type == EventType::fail && answers.size() < 2 * most_tries) return read;
    return end_after(operation, answers);
  }
  const checker::Value& seen = has_read ? last.value : answers[answers.size() - 2].value;
  Change change = change_of(operation, seen);
  if (!change.refusal.empty()) return Outcome{EventType::fail, operation.value, std::move(change.refusal)};
  if (!has_read || change.kept == seen) return Outcome{EventType::ok, std::move(change.answer), ""};
  return Operation{"cas", operation.key, checker::List{seen, std::move(change.kept)}};
}

bool is_to_read_all(const std::vector<Outcome>& answers) {
  if (answers.empty()) return true;
  const bool has_read = answers.size() % 2 == 1;
  const bool others_were_first =
      !has_read && answers.back().type == EventType::fail && answers.back().error == "mismatch";
  return others_were_first && answers.size() < 2 * most_tries_of_all;
}

Outcome end_after(const Operation& operation, const std::vector<Outcome>& answers) {
  const bool has_read = answers.size() % 2 == 1;
  return {has_read ? EventType::fail : answers.back().type, operation.value, answers.back().error};
}

}  // namespace ordeal::workloads
