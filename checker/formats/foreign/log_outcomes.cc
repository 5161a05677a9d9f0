#include "checker/formats/foreign/log_outcomes.h"

#include <algorithm>

#include "checker/formats/jepsen/maelstrom_errors.h"
#include "checker/pipeline/guess.h"

namespace ordeal::checker {
namespace {

bool compares(std::string_view f) {
  return f == "cas" || f == "acquire" || f == "lock";
}

// Whether the result of this operation is data rather than a status.
bool returns_data(const std::string& f) {
  return only_asks(f) || f == "txn" || f == "generate" || !is_known_function(f);
}

std::optional<ReportedOutcome> declared_outcome(const LogCell& cell, bool exactly = false) {
  const std::string* meant = cell.column->declared(*cell.value, exactly);
  if (meant == nullptr) return std::nullopt;
  if (*meant == "mismatch" && cell.value->get_if<bool>() != nullptr) return ReportedOutcome::not_swapped;
  return outcome_in(meaning_of_role(cell.column->meaning.role == Role::found ? Role::found : Role::outcome), *meant);
}

// For a field of the role outcome, error or found. nullopt: the word is unknown.
std::optional<ReportedOutcome> outcome_of(const LogCell& cell) {
  if (const auto declared = declared_outcome(cell)) return declared;
  const FieldMapping* mapping = cell.column->mapping;
  const std::optional<ReportedOutcome> known = outcome_in(cell.column->meaning, *cell.value);
  return !known && mapping != nullptr && mapping->role == Role::error ? ReportedOutcome::info : known;
}

// Whether an operation that is not a read may have returned data here, such as a token, an offset or a revision.
bool may_return(const LogCell& result, const Event& call) {
  return result.column->meaning.role == Role::value || (call.value.is_nil() && call.f != "delete");
}

bool applies_to(ReportedOutcome outcome, std::string_view f) {
  if (outcome == ReportedOutcome::not_found) return only_asks(f);
  return outcome != ReportedOutcome::not_swapped || compares(f);
}

// Whether a completion that is not a read carries this result instead of its argument.
bool is_returned(const LogCell& result, const Event& call) {
  const Value& value = *result.value;
  if (!may_return(result, call) || is_zero_value(value)) return false;
  if (is_among(call.f, " write put cas append delete ")) return value.get_if<Map>() != nullptr;
  return value.get_if<std::string>() == nullptr && value.get_if<bool>() == nullptr;
}

// In a record of a whole operation, the value is the result only if the operation has no argument.
const LogCell* result_of(const LogOperation& operation) {
  const LogCell *result = operation.last->find(Role::result), *value = operation.last->find(Role::value);
  const bool may_be_result = operation.first != operation.last || returns_data(operation.call.f);
  return value != nullptr && may_be_result && (result == nullptr || is_unset(*result->value)) ? value : result;
}

}  // namespace

LogOutcomes::LogOutcomes(const std::vector<LogOperation>& operations, LogQuestion& question) : question_(question) {
  for (const LogOperation& operation : operations) {
    const Event& call = operation.call;
    const List* pair = call.f == "cas" ? call.value.get_if<List>() : nullptr;
    const Value& written = pair != nullptr && !pair->empty() ? pair->back() : call.value;
    if (written.get_if<std::string>() != nullptr) written_.insert(written);
    if (operation.last == nullptr) continue;
    for (const LogCell& cell : operation.last->cells) {
      const bool is_explicit = cell.column->meaning.role == Role::outcome && !is_zero_value(*cell.value);
      if (is_explicit && outcome_of(cell) == ReportedOutcome::ok) reports_success_[call.f].insert(cell.column);
    }
    const LogCell* result = returns_data(call.f) ? nullptr : result_of(operation);
    if (result != nullptr && outcome_word(*result->value)) holds_status_.insert(result->column);
  }
}

LogOutcomes::Report LogOutcomes::strongest_report(const LogOperation& operation, std::vector<LogCell>& unknown) const {
  static const Value omitted, no(false);
  Report report;
  const auto consider = [&](const LogCell& cell, std::optional<ReportedOutcome> outcome) {
    if (!outcome) unknown.push_back(cell);
    if (outcome && applies_to(*outcome, operation.call.f) && *outcome > report.outcome) report = {*outcome, cell};
  };
  std::vector<LogColumn*> silent;
  if (const auto found = reports_success_.find(operation.call.f); found != reports_success_.end())
    silent.assign(found->second.begin(), found->second.end());
  for (const LogCell& cell : operation.last->cells) {
    const std::optional<Role> role = cell.column->meaning.role;
    if ((role != Role::outcome && role != Role::error && role != Role::found) || is_unset(*cell.value)) continue;
    std::erase(silent, cell.column);
    consider(cell, outcome_of(cell));
  }
  // A field that reports the success of other such operations says something by its absence: Go omits `false`.
  for (LogColumn* column : silent) {
    const bool omits_false = column->examples.size() == 1 && *column->examples.front() == Value(true);
    const LogCell cell{column, omits_false ? &no : &omitted};
    consider(cell, omits_false ? outcome_of(cell) : declared_outcome(cell));
  }
  return report;
}

// nullopt: the result is an unknown word. `ok` also stands for data.
std::optional<ReportedOutcome> LogOutcomes::status_in(const LogCell& result, const LogOperation& operation) const {
  const Value& value = *result.value;
  const Event& call = operation.call;
  const bool is_text = value.get_if<std::string>() != nullptr, is_data = returns_data(call.f);
  if (is_unset(value) || value == call.value || (is_data && (!is_text || written_.contains(value))))
    return ReportedOutcome::ok;
  const std::optional<ReportedOutcome> known = outcome_word(value);
  if (const auto declared = declared_outcome(result, /*exactly=*/known.has_value())) return declared;
  if (known) return known;
  if (is_data) return holds_status_.contains(result.column) ? std::nullopt : std::optional(ReportedOutcome::ok);
  if (value == Value(false)) return compares(call.f) ? ReportedOutcome::not_swapped : ReportedOutcome::negative;
  // Zero is Go's value of an unused field, but it may also mean that a comparison failed.
  const bool is_ok = is_zero_value(value) ? !compares(call.f) || reports_success_.contains(call.f)
                                          : value == Value(true) || (!is_text && may_return(result, call));
  return is_ok ? std::optional(ReportedOutcome::ok) : std::nullopt;
}

Event LogOutcomes::completion(const LogOperation& operation) {
  const LogRow& row = *operation.last;
  Event event = operation.call;
  event.type = operation.type;
  std::vector<LogCell> unknown;
  Report report = strongest_report(operation, unknown);
  const bool asks = only_asks(event.f);
  if (const LogCell* result = result_of(operation)) {
    const Value& value = *result->value;
    const std::optional<ReportedOutcome> status = status_in(*result, operation);
    if (!status) unknown.push_back(*result);
    if (status && *status > report.outcome) report = {*status, *result};
    if (returns_data(event.f) && outcome_word(value) == ReportedOutcome::ok && !written_.contains(value)) {
      if (result->column->meaning.role == Role::result) event.value = row.value(Role::value);  // it is only a status
    } else if (status == ReportedOutcome::ok && (returns_data(event.f) || is_returned(*result, event))) {
      event.value = value;
    }
  }
  const bool is_explained = operation.type != EventType::ok || report.outcome > ReportedOutcome::fail;
  for (const LogCell& cell : unknown) {
    if (!is_explained) question_.leave_word(cell, row);
    if (report.cell.value == nullptr) report.cell = cell;
  }
  if (report.outcome == ReportedOutcome::negative && !is_explained)
    (asks || compares(event.f) ? question_ : question_if_invalid_).leave_word(report.cell, row);
  if (report.cell.value != nullptr) event.error = unquoted(*report.cell.value);
  if (event.type == EventType::info || (event.error.starts_with('[') && interpret_maelstrom_error(event))) return event;
  const bool is_missing = report.outcome == ReportedOutcome::absent || report.outcome == ReportedOutcome::not_found;
  const bool differs = report.outcome == ReportedOutcome::mismatch || report.outcome == ReportedOutcome::not_swapped;
  has_missing_key_ = has_missing_key_ || is_missing;
  if (is_missing && (asks || event.f == "delete"))
    return {.process = event.process, .type = EventType::ok, .f = event.f, .key = event.key, .node = event.node};
  if (is_missing || differs) event.error = differs || event.f == "cas" ? "mismatch" : "absent";
  if (event.type == EventType::ok && report.outcome != ReportedOutcome::ok)
    event.type = report.outcome == ReportedOutcome::info ? EventType::info : EventType::fail;
  return event;
}

// Go returns "" for a missing key. That is nil in a store with deletes, and nil is "" in a store of appended strings.
void LogOutcomes::unify_missing_keys(HistoryFile& file) const {
  const auto any = [&](const auto& holds) { return std::ranges::any_of(file.events, holds); };
  const bool appends =
      any([](const Event& one) { return one.f == "append" && one.value.get_if<std::string>() != nullptr; });
  const bool reads_lists =
      any([](const Event& one) { return only_asks(one.f) && one.value.get_if<List>() != nullptr; });
  const bool deletes = any([](const Event& one) { return one.f == "delete"; });
  const bool empty_is_nil = !appends && (deletes || has_missing_key_) && !written_.contains("");
  for (Event& event : file.events) {
    if (only_asks(event.f) && event.type == EventType::ok && is_unset(event.value)) {
      if (appends && !reads_lists) event.value = "";
      if (empty_is_nil) event.value = Nil();
    }
    const List* pair = event.f == "cas" && empty_is_nil ? event.value.get_if<List>() : nullptr;
    if (pair != nullptr && pair->size() == 2 && pair->front() == Value("")) event.value = List{Value(), pair->back()};
  }
  if (has_missing_key_) file.nil_reads_say_nothing = false;
}

}  // namespace ordeal::checker
