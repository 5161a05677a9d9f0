#include "checker/formats/foreign/foreign_history.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <cmath>
#include "checker/formats/event_fields.h"
#include "checker/formats/foreign/client_files.h"
#include "checker/formats/foreign/client_processes.h"
#include "checker/formats/foreign/log_outcomes.h"
#include "checker/formats/foreign/versioned_puts.h"
#include "checker/formats/jepsen/edn_forms.h"
#include "checker/formats/text/characters.h"

namespace ordeal::checker {
namespace {

// Programs that log an operation without a return give it the largest 64-bit time.
constexpr long double never_ends = 9.2e18L;

Records records_or_columns(const std::vector<NamedText>& files, ReadMemory memory) {
  Records records;
  for (std::size_t i = 0; i < files.size(); ++i) {
    Records more = records_in(files[i].text, files[i].name, memory);
    if (files.size() > 1 && more.format.empty()) {
      throw FormatError(
          fmt::format("{}: found no readable records; pass only the files that hold the history", files[i].name));
    }
    for (Record& record : more.all) records.all.emplace_back(std::move(record)).file = i;
    records.format = std::move(more.format);
    records.columns = std::move(more.columns);
    records.passed_over += more.passed_over;
    records.unread += more.unread;
  }
  if (!records.all.empty() || records.columns.empty()) return records;
  // An empty record, so that the names of the columns are examined in a table without rows, too.
  Record& record = records.all.emplace_back();
  for (const std::string& name : records.columns) record.fields.emplace_back(name, Nil());
  return records;
}

class LogReader {
 public:
  LogReader(std::vector<NamedText> files, const std::string& file_name, const std::vector<FieldMapping>& mappings,
            ReadMemory memory)
      : files_(std::move(files)),
        file_name_(file_name),
        records_(records_or_columns(files_, memory)),
        fields_(records_.all, mappings) {
    // A record that names neither client nor operation is about the test, such as its settings.
    for (const LogRow& row : fields_.rows()) {
      const bool is_operation = !row.text(Role::client).empty() || !row.text(Role::op).empty() ||
                                is_transaction(row.value(Role::value)) || has_boolean_type(row) ||
                                (files_.size() > 1 && !fields_.has(Role::client) && row.find(Role::type) != nullptr);
      if (is_operation) {
        rows_.push_back(&row);
      } else if (std::ranges::any_of(row.cells, holds_data) || known_type(row) == EventType::fail) {
        ++anonymous_records_;
      }
    }
    const auto has_role = [&](Role role) {
      return rows_.empty() ? fields_.has(role) : rows_[0]->find(role) != nullptr;
    };
    has_times_ = has_role(Role::start) && fields_.has(Role::end) && (has_role(Role::end) || !has_role(Role::type));
    if (has_times_) reassign_types();
    has_calls_ = has_times_ ||
                 std::ranges::any_of(rows_, [](const LogRow* row) { return known_type(*row) == EventType::invoke; });
    const bool has_client =
        has_role(Role::client) || files_.size() > 1 || (!rows_.empty() && (!has_calls_ || has_boolean_type(*rows_[0])));
    const bool has_op = fields_.has(Role::op) || (!rows_.empty() && is_transaction(rows_[0]->value(Role::value)));
    missing_ = !has_client ? "client" : !has_op ? "op" : !has_times_ && !has_role(Role::type) ? "type" : "";
  }

  LogFields& fields() { return fields_; }
  bool has_records() const { return !records_.all.empty(); }
  bool has_times() const { return has_times_; }
  bool is_usable() const { return missing_.empty(); }

  std::string how_to_map() const {
    return fmt::format("specify the field with --field {}=FIELD{}; the fields are {}", missing_,
                       missing_ == "type" ? ", or the times with --field start=FIELD --field end=FIELD" : "",
                       fields_.names());
  }

