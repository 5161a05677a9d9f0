// What a frontier needs to go back (`go_back`): the events so far, the configurations that were laid aside, and those
// that were ever met after each return.  Pure.

#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "checker/linearizability/frontier/frontier_shelf.h"
#include "checker/linearizability/problem/long_list.h"

namespace ordeal::checker {

template <std::size_t Words>
class FrontierWayBack {
 public:
  using Configuration = FrontierConfiguration<Words>;

  void note_call(const Outline::Step& step, std::uint32_t slot) { happened_.push_back({&step, slot, false}); }
  void note_return(const Outline::Step& step, std::uint32_t slot) { happened_.push_back({&step, slot, true}); }

  // Rule 10 of frontier.cc: whether one that covers `c` was met after this return before. If not, remembers `c`.
  bool was_there(const Configuration& c, std::uint32_t returns, const OpenOperations& open);
  // Lays all but the `width` best ones aside, the better ones on top. They stand after the return that is noted next.
  void lay_aside(Shelf<Words>& shelf, std::size_t width, const OpenOperations& open);

  bool nobody_waits() const { return waiting_.empty(); }
  struct Resumed {
    Configuration configuration;
    std::size_t calls = 0, returns = 0;  // how many were undone
  };
  // Undoes events back to the configuration that was laid aside last, and returns it.
  Resumed go_back(OpenOperations& open);

  std::size_t bytes() const { return happened_.bytes() + waiting_.bytes() + met_.bytes() + last_met_.bytes(); }

 private:
  struct Happened {
    const Outline::Step* step = nullptr;
    std::uint32_t slot = 0;
    bool returned = false;
  };
  struct Waiting {
    Configuration c;
    std::size_t happened = 0;  // the number of events up to then
  };
  struct Met {
    Configuration c;
    std::uint32_t next = Outline::none;
  };

  LongList<Happened> happened_;
  LongList<Waiting> waiting_;
  LongList<Met> met_;
  LongList<std::uint32_t> last_met_;  // for each return
  std::vector<std::pair<int, std::uint32_t>> order_;
  std::vector<Configuration> best_;
};

}  // namespace ordeal::checker
