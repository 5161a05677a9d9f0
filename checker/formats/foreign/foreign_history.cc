#include "checker/formats/foreign/foreign_history.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <utility>

#include "checker/formats/derived/event_order.h"
#include "checker/formats/event_fields.h"
#include "checker/formats/foreign/log_outcomes.h"
#include "checker/formats/foreign/versioned_puts.h"
#include "checker/formats/text/characters.h"
#include "checker/models/model_words.h"

namespace ordeal::checker {
namespace {

// Programs that log an operation without a return give it the largest 64-bit time.
constexpr long double never_ends = 9.2e18L;

// Integers count nanoseconds, as in our own format. Fractions count seconds, or the largest unit that does not
// overflow.
void set_times(History& events, const std::vector<long double>& times) {
  const auto [first, last] = std::ranges::minmax(times);
  const long double origin = first > 0 ? 0 : first - 1;  // a clock may be negative, and 0 would mean no time
  long double unit = std::ranges::all_of(times, [](long double time) { return time == std::floor(time); }) ? 1 : 1e9L;
  while ((last - origin) * unit > never_ends) unit /= 1000;
  for (std::size_t i = 0; i < events.size(); ++i)
    events[i].time = std::chrono::nanoseconds(std::llround((times[i] - origin) * unit));
}

// Times of different scales cannot be compared. Empty: the scale is unknown.
std::string_view scale_of(const LogCell& time) {
  const std::string* text = time.value->get_if<std::string>();
  if (const std::size_t colon = text == nullptr ? std::string::npos : text->find(':'); colon != std::string::npos)
    return text->find_first_of("+-ZU", colon) == std::string::npos ? "without a zone" : "with a zone";
  const std::string name = in_lower_case(time.column->path);
  for (const std::string_view unit : {"in ns", "in us", "in ms"}) {
    if (name.ends_with(unit.substr(3))) return unit;
  }
  return "";
}

bool all_overlap(const History& events) {
  auto last_call = std::chrono::nanoseconds::min(), first_end = std::chrono::nanoseconds::max();
  for (const Event& event : events) {
    if (event.type == EventType::invoke) last_call = std::max(last_call, event.time);
    if (event.type == EventType::ok) first_end = std::min(first_end, event.time);
  }
  return last_call <= first_end;
}

class LogReader {
 public:
  LogReader(const std::vector<NamedText>& files, const Records& records, const std::vector<FieldMapping>& mappings)
      : files_(files), records_(records), fields_(records.all, mappings) {}

  const LogFields& fields() const { return fields_; }

  HistoryFile read(const std::string& name) {
    HistoryFile file{.events = {}, .format = records_.format + " of another program"};
    file.nil_reads_say_nothing = records_.format == "EDN" && !fields_.has_whole_operations();  // as in Jepsen
    if (records_.ignored > 0)
      file.warnings.push_back(fmt::format("{}: ignored lines that are not operations: {}", name, records_.ignored));
    file.notes.omit("record", "found in a damaged line; put each record on a line of its own", records_.damaged);
    file.notes.omit("record", "neither a client nor an operation is named", fields_.anonymous_records());
    if (fields_.rows().empty()) return file;
    leave_missing_roles();
    leave_fields_without_role(/*only_if_they_vary=*/true);
    try {
      if (!question_.lacks_role()) read_events(name, file);
    } catch (const FormatError&) {
      if (!question_.is_open()) throw;  // otherwise the incomplete mapping is the likely cause
    }
    if (!question_.is_open()) return file;
    throw FormatError(fmt::format("{}: no verdict, because ordeal does not know what a part of this log means.\n{}",
                                  name, question_.text(fields_, understood_)));
  }

 private:
  [[noreturn]] void reject(const LogRow& row, const std::string& found, std::string_view expected) const {
    throw FormatError(fmt::format("{}:{}:1: found {}; expected {}", files_[row.record->file].name, row.record->line,
                                  found, expected));
  }

  bool has(Role role) const { return fields_.find(role) != nullptr; }

  void leave_missing_roles() {
    const auto is_txn = [](const LogRow& row) { return is_transaction(row.value(Role::value)); };
    const bool has_events = !fields_.has_whole_operations();
    if (!has(Role::op) && std::ranges::none_of(fields_.rows(), is_txn)) question_.leave_role(Role::op);
    if (has_events && !has(Role::type)) question_.leave_role(Role::type);
    if (has_events && has(Role::type) && !has(Role::time) && files_.size() > 1) question_.leave_role(Role::time);
  }

