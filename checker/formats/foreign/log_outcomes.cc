#include "checker/formats/foreign/log_outcomes.h"

#include <fmt/format.h>

#include <algorithm>

#include "checker/formats/event_fields.h"
#include "checker/formats/jepsen/edn_forms.h"

namespace ordeal::checker {
namespace {

bool is_empty_value(const Value& value) {
  return value.is_nil() || value == Value("");
}

bool takes_a_lock(std::string_view f) {
  return f == "lock" || f == "acquire";
}

bool contains_any(const std::string& text, std::initializer_list<std::string_view> parts) {
  return std::ranges::any_of(parts, [&](std::string_view part) { return text.find(part) != text.npos; });
}

bool looks_like_an_error(const std::string& text) {
  const std::optional<ReportedOutcome> known = outcome_word(text);
  return known ? known != ReportedOutcome::ok
               : contains_any(plain_word(text), {"err", "fail", "timeout", "timedout", "reject", "refused", "denied"});
}

std::optional<ReportedOutcome> outcome_of_cell(const LogCell& cell) {
  const std::string* meant = cell.column->mapped(*cell.value);
  if (meant == nullptr) return outcome_in(cell.column->meaning, *cell.value);
  if (*meant == "mismatch" && cell.value->get_if<bool>() != nullptr) return ReportedOutcome::not_swapped;
  return outcome_in(meaning_of_role(cell.column->meaning.role == Role::found ? Role::found : Role::outcome), *meant);
}

std::string how_to_declare(const LogColumn& column) {
  return fmt::format(
      "its meaning with a flag such as {} (each value is ok, fail, info, absent or mismatch), or pass {}",
      field_flag(column.example_for_outcome()), field_flag({.role = Role::ignore, .path = column.path}));
}

// The mapping under which the bare `false` of this field means `meant`.
FieldMapping with_false_as(const LogColumn& column, std::string meant) {
  FieldMapping mapping =
      column.mapping == nullptr ? FieldMapping{.role = Role::outcome, .path = column.path} : *column.mapping;
  for (const auto& [text, count] : column.values) {
    if (outcome_in(column.meaning, text) == ReportedOutcome::negative) mapping.meanings.emplace_back(text, meant);
  }
  return mapping;
}

enum class Suspicion : std::uint8_t { none, possible, likely };

// Whether an unread field may report outcomes.
Suspicion suspicion_of(const LogColumn& column, std::size_t completions) {
  const std::string name = plain_word(column.name);
  const std::optional<Role> role = meaning_of_name(name, Side::top).role;
  const bool is_other = (role && role != Role::result && role != Role::type) ||
                        is_among(name, " level severity logger leader isleader final retry retried ");
  if (column.side == Side::input || is_other || column.values.empty()) return Suspicion::none;
  bool has_ok = false, has_error = false, is_boolean = true;
  std::size_t count = 0;
  for (const auto& [text, times] : column.values) {
    has_ok = has_ok || outcome_word(text) == ReportedOutcome::ok;
    has_error = has_error || looks_like_an_error(text);
    is_boolean = is_boolean && is_among(plain_word(text), " true false ");
    count += times;
  }
  const bool has_telling_name =
      contains_any(name, {"err", "fail", "succe", "stat", "outcome", "code", "res", "reason"});
  const bool varies = column.values.size() > 1;
  if (has_error || (varies && (has_ok || is_boolean || has_telling_name))) {
    return has_ok || column.side == Side::output ? Suspicion::likely : Suspicion::possible;
  }
  // Go omits empty fields, so a field may report a failure by its presence.
  return (is_boolean || has_telling_name) && !has_ok && count < completions ? Suspicion::possible : Suspicion::none;
}

// Whether an unread field may be a key, an argument, a condition or a result, as opposed to bookkeeping.
bool may_hold_data(const LogColumn& column) {
  const std::string name = plain_word(column.name);
  if (column.side == Side::input) {
    const bool is_bookkeeping =
        name.ends_with("id") || contains_any(name, {"seq", "serial", "client", "clerk", "node", "server", "endpoint",
                                                    "shard", "time", "deadline", "retr", "attempt", "trace"});
    return !is_bookkeeping || contains_any(name, {"lease", "key"});
  }
  if (column.side == Side::top && column.values.size() == 1 && name.ends_with("version")) return false;  // of the log
  return contains_any(name, {"version", "revision", "expect", "condition", "ifabsent", "ifmatch"}) ||
         name.starts_with("ttl") || name.ends_with("value") || (name.ends_with("val") && !name.ends_with("interval")) ||
         is_among(name, " rev ver etag keys keyname keyid objectkey objectid ");
}

}  // namespace

LogOutcomes::LogOutcomes(LogFields& fields, const std::string& file_name, const std::vector<NamedText>& files)
    : fields_(fields), file_name_(file_name), files_(files) {
  for (const LogRow& row : fields.rows()) {
    const std::string f = function_meant_by(row.text(Role::op));
    if (f.empty() || only_asks(f)) continue;
    const Value value = row.value(Role::value);
    const List* pair = f == "cas" ? value.get_if<List>() : nullptr;
    if (f != "delete") written_.insert(pair != nullptr && !pair->empty() ? pair->back() : value);
    if (f == "cas") written_.insert(row.value(Role::replacement));
  }
  for (const LogRow& row : fields.rows()) find_status_in_results(row);
}

// A result is a status if a read has both a status word in it and its value in another field.
void LogOutcomes::find_status_in_results(const LogRow& row) {
  const std::string f = function_meant_by(row.text(Role::op));
  if (!f.empty() && !only_asks(f)) return;
  for (const LogCell& cell : row.cells) {
    LogColumn& column = *cell.column;
    if (column.meaning.role != Role::result || column.mapping != nullptr) continue;
    if (*cell.value != Value(true) && outcome_word(*cell.value) != ReportedOutcome::ok) continue;
    const LogCell* best = row.find(Role::result);
    const Value other = best == &cell ? row.value(Role::value) : *best->value;
    if (is_empty_value(other) || other == *cell.value || (written_.contains(*cell.value) && !written_.contains(other)))
      continue;
    column.meaning = meaning_of_role(Role::outcome);
    column.is_read = true;
  }
}

LogOutcomes::Report LogOutcomes::strongest_report(const LogRow& row, const std::string& f) {
  Report report;
  const LogCell* unknown = nullptr;
  for (const LogCell& cell : row.cells) {
    const std::optional<Role> role = cell.column->meaning.role;
    if (role != Role::outcome && role != Role::error && role != Role::found) continue;
    std::optional<ReportedOutcome> outcome = outcome_of_cell(cell);
    if (!outcome && role == Role::error) {
      unknown_errors_[cell.column->path] = cell.column;
      outcome = ReportedOutcome::info;
    }
    if (!outcome) unknown = &cell;
    if (outcome && applies_to(*outcome, f) && *outcome > report.outcome) report = {*outcome, &cell};
  }
  if (unknown == nullptr || report.outcome >= ReportedOutcome::negative) return report;
  throw FormatError(fmt::format("{}:{}:1: found {} in the field {}, which is not a known outcome; declare {}",
                                files_[row.file].name, row.line, in_words(*unknown->value),
                                printable(unknown->column->path), how_to_declare(*unknown->column)));
}

LogCompletion LogOutcomes::completion(const LogRow& row, const Event& call, EventType type) {
  const std::string& f = call.f;
  ++completions_;
  Report report = strongest_report(row, f);
  const bool asks = only_asks(f);
  const LogCell* result = row.find(Role::result);
  // One field often holds the value for reads and the status for everything else.
  if (result != nullptr && !written_.contains(*result->value)) {
    std::optional<ReportedOutcome> status = outcome_word(*result->value);
    const std::string* text = result->value->get_if<std::string>();
    const bool changes = is_among(f, " write put cas delete add enqueue ");
    if (!status && changes && text != nullptr && looks_like_an_error(*text)) {
      unknown_errors_[result->column->path] = result->column;
      status = ReportedOutcome::info;
    }
    if (status && *status > report.outcome) report = {*status, result};
    if (status) result = nullptr;
  }
  if (result != nullptr && !asks && *result->value == Value(false) && row.value(Role::value) != Value(false)) {
    const auto outcome = f == "cas" || takes_a_lock(f) ? ReportedOutcome::not_swapped : ReportedOutcome::info;
    if (outcome > report.outcome) report = {outcome, result};
  }
  LogCompletion out{
      .type = type, .result = result == nullptr ? row.value(Role::value) : *result->value, .reported = report.outcome};
  const bool returns_data = f == "append" || (is_among(f, " write put delete ") && written_.contains(out.result));
  if (returns_data && result != nullptr && type == EventType::ok && report.outcome == ReportedOutcome::ok &&
      out.result.get_if<std::string>() != nullptr && !is_empty_value(out.result) && out.result != call.value &&
      out.result != row.value(Role::value)) {
    ++unchecked_results_;
  }
  if (report.cell != nullptr) {
    const std::string* text = report.cell->value->get_if<std::string>();
    out.error = text != nullptr ? *text : fmt::format("{} {}", report.cell->column->path, name_of(*report.cell->value));
  }
  if (type == EventType::info || (type == EventType::fail && report.outcome != ReportedOutcome::mismatch &&
                                  report.outcome != ReportedOutcome::absent)) {
    return out;
  }
  switch (report.outcome) {
    case ReportedOutcome::ok:
      has_ok_read_ = has_ok_read_ || asks;
      has_read_value_ = has_read_value_ || (asks && !out.result.is_nil());
      break;
    case ReportedOutcome::not_found:
    case ReportedOutcome::absent:
      has_missing_key_ = true;
      if (asks || f == "delete") return {};
      [[fallthrough]];
    case ReportedOutcome::not_swapped:
    case ReportedOutcome::mismatch:
      if (f == "cas") out.error = "mismatch";
      [[fallthrough]];
    case ReportedOutcome::fail:
      out.type = EventType::fail;
      break;
    case ReportedOutcome::negative:
      bare_false_[report.cell->column->path] = report.cell->column;
      if (asks && written_.contains(out.result) && !is_empty_value(out.result))
        false_beside_value_ = report.cell->column;
      [[fallthrough]];
    case ReportedOutcome::info:
      out.type = EventType::info;
      break;
  }
  return out;
}

// Go returns "" for a missing key. That is nil in a store with deletes, and nil is "" in a store of appended strings.
void LogOutcomes::unify_missing_keys(History& events) const {
  const auto any = [&](const auto& holds) { return std::ranges::any_of(events, holds); };
  const bool appends =
      any([](const Event& one) { return one.f == "append" && one.value.get_if<std::string>() != nullptr; });
  const bool reads_lists =
      any([](const Event& one) { return only_asks(one.f) && one.value.get_if<List>() != nullptr; });
  const bool deletes = any([](const Event& one) { return one.f == "delete"; });
  const bool empty_is_nil = !appends && (deletes || has_missing_key_) && !written_.contains("");
  for (Event& event : events) {
    if (only_asks(event.f) && event.type == EventType::ok && is_empty_value(event.value)) {
      if (appends && !reads_lists) event.value = "";
      if (empty_is_nil) event.value = Nil();
    }
    const List* pair = event.f == "cas" && empty_is_nil ? event.value.get_if<List>() : nullptr;
    if (pair != nullptr && pair->size() == 2 && pair->front() == Value("")) event.value = List{Value(), pair->back()};
  }
}

void LogOutcomes::account_for_unread_fields(HistoryFile& file) {
  UnreadFields unread;
  for (const LogColumn* column : fields_.columns()) {
    if (column->is_read || column->mapping != nullptr) continue;
    unread.note(printable(column->path));
    const Suspicion suspicion = suspicion_of(*column, completions_);
    const std::string message =
        fmt::format("{}: found the field {}, which may report the outcome of operations; declare {}", file_name_,
                    printable(column->path), how_to_declare(*column));
    if (suspicion == Suspicion::likely) throw FormatError(message);
    if (suspicion == Suspicion::possible) file.notes.unread_outcome = message;
    const bool may_hide_failures =
        suspicion == Suspicion::possible && std::ranges::any_of(column->values, [](const auto& one) {
          return looks_like_an_error(one.first) || is_among(plain_word(one.first), " true false ");
        });
    if (may_hide_failures || may_hold_data(*column)) {
      file.notes.omit("value",
                      fmt::format("the field {0} was not read; declare its role with --field ROLE={0}, or pass {1}",
                                  printable(column->path), field_flag({.role = Role::ignore, .path = column->path})),
                      column->set_values);
    }
    const auto is_written = [&](const auto& one) {
      return std::ranges::any_of(written_, [&](const Value& value) { return name_of(value) == one.first; });
    };
    if (has_ok_read_ && !has_read_value_ && !column->values.empty() &&
        std::ranges::all_of(column->values, is_written)) {
      file.notes.unread_outcome = fmt::format(
          "{}: no read returned a value, but the unrecognized field {} contains written values; pass {} or {}",
          file_name_, printable(column->path), field_flag({.role = Role::result, .path = column->path}),
          field_flag({.role = Role::ignore, .path = column->path}));
    }
  }
  if (auto warning = unread.warning(file_name_)) file.warnings.push_back(std::move(*warning));
}

void LogOutcomes::finish(HistoryFile& file) {
  if (false_beside_value_ != nullptr && !has_ok_read_) {
    throw FormatError(fmt::format(
        "{}: found reads that returned a value although {} is false for all of them; pass {} if the field only reports "
        "the result of a cas, or else {}",
        file_name_, printable(false_beside_value_->path), field_flag(with_false_as(*false_beside_value_, "mismatch")),
        field_flag(with_false_as(*false_beside_value_, "info"))));
  }
  account_for_unread_fields(file);
  file.notes.omit("result", "no model checks the value that a write, append or delete returns", unchecked_results_);
  for (const auto& [path, column] : bare_false_) {
    file.notes.mappings_for_failure.push_back(to_string(with_false_as(*column, "fail")));
    file.warnings.push_back(fmt::format(
        "{}: operations that {} reports as unsuccessful were read as indeterminate; if they had no effect, pass {}; if "
        "such a read also means that the key is missing, pass {}",
        file_name_, printable(path), field_flag(with_false_as(*column, "fail")),
        field_flag(with_false_as(*column, "absent"))));
  }
  for (const auto& [path, column] : unknown_errors_) {
    file.warnings.push_back(
        fmt::format("{}: operations with an unknown error in {} were read as indeterminate; to check more, declare {}",
                    file_name_, printable(path), how_to_declare(*column)));
  }
  unify_missing_keys(file.events);
  if (has_missing_key_) file.nil_reads_say_nothing = false;
}

}  // namespace ordeal::checker
