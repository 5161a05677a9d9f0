#include "nemesis/plan/fault_bags.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <utility>

#include "nemesis/plan/targets.h"

namespace ordeal::nemesis {
namespace {

using std::chrono::nanoseconds;

// Draws an amount within the range, in the way that the setting demands.
nanoseconds amount_in(const About& about, const DurationRange& range, Draw& draw) {
  const nanoseconds most = std::max(range.least, range.most);
  return about.by_doublings ? draw.spread(range.least, most) : draw.between(range.least, most);
}
int amount_in(const About&, const Range<int>& range, Draw& draw) {
  return draw.between(range.least, range.most);
}

template <typename Spec>
struct Amounts : PassOver {
  const Spec& spec;
  typename Spec::Fault& fault;
  Draw& draw;

  void drawn(const About& about, auto range, auto amount) {
    std::invoke(amount, fault) = amount_in(about, std::invoke(range, spec), draw);
  }
};

// nullptr: the fault is not repeated.
const Repeat* repeat_of(const FaultSpec& spec) {
  return std::visit(
      [](const auto& what) -> const Repeat* {
        if constexpr (requires { what.repeat; }) {
          return &what.repeat;
        } else {
          return nullptr;
        }
      },
      spec.what);
}

void add_repeatedly(const ScheduledFault& whole, const Repeat& repeat, Draw& draw, Schedule& schedule) {
  const nanoseconds end = whole.at + whole.lasting;
  nanoseconds at = whole.at;
  for (int left = repeat.times; left > 0 && at < end; --left) {
    ScheduledFault one = whole;
    one.at = at;
    one.lasting = std::min(draw.between(repeat.down.least, repeat.down.most), end - at);
    schedule.push_back(one);
    at += one.lasting + draw.between(repeat.up.least, repeat.up.most);
  }
}

}  // namespace

void draw_amounts(const FaultSpec& entry, Fault& fault, Draw& draw) {
  const auto draw_for = [&]<typename Spec>(const Spec& spec) {
    auto& one = std::get<typename Spec::Fault>(fault);
    if constexpr (requires { spec.draw_amounts(one, draw); }) {
      spec.draw_amounts(one, draw);
    } else {
      Amounts<Spec> amounts{{}, spec, one, draw};
      Spec::describe(amounts);
    }
  };
  std::visit(draw_for, entry.what);
}

std::size_t Bag::next(Draw& draw) {
  if (left_.empty()) refill(draw);
  last_ = left_.back();
  left_.pop_back();
  return last_;
}

void Bag::refill(Draw& draw) {
  for (std::size_t i = 0; i < size_; ++i) left_.push_back(i);
  draw.shuffle(left_);
  if (size_ > 1 && left_.back() == last_) std::swap(left_.back(), left_.front());
}

FaultBags::FaultBags(const std::vector<FaultSpec>& specs) : specs_(specs), bag_(specs.size()) {
  for (const FaultSpec& spec : specs) {
    choices_.push_back(choices_of(spec));
    bags_.emplace_back(choices_.back().size());
    at_leader_.emplace_back();
    std::ranges::copy_if(choices_.back(), std::back_inserter(at_leader_.back()), takes_the_leader);
  }
}

FaultBags::Drawn FaultBags::next(Draw& draw, bool at_leader) {
  const std::size_t entry = bag_.next(draw);
  const bool takes_leader = at_leader && !at_leader_[entry].empty();
  Drawn drawn{&specs_[entry], takes_leader ? draw.one_of(at_leader_[entry]) : choices_[entry][bags_[entry].next(draw)]};
  draw_amounts(*drawn.entry, drawn.fault, draw);
  return drawn;
}

std::optional<ScheduledFault> place(const FaultBags::Drawn& drawn, const DurationRange& usual_lasting, nanoseconds at,
                                    bool is_first, nanoseconds duration, Draw& draw) {
  const DurationRange range = drawn.entry->lasting.value_or(usual_lasting);
  const nanoseconds least = std::min(range.least, duration);
  const nanoseconds lasting = draw.between(least, std::max(least, range.most));
  std::optional<Trigger> when = drawn.entry->when;
  if (when) when->within = std::min(when->within, duration - least);
  const nanoseconds waiting = when ? when->within : nanoseconds(0);
  if (is_first) at = std::min(at, duration - least - waiting);
  if (at + waiting + least > duration) return std::nullopt;
  return ScheduledFault{0, at, std::min(lasting, duration - at - waiting), drawn.fault, draw.next_seed(), when};
}

nanoseconds latest_end(const ScheduledFault& fault) {
  return fault.at + (fault.when ? fault.when->within : nanoseconds(0)) + fault.lasting;
}

void add_fault(const ScheduledFault& fault, const FaultSpec& entry, Draw& draw, Schedule& schedule) {
  const Repeat* repeat = repeat_of(entry);
  if (repeat != nullptr && repeat->times > 1) {
    add_repeatedly(fault, *repeat, draw, schedule);
  } else {
    schedule.push_back(fault);
  }
}

}  // namespace ordeal::nemesis
