// Checks that the revisions and compactions in etcd's responses respect real time. Pure; one thread.
//
// A response proves that its revision existed by the time that it returned, and so did all earlier revisions. A request
// that is called after this deadline cannot be ordered before the revision:
//
//   put  |--| -> revision 5
//   get         |--| -> revision 4      violation
//
// Compactions are ordered in the same way by the revisions that they compact.

#pragma once

#include <map>
#include <optional>
#include <string>

#include "checker/etcd/report.h"

namespace ordeal::checker::etcd {

class RealTime {
 public:
  explicit RealTime(const Report& report);  // which must outlive this object

  // A request that had proved the existence of `revision` before `request` was called; nullptr: there is none.
  const Request* earlier_proof(Revision revision, const Request& request) const;
  // A violation that does not depend on the contents of the store.
  std::optional<std::string> violation(const Request& request) const;

 private:
  // For each revision, the first request to return that proves this revision or a later one.
  class Proofs {
   public:
    void add(Revision revision, const Request& request);
    const Request* of(Revision revision) const;

   private:
    std::map<Revision, const Request*> first_;
  };

  std::optional<std::string> compaction_violation(const Request& request) const;

  Proofs existed_, compacted_;
  std::multimap<Revision, const Request*> compactions_;  // successful and indeterminate
};

}  // namespace ordeal::checker::etcd