  void leave_fields_without_role(bool only_if_they_vary) {
    for (const LogRow& row : fields_.rows()) {
      for (const auto [column, value] : row.cells) {
        if (column->meaning.role || is_unset(*value)) continue;
        if (fields_.varies(*column) || !only_if_they_vary) question_.leave_field(*column, row);
      }
    }
  }

  // Whether each file has one client, whose name is missing or not unique, so that the file must name it.
  bool files_name_clients() const {
    std::vector<std::set<std::string>> clients(files_.size());
    for (const LogRow& row : fields_.rows()) {
      if (files_.size() > 1) clients[row.record->file].insert(row.text(Role::client));
    }
    std::map<std::string, std::size_t> owners;
    for (std::size_t i = 0; i < files_.size(); ++i) {
      for (const std::string& client : clients[i]) {
        const auto [owner, is_new] = owners.emplace(client, i);
        if (is_new) continue;
        if (std::ranges::all_of(clients, [](const auto& names) { return names.size() <= 1; })) return true;
        throw FormatError(fmt::format(
            "{}: client {} also occurs in {}; several files must be the logs of different clients in one test, so "
            "check separate histories one at a time",
            files_[i].name, in_words(client), files_[owner->second].name));
      }
    }
    return false;
  }

  std::string client_of(const LogRow& row) const {
    return files_name_clients_ ? files_[row.record->file].name : row.text(Role::client);
  }

  EventType type_of(const LogRow& row) {
    if (const auto type = type_meant_by(row.text(Role::type))) return *type;
    if (row.find(Role::type) == nullptr) reject(row, "no type", "invoke, ok, fail or info in every record");
    question_.leave_word(*row.find(Role::type), row);
    return EventType::info;
  }

  // An id often just numbers the records, so it pairs them only if it is declared, or if nothing else can.
  std::string pairing_id(const LogRow& row) const {
    const LogCell* id = row.find(Role::id);
    if (id == nullptr) return "";
    const bool is_porcupines = row.value(Role::type).get_if<bool>() != nullptr;
    return id->column->mapping != nullptr || is_porcupines || client_of(row).empty() ? unquoted(*id->value) : "";
  }

  std::vector<LogOperation> paired_records() {
    std::vector<LogOperation> operations;
    operations.reserve(fields_.rows().size());
    std::map<std::pair<std::string, std::string>, std::size_t> open;  // by client and id
    for (const LogRow& row : fields_.rows()) {
      const EventType type = fields_.has_whole_operations() ? EventType::ok : type_of(row);
      if (fields_.has_whole_operations() || !fields_.has_invocations()) {
        operations.push_back({&row, !fields_.has_whole_operations() || has_end(row) ? &row : nullptr, type});
        continue;
      }
      const auto [call, is_new] = open.try_emplace({client_of(row), pairing_id(row)}, operations.size());
      if (is_new && type != EventType::invoke) {
        reject(row,
               fmt::format("a completion for client {}, which has no pending operation", printable(client_of(row))),
               "an invocation before each completion");
      }
      if (is_new) {
        operations.push_back({&row});
        continue;
      }
      LogOperation& operation = operations[open.extract(call).mapped()];
      if (type == EventType::invoke) {
        reject(row,
               fmt::format("an invocation by client {} while its operation from line {} is still pending",
                           printable(client_of(row)), operation.first->record->line),
               "one operation at a time per client, each with a completion (info if there was no response); if a field "
               "pairs invocations with completions, pass --field id=FIELD");
      }
      operation.last = &row;
      operation.type = type;
    }
    return operations;
  }

  // Some logs have a part of the request only in the record of the completion.
  static const LogRow& row_with(Role role, const LogOperation& operation) {
    return operation.last == nullptr || !is_unset(operation.first->value(role)) ? *operation.first : *operation.last;
  }

  std::string function_of(const LogOperation& operation) {
    const LogRow& row = row_with(Role::op, operation);
    std::string f = function_meant_by(row.text(Role::op));
    if (f.empty() && is_transaction(row_with(Role::value, operation).value(Role::value))) return "txn";
    if (f.empty()) reject(*operation.first, "no operation", "its name, such as read or write, in every record");
    const LogCell& cell = *row.find(Role::op);
    if (!is_known_function(f) && (cell.column->mapping == nullptr || is_digit(f[0]))) question_.leave_word(cell, row);
    return f;
  }

