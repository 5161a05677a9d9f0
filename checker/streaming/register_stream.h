// Are the registers of a history linearizable? Answers in one pass over its events, for all keys at once.  Not
// thread-safe, except as described below.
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
//
// add() is pair() followed by check() of each share of the keys. With several threads, one may pair the next events
// while others check shares of earlier ones: in order, and each share by one thread at a time.

#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "checker/compact_event.h"
#include "checker/linearizable.h"
#include "checker/streaming/pairing.h"
#include "checker/streaming/register_keys.h"

namespace ordeal::checker {

// Key k is in the share k mod size().
using PairedShares = std::vector<PairedEvents>;

class RegisterStream {
 public:
  // The model must be register_ or cas_register. The initial value is added to the vocabulary, which must outlive this
  // object. `shares` must be a power of two up to Pairing::most_shares.
  RegisterStream(Vocabulary& vocabulary, const LinearizableOptions& options, StreamLimits limits = {},
                 std::size_t shares = 1);

  // Throws MalformedHistory like pair_operations. Verdicts are about the events so far. At the end of the history
  // nothing is left to check, since whatever is still open may or may not have taken effect.
  void add(std::span<const CompactEvent> events);
  void add(const CompactEvent& event) { add({&event, 1}); }

  // The two halves of add(). pair() adds to `paired`.
  void pair(std::span<const CompactEvent> events, PairedShares& paired);
  void check(std::size_t share, const PairedShares& paired) { shares_[share].add(paired[share]); }
  std::size_t shares() const { return shares_.size(); }

  // At most one for each key, in the order of their events (see RegisterKeys).
  std::vector<StreamViolation> violations() const;
  std::vector<UndecidedKey> undecided() const;  // in any order
  std::size_t violation_count() const;
  std::size_t undecided_count() const;
  bool is_undecided(KeyId key) const { return shares_[key & (shares_.size() - 1)].is_undecided(key); }
  std::size_t keys() const;  // that were seen
  std::size_t operations() const { return pairing_.calls(); }

  std::size_t live_values() const;  // that may still be read
  std::size_t bytes() const;        // held, as far as it counts them

 private:
  Pairing pairing_;
  std::vector<RegisterKeys> shares_;
  PairedShares paired_;  // used by add()
};

}  // namespace ordeal::checker
