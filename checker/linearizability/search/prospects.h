// What can still happen after a configuration of the depth-first search. Answers the questions of its rules 4 to 6
// (depth_first.cc).  Pure; any thread.

#pragma once

#include <cstdint>
#include <span>

#include "checker/linearizability/search/configuration.h"
#include "checker/linearizability/search/timeline.h"

namespace ordeal::checker {

class Prospects {
 public:
  // Keeps a reference to the timeline, which must outlive it.
  explicit Prospects(const Timeline& timeline) : timeline_(timeline) {}

  // Whether an operation still needs `state`, which was left, but nobody can make it again.
  bool dead(StateId state, const Configuration& at) const;
  // Whether anything that is still to come could notice that the state was there.
  bool may_be_looked_at(StateId state, const Configuration& at) const;
  // Whether an operation that looks at the present state and changes it can come next.
  bool dependent_follows(const Configuration& at) const;

 private:
  const Timeline::Return& next(const Configuration& at) const { return timeline_.returns[at.next_return()]; }
  std::span<const std::uint32_t> open(const Timeline::Return& at) const { return timeline_.open_at(at); }
  bool someone_needs(StateId state, const Configuration& at) const;
  bool someone_makes(StateId state, const Configuration& at) const;

  const Timeline& timeline_;
};

}  // namespace ordeal::checker