  HistoryFile read() {
    std::vector<std::set<std::string>> names_by_file(files_.size());
    for (const LogRow* row : rows_) {
      if (!is_nemesis(*row)) names_by_file[row->file].insert(row->text(Role::client));
    }
    files_name_clients_ = files_name_clients(files_, names_by_file);
    is_versioned_ = has_versioned_puts();
    std::set<std::string> names;
    for (const LogRow* row : rows_) names.insert(client_name(*row));
    ClientProcesses clients(names);
    LogOutcomes outcomes(fields_, file_name_, files_);
    HistoryFile file{.events = has_times_ ? from_operations(outcomes, clients) : from_events(outcomes, clients),
                     .format = fmt::format("{} of another program", records_.format),
                     .nil_reads_say_nothing = records_.format == "EDN"};
    for (std::size_t i = 0; i < file.events.size(); ++i) file.events[i].index = i;
    if (!names.contains("")) file.notes.clients = clients.names();
    if (!has_times_) add_times(file.events);
    if (!has_times_ && files_.size() > 1) file = merge_by_time({{file_name_, ""}}, {std::move(file)});
    outcomes.finish(file);
    if (is_versioned_) rewrite_versioned_puts(file);
    note_omissions(file.notes);
    if (records_.passed_over > 0) {
      file.warnings.push_back(
          fmt::format("{}: ignored lines that are not operations: {}", file_name_, records_.passed_over));
    }
    return file;
  }

 private:
  [[noreturn]] void reject(const LogRow& row, const std::string& found, std::string_view expected) const {
    throw FormatError(fmt::format("{}:{}:1: found {}; expected {}", files_[row.file].name, row.line, found, expected));
  }

  static bool holds_data(const LogCell& cell) {
    const std::optional<Role> role = cell.column->meaning.role;
    return (role == Role::key || role == Role::value) && !cell.value->is_nil();
  }

  static bool is_put(std::string_view f) { return f == "put" || f == "write"; }

  void note_omissions(HistoryNotes& notes) const {
    notes.omit("record", "found in a damaged line or a second list; put each record on a line of its own",
               records_.unread);
    notes.omit("record", "neither a client nor an operation is named", anonymous_records_);
    for (const LogRow* row : rows_) {
      if (is_zero_value(row->value(Role::expected)) || is_nemesis(*row)) continue;
      const std::string f = function_meant_by(row->text(Role::op));
      if (!is_put(f) && f != "delete") continue;
      notes.omit("condition", "only a cas can have an expected value; record conditional writes as cas, or pass " +
                                  field_flag({.role = Role::ignore, .path = row->find(Role::expected)->column->path}));
    }
  }

  // Go writes the version in both the request and the response. A put uses the former, and a get the latter.
  static std::optional<std::int64_t> version_of(const LogRow& row, Side side) {
    constexpr std::int64_t largest = std::int64_t{1} << 62;
    for (const LogCell& cell : row.cells) {
      const LogColumn& column = *cell.column;
      if (column.meaning.role != Role::version || (column.side != side && column.side != Side::top)) continue;
      if (cell.value->is_nil()) continue;
      const auto* version = cell.value->get_if<std::int64_t>();
      return version != nullptr && *version >= 0 && *version < largest ? std::optional(*version) : std::nullopt;
    }
    return 0;
  }

  // Versions mean different things in different systems, so only a log with the fields of MIT 6.5840 needs no --field.
  bool has_versioned_puts() {
    std::vector<LogColumn*> versions = fields_.columns();
    std::erase_if(versions, [](const LogColumn* one) { return one->meaning.role != Role::version; });
    const auto is_declared = [](const LogColumn* one) { return one->mapping != nullptr; };
    const auto is_usual = [&](const LogColumn* one) { return one->side == Side::input && fields_.has(Role::error); };
    const bool declared = std::ranges::any_of(versions, is_declared);
    if (!declared && std::ranges::none_of(versions, is_usual)) return false;
    for (const LogRow* row : rows_) {
      const std::string f = function_meant_by(row->text(Role::op));
      if (is_nemesis(*row) || f.empty() || only_asks(f) || (is_put(f) && version_of(*row, Side::input))) continue;
      if (!declared) return false;
      reject(*row, "the operation " + in_words(f), "only gets, and puts whose version is a non-negative integer");
    }
    for (LogColumn* column : versions) column->is_read = true;
    return true;
  }

