#include "checker/sessions/fault_words.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::checker {
namespace {

class FaultWords {
 public:
  FaultWords(const OrderFault& fault, const RegisterOperations& operations, const Vocabulary& vocabulary)
      : fault_(fault), operations_(operations), vocabulary_(vocabulary) {}

  std::string sentence() const {
    switch (fault_.kind) {
      case OrderFault::Kind::unwritten:
        return fmt::format("Process {} {}, but {}.", process(fault_.one), did(fault_.one), why_unwritten());
      case OrderFault::Kind::replaced_twice:
        return fmt::format("Process {} {}, and process {} {}, but only one cas can replace a given value.",
                           process(fault_.one), did(fault_.one), process(fault_.other), did(fault_.other));
      case OrderFault::Kind::from_the_begin:
        return fmt::format("{} But {} {}.", said(fault_.steps.front()), value(fault_.steps.front().later),
                           was_written(fault_.steps.front().later)
                               ? "directly follows the initial value through cas operations"
                               : "is the initial value");
      case OrderFault::Kind::circle:
        break;
    }
    std::string text;
    for (std::size_t i = 0; i < fault_.steps.size(); ++i) {
      const ValueStep& step = fault_.steps[i];
      const ValueStep& next = fault_.steps[(i + 1) % fault_.steps.size()];
      text += said(step) + " ";
      if (step.later == next.earlier) continue;
      text += fmt::format("No other write can come between {} and {}, because cas operations link them. ",
                          value(step.later), value(next.earlier));
    }
    text.pop_back();
    return text;
  }

 private:
  std::string why_unwritten() const {
    const RegisterOperation& reader = operations_[fault_.one];
    for (const RegisterOperation& write : operations_) {
      if (!write.failed || write.left != reader.found || write.place.call > reader.place.completion) continue;
      return fmt::format("process {}'s write of {} (events {} to {}) failed, and a failed write must have no effect",
                         write.process, value(write.left), write.place.call, write.place.completion);
    }
    return "no client had written the observed value by then";
  }

  std::string value(Atom atom) const { return in_words(vocabulary_.value(atom)); }
  bool was_written(Atom atom) const {
    return std::ranges::find(operations_, atom, &RegisterOperation::left) != operations_.end();
  }
  Process process(std::uint32_t operation) const { return operations_[operation].process; }

  // "read 7 (events 2 to 3)"
  std::string did(std::uint32_t operation) const {
    const RegisterOperation& done = operations_[operation];
    const std::string what = done.left.is_absent() ? fmt::format("read {}", value(done.found))
                             : done.found.is_absent()
                                 ? fmt::format("wrote {}", value(done.left))
                                 : fmt::format("replaced {} with {}", value(done.found), value(done.left));
    if (done.place.completion == OperationPlace::nowhere)
      return fmt::format("{} (invoked at event {})", what, done.place.call);
    return fmt::format("{} (events {} to {})", what, done.place.call, done.place.completion);
  }

  std::string said(const ValueStep& step) const {
    const std::string claim = fmt::format("{} must precede {}, because process {} {}", value(step.earlier),
                                          value(step.later), process(step.first), did(step.first));
    if (step.first == step.second) return claim + ".";
    if (step.why != Demand::real_time) return fmt::format("{} and then {}.", claim, did(step.second));
    return fmt::format("{} before process {} {}.", claim, process(step.second), did(step.second));
  }

  const OrderFault& fault_;
  const RegisterOperations& operations_;
  const Vocabulary& vocabulary_;
};

}  // namespace

std::string in_words(const OrderFault& fault, const RegisterOperations& operations, const Vocabulary& vocabulary) {
  return FaultWords(fault, operations, vocabulary).sentence();
}

std::vector<OperationPlace> places_of(const OrderFault& fault, const RegisterOperations& operations) {
  std::vector<std::uint32_t> numbers;
  if (fault.kind == OrderFault::Kind::unwritten || fault.kind == OrderFault::Kind::replaced_twice) {
    numbers.push_back(fault.one);
  }
  if (fault.kind == OrderFault::Kind::replaced_twice) numbers.push_back(fault.other);
  for (const ValueStep& step : fault.steps) numbers.insert(numbers.end(), {step.first, step.second});
  std::ranges::sort(numbers);
  numbers.erase(std::unique(numbers.begin(), numbers.end()), numbers.end());
  std::vector<OperationPlace> places;
  for (const std::uint32_t number : numbers) places.push_back(operations[number].place);
  return places;
}

}  // namespace ordeal::checker
