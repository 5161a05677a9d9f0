// Are the registers of a history linearizable? Answers in one pass over its events, for all keys at once.  Not
// thread-safe.
//
//   RegisterStream stream(vocabulary, options);
//   while (!(events = source.next()).empty()) stream.add(events);
//
// For register and cas-register histories in which the values written to each key are unique. It is exact: if it
// reports neither a violation nor "undecided" for a key, that key is linearizable, and a violation comes with the event
// that ends the shortest failing prefix. A key that it cannot judge (because a value is written twice, or a failed cas
// needs a search) is undecided, with the reason, while the other keys go on. register_keys_checks.cc explains the idea
// and proves it.
//
// Memory: the open calls, and what register_keys.h describes.

#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "checker/compact_event.h"
#include "checker/linearizable.h"
#include "checker/streaming/open_calls.h"
#include "checker/streaming/register_keys.h"

namespace ordeal::checker {

class RegisterStream {
 public:
  // The model must be register_ or cas_register. The initial value is added to the vocabulary, which must outlive this
  // object.
  RegisterStream(Vocabulary& vocabulary, const LinearizableOptions& options, StreamLimits limits = {});

  // Throws MalformedHistory like pair_operations. Verdicts are about the events so far. At the end of the history
  // nothing is left to check, since whatever is still open may or may not have taken effect.
  void add(std::span<const CompactEvent> events);
  void add(const CompactEvent& event) { add({&event, 1}); }

  // At most one for each key, in the order of their events (see RegisterKeys).
  const std::vector<StreamViolation>& violations() const { return keys_.violations(); }
  const std::vector<UndecidedKey>& undecided() const { return keys_.undecided(); }
  std::size_t violation_count() const { return violations().size(); }
  std::size_t undecided_count() const { return undecided().size(); }
  bool is_undecided(KeyId key) const { return keys_.is_undecided(key); }
  std::size_t keys() const { return keys_.keys(); }  // that were seen
  std::size_t operations() const { return open_.begun(); }

  std::size_t live_values() const { return keys_.live_values(); }      // that may still be read
  std::size_t bytes() const { return open_.bytes() + keys_.bytes(); }  // held, as far as it counts them

 private:
  void advance_horizon(Moment now);

  OpenCalls open_;
  RegisterKeys keys_;
  std::uint64_t between_horizons_;
  Moment horizon_before_ = before_all, last_horizon_ = before_all, next_horizon_ = before_all;
};

}  // namespace ordeal::checker
