#include "checker/formats/foreign/log_outcomes.h"

#include <algorithm>

#include "checker/formats/jepsen/maelstrom_errors.h"
#include "checker/models/model_words.h"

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
    written_.insert(written);
    if (operation.last == nullptr) continue;
    for (const LogCell& cell : operation.last->cells) {
      const std::optional<Role> role = cell.column->meaning.role;
      const bool is_explicit = (role == Role::outcome || role == Role::found) && !is_zero_value(*cell.value);
      if (is_explicit && outcome_of(cell) == ReportedOutcome::ok) reports_success_[call.f].insert(cell.column);
    }
    const LogCell* result = returns_data(call.f) ? nullptr : result_of(operation);
    if (result != nullptr && outcome_word(*result->value)) holds_status_.insert(result->column);
  }
}

LogOutcomes::Report LogOutcomes::strongest_report(const LogOperation& operation, std::vector<LogCell>& unknown) const {
  static const Value omitted, no(false);
  Report report;
  const std::string& f = operation.call.f;
  const auto found = reports_success_.find(f);
  std::set<LogColumn*> silent = found == reports_success_.end() ? std::set<LogColumn*>() : found->second;
  const auto consider = [&](const LogCell& cell, std::optional<ReportedOutcome> outcome) {
    if (!outcome) return unknown.push_back(cell);
    if (outcome == ReportedOutcome::not_found && !only_asks(f) && (f != "delete" || !silent.contains(cell.column)))
      return;
    if ((outcome != ReportedOutcome::not_swapped || compares(f)) && *outcome > report.outcome)
      report = {*outcome, cell};
  };
  for (const LogCell& cell : operation.last->cells) {
    const std::optional<Role> role = cell.column->meaning.role;
    if ((role != Role::outcome && role != Role::error && role != Role::found) || is_unset(*cell.value)) continue;
    consider(cell, outcome_of(cell));
    silent.erase(cell.column);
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
  if (is_unset(value) || value == call.value || (is_data && written_.contains(value))) return ReportedOutcome::ok;
  const std::optional<ReportedOutcome> known = outcome_word(value);
  const std::optional<ReportedOutcome> declared = declared_outcome(result, /*exactly=*/known || (is_data && !is_text));
  // One number may stand for a missing key in reads, and for something else in the other operations.
  if (declared && (is_text || is_data == (declared == ReportedOutcome::absent))) return declared;
  if (known) return known;
  if (is_data)
    return is_text && holds_status_.contains(result.column) ? std::nullopt : std::optional(ReportedOutcome::ok);
  if (value == Value(false)) return compares(call.f) ? ReportedOutcome::not_swapped : ReportedOutcome::negative;
  // Zero is Go's value of an unused field, but it may also mean that a comparison failed.
  const bool is_ok = is_zero_value(value) ? !compares(call.f) || reports_success_.contains(call.f)
                                          : value == Value(true) || (!is_text && may_return(result, call));
  return is_ok ? std::optional(ReportedOutcome::ok) : std::nullopt;
}

void LogOutcomes::complete(LogOperation& operation, bool is_versioned) {
  const LogRow& row = *operation.last;
  Event& event = operation.completion.emplace(operation.call);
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
    const bool is_observation =
        report.outcome == ReportedOutcome::mismatch && cell.column->meaning.role == Role::result;
    if (!is_explained || is_observation) question_.leave_word(cell, row);
    if (report.cell.value == nullptr) report.cell = cell;
  }
  if (report.outcome == ReportedOutcome::negative && !is_explained)
    (asks || compares(event.f) ? question_ : question_if_invalid_).leave_word(report.cell, row);
  if (report.cell.value != nullptr) event.error = unquoted(*report.cell.value);
  if (event.type == EventType::info || (event.error.starts_with('[') && interpret_maelstrom_error(event))) return;
  const bool is_missing = report.outcome == ReportedOutcome::absent || report.outcome == ReportedOutcome::not_found;
  const bool differs = report.outcome == ReportedOutcome::mismatch || report.outcome == ReportedOutcome::not_swapped;
  has_missing_key_ = has_missing_key_ || is_missing;
  if (is_missing && (asks || (is_among(event.f, " write put cas delete ") && !is_versioned))) {
    if (!asks) operation.call = {.f = "read", .key = event.key, .node = event.node};
    event = {.type = EventType::ok, .f = operation.call.f, .key = event.key, .node = event.node};
    return;
  }
  if (is_missing || differs) event.error = differs ? "mismatch" : "absent";
  if (event.type == EventType::ok && report.outcome != ReportedOutcome::ok)
    event.type = report.outcome == ReportedOutcome::info ? EventType::info : EventType::fail;
}

// Go returns "" for a missing key. That is nil in a store with deletes, and nil is "" in a store of appended strings.
void LogOutcomes::unify_missing_keys(std::vector<LogOperation>& operations) {
  bool appends = false, reads_lists = false, deletes = false, reads_nil = false, has_only_registers = true;
  for (const auto& [first, last, type, call, end] : operations) {
    const bool has_read = end && end->type == EventType::ok && only_asks(call.f);
    appends = appends || (call.f == "append" && call.value.get_if<std::string>() != nullptr);
    reads_lists = reads_lists || (has_read && end->value.get_if<List>() != nullptr);
    reads_nil = reads_nil || (has_read && end->value.is_nil());
    deletes = deletes || call.f == "delete";
    has_only_registers = has_only_registers && is_among(call.f, " read get write put cas delete ");
  }
  const bool empty_is_nil = !appends && (deletes || has_missing_key_) && !written_.contains("");
  for (LogOperation& operation : operations) {
    std::optional<Event>& end = operation.completion;
    const List* pair = operation.call.f == "cas" ? operation.call.value.get_if<List>() : nullptr;
    if (pair != nullptr && pair->size() == 2 && pair->front() == Value("") && empty_is_nil)
      operation.call.value = (end ? end->value : operation.call.value) = List{Value(), pair->back()};
    if (!end || end->type != EventType::ok) continue;
    const bool asks = only_asks(end->f);
    if (asks && is_unset(end->value) && appends && !reads_lists) end->value = "";
    if (asks && is_unset(end->value) && empty_is_nil) end->value = Nil();
    const LogCell* seen = asks ? result_of(operation) : operation.first->find(Role::expected);
    if (!has_only_registers || seen == nullptr || written_.contains(*seen->value) ||
        seen->column->declared(*seen->value) != nullptr)
      continue;
    const bool may_mean_missing = asks ? end->value == *seen->value && !is_unset(end->value) && !reads_lists &&
                                             (deletes || seen->value->get_if<std::string>() != nullptr)
                                       : end->f == "cas" && reads_nil && is_zero_value(*seen->value) &&
                                             !operation.call.value.get_if<List>()->front().is_nil();
    if (may_mean_missing) question_if_invalid_.leave_word(*seen, asks ? *operation.last : *operation.first);
  }
}

}  // namespace ordeal::checker