  // The value of a read is its result or a placeholder, unless a structure selects what to read.
  Value argument_of_read(const LogOperation& operation) {
    const LogRow& row = *operation.first;
    const LogCell *value = row.find(Role::value), *result = nullptr;
    if (operation.last != nullptr) result = operation.last->find(Role::result);
    if (result == nullptr && operation.last != nullptr) result = operation.last->find(Role::value);
    if (value == nullptr || result == value) return Nil();
    const List* list = value->value->get_if<List>();
    if (value->value->get_if<Map>() != nullptr || (list != nullptr && (list->size() > 1 || list->empty())))
      return *value->value;
    if (result == nullptr || is_unset(*result->value) || is_zero_value(*value->value)) return Nil();
    const bool is_explained = *result->value == *value->value || outcome_word(*result->value) ||
                              result->column->declared(*result->value) != nullptr || value->column->mapping != nullptr;
    if (!is_explained) {
      question_.leave_field(*value->column, row);
      question_.leave_field(*result->column, row);
    }
    return Nil();
  }

  Value argument_of(const LogOperation& operation, const std::string& f, HistoryNotes& notes) {
    const LogRow& row = *operation.first;
    const LogCell *expected = row.find(Role::expected), *replacement = row.find(Role::replacement);
    for (const LogCell* cell : {expected, is_unset(row.value(Role::value)) ? nullptr : replacement}) {
      if (f == "cas" || cell == nullptr || is_zero_value(*cell->value)) continue;
      notes.omit("condition", "only a cas can have two values; record conditional writes as cas, or pass " +
                                  field_flag({.role = Role::ignore, .path = cell->column->path}));
    }
    if (only_asks(f)) return argument_of_read(operation);
    const bool needs_value = f == "write" || f == "put" || f == "cas" || f == "append";
    Value value = f == "delete" ? Value() : (needs_value ? row_with(Role::value, operation) : row).value(Role::value);
    const bool has_new = replacement != nullptr && (is_zero_value(value) || !is_zero_value(*replacement->value));
    if (needs_value && f != "cas" && is_unset(value) && expected != nullptr && !is_zero_value(*expected->value))
      reject(row, "an expected value in a " + f,
             "it only in a cas; if this field also holds what is written, give it the role value");
    if (f != "cas") return is_unset(value) && has_new ? *replacement->value : value;
    if (expected != nullptr) return List{row.value(Role::expected), has_new ? *replacement->value : value};
    if (has_new) return List{value, *replacement->value};
    if (value.get_if<List>() != nullptr) return value;
    reject(row, "a cas without its two values", "[expected, new], or --field expected=FIELD --field new=FIELD");
  }

  // Go writes the version in both the request and the response. A put uses the former, and a get the latter.
  std::int64_t version_in(const LogRow& row, Side side) const {
    constexpr std::int64_t largest = std::int64_t{1} << 62;
    for (const auto [column, value] : row.cells) {
      if (column->meaning.role != Role::version || (column->side != side && column->side != Side::top)) continue;
      const auto* version = value->get_if<std::int64_t>();
      if (version != nullptr && *version >= 0 && *version < largest) return *version;
      if (!value->is_nil()) reject(row, "the version " + in_words(*value), "a non-negative integer");
    }
    return 0;
  }

  Event call_of(const LogOperation& operation, HistoryNotes& notes) {
    Event call{.f = function_of(operation), .node = row_with(Role::node, operation).text(Role::node)};
    if (std::string key = row_with(Role::key, operation).text(Role::key); !key.empty()) call.key = std::move(key);
    if (const std::string key = operation.last == nullptr ? "" : operation.last->text(Role::key);
        !key.empty() && key != call.key) {
      reject(*operation.last, "the key " + in_words(key), "the key of the invocation, " + in_words(*call.key));
    }
    call.value = argument_of(operation, call.f, notes);
    if (!is_versioned_ || only_asks(call.f)) return call;
    if (call.f != "put" && call.f != "write") {
      reject(*operation.first, "the operation " + in_words(call.f),
             "only gets and puts in a log with versions; otherwise give the field of the version the role ignore");
    }
    call.value = versioned_value(call.value, version_in(*operation.first, Side::input) + 1);
    return call;
  }

