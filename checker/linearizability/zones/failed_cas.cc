// The idea, in the words of zones.cc. Take an order of the blocks, and let each stage begin as late as this order
// permits. A failed cas says "the value was not u" between its call c and its return t. That holds unless the stage of
// u begins before c and the next one after t. As u cannot begin later in this order, the next stage must begin by t.
// That is a deadline, also for all stages before it. If all deadlines are later than the calls that must come before
// them, every failed cas has a place in the order. If not, another order might do.

#include "checker/linearizability/zones/failed_cas.h"

#include <algorithm>
#include <string_view>

namespace ordeal::checker::zones {
namespace {

constexpr std::string_view needs_search = "failed cas need a search";

class FailedCasPlaces {
 public:
  FailedCasPlaces(const StagedHistory& history, std::vector<Block>& blocks, Budget& budget, std::size_t held)
      : times_(history.times),
        stages_(history.stages),
        of_state_(history.of_state),
        blocks_(blocks),
        budget_(budget),
        held_(held) {}

  ZonesResult run() {
    ZonesResult result;
    try {
      place();
      result.answer = ZonesResult::Answer::linearizable;
    } catch (const NotApplicable& why) {
      result.reason = why.reason;
      result.exceeded = why.exceeded;
    }
    result.bytes = bytes();
    return result;
  }

 private:
  Moment called(std::uint32_t i) const { return times_.called(i); }
  Moment returned(std::uint32_t i) const { return times_.returned(i); }

  std::size_t bytes() const {
    return held_ + (line_.capacity() + block_in_line_.capacity() + latest_.capacity()) * sizeof(StageId);
  }
  void spend() { zones::spend(budget_, bytes()); }

  void place();
  void line_up();
  void check_deadlines() const;
  bool set_deadlines(const std::vector<std::uint32_t>& place, bool& reordered);
  bool put_behind(std::uint32_t k, Moment deadline);

  const Times times_;
  const std::span<const Stage> stages_;
  const std::span<const StageId> of_state_;
  std::vector<Block>& blocks_;
  Budget& budget_;
  std::size_t held_;
  std::vector<StageId> line_;                 // all seen stages, in an order that the blocks allow
  std::vector<std::uint32_t> block_in_line_;  // for each stage of line_: the index of its block in blocks_
  std::vector<Moment> latest_;                // for each stage of line_: its deadline
};

void FailedCasPlaces::place() {
  line_.reserve(stages_.size());
  latest_.reserve(stages_.size());
  std::vector<std::uint32_t> place;
  for (int round = 0; round < 50; ++round) {
    spend();
    line_up();
    place.assign(stages_.size(), nobody);
    for (std::uint32_t k = 0; k < line_.size(); ++k) place[line_[k]] = k;
    bool reordered = false;
    while (set_deadlines(place, reordered)) spend();
    if (!reordered) return check_deadlines();
    spend();
    // A contradiction proves something about the orders that were tried, but not about the history.
    if (find_contradiction(blocks_)) break;
  }
  throw NotApplicable{.reason = needs_search};
}

// Sorting by min(f, s) obeys f(A) < s(B). For if B came first, min(f(B), s(B)) <= f(A) < s(B), so f(B) <= f(A) and f(B)
// <= s(A). All moments differ, so B precedes A as well, and the two would contradict each other.
void FailedCasPlaces::line_up() {
  std::sort(blocks_.begin(), blocks_.end(), [](const Block& a, const Block& b) {
    return std::min(a.first_return, a.last_call) < std::min(b.first_return, b.last_call);
  });
  line_.clear();
  block_in_line_.clear();
  latest_.clear();
  for (std::uint32_t i = 0; i < blocks_.size(); ++i) {
    for (StageId at = blocks_[i].first; at != no_stage; at = stages_[at].next) {
      line_.push_back(at);
      block_in_line_.push_back(i);
    }
  }
  for (const StageId stage : line_) latest_.push_back(stages_[stage].first_return);
}

void FailedCasPlaces::check_deadlines() const {
  Moment earliest = before_all;
  for (std::uint32_t k = 0; k < line_.size(); ++k) {
    const Stage& stage = stages_[line_[k]];
    if (stage.writer != nobody) earliest = std::max(earliest, called(stage.writer));
    if (earliest > latest_[k]) throw NotApplicable{.reason = needs_search};
    earliest = std::max(earliest, stage.last_call);
  }
}

// True: some deadline became earlier.
bool FailedCasPlaces::set_deadlines(const std::vector<std::uint32_t>& place, bool& reordered) {
  for (std::size_t k = line_.size(); k-- > 1;) latest_[k - 1] = std::min(latest_[k - 1], latest_[k]);
  bool changed = false;
  for (std::uint32_t i = 0; i < times_.operations.size(); ++i) {
    const StateId forbidden = times_.operations[i].forbids;
    if (forbidden == no_state || times_.optional(i)) continue;
    const StageId stage = of_state_[forbidden];
    if (stage == several) throw NotApplicable{.reason = "a failed cas, and its value was written more than once"};
    if (stage == no_stage || place[stage] == nobody) continue;
    const std::uint32_t k = place[stage];
    if (latest_[k] > called(i)) continue;
    if (k + 1 == line_.size() || called(stages_[line_[k + 1]].writer) > returned(i)) {
      if (!put_behind(k, returned(i))) throw NotApplicable{.reason = needs_search};
      reordered = true;
    } else if (latest_[k + 1] > returned(i)) {
      latest_[k + 1] = returned(i);
      changed = true;
    }
  }
  return changed && !reordered;
}

// The next stage was called too late to replace line_[k] by `deadline`. So a block in front of it must move behind it:
// the nearest one that need not stand there. (If several could move, this is a guess.)
bool FailedCasPlaces::put_behind(std::uint32_t k, Moment deadline) {
  const std::uint32_t own = block_in_line_[k];
  for (std::uint32_t other = own; other-- > 0 && own - other <= 64;) {
    Block& block = blocks_[other];
    const std::uint32_t writer = stages_[block.first].writer;
    if (block.first_return < blocks_[own].last_call || writer == nobody || called(writer) > deadline) continue;
    block.last_call = std::max(block.last_call, blocks_[own].first_return + 1);
    return true;
  }
  return false;
}

}  // namespace

ZonesResult place_failed_cas(const StagedHistory& history, std::vector<Block>& blocks, Budget& budget,
                             std::size_t held) {
  return FailedCasPlaces(history, blocks, budget, held).run();
}

}  // namespace ordeal::checker::zones
