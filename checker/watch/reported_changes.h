// Reads the operations of a watched store from the events of a history.  Pure; one thread for each vocabulary.
//
//   change {"a": 5, "b": nil}  -> 814                          sets a and deletes b at once, as revision 814
//   watch {"from": 812}        -> [[814, "a", 5, 4], [814, "b", nil, 9]]
//                                 all changes after revision 812, in their order, each as
//                                 [revision, key, value, previous value], or without the last if the store has
//                                 forgotten it. [815] is a progress notification: all changes up to 815 have been
//                                 reported.

#pragma once

#include <cstdint>
#include <vector>

#include <optional>
#include "checker/atom.h"
#include "checker/event.h"
#include "checker/vocabulary.h"

namespace ordeal::checker {

// An entry of a change that is no key. It holds a revision at which the change also reads.
inline constexpr const char* historic_read = "@reads-at";

using RevisionNumber = std::int64_t;

// A key that a change sets; nil deletes it.
struct Written {
  KeyId key = no_key;
  Atom value;
  bool operator==(const Written&) const = default;
};

struct ReportedChange {
  RevisionNumber revision = 0;
  Written written;
  std::optional<Atom> previous;
  bool agrees_with(const ReportedChange& other) const {
    return revision == other.revision && written == other.written &&
           (!previous || !other.previous || previous == other.previous);
  }
};

struct ReportedProgress {
  RevisionNumber revision = 0;
  std::size_t changes_before = 0;
};

// Each throws MalformedHistory when the event's value has another form, and says which form is right.
std::vector<Written> written_by(const Event& change, Vocabulary& vocabulary);  // in the order of their keys
RevisionNumber revision_of(const Event& change);                               // the one that was acknowledged
RevisionNumber asked_from(const Event& watch);
RevisionNumber asked_until(const Event& watch);  // 0: it waits for no revision
// In the order in which they were told.
std::vector<ReportedChange> reported_by(const Event& watch, Vocabulary& vocabulary,
                                        std::vector<ReportedProgress>& progress);

}  // namespace ordeal::checker
