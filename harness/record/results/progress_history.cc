#include "harness/record/results/progress_history.h"

#include <algorithm>
#include <bit>

#include "checker/status/status_check.h"

namespace ordeal::harness {

void ProgressHistory::observe(const checker::Event& event) {
  constexpr std::size_t max_spans = 1024;
  if (event.f != checker::status_observation) return;
  auto index = event.value.integer_at("applied");
  if (!index) index = event.value.integer_at("commit");
  if (!index) return;
  std::vector<IndexSpan>& spans = nodes_[event.value.text_at("node")];
  if (!spans.empty() && spans.back().index == *index) {
    spans.back().last = event.time;
    return;
  }
  spans.push_back({.index = *index, .first = event.time, .last = event.time});
  if (spans.size() <= max_spans) return;
  // The step is a power of two, so its intervals nest, and repeated thinning keeps the older part evenly covered.
  const auto middle = spans.begin() + max_spans / 2;
  const std::chrono::nanoseconds step(
      std::bit_ceil(static_cast<std::uint64_t>(middle->first.count()) / (max_spans / 4) + 1));
  const auto share_a_step = [&](const IndexSpan& a, const IndexSpan& b) { return a.first / step == b.first / step; };
  spans.erase(std::unique(spans.begin(), middle, share_a_step), middle);
}

const IndexSpan* ProgressHistory::at(const std::string& node, std::chrono::nanoseconds time) const {
  const auto found = nodes_.find(node);
  if (found == nodes_.end()) return nullptr;
  const auto later = std::ranges::upper_bound(found->second, time, {}, &IndexSpan::first);
  return later == found->second.begin() ? nullptr : &*std::prev(later);
}

}  // namespace ordeal::harness