  // `events` has one event for each row. A field that decreases for some process is a duration, and is not used.
  void add_times(History& events) const {
    std::vector<long double> times;
    std::map<Process, long double> latest;
    for (std::size_t i = 0; i < events.size(); ++i) {
      if (events[i].process == nemesis_process) continue;
      const std::optional<long double> time = moment_in(rows_[i]->value(Role::time));
      if (!time || !(*time < never_ends) || *time < std::exchange(latest[events[i].process], *time)) return;
      times.push_back(*time);
    }
    // Integers are nanoseconds, as in our own format. Fractions are seconds, unless that would overflow.
    const bool are_integers = std::ranges::all_of(times, [](long double one) { return one == std::floor(one); });
    const long double scale = are_integers ? 1 : std::min(1e9L, never_ends / std::ranges::max(times));
    auto time = times.begin();
    for (Event& event : events) {
      if (event.process != nemesis_process)
        event.time = std::chrono::nanoseconds(static_cast<std::int64_t>(*time++ * scale));
    }
  }

  // As in Porcupine's events, whose Kind is false for a call and true for a return.
  static bool has_boolean_type(const LogRow& row) { return row.value(Role::type).get_if<bool>() != nullptr; }

  static bool is_nemesis(const LogRow& row) { return plain_word(row.text(Role::client)) == "nemesis"; }

  // A record with a start and an end is neither a call nor a return, so its type is the operation or the outcome.
  void reassign_types() {
    const bool has_op = fields_.has(Role::op);
    for (LogColumn* column : fields_.columns()) {
      if (column->meaning.role != Role::type) continue;
      const bool has_outcomes =
          std::ranges::any_of(column->values, [](const auto& one) { return outcome_word(one.first).has_value(); });
      column->meaning = has_outcomes ? meaning_of_role(Role::outcome)
                        : has_op     ? NameMeaning()
                                     : meaning_of_role(Role::op);
      column->is_read = column->meaning.role.has_value();
    }
  }

  static std::optional<EventType> known_type(const LogRow& row) {
    const std::string word = plain_word(row.text(Role::type));
    if (word == "true" || word == "false") return word == "true" ? EventType::ok : EventType::invoke;
    return type_meant_by(word);
  }

  EventType type_of(const LogRow& row) const {
    if (const auto type = known_type(row)) return *type;
    const std::string word = row.text(Role::type);
    constexpr std::string_view types =
        "invoke for an invocation; ok, fail (no effect) or info (indeterminate, as after a timeout) for a completion";
    if (word.empty()) reject(row, "no type", types);
    const FieldMapping example{
        .role = Role::type, .path = row.find(Role::type)->column->path, .meanings = {{word, "info"}}};
    reject(row, fmt::format("the type {}", in_words(in_lower_case(word))),
           fmt::format("{}; declare any other type, for example with {}", types, field_flag(example)));
  }

  std::string client_name(const LogRow& row) const {
    return files_name_clients_ ? files_[row.file].name : row.text(Role::client);
  }

  std::string client_of(const LogRow& row) const {
    std::string client = client_name(row);
    if (client.empty() && has_calls_ && !has_boolean_type(row)) reject(row, "no client", "a client in every record");
    return client;
  }

  std::string function_of(const LogRow& row) const {
    const std::string word = row.text(Role::op);
    if (word.empty() && is_transaction(row.value(Role::value))) return "txn";
    if (word.empty()) reject(row, "no operation", "an op field with the name of the operation, such as read or write");
    if (!std::ranges::all_of(word, is_digit)) return function_meant_by(word);
    const FieldMapping example{.role = Role::op,
                               .path = row.find(Role::op)->column->path,
                               .meanings = {{"0", "get"}, {"1", "put"}, {"2", "append"}}};
    reject(row, fmt::format("the number {} as the operation", word),
           fmt::format(
               "a name; declare what each number means, for the key-value model of Porcupine and MIT 6.5840 with {}",
               field_flag(example)));
  }

  Value argument_of(const LogRow& row, const std::string& f) const {
    Value value = row.value(Role::value);
    const LogCell *expected = row.find(Role::expected), *replacement = row.find(Role::replacement);
    if (f == "cas" && expected != nullptr)
      return List{*expected->value, replacement == nullptr ? value : *replacement->value};
    if (f == "cas" && replacement != nullptr) return List{value, *replacement->value};
    if (f == "cas" && value.get_if<List>() == nullptr) {
      reject(row, "a cas without its two values",
             fmt::format("[expected, new], or --field expected=FIELD --field new=FIELD; the fields are {}",
                         fields_.names()));
    }
    // The value of a read is its result or a placeholder, unless a structure selects what to read.
    const bool selects = (value.get_if<List>() != nullptr || value.get_if<Map>() != nullptr) &&
                         ((has_calls_ && !has_times_) || row.find(Role::result) != nullptr);
    if ((only_asks(f) && !selects) || f == "delete") return Nil();
    return value.is_nil() && replacement != nullptr ? *replacement->value : value;
  }

