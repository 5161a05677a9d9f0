// The rules that keep the frontier small, and why each loses no linearization. `o` is the required operation whose
// return comes next. The steps that are taken for one return are a block.
//
// Rules 1 to 7 are stated and justified in depth_first.cc. Its total operations are the writes here, and:
//  3. (Hiding) W1 open, W2 open, read -> 2 returns: {state 2, W2 done, W1 hideable}, and none with W1 done.
//  4. (Justified steps) What follows is an observer that sees the state, or a cas that needs it (the duty `must_look`).
//  6. (Dead states) This is the only rule that sees a failure before it happens; `look_ahead` turns it on.
// The frontier has four more:
//  8. Covering. X covers Y if both have the same state, X has no more duties, and X can do next all that Y can: the
//     same cas are done; X has done every observer that Y has done, and no write that Y has not; the writes that only Y
//     has done are hideable in X, and so is whatever is hideable in Y; and X has used no optional operation more often.
//     Then any path from Y to the end is also one from X, which hides the writes that it lacks when they return. (Not
//     every covered configuration is found: if many differ, only some are compared.)
//  9. Merging (`merge`; the widening of abstract interpretation). Several configurations with the same state and the
//     same cas done may be replaced by one that covers them all. It has done every observer that any of them has done,
//     and only the writes that all have done; the other writes are hideable; and it takes the lowest count of each
//     optional operation. It can do whatever any of them can, and perhaps more. So no linearization is lost, but one
//     that is found may be false.
//       {1, W1 done, used 0 2} and {1, used 1 0} become {1, W1 hideable, used 0 0}
// 10. Going back (`go_back`). What one configuration cannot do, none that it covers can. So a configuration need not be
//     added after a return if one that covers it was ever there, whether that one was tried or still waits.
// 11. Beginning in the middle (`begin_behind`). Whatever may stand after a return is covered (rule 8) by one of these:
//     any state; any subset of the open cas done; every open observer done; no open write done, but all hideable; no
//     optional operation used. So if a walk that begins with all of these ends up empty, there is no linearization up
//     to that return.

#include "checker/linearizability/frontier/frontier.h"

#include <algorithm>
#include <bit>
#include <utility>

#include "checker/linearizability/frontier/frontier_narrowing.h"
#include "checker/linearizability/frontier/frontier_questions.h"
#include "checker/linearizability/frontier/frontier_way_back.h"

namespace ordeal::checker {
namespace {

using Mask = OpenOperations::Mask;
using End = FrontierResult::End;

constexpr std::uint32_t must_look = 1;  // the next step must look at the present state
// A step was taken since the last return, so o may not be hidden but must be linearized.
constexpr std::uint32_t in_block = 2;
constexpr std::size_t most_in_block = 4096;  // only with go_back
constexpr int most_open_cas = 5;             // for a walk that begins in the middle

template <std::size_t Words>
class Walk {
 public:
  using Configuration = FrontierConfiguration<Words>;

  Walk(Outline& outline, FrontierMemory::Shelves<Words>& shelves, Budget& budget, const FrontierOptions& options)
      : outline_(outline),
        now_(shelves.now),
        then_(shelves.then),
        block_(shelves.block),
        budget_(budget),
        options_(options),
        open_(outline),
        ask_(open_) {}

  FrontierResult run();

 private:
  bool call(const Outline::Step& step);
  bool pass_return();
  bool skip_return();
  void begin_with_anything();
  bool go_back();

