#include "checker/formats/derived/event_order.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <unordered_map>
#include <utility>

#include "checker/whole_number.h"

namespace ordeal::checker {
namespace {

// A client whose name is a number starts as that process. A client without a name is a new process each time.
class ClientProcesses {
 public:
  void expect(const std::string& client) {
    const Process process = whole_number(client).value_or(-1);
    if (process < 0 || process >= Process{1} << 62 || std::to_string(process) != client) return;
    if (clients_.try_emplace(process, client).second) free_.emplace(client, process);
    next_ = std::max(next_, process + 1);
  }

  Process call(const std::string& client) {
    if (const auto free = free_.find(client); free != free_.end()) return free_.extract(free).mapped();
    if (client.empty()) return next_++;
    clients_[next_] = client;
    is_renumbered_ = true;
    return next_++;
  }

  void end(Process process) {
    if (const auto client = clients_.find(process); client != clients_.end()) free_.emplace(client->second, process);
  }

  std::map<Process, std::string> names() const { return is_renumbered_ ? clients_ : std::map<Process, std::string>(); }

 private:
  std::multimap<std::string, Process> free_;
  std::map<Process, std::string> clients_;
  Process next_ = 0;
  bool is_renumbered_ = false;
};

}  // namespace

bool order_events(HistoryFile& file, const std::vector<std::int64_t>& ranks, Process preferred) {
  struct Place {
    std::int64_t rank;
    bool is_completion;
    std::size_t event, call;  // positions before sorting; a completion without an invocation is its own call
    int tier = 0;             // among the events of one rank
  };
  std::vector<Place> places;
  std::unordered_map<Process, Place> previous;
  std::set<Process> concurrent;                        // their ranks decrease somewhere
  std::vector<std::pair<std::int64_t, Process>> ties;  // an invocation has the rank of the previous completion
  for (const Event& event : file.events) {
    Place place{ranks[places.size()], event.type != EventType::invoke, places.size(), places.size()};
    const auto [last, is_first] = previous.try_emplace(event.process, place);
    if (!is_first && place.is_completion && !last->second.is_completion && event.process != nemesis_process) {
      if (place.rank < last->second.rank) return false;
      place.call = last->second.event;
    }
    if (place.rank < last->second.rank) concurrent.insert(event.process);
    if (!is_first && !place.is_completion && place.rank == last->second.rank)
      ties.emplace_back(place.rank, event.process);
    places.push_back(last->second = place);
  }
  std::map<Process, std::string>& names = file.notes.clients;
  ClientProcesses numbers;
  for (const auto& [process, place] : previous)
    numbers.expect(names.try_emplace(process, std::to_string(process)).first->second);
  std::unordered_map<std::int64_t, Process> keeps_order;  // by rank
  std::set<Process> tied;
  for (const auto& [rank, process] : ties) {
    if (concurrent.contains(process) || names[process].empty()) continue;
    Process& kept = keeps_order.try_emplace(rank, process).first->second;
    if (kept != process) tied.insert(process);
    if (process == preferred) kept = process;
  }
  if (!tied.empty() && preferred == nemesis_process) {
    file.notes.unordered = std::make_shared<const HistoryFile>(file);
    file.notes.tied = {tied.begin(), tied.end()};
  }
  for (Place& place : places) {
    const auto kept = keeps_order.find(place.rank);
    const bool is_kept = kept != keeps_order.end() && kept->second == file.events[place.event].process;
    place.tier = is_kept ? 1 : place.is_completion ? 2 : 0;
  }
  std::ranges::sort(places, {}, [](const Place& one) { return std::tuple(one.rank, one.tier, one.event); });
  std::vector<Process> processes(places.size());
  History ordered;
  ordered.reserve(places.size());
  for (const Place& place : places) {
    Event& event = ordered.emplace_back(std::move(file.events[place.event]));
    if (event.process == nemesis_process) continue;
    if (place.call == place.event) processes[place.call] = numbers.call(names[event.process]);
    event.process = processes[place.call];
    if (event.type == EventType::ok || event.type == EventType::fail) numbers.end(event.process);
  }
  file.events = std::move(ordered);
  names = numbers.names();
  return true;
}

bool order_by_time(HistoryFile& file, Process preferred) {
  std::vector<std::int64_t> times;
  std::unordered_map<Process, std::int64_t> latest;
  for (const Event& event : file.events) {
    if (event.time.count() != 0) latest[event.process] = event.time.count();
    times.push_back(latest[event.process]);
  }
  if (!order_events(file, times, preferred)) return false;
  for (std::size_t i = 0; i < file.events.size(); ++i) file.events[i].index = i;
  return true;
}

}  // namespace ordeal::checker