  Event call_of(const LogRow& row) const {
    Event call{.f = function_of(row), .node = row.text(Role::node)};
    if (std::string key = row.text(Role::key); !key.empty()) call.key = std::move(key);
    call.value = argument_of(row, call.f);
    if (is_versioned_ && is_put(call.f))
      call.value = versioned_value(call.value, version_of(row, Side::input).value_or(0) + 1);
    return call;
  }

  Event completion_of(Event call, const LogRow& row, EventType type, LogOutcomes& outcomes) const {
    LogCompletion ended = outcomes.completion(row, call, type);
    const bool returns = only_asks(call.f) || (call.value.is_nil() && call.f != "delete") || call.f == "txn";
    if (ended.type == EventType::ok && returns) call.value = std::move(ended.result);
    call.type = ended.type;
    call.error = std::move(ended.error);
    if (is_versioned_ && call.type == EventType::ok && only_asks(call.f)) {
      call.value = versioned_value(call.value, version_of(row, Side::output).value_or(-1));
    } else if (is_versioned_ && call.type == EventType::fail) {
      if (ended.reported == ReportedOutcome::mismatch || is_wrong_version(call.error)) call.error = "mismatch";
      if (ended.reported == ReportedOutcome::absent) call.error = "absent";
    }
    return call;
  }

  long double time_of(const LogRow& row, Role role) const {
    const Value value = row.value(role);
    if (const std::optional<long double> time = moment_in(value)) return *time;
    reject(row, value.is_nil() ? "no time" : fmt::format("the time {}", in_words(value)),
           "a number, or a date such as 2026-03-01T10:00:00.123Z");
  }

  // nullopt: the operation never returned.
  std::optional<long double> end_of(const LogRow& row, long double start) const {
    if (row.value(Role::end).is_nil()) return std::nullopt;
    const long double end = time_of(row, Role::end);
    if (end >= never_ends || (end < start && (end == 0 || end == -1))) return std::nullopt;
    if (end < start) reject(row, "an end time before the start time", "both times to come from the same clock");
    return end;
  }

  History from_operations(LogOutcomes& outcomes, ClientProcesses& clients) const {
    struct Moment {
      long double time;
      std::size_t row;
      Event event;
    };
    std::vector<Moment> moments;
    for (std::size_t i = 0; i < rows_.size(); ++i) {
      const LogRow& row = *rows_[i];
      if (is_nemesis(row)) continue;
      const Event call = call_of(row);
      const long double start = time_of(row, Role::start);
      moments.push_back({start, i, call});
      const std::optional<long double> end = end_of(row, start);
      if (!end) continue;
      Event completion = completion_of(call, row, EventType::ok, outcomes);
      if (completion.type != EventType::info) moments.push_back({*end, i, std::move(completion)});
    }
    std::stable_sort(moments.begin(), moments.end(), [](const Moment& a, const Moment& b) {
      return std::pair(a.time, a.event.type != EventType::invoke) <
             std::pair(b.time, b.event.type != EventType::invoke);
    });
    std::vector<Process> processes(rows_.size());
    History events;
    for (Moment& moment : moments) {
      Process& process = processes[moment.row];
      if (moment.event.type == EventType::invoke) {
        process = clients.call(client_of(*rows_[moment.row]));
      } else {
        clients.end(process);
      }
      moment.event.process = process;
      events.push_back(std::move(moment.event));
    }
    return events;
  }

  // Empty unless the records are known to be paired by their ids; elsewhere an id often numbers the records.
  static std::string pairing_id(const LogRow& row) {
    const LogCell* id = row.find(Role::id);
    return id != nullptr && (id->column->mapping != nullptr || has_boolean_type(row)) ? name_of(*id->value) : "";
  }

