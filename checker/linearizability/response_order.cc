#include "checker/linearizability/response_order.h"

#include <algorithm>

#include "checker/linearizability/appends/append_order.h"
#include "checker/linearizability/revisions/revision_order.h"

namespace ordeal::checker {

OrderResult judge_by_order(const OrderQuestion& question) {
  if (question.model.order == OrderShownBy::appends) return append_order(question);
  if (question.model.order == OrderShownBy::revisions) return revision_order(question);
  return {.why = "the model has no fast path"};
}

namespace {

// Judges prefixes that end with a return, and remembers what each answer implies for the others.
class Prefixes {
 public:
  Prefixes(const OrderQuestion& question, const std::function<bool()>& stop) : question_(question), stop_(stop) {
    for (const KeyOperation& operation : question.key.operations) {
      const bool returns = operation.kind != KeyOperation::Kind::nothing && operation.returned != KeyOperation::forever;
      if (returns) returns_.push_back(operation.returned);
    }
    std::sort(returns_.begin(), returns_.end());
    bad_ = returns_.size();
  }

  std::optional<std::uint32_t> first_failing() {
    try_contradiction();
    while (good_ < bad_ && !undecided_) ask(good_ + (bad_ - good_) / 2);
    return undecided_ || good_ == returns_.size() ? std::nullopt : std::optional(returns_[good_]);
  }

 private:
  OrderResult judge(std::uint32_t cut, bool explains) const {
    OrderQuestion question = question_;
    question.cut = cut;
    question.explains = explains;
    return judge_by_order(question);
  }

  void ask(std::size_t i) {
    if (i < good_ || i >= bad_ || undecided_) return;
    undecided_ = stop_ && stop_();
    if (undecided_) return;
    const OrderResult::Answer answer = judge(returns_[i] + 1, false).answer;
    undecided_ = answer == OrderResult::Answer::not_applicable;
    if (answer == OrderResult::Answer::linearizable) good_ = i + 1;
    if (answer == OrderResult::Answer::not_linearizable) bad_ = i;
  }

  // A history mostly becomes invalid with the return of one of the operations that contradict each other. So these
  // returns are tried first, and then the return before.
  void try_contradiction() {
    const std::vector<std::uint32_t> calls = judge(PreparedOperation::forever, true).contradiction;
    if (calls.empty()) return;
    std::vector<std::size_t> named;
    for (const KeyOperation& operation : question_.key.operations) {
      const bool is_named = std::find(calls.begin(), calls.end(), operation.called) != calls.end();
      if (!is_named || operation.returned == KeyOperation::forever) continue;
      const auto found = std::lower_bound(returns_.begin(), returns_.end(), operation.returned);
      named.push_back(static_cast<std::size_t>(found - returns_.begin()));
    }
    std::sort(named.begin(), named.end());
    for (const std::size_t i : named) ask(i);
    if (bad_ > 0) ask(bad_ - 1);
  }

  const OrderQuestion& question_;
  const std::function<bool()>& stop_;
  std::vector<std::uint32_t> returns_;
  // The prefixes that end before returns_[good_] are linearizable; the one that ends with returns_[bad_] is not.
  std::size_t good_ = 0, bad_ = 0;
  bool undecided_ = false;
};

}  // namespace

std::optional<std::uint32_t> first_failure_by_order(const OrderQuestion& question, const std::function<bool()>& stop) {
  return Prefixes(question, stop).first_failing();
}

}  // namespace ordeal::checker
