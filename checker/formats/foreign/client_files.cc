#include "checker/formats/foreign/client_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "checker/formats/foreign/client_processes.h"

namespace ordeal::checker {
namespace {

struct MergedEvent {
  Event event;
  std::size_t file, call;  // `call` is the position of the invocation before sorting
  std::string client;
};

void append_log(HistoryFile& log, std::size_t file, const std::string& name, std::vector<MergedEvent>& events) {
  const std::size_t first = events.size();
  std::map<Process, std::size_t> calls;
  std::map<Process, std::chrono::nanoseconds> times;
  const auto reject = [&](std::string_view found) {
    throw FormatError(fmt::format(
        "{}: found {}; to merge several files, each needs invocations and completions with timestamps from one clock "
        "(--field time=FIELD)",
        name, found));
  };
  for (Event& event : log.events) {
    const Process process = event.process;
    if (process == nemesis_process) continue;
    if (event.type == EventType::invoke) calls[process] = events.size();
    if (!calls.contains(process)) reject("a completion without an invocation");
    if (event.time < std::exchange(times[process], event.time)) reject("a missing or decreasing timestamp");
    const std::size_t call = event.type == EventType::invoke ? events.size() : calls.extract(process).mapped();
    const std::string& client = log.notes.clients.try_emplace(process, std::to_string(process)).first->second;
    events.push_back({std::move(event), file, call, client});
  }
  if (events.size() > first && events.back().event.time.count() == 0) reject("events without timestamps");
}

}  // namespace

bool files_name_clients(const std::vector<NamedText>& files, const std::vector<std::set<std::string>>& clients) {
  const bool has_one_each = std::ranges::all_of(clients, [](const auto& names) { return names.size() <= 1; });
  std::map<std::string, std::size_t> owners;
  for (std::size_t i = 0; i < files.size(); ++i) {
    for (const std::string& client : clients[i]) {
      const auto [owner, is_new] = owners.emplace(client, i);
      if (is_new) continue;
      if (has_one_each) return true;
      throw FormatError(fmt::format(
          "{}: client {} also occurs in {}; several files must be the logs of different clients in one test, so check "
          "separate histories one at a time",
          files[i].name, in_words(client), files[owner->second].name));
    }
  }
  return false;
}

HistoryFile merge_by_time(const std::vector<NamedText>& files, std::vector<HistoryFile> logs) {
  HistoryFile merged;
  std::vector<MergedEvent> events;
  for (std::size_t i = 0; i < logs.size(); ++i) {
    HistoryFile& log = logs[i];
    append_log(log, i, files[i].name, events);
    if (i == 0 || !log.events.empty()) {
      merged.format = log.format;
      merged.nil_reads_say_nothing = log.nil_reads_say_nothing;
    }
    merged.warnings.insert(merged.warnings.end(), log.warnings.begin(), log.warnings.end());
    merged.notes.starts_empty = merged.notes.starts_empty || log.notes.starts_empty;
    for (const Omission& one : log.notes.omissions) merged.notes.omit(one.item, one.reason, one.count);
  }
  std::vector<std::set<std::string>> clients(files.size());
  for (const MergedEvent& one : events) clients[one.file].insert(one.client);
  const bool renames = files_name_clients(files, clients);
  std::set<std::string> names;
  for (MergedEvent& one : events) {
    if (renames) one.client = files[one.file].name;
    names.insert(one.client);
  }
  std::ranges::stable_sort(events, {}, [](const MergedEvent& one) {
    return std::pair(one.event.time.count(), one.event.type != EventType::invoke);
  });
  ClientProcesses numbers(names);
  std::vector<Process> processes(events.size());
  for (MergedEvent& one : events) {
    Event& event = one.event;
    if (event.type == EventType::invoke) processes[one.call] = numbers.call(one.client);
    event.process = processes[one.call];
    event.index = merged.events.size();
    if (event.type == EventType::ok || event.type == EventType::fail) numbers.end(event.process);
    merged.events.push_back(std::move(event));
  }
  merged.notes.clients = numbers.names();
  return merged;
}

}  // namespace ordeal::checker
