// Keeps track of the names in a scenario: everything must be bound before it is used, and everything that was begun
// must be ended. Pure; one thread.

#pragma once

#include <map>
#include <set>
#include <string>

#include "harness/config/condition.h"
#include "harness/config/reader.h"
#include "harness/scenario/scenario.h"

namespace ordeal::harness {

class Scope {
 public:
  explicit Scope(int nodes);

  void bind_node(const Setting& setting, const std::string& name);
  void bind_note(const Setting& setting, const std::string& name);
  // These refuse a name that is not bound at this point.
  void require_node(const Setting& setting, const std::string& name, bool or_clients = false) const;
  void require(const Setting& setting, const Mentioned& mentioned) const;

  void begin_call(const Setting& setting, const std::string& as, const std::string& by);
  void end_call(const Setting& setting, const std::string& as);
  void require_free(const Setting& setting, const std::string& by) const;
  void begin_fault(const Setting& setting, const std::string& as);
  void end_fault(const Setting& setting, const std::string& as);
  void end_all_faults() { faults_.clear(); }

  // A call that was sent but never waited for; empty: there is none.
  std::string unanswered() const { return calls_.empty() ? "" : calls_.begin()->first; }

 private:
  std::set<std::string> nodes_, notes_, faults_;
  std::map<std::string, std::string> calls_;  // open calls, and their clients
};

Names names_of(const Setting& setting);  // accepts a single name or a list
// The same for nodes, which must all be bound.
Names nodes_of(const Setting& setting, const Scope& scope, bool or_clients = false);
std::string node_of(const Setting& setting, const Scope& scope);

}  // namespace ordeal::harness