  long double time_of(const LogRow& row, Role role) {
    const LogCell* cell = row.find(role);
    if (cell == nullptr || is_unset(*cell->value))
      reject(row, "no time", "one in every record; a duration needs the role ignore");
    if (const std::string_view scale = scale_of(*cell);
        !scale.empty() && scales_.insert(scale).second && scales_.size() > 1)
      reject(row, fmt::format("a time {} in the field {}", scale, printable(cell->column->path)),
             "all times in one form");
    const auto exact = std::ranges::find(row.record->fractions, cell->column->path, &Field::first);
    if (const auto time = moment_in(exact == row.record->fractions.end() ? *cell->value : exact->second)) return *time;
    reject(row, fmt::format("the time {} in the field {}", in_words(*cell->value), printable(cell->column->path)),
           "a number such as 1700000000.25, or a date such as 2026-03-01T10:00:00.123Z");
  }

  bool has_end(const LogRow& row) {
    if (is_unset(row.value(Role::end))) return false;
    const long double start = time_of(row, Role::start), end = time_of(row, Role::end);
    if (end >= never_ends || (end < start && (end == 0 || end == -1))) return false;
    if (end < start) reject(row, "an end time before the start time", "both times to come from the same clock");
    return true;
  }

  void read_events(const std::string& name, HistoryFile& file) {
    files_name_clients_ = files_name_clients();
    is_versioned_ = has(Role::version);
    std::vector<LogOperation> operations = paired_records();
    for (LogOperation& operation : operations) operation.call = call_of(operation, file.notes);
    LogOutcomes outcomes(operations, question_);
    bool has_reads = false, has_results = false;
    for (LogOperation& operation : operations) {
      if (operation.last == nullptr) continue;
      outcomes.complete(operation, is_versioned_);
      Event& end = *operation.completion;
      if (end.type != EventType::ok || !only_asks(end.f)) continue;
      has_reads = true;
      has_results = has_results || !end.value.is_nil();
      if (is_versioned_) end.value = versioned_value(end.value, version_in(*operation.last, Side::output));
    }
    // In a short history, even the field that holds the values may not vary.
    if (has_reads && (!has_results || !has(Role::value))) leave_fields_without_role(/*only_if_they_vary=*/false);
    const auto writes = [](const LogOperation& one) { return one.call.f == "write" || one.call.f == "put"; };
    if (has_results && !has(Role::value) && !has(Role::replacement) && std::ranges::any_of(operations, writes))
      question_.leave_role(Role::value);
    if (question_.is_open()) {
      if (question_.sample() != nullptr) understood_ = description_of_sample(question_, operations);
      return;
    }
    outcomes.unify_missing_keys(operations);
    if (outcomes.has_missing_key()) file.nil_reads_say_nothing = false;
    if (const LogQuestion& later = outcomes.question_if_invalid(); later.is_open()) {
      file.notes.question_if_invalid = fmt::format(
          "{}: no verdict, because the history may be valid or invalid, depending on what some values mean.\n{}", name,
          later.text(fields_, description_of_sample(later, operations)));
    }
    put_in_order(operations, file);
    // These times have made the order. Unless they are Unix times in a known unit, a report would misstate them.
    if (fields_.has_whole_operations() && file.events.front().time < std::chrono::years(30)) {
      for (Event& event : file.events) event.time = {};
    }
    if (is_versioned_) rewrite_versioned_puts(file);
  }

  std::string description_of_sample(const LogQuestion& question, const std::vector<LogOperation>& operations) const {
    const auto found = std::ranges::find_if(operations, [&](const LogOperation& one) {
      return one.first == question.sample() || one.last == question.sample();
    });
    const Event& call = found->call;
    const std::optional<Event>& end = found->completion;
    std::string outcome(question.sample_has_word() ? "?" : name_of(end ? end->type : EventType::info));
    if (outcome == "ok" && only_asks(call.f)) outcome += ", " + in_words(end->value);
    return fmt::format("{}{}{}{} → {}", has(Role::client) ? "client " + client_of(*found->first) + ": " : "", call.f,
                       call.value.is_nil() ? "" : " " + in_words(call.value),
                       call.key ? " on key " + in_words(*call.key) : "", outcome);
  }

