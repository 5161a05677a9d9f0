#include "checker/linearizability/revisions/gap_fillers.h"

#include <algorithm>
#include <functional>
#include <queue>

namespace ordeal::checker {
namespace {

class Fillers {
 public:
  Fillers(const RevisionFacts& facts, std::vector<BlockedRange> blocked, std::vector<std::uint32_t>& makers)
      : facts_(facts), blocked_(std::move(blocked)), makers_(makers), keys_(facts.keys), taken_(facts.open.size()) {
    std::sort(blocked_.begin(), blocked_.end(), [](const BlockedRange& a, const BlockedRange& b) {
      return a.key != b.key ? a.key < b.key : a.from < b.from;
    });
    for (std::size_t i = blocked_.size(); i-- > 0;) keys_[blocked_[i].key].next_blocked = i;
    for (const std::uint32_t maker : makers_) {
      if (maker < taken_.size()) taken_[maker] = true;
    }
  }

  void run() {
    for (Revision gap = 1; gap <= facts_.last(); ++gap) {
      if (!facts_.is_gap(gap) || makers_[gap] != RevisionFacts::nobody) continue;
      add_called_by(gap);
      for (; !sleeping_.empty() && sleeping_.top().first <= gap; sleeping_.pop()) line_up(sleeping_.top().second, gap);
      fill(gap);
    }
  }

 private:
  struct Key {
    std::vector<std::uint32_t> puts = {};  // open puts that were called early enough
    // Its next blocked range; the earlier ones have passed.
    std::size_t next_blocked = std::numeric_limits<std::size_t>::max();
    bool waits = false;  // it is in one of the two queues
  };
  using Queue =
      std::priority_queue<std::pair<Revision, KeyId>, std::vector<std::pair<Revision, KeyId>>, std::greater<>>;

  void add_called_by(Revision gap) {
    for (; next_ < facts_.open.size() && facts_.in_time(facts_.open[next_].called, gap); ++next_) {
      const StoreChange& change = facts_.open[next_];
      if (taken_[next_] || change.f != verb::put || change.claim != StoreChange::any) continue;
      Key& key = keys_[change.key];
      key.puts.push_back(next_);
      if (!key.waits) line_up(change.key, gap);
    }
  }

  // Puts the key into the queue of free ones, by the last gap that suits it from now on, or lets it sleep until its
  // blocked range ends.
  void line_up(KeyId number, Revision gap) {
    Key& key = keys_[number];
    key.waits = true;
    const auto is_of_key = [&] {
      return key.next_blocked < blocked_.size() && blocked_[key.next_blocked].key == number;
    };
    while (is_of_key() && blocked_[key.next_blocked].to < gap) ++key.next_blocked;
    if (!is_of_key()) {
      ready_.emplace(facts_.last(), number);
    } else if (const BlockedRange& next = blocked_[key.next_blocked]; next.from >= gap) {
      ready_.emplace(next.from, number);
    } else {
      sleeping_.emplace(next.to + 1, number);
    }
  }

  void fill(Revision gap) {
    while (!ready_.empty()) {
      const auto [last, number] = ready_.top();
      ready_.pop();
      Key& key = keys_[number];
      if (last < gap) {
        line_up(number, gap);
        continue;
      }
      makers_[gap] = key.puts.back();
      key.puts.pop_back();
      key.waits = !key.puts.empty();
      if (key.waits) ready_.emplace(last, number);
      return;
    }
  }

  const RevisionFacts& facts_;
  std::vector<BlockedRange> blocked_;
  std::vector<std::uint32_t>& makers_;
  std::vector<Key> keys_;
  std::vector<bool> taken_;  // for each open change
  std::uint32_t next_ = 0;   // the first open change that was not called early enough yet
  Queue ready_, sleeping_;
};

}  // namespace

void fill_gaps(const RevisionFacts& facts, std::vector<BlockedRange> blocked, std::vector<std::uint32_t>& makers) {
  Fillers(facts, std::move(blocked), makers).run();
}

}  // namespace ordeal::checker
