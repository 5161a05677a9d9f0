#include "checker/formats/foreign_history.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <limits>
#include <map>
#include <span>
#include <utility>
#include <vector>

#include "checker/formats/characters.h"
#include "checker/formats/client_processes.h"
#include "checker/formats/edn_forms.h"
#include "checker/formats/record_words.h"
#include "checker/formats/records.h"

namespace ordeal::checker {
namespace {

[[noreturn]] void refuse(const std::string& file_name, const Record& record, const std::string& found,
                         std::string_view expected) {
  throw FormatError(fmt::format("{}:{}:1: found {}; expected {}", file_name, record.line, found, expected));
}

// One record as an operation, or as its call or return.
struct RecordPart {
  const Record* record = nullptr;
  std::string client = {}, f = {};
  std::optional<std::string> key = {};
  Value argument = {}, result = {};
  std::string error = {};
  EventType type = EventType::info;  // of the call or return; of an operation: how it ended
  long double begin = 0, end = 0;    // of an operation
};

// Where nothing else is told, a read was called with nothing, and answered with the value.
bool only_asks(const std::string& f) {
  constexpr std::string_view asking[] = {"read", "get", "r", "dequeue", "pop", "drain", "scan", "list"};
  return std::find(std::begin(asking), std::end(asking), f) != std::end(asking);
}

class Reader {
 public:
  Reader(const Records& records, const std::string& file_name) : records_(records), file_name_(file_name) {}

  // Whether the records are operations or events; and if they are, what was found.
  std::optional<History> read() {
    // What names neither client nor operation is about the test, such as its settings.
    const auto is_other = [](const Record& record) {
      const RecordWords words(record.fields);
      return words.find(Meaning::client) == nullptr && words.find(Meaning::f) == nullptr;
    };
    const auto first = std::find_if_not(records_.all.begin(), records_.all.end(), is_other);
    if (first == records_.all.end()) return std::nullopt;
    const RecordWords words(first->fields);
    const bool whole = words.find(Meaning::begin) != nullptr && words.find(Meaning::end) != nullptr;
    if (words.find(Meaning::client) == nullptr || (!whole && words.find(Meaning::type) == nullptr)) return std::nullopt;
    if (whole && part_of(*first, whole).f.empty()) return std::nullopt;
    std::vector<RecordPart> parts;
    for (const Record& record : records_.all) {
      if (!is_other(record)) parts.push_back(part_of(record, whole));
    }
    return whole ? from_operations(std::move(parts)) : from_events(parts);
  }

 private:
  RecordPart part_of(const Record& record, bool whole) const {
    const RecordWords words(record.fields);
    const auto text = [&](Meaning meaning) {
      const Value* value = words.find(meaning);
      return value == nullptr || value->is_nil() ? std::string() : name_of(*value);
    };
    RecordPart part{.record = &record, .client = text(Meaning::client), .f = function_meant_by(text(Meaning::f))};
    if (part.client.empty()) refuse(file_name_, record, "no client", "each record to name its client");
    if (const std::string key = text(Meaning::key); !key.empty()) part.key = key;
    if (const Value* value = words.find(Meaning::argument)) part.argument = *value;
    const Value* result = words.find(Meaning::result);
    part.result = result == nullptr ? part.argument : *result;
    if (part.f.empty()) open_input(part);
    if (part.f.empty() && whole) part.f = function_meant_by(text(Meaning::type));  // {"type": "read", "start": ...}
    if (result == nullptr && only_asks(part.f)) part.argument = Nil();
    part.error = text(Meaning::error);
    if (whole) {
      part.begin = time_in(words.find(Meaning::begin), record);
      const Value* end = words.find(Meaning::end);
      const bool ended = end != nullptr && !end->is_nil();
      part.end = ended ? time_in(end, record) : std::numeric_limits<long double>::max();
      if (part.end < part.begin) refuse(file_name_, record, "an end before the begin", "both by the same clock");
      part.type = ended && part.error.empty() ? outcome_of(words, record) : EventType::info;
    } else {
      part.type = type_of(words.find(Meaning::type), record);
      if (part.type == EventType::ok) part.type = part.error.empty() ? outcome_of(words, record) : EventType::info;
    }
    return part;
  }

  // Porcupine's operations: {"Input": {"Op": "put", "Key": "x", "Value": 3}, "Output": {"Value": 2}}.
  static void open_input(RecordPart& part) {
    const Value input = part.argument, output = part.result;
    const Map* map = input.get_if<Map>();
    if (map == nullptr) return;
    const RecordWords words(*map);
    const Value* f = words.find(Meaning::f);
    if (f == nullptr || f->get_if<std::string>() == nullptr) return;  // a number, whose meaning only its program knows
    part.f = function_meant_by(*f->get_if<std::string>());
    if (const Value* key = words.find(Meaning::key)) part.key = name_of(*key);
    const Value* value = words.find(Meaning::argument);
    part.argument = value == nullptr ? Value() : *value;
    if (const Map* answer = output.get_if<Map>()) {
      const Value* told = RecordWords(*answer).find(Meaning::argument);
      part.result = told == nullptr ? Value() : *told;
    }
  }

