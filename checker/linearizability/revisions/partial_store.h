// Models a store with revisions of which only some operations are known.  Pure; one thread at a time.
//
//   put x 5 -> 7      get x -> 4, made by 3 @ 9        revisions 7, then 9; who made 8, or 2 to 6, does not matter
//
// Other keys may have changed in between, so a revision may skip numbers, but never fall. That allows more than the
// real store: if these operations have no order here, they have none together with the others either, as long as the
// others change other keys. This makes it possible to judge a few operations out of thousands by trying every order.

#pragma once

#include <cstdint>
#include <vector>

#include "checker/linearizability/problem/problem.h"

namespace ordeal::checker {

class PartialStore final : public Steps {
 public:
  explicit PartialStore(const KeyHistory& key);  // `key` must outlive it

  // Prepares the operations for this store. Even a read changes its state, since no smaller revision may follow.
  Problem problem(std::vector<PreparedOperation>& operations);

  StateId step(StateId state, std::uint32_t source) override;
  std::size_t bytes() const override { return states_.bytes(); }

 private:
  const KeyHistory& key_;
  States states_;  // [revision, {key: [value, mod_revision, whether that is exact or a lower bound]}]
  StateId initial_;
};

}  // namespace ordeal::checker
