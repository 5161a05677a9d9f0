// Collects what the answers of a store with revisions tell, sorted by revision.  Pure; any thread, once built.
//
//   put x 5 -> 2                  revision 2 was made by this put
//   put y 1, no answer            `open`: may have made any revision that is first seen after its call, or none
//   get x -> 5, made by 2 @ 3     an observation at revision 3; revision 3 is a gap: no answered put or cas made it
//
// Revisions are counted from the store's initial one, which is 0 here and was made by nobody.

#pragma once

#include <cstdint>
#include <limits>
#include <string_view>
#include <vector>

#include "checker/linearizability/problem/order_result.h"
#include "checker/models/kv_revisions.h"

namespace ordeal::checker {

using Revision = std::uint32_t;

struct StoreChange {
  static constexpr std::uint32_t forever = std::numeric_limits<std::uint32_t>::max();
  static constexpr Revision any = std::numeric_limits<Revision>::max();

  KeyId key = no_key;
  Verb f = verb::put;             // put, cas or remove
  Atom expects = Atom::absent();  // only for a cas
  Atom makes = {};                // nil for a delete
  std::uint32_t called = 0, returned = forever;
  Revision claim = any;  // the revision in its answer; for an open change an answer after the cut

  bool same_effect(const StoreChange& other) const {
    return key == other.key && f == other.f && expects == other.expects && makes == other.makes && claim == other.claim;
  }
};

struct StoreObservation {
  static constexpr Revision unsaid = std::numeric_limits<Revision>::max();

  KeyId key = no_key;
  Verb f = verb::get;           // a get, a cas that failed, or a delete (which made its revision, or found nothing)
  Atom value = Atom::absent();  // what a get saw, absent: not told; what a cas did not find
  Revision modified = unsaid;   // for a get: the revision that made what it saw; 0: the key did not exist
  Revision revision = 0;
  std::uint32_t called = 0, returned = 0;
};

struct RevisionFacts {
  static constexpr std::uint32_t nobody = std::numeric_limits<std::uint32_t>::max();

  // not_applicable, with the reason; not_linearizable if the revisions contradict each other or real time. Otherwise
  // linearizable, which only means that nothing contradicts it so far.
  explicit RevisionFacts(const OrderQuestion& question);
  OrderResult result = {.answer = OrderResult::Answer::linearizable};

  std::vector<StoreChange> certain;              // puts and cas that were answered
  std::vector<StoreChange> open;                 // in the order of their calls
  std::vector<StoreObservation> observations;    // sorted by revision
  std::vector<std::uint32_t> observations_from;  // for each revision: the index of its first observation; and the end
  std::vector<std::uint32_t> makers;             // for each revision: an index into `certain`; nobody: it is a gap
  // For each revision: the first return of any operation at it or at a higher one.
  std::vector<std::uint32_t> first_return_from;
  KeyId keys = 0;  // all keys are smaller than this

  Revision last() const { return static_cast<Revision>(makers.size() - 1); }
  bool is_gap(Revision revision) const { return revision > 0 && makers[revision] == nobody; }
  // Whether an open change or a delete that was called at `called` can have made that revision.
  bool in_time(std::uint32_t called, Revision revision) const { return called <= first_return_from[revision]; }

 private:
  bool collect(const OrderQuestion& question);
  bool add_answered(const Effect& effect, std::uint32_t called, std::uint32_t returned, const Vocabulary& vocabulary);
  bool add_seen(const Effect& effect, const AnsweredRevisions& answer, StoreObservation seen,
                const Vocabulary& vocabulary);
  bool lay_out();
  bool respects_real_time();
  bool cannot_say(std::string_view why) {
    result = {.why = why};
    return false;
  }
  bool contradicts(std::vector<std::uint32_t> calls) {
    result = {.answer = OrderResult::Answer::not_linearizable, .contradiction = std::move(calls)};
    return false;
  }

  std::int64_t first_ = 0, last_ = 0;  // as the store counts them
};

}  // namespace ordeal::checker
