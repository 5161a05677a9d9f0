// The sequential specification of etcd's key space, with undo. Pure; one thread.

#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "checker/etcd/report.h"

namespace ordeal::checker::etcd {

struct KeyChange {
  Entry before, after;
};

struct Execution {
  std::vector<KeyChange> changes = {};
  std::optional<std::string> violation = {};  // how the recorded response differs from the correct response
};

class KeySpace {
 public:
  // Executes the request even if its response is wrong or missing. Its changes get `revision`.
  Execution execute(const Request& request, Revision revision);
  // `changes` must be the latest changes.
  void undo(const std::vector<KeyChange>& changes);

 private:
  Entry entry(const std::string& key) const;
  void store(const Entry& entry);
  void change(Entry after, Execution& execution);
  std::optional<std::string> compare_range(const Access& range, const AccessResult& result) const;

  std::map<std::string, Entry> entries_;
};

}  // namespace ordeal::checker::etcd