  bool pass();
  bool expand_block();
  bool narrow();
  bool may_go_on();
  bool passes(const Configuration& c) const {  // without a choice
    return (c.linearized & o_bit_) != 0 ||
           ((c.hideable & o_bit_) != 0 && !ask_.may_be_looked_at(open_.in(o_).makes, c, position_));
  }
  void arrive(Configuration c);
  void enter_block(const Configuration& c);
  void expand(const Configuration& c);
  void take(const Configuration& c, std::uint32_t slot);
  void take_optional(const Configuration& c, std::uint32_t number);  // only if Words > 0
  void finish(Configuration& child, StateId before, bool needs_follower);
  void observe(Configuration& c) const;
  bool dead(StateId state, const Configuration& c) {
    const bool dead = options_.look_ahead && ask_.is_lost(state, c);
    result_.foresaw = result_.foresaw || dead;
    return dead;
  }
  bool is_far_enough() const { return options_.end_behind > 0 && returns_ >= options_.end_behind; }
  bool end(End end) {
    result_.end = end;
    return false;
  }
  std::size_t bytes() const {
    return outline_.bytes() + now_.bytes() + 3 * (then_.bytes() + block_.bytes()) + way_back_.bytes();
  }

  Outline& outline_;
  Shelf<Words>&now_, &then_, &block_;  // after the last return, after the next one, and between the two
  Budget& budget_;
  const FrontierOptions options_;
  FrontierResult result_;
  OpenOperations open_;
  FrontierQuestions<Words> ask_;
  FrontierWayBack<Words> way_back_;

