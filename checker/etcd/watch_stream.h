// Checks one watch against etcd's guarantees: ordered, unique, atomic, reliable, resumable and bookmarkable, with
// correct previous values. Pure; one thread.
//
// Between its start and its last event or progress notification, a watch must deliver exactly the changes to its keys.

#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "checker/etcd/key_space.h"
#include "checker/etcd/report.h"

namespace ordeal::checker::etcd {

class WatchStream {
 public:
  // `watch` must outlive this object. The store was empty at `initial`.
  WatchStream(const Watch& watch, Revision initial);

  Revision last() const { return last_; }
  const std::multimap<Revision, const WatchEvent*>& events() const { return events_; }

  // A violation that the responses show by themselves.
  const std::optional<std::string>& order_violation() const { return order_violation_; }
  // A violation, given that `revision` consists of `changes`.
  std::optional<std::string> violation_at(Revision revision, const std::vector<KeyChange>& changes) const;

 private:
  std::optional<std::string> receive(const WatchResponse& response, Revision initial);
  std::string sentence(const std::string& predicate) const;

  const Watch* watch_;
  Revision first_, last_ = 0;
  std::multimap<Revision, const WatchEvent*> events_;
  std::optional<std::string> order_violation_;
};

}  // namespace ordeal::checker::etcd