  History from_events(LogOutcomes& outcomes, ClientProcesses& clients) const {
    struct Call {
      Event event;
      std::size_t line;
    };
    std::map<std::pair<std::string, std::string>, Call> open;  // by client and id
    History events;
    for (const LogRow* row : rows_) {
      if (is_nemesis(*row)) {
        events.push_back({.process = nemesis_process,
                          .type = EventType::info,
                          .f = row->text(Role::op),
                          .value = row->value(Role::value)});
        if (events.back().f.empty()) events.back().f = "nil";
        continue;
      }
      const EventType type = type_of(*row);
      const std::pair name(client_of(*row), pairing_id(*row));
      auto found = open.find(name);
      if (type == EventType::invoke && found != open.end()) {
        reject(*row,
               fmt::format("an invocation by client {} while its operation from line {} is still pending",
                           printable(name.first), found->second.line),
               "one operation at a time per client, each with a completion (info if there was no response); if a field "
               "pairs invocations with completions, pass --field id=FIELD");
      }
      if (type == EventType::invoke || !has_calls_) {
        found = open.emplace(name, Call{call_of(*row), row->line}).first;
        found->second.event.process = clients.call(name.first);
      }
      if (found == open.end()) {
        reject(*row, fmt::format("a completion for client {}, which has no pending operation", printable(name.first)),
               "an invocation before each completion");
      }
      if (type == EventType::invoke) {
        events.push_back(found->second.event);
        continue;
      }
      events.push_back(completion_of(std::move(found->second.event), *row, type, outcomes));
      if (events.back().type != EventType::info && !name.first.empty()) clients.end(events.back().process);
      open.erase(found);
    }
    return events;
  }

  const std::vector<NamedText> files_;
  const std::string& file_name_;
  const Records records_;
  LogFields fields_;
  std::vector<const LogRow*> rows_;  // those about operations
  bool has_times_ = false, has_calls_ = false, is_versioned_ = false, files_name_clients_ = false;
  std::size_t anonymous_records_ = 0;
  std::string_view missing_;  // a necessary role that no field has
};

const std::vector<FieldMapping> no_mappings;

}  // namespace

HistoryFile read_mapped_history(const std::vector<NamedText>& files, const std::string& file_name,
                                const std::vector<FieldMapping>& mappings, ReadMemory memory) {
  LogReader reader(files, file_name, mappings, memory);
  if (!reader.has_records()) {
    throw FormatError(
        fmt::format("{}: found no records with named fields; --field is for JSON, EDN and tables", file_name));
  }
  const std::vector<LogColumn*> columns = reader.fields().columns();
  for (const FieldMapping& mapping : mappings) {
    if (std::ranges::find(columns, &mapping, &LogColumn::mapping) != columns.end()) continue;
    const bool is_repeated = std::ranges::count(mappings, mapping.path, &FieldMapping::path) > 1;
    throw FormatError(fmt::format("{}: {}: {}; the fields are {}", file_name, field_flag(mapping),
                                  is_repeated ? "a field can have only one role" : "no record has this field",
                                  reader.fields().names()));
  }
  if (reader.is_usable()) return reader.read();
  throw FormatError(fmt::format("{}: a required field was not recognized; {}", file_name, reader.how_to_map()));
}

HistoryFile read_foreign_history(std::string_view text, const std::string& file_name, const FormatError& rejection,
                                 ReadMemory memory) {
  LogReader reader({{file_name, text}}, file_name, no_mappings, memory);
  if (reader.is_usable()) return reader.read();
  if (text.find("\"PartialLinearizations\"") != text.npos) {
    throw FormatError(
        fmt::format("{}: found Porcupine's visualization, which describes operations only as text; expected the "
                    "operations themselves: save the []porcupine.Operation with json.Marshal",
                    file_name));
  }
  if (!reader.has_records()) throw rejection;
  throw FormatError(
      fmt::format("{}; if this is a log with other field names, {}", rejection.what(), reader.how_to_map()));
}

std::optional<HistoryFile> try_foreign_history(std::string_view text, const std::string& file_name,
                                               bool only_with_times, ReadMemory memory) {
  std::optional<LogReader> reader;
  try {
    reader.emplace(std::vector<NamedText>{{file_name, text}}, file_name, no_mappings, memory);
  } catch (const FormatError&) {
    if (only_with_times) return std::nullopt;  // such as a Jepsen log, whose tabs make it look like a ragged table
    throw;
  }
  if (!reader->is_usable() || (only_with_times && !reader->has_times())) return std::nullopt;
  return reader->read();
}

}  // namespace ordeal::checker
