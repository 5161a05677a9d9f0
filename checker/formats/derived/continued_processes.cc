#include "checker/formats/derived/continued_processes.h"

#include <algorithm>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "checker/formats/held_history.h"

namespace ordeal::checker {

std::unique_ptr<HistoryStream> with_new_processes_after_info(HistoryStream& history) {
  HistoryFile file = read_in_full(history);
  Process last = 0;
  for (const Event& event : file.events) last = std::max(last, event.process);
  std::unordered_map<Process, Process> numbers;  // of those that have gone on, by the old one
  std::unordered_set<Process> unknown;           // those whose last operation ended as info
  bool goes_on = false;
  std::map<Process, std::string>& clients = file.notes.clients;
  for (Event& event : file.events) {
    if (event.process == nemesis_process) continue;
    const Process old = event.process;
    if (event.type == EventType::invoke && unknown.erase(old) > 0) {
      numbers[old] = ++last;
      goes_on = true;
      clients[last] = clients.try_emplace(old, std::to_string(old)).first->second;
    }
    if (event.type == EventType::info) unknown.insert(old);
    const auto found = numbers.find(old);
    if (found != numbers.end()) event.process = found->second;
  }
  return goes_on ? held(std::move(file)) : nullptr;
}

}  // namespace ordeal::checker
