// Gives the clients of a history the numbers of processes, which do one operation at a time.  Not thread-safe.
//
// A client whose name is a number starts as that process. A client gets an unused number if its name is not a number,
// or if its last process is still busy: with another operation, or with an indeterminate one.

#pragma once

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "checker/event.h"

namespace ordeal::checker {

class ClientProcesses {
 public:
  explicit ClientProcesses(const std::set<std::string>& clients) {
    constexpr std::size_t most_digits = 18;
    for (const std::string& client : clients) {
      if (client.empty() || client.size() > most_digits || client.find_first_not_of("0123456789") != client.npos)
        continue;
      const Process process = std::stoll(client);
      if (std::to_string(process) != client) continue;
      free_.emplace(client, process);
      clients_[process] = client;
      next_ = std::max(next_, process + 1);
    }
  }

  Process call(const std::string& client) {
    const auto [free, last] = free_.equal_range(client);
    if (free != last) return free_.extract(free).mapped();
    clients_[next_] = client;
    is_renumbered_ = true;
    return next_++;
  }

  // To be called only if the operation has certainly ended.
  void end(Process process) { free_.emplace(clients_[process], process); }

  // For HistoryNotes::clients.
  std::map<Process, std::string> names() const { return is_renumbered_ ? clients_ : std::map<Process, std::string>(); }

 private:
  std::multimap<std::string, Process> free_;
  std::map<Process, std::string> clients_;
  Process next_ = 0;
  bool is_renumbered_ = false;
};

}  // namespace ordeal::checker