  long double time_in(const Value* value, const Record& record) const {
    const std::optional<long double> time = value == nullptr ? std::nullopt : moment_in(*value);
    if (!time) {
      refuse(file_name_, record, value == nullptr ? "no time" : fmt::format("the time {}", to_string(*value)),
             "a number, or a date such as 2026-03-01T10:00:00.123Z");
    }
    return *time;
  }

  EventType type_of(const Value* value, const Record& record) const {
    const std::string word = value == nullptr || value->is_nil() ? "" : in_lower_case(name_of(*value));
    if (const auto type = type_meant_by(word)) return *type;
    refuse(
        file_name_, record, word.empty() ? "no type" : fmt::format("the type \"{}\"", word),
        "invoke for a call, and for a return ok, fail (it certainly did not happen) or info (nobody knows, as after a "
        "timeout)");
  }

  EventType outcome_of(const RecordWords& words, const Record& record) const {
    const Value* outcome = words.find(Meaning::outcome);
    if (outcome == nullptr || outcome->is_nil() || *outcome == Value(true)) return EventType::ok;
    return *outcome == Value(false) ? EventType::info : type_of(outcome, record);
  }

  History from_operations(std::vector<RecordPart> parts) const {
    struct Moment {
      long double time;
      bool returns;
      std::size_t operation;
      auto operator<=>(const Moment&) const = default;
    };
    std::vector<Moment> moments;
    for (std::size_t i = 0; i < parts.size(); ++i) {
      moments.push_back({parts[i].begin, false, i});
      if (parts[i].type != EventType::info) moments.push_back({parts[i].end, true, i});
    }
    std::sort(moments.begin(), moments.end());
    ClientProcesses clients;
    std::vector<Process> processes(parts.size());
    History events;
    for (const Moment& moment : moments) {
      const RecordPart& part = parts[moment.operation];
      Process& process = processes[moment.operation];
      if (!moment.returns) process = clients.call(part.client);
      events.push_back(event(part, process, moment.returns ? part.type : EventType::invoke, events.size()));
      if (moment.returns && events.back().type != EventType::info) clients.end(process);
    }
    return events;
  }

  History from_events(const std::vector<RecordPart>& parts) const {
    struct Call {
      const RecordPart* part;
      Process process;
    };
    std::map<std::string, Call> open;
    ClientProcesses clients;
    History events;
    for (const RecordPart& part : parts) {
      const auto found = open.find(part.client);
      if (part.type == EventType::invoke) {
        if (part.f.empty()) refuse(file_name_, *part.record, "no operation", "op: what is called, as read or write");
        if (found != open.end()) {
          refuse(file_name_, *part.record,
                 fmt::format("a call of client {} before its call in line {} has returned", part.client,
                             found->second.part->record->line),
                 "one operation at a time, and a return for each: info where none came");
        }
        const Process process = clients.call(part.client);
        open[part.client] = {&part, process};
        events.push_back(event(part, process, EventType::invoke, events.size()));
        continue;
      }
      if (found == open.end()) {
        refuse(file_name_, *part.record, fmt::format("a return to client {}, which has called nothing", part.client),
               "the call of each operation before its return");
      }
      const RecordPart& call = *found->second.part;
      RecordPart answer = part;
      if (answer.f.empty()) answer.f = call.f;
      answer.key = call.key;
      answer.argument = call.argument;
      events.push_back(event(answer, found->second.process, part.type, events.size()));
      if (events.back().type != EventType::info) clients.end(found->second.process);
      open.erase(found);
    }
    return events;
  }

  static Event event(const RecordPart& part, Process process, EventType type, std::size_t index) {
    Event out{.index = index, .process = process, .type = type, .f = part.f, .key = part.key, .error = part.error};
    const bool answers = type == EventType::ok && (only_asks(part.f) || part.argument.is_nil() || part.f == "txn");
    out.value = answers ? part.result : part.argument;
    // Something was refused: a cas or a lock that was not to be had, or a change of which nobody knows.
    if (type == EventType::ok && !only_asks(part.f) && part.result == Value(false) && part.argument != Value(false)) {
      const bool is_cas = part.f == "cas";
      out.type = is_cas || part.f == "lock" || part.f == "acquire" ? EventType::fail : EventType::info;
      out.value = part.argument;
      if (out.error.empty() && is_cas) out.error = "mismatch";
    }
    if (type == EventType::invoke) out.error.clear();
    return out;
  }

  const Records& records_;
  const std::string& file_name_;
};

}  // namespace

std::optional<HistoryFile> read_foreign_history(std::string_view text, const std::string& file_name) {
  const Records records = records_in(text, file_name);
  std::optional<History> events = Reader(records, file_name).read();
  if (!events) return std::nullopt;
  HistoryFile file{.events = std::move(*events),
                   .format = fmt::format("{} of another program", records.format),
                   .nil_reads_say_nothing = records.format == "EDN"};
  if (records.passed_over > 0) {
    file.warnings.push_back(
        fmt::format("{}: lines that are no operations, and were passed over: {}", file_name, records.passed_over));
  }
  return file;
}

}  // namespace ordeal::checker