  void put_in_order(std::vector<LogOperation>& operations, HistoryFile& file) {
    const bool is_whole = fields_.has_whole_operations();
    const LogColumn* time = fields_.find(Role::time);
    const bool is_timed = is_whole || (time != nullptr && time->set_cells > 0);
    std::vector<long double> times;
    std::vector<std::int64_t> places;  // among the records
    const auto add = [&](Event& event, const LogRow& row, Role role) {
      const bool is_optional = event.type == EventType::info && is_unset(row.value(role)) && !times.empty();
      if (is_timed) times.push_back(is_optional ? times.back() : time_of(row, role));
      places.push_back(row.record - records_.all.data());
      event.index = static_cast<std::uint64_t>(places.back());
      file.events.push_back(std::move(event));
    };
    file.events.reserve(2 * operations.size());
    std::map<std::string, Process> clients;
    for (auto& [first, last, type, call, completion] : operations) {
      call.process = clients.try_emplace(client_of(*first), std::ssize(clients)).first->second;
      if (completion) completion->process = call.process;
      if (fields_.has_invocations()) add(call, *first, is_whole ? Role::start : Role::time);
      if (completion) add(*completion, *last, is_whole ? Role::end : Role::time);
    }
    for (const LogRow& row : fields_.nemesis_rows()) {
      Event fault{.process = nemesis_process,
                  .type = EventType::info,
                  .f = row.text(Role::op),
                  .value = row.value(Role::value)};
      if (!fault.f.empty()) add(fault, row, is_whole ? Role::start : Role::time);
    }
    for (const auto& [client, process] : clients) file.notes.clients[process] = client;
    if (!times.empty()) set_times(file.events, times);
    const bool has_one_time =
        is_whole && operations.size() > 1 && std::ranges::count(times, times[0]) == std::ssize(times);
    if (has_one_time || (is_whole && operations.size() > clients.size() && all_overlap(file.events))) {
      file.notes.omit("operation", "all of them overlap; give start and end one unit, and all their digits",
                      operations.size());
    }
    if (time != nullptr) file.notes.time_field = time->path;
    const bool by_time = is_timed && (is_whole || files_.size() > 1 || time->mapping != nullptr);
    if (by_time ? order_by_time(file) : order_events(file, places)) return;
    throw FormatError(
        fmt::format("{}: found a completion that is earlier than its invocation; expected times from "
                    "one clock in the field {}",
                    files_.front().name, printable(file.notes.time_field)));
  }

  const std::vector<NamedText>& files_;
  const Records& records_;
  const LogFields fields_;
  LogQuestion question_;
  std::string understood_;  // the operation of the question's sample
  std::set<std::string_view> scales_;
  bool is_versioned_ = false, files_name_clients_ = false;
};

}  // namespace

std::optional<HistoryFile> read_foreign_history(const std::vector<NamedText>& files, const std::string& name,
                                                const std::vector<FieldMapping>& mappings, ReadMemory memory) {
  Records records;
  for (std::size_t i = 0; i < files.size(); ++i) {
    if (files[i].text.find("\"PartialLinearizations\"") != std::string_view::npos) {
      throw FormatError(
          fmt::format("{}: found Porcupine's visualization, which describes operations only as text; expected the "
                      "operations themselves: save the []porcupine.Operation with json.Marshal",
                      files[i].name));
    }
    const std::size_t first = records.all.size();
    if (!add_records(files[i], mappings, memory, records)) {
      if (files.size() == 1 && mappings.empty()) return std::nullopt;
      throw FormatError(fmt::format(
          "{}: found no records with named fields; expected JSON, EDN or a table with a header, in each file that is "
          "merged or read with --field",
          files[i].name));
    }
    for (std::size_t k = first; k < records.all.size(); ++k) records.all[k].file = i;
  }
  LogReader reader(files, records, mappings);
  const std::deque<LogColumn>& columns = reader.fields().columns();
  for (const FieldMapping& mapping : mappings) {
    if (columns.empty() || std::ranges::count(columns, &mapping, &LogColumn::mapping) > 0) continue;
    const bool is_repeated = std::ranges::count(mappings, mapping.path, &FieldMapping::path) > 1;
    std::string paths;
    for (std::size_t i = 0; i < std::min<std::size_t>(columns.size(), 20); ++i) paths += ' ' + columns[i].path;
    throw FormatError(fmt::format("{}: {}: {}; the fields are{}", name, field_flag(mapping),
                                  is_repeated ? "a field can have only one role" : "no record has this field",
                                  printable(paths)));
  }
  return reader.read(name);
}

}  // namespace ordeal::checker