  std::uint32_t position_ = 0;  // position of the present return
  std::uint32_t o_ = 0;         // slot of the operation that returns
  Mask o_bit_ = 0;
  std::size_t next_step_ = 0;
  std::uint32_t returns_ = 0;  // how many were passed
  bool begun_ = options_.begin_behind == 0;
  std::uint64_t steps_ = 0, steps_at_most_returns_ = 0;
};

// Applies rules 2 and 3 to the present state.
template <std::size_t Words>
void Walk<Words>::observe(Configuration& c) const {
  const Outline::Row& r = open_.row(c.state);
  c.linearized |= r.observers | (open_.forbidders() & ~r.forbidders);
  c.hideable |= r.writers & ~c.linearized;
}

// o is linearized: moves on to the next return, with o's slot free again.
template <std::size_t Words>
void Walk<Words>::arrive(Configuration c) {
  c.linearized &= ~o_bit_;
  c.hideable &= ~o_bit_;
  c.duties = 0;
  if (options_.go_back && way_back_.was_there(c, returns_, open_)) return;
  if (then_.add(c, open_)) ++result_.configurations;
}

// o is not linearized, so steps must be taken.
template <std::size_t Words>
void Walk<Words>::enter_block(const Configuration& c) {
  if (block_.size >= (options_.go_back ? most_in_block : (options_.merge ? 64 : 16) * options_.width)) {
    result_.dropped = true;
  } else if (block_.add(c, open_)) {
    ++result_.configurations;
  }
}

// Follows every step: applies rules 2, 3, 4 and 6.
template <std::size_t Words>
void Walk<Words>::finish(Configuration& child, StateId before, bool needs_follower) {
  const Mask had = child.linearized;
  observe(child);
  if (child.state != before && dead(before, child)) return;
  if (needs_follower && child.linearized == had) {
    const bool cas_follows = (open_.row(child.state).cas & ~child.linearized) != 0;
    if (!cas_follows && !ask_.optional_needer_called(child.state, child)) return;
    child.duties |= must_look;
  }
  if ((child.linearized & o_bit_) != 0) {
    arrive(child);
  } else {
    enter_block(child);
  }
}

template <std::size_t Words>
void Walk<Words>::take(const Configuration& c, std::uint32_t slot) {
  const Outline::Step& step = open_.in(slot);
  const bool overwrites = step.kind == Outline::Kind::write;
  const bool needs_follower = overwrites && slot != o_;
  if (needs_follower && !ask_.worth_making(step.makes, c)) return;
  Configuration child = c;
  child.state = step.makes;
  child.duties = in_block;
  child.linearized |= Mask{1} << slot;
  if (overwrites) child.hideable |= open_.writes() & ~child.linearized;
  child.hideable &= ~child.linearized;
  finish(child, c.state, needs_follower);
}

template <std::size_t Words>
void Walk<Words>::take_optional(const Configuration& c, std::uint32_t number) {
  const Outline::Class& k = outline_.classes[number];
  if (!ask_.has_left(k, c) || !ask_.worth_making(k.makes, c)) return;
  Configuration child = c;
  child.state = k.makes;
  child.duties = in_block;
  child.used[k.word] += std::uint64_t{1} << k.shift;
  if (k.needs == no_state) child.hideable |= open_.writes() & ~child.linearized;
  finish(child, c.state, true);
}

template <std::size_t Words>
void Walk<Words>::expand(const Configuration& c) {
  if (c.duties == 0 && (c.hideable & o_bit_) != 0) {
    Configuration child = c;
    child.linearized |= o_bit_;
    const StateId made = open_.in(o_).makes;
    if (made == c.state || !dead(made, child)) arrive(child);
  }
  const Outline::Row& r = open_.row(c.state);
  const bool free = (c.duties & must_look) == 0;
  for (Mask left = ((free ? open_.writes() : 0) | r.cas) & ~c.linearized; left != 0; left &= left - 1) {
    take(c, static_cast<std::uint32_t>(std::countr_zero(left)));
  }
  if constexpr (Words > 0) {
    for (std::uint32_t i = r.first_needer; i != Outline::none; i = outline_.classes[i].next_needer) {
      take_optional(c, i);
    }
    for (std::uint32_t i = 0; i < outline_.classes.size() && free; ++i) {
      if (outline_.classes[i].needs == no_state) take_optional(c, i);
    }
  }
}

template <std::size_t Words>
bool Walk<Words>::may_go_on() {
  result_.exceeded = budget_.spend(result_.bytes);
  if (result_.exceeded != Budget::Exceeded::nothing) return end(End::exceeded);
  ++steps_;
  if ((options_.steps_a_return > 0 && steps_ > options_.steps_at_first + options_.steps_a_return * result_.returns) ||
      (options_.steps_in_vain > 0 && steps_ > steps_at_most_returns_ + options_.steps_in_vain)) {
    return end(End::too_wide);
  }
  return true;
}

template <std::size_t Words>
bool Walk<Words>::expand_block() {
  std::size_t merge_beyond = options_.width;
  for (std::size_t i = 0; i < block_.size; ++i) {
    if (i % 64 == 0) result_.bytes = bytes();
    if (!may_go_on()) return false;
    const Configuration c = block_.items[i];
    expand(c);
    if (options_.merge && block_.size - i - 1 > merge_beyond) {
      result_.merged = true;
      merge(block_, i + 1, options_.width, open_);
      // If merging removed little, waits until as many again have come: otherwise every step would sort all of them.
      merge_beyond = std::max(options_.width, 2 * (block_.size - i - 1));
    }
  }
  return true;
}

// Merges or drops configurations after a return if there are too many.
template <std::size_t Words>
bool Walk<Words>::narrow() {
  if (then_.size > options_.width) {
    if (options_.merge) {
      result_.merged = true;
      merge(then_, 0, options_.width, open_);
    } else if (options_.go_back) {
      way_back_.lay_aside(then_, options_.width, open_);
    } else {
      result_.dropped = true;
      keep_the_best(then_, options_.width, open_);
    }
  }
  return !result_.dropped || options_.may_drop || end(End::too_wide);
}

// Passes the return of the operation in slot o_. False: the walk ended, and result_ says how.
template <std::size_t Words>
bool Walk<Words>::pass() {
  if (now_.size == 1) {  // most often there is one, and it need not move
    Configuration& c = now_.items[0];
    observe(c);
    if (passes(c)) {
      c.linearized &= ~o_bit_;
      c.hideable &= ~o_bit_;
      return true;
    }
  }
  then_.clear();
  block_.clear();
  for (std::size_t i = 0; i < now_.size; ++i) {
    Configuration& c = now_.items[i];
    observe(c);
    if (passes(c)) {
      arrive(c);
    } else {
      enter_block(c);
    }
  }
  if (!expand_block() || !narrow()) return false;
  std::swap(now_, then_);
  return true;
}

// Returns to the last configuration that still waits. False: there is none.
template <std::size_t Words>
bool Walk<Words>::go_back() {
  if (way_back_.nobody_waits()) return false;
  const auto resumed = way_back_.go_back(open_);
  next_step_ -= resumed.calls;
  returns_ -= static_cast<std::uint32_t>(resumed.returns);
  now_.clear();
  now_.append(resumed.configuration);
  return true;
}

// Rule 11.
template <std::size_t Words>
void Walk<Words>::begin_with_anything() {
  begun_ = true;
  result_.returns = returns_;
  Mask done = 0;
  do {
    for (StateId state = 0; state < outline_.rows.size(); ++state) {
      now_.append({.linearized = open_.observers() | done, .hideable = open_.writes(), .state = state});
    }
    done = (done - open_.cas()) & open_.cas();  // the next subset: the borrow passes over the other bits
  } while (done != 0);
}

// False: the walk ended before it began.
template <std::size_t Words>
bool Walk<Words>::skip_return() {
  open_.pass_return();
  ++returns_;
  if (outline_.rows.size() > options_.width || is_far_enough()) return end(End::too_wide);
  if (returns_ >= options_.begin_behind && std::popcount(open_.cas()) <= most_open_cas) begin_with_anything();
  return true;
}

// False: the walk ended.
template <std::size_t Words>
bool Walk<Words>::pass_return() {
  const OpenOperations::Pending returning = open_.next_return();
  position_ = returning.returned;
  if (!begun_) return skip_return();
  result_.reached = std::max(result_.reached, position_);
  o_ = returning.slot;
  o_bit_ = Mask{1} << o_;
  if (!pass()) return false;
  if (options_.go_back) way_back_.note_return(open_.in(o_), o_);
  open_.pass_return();
  if (++returns_ > result_.returns) {
    result_.returns = returns_;
    steps_at_most_returns_ = steps_;
  }
  if (now_.size == 0 && !go_back()) return end(End::empty);
  return !is_far_enough() || end(End::too_wide);
}

// False: more operations are open than there are slots.
template <std::size_t Words>
bool Walk<Words>::call(const Outline::Step& step) {
  if (open_.full() && step.kind != Outline::Kind::optional) return end(End::too_many_open);
  const std::uint32_t slot = open_.call(step);
  if (options_.go_back) way_back_.note_call(step, slot);
  return true;
}

template <std::size_t Words>
FrontierResult Walk<Words>::run() {
  outline_.rewind();
  now_.clear();
  if (begun_) now_.append({.state = outline_.initial});
  result_.merged = !begun_;
  result_.configurations = 1;
  while (next_step_ < outline_.steps.size() || !open_.none()) {
    const bool calls = next_step_ < outline_.steps.size() &&
                       (open_.none() || outline_.steps[next_step_].called < open_.next_return().returned);
    if (!(calls ? call(outline_.steps[next_step_++]) : pass_return())) return result_;
  }
  result_.end = End::reached_the_end;
  result_.reached = PreparedOperation::forever;
  return result_;
}

}  // namespace

FrontierResult walk_frontier(Outline& outline, FrontierMemory& memory, Budget& budget, const FrontierOptions& options) {
  if (outline.words == 0) return Walk<0>(outline, memory.no_words, budget, options).run();
  if (outline.words == 1) return Walk<1>(outline, memory.one_word, budget, options).run();
  if (outline.words <= 4) return Walk<4>(outline, memory.four_words, budget, options).run();
  return Walk<16>(outline, memory.sixteen_words, budget, options).run();
}

}  // namespace ordeal::checker
