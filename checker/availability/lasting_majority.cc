#include "checker/availability/lasting_majority.h"

#include <algorithm>
#include <set>

namespace ordeal::checker {
namespace {

constexpr std::size_t most_looks = 100'000;  // steps of the search; beyond them only one end of each link is tried

// A node (then both ends are the same) or a link that was struck.
struct Struck {
  Epoch since = 0;
  std::size_t one = 0, other = 0;
};

class MajoritySearch {
 public:
  MajoritySearch(const Wholeness& whole, const std::vector<std::size_t>& voters) : left_(voters.begin(), voters.end()) {
    for (const auto& [node, since] : whole.nodes) add({.since = since, .one = node, .other = node});
    for (const auto& [link, since] : whole.links) add({.since = since, .one = link.first, .other = link.second});
    // Of the same moment nodes come before links: a struck node leaves no choice of what to leave out.
    std::ranges::stable_sort(struck_, [](const Struck& a, const Struck& b) {
      return a.since != b.since ? a.since > b.since : a.one == a.other && b.one != b.other;
    });
  }

  std::optional<LastingMajority> run() {
    if (left_.empty()) return std::nullopt;
    look_from(0, left_.size() - majority_size(left_.size()));
    return best_;
  }

 private:
  void add(const Struck& struck) {
    if (!left_.contains(struck.one) || !left_.contains(struck.other)) return;
    struck_.push_back(struck);
    if (struck.one == struck.other) return;
    ++degree_[struck.one];
    ++degree_[struck.other];
  }

  // All of struck_ before `at` has been dealt with, and `spare` more nodes may be left out.
  void look_from(std::size_t at, std::size_t spare) {
    for (; at < struck_.size(); ++at, ++looks_) {
      if (left_.contains(struck_[at].one) && left_.contains(struck_[at].other)) break;
    }
    ++looks_;
    const Epoch since = at == struck_.size() ? 0 : struck_[at].since;
    if (at == struck_.size() || spare == 0) {
      if (since != not_now && (!best_ || since < best_->since)) best_ = {since, {left_.begin(), left_.end()}};
      return;
    }
    const auto [first, second] = ends_of(struck_[at]);
    leave_out(first, at, spare);
    if (first != second && looks_ < most_looks) leave_out(second, at, spare);
  }

  void leave_out(std::size_t node, std::size_t at, std::size_t spare) {
    left_.erase(node);
    look_from(at + 1, spare - 1);
    left_.insert(node);
  }

  // The end that has more struck links comes first.
  std::pair<std::size_t, std::size_t> ends_of(const Struck& struck) {
    if (degree_[struck.one] >= degree_[struck.other]) return {struck.one, struck.other};
    return {struck.other, struck.one};
  }

  std::set<std::size_t> left_;
  std::vector<Struck> struck_;  // the latest first
  std::map<std::size_t, std::size_t> degree_;
  std::size_t looks_ = 0;
  std::optional<LastingMajority> best_;
};

}  // namespace

std::optional<LastingMajority> lasting_majority(const Wholeness& whole, const std::vector<std::size_t>& voters) {
  return MajoritySearch(whole, voters).run();
}

}  // namespace ordeal::checker
