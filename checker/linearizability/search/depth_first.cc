// The rules that keep the search small, and why each loses no linearization. `o` is the required operation whose return
// comes next. A total operation is accepted in every state (write, put, append); a dependent one looks at the state
// (read, cas, append). The steps that are taken for one return are a block.
//
//  1. Just in time (Lowe 2017). Steps are only taken when o returns without being linearized, and they end with o. A
//     step after o can as well wait for a later return: an operation that is open now and is not o will still be open
//     then.
//  2. Eager observers. An open operation that never changes the state is linearized as soon as the state suits it.
//  3. Hiding. When an operation overwrites the state, every other open total operation could have happened just before
//     it, unseen. So could an open write, in a state that it would only write again. Such an operation is `hideable`:
//     when it returns it may count as done. So the subsets of overwritten writes need not be tried one by one.
//  4. Justified steps. A total operation other than o, or an optional one, is only taken if a dependent one follows
//     directly. If none did, an overwriting one would follow in the same block, since the block ends with o. That hides
//     the total operation (rule 3), and an optional one can be left out: nobody saw it, and whatever it hid the
//     overwriting one hides as well.
//  5. A hideable o is only linearized if somebody may still look at its state. Otherwise hiding it is as good: it would
//     be followed directly by an overwriting operation, and whatever o would hide before that can be taken itself.
//  6. Dead states. A state is not left for good while a required operation still needs it.
//  7. Equal optional operations are taken in the order of their calls, so only their number matters.
//  8. A configuration that has used no more and can hide no less than another one covers it (memo.h).

#include "checker/linearizability/search/depth_first.h"

#include <algorithm>
#include <limits>
#include <optional>
#include <utility>

#include "checker/linearizability/search/configuration.h"
#include "checker/linearizability/search/memo.h"
#include "checker/linearizability/search/placement.h"
#include "checker/linearizability/search/prospects.h"
#include "checker/linearizability/search/timeline.h"

namespace ordeal::checker {
namespace {

class Search {
 public:
  Search(const Problem& problem, Budget& budget, const SearchOptions& options)
      : problem_(problem),
        budget_(budget),
        options_(options),
        timeline_(lay_out(problem, {.merge_states = !options.exact_states, .memory_limit = largest_layout(budget)})),
        slot_words_((timeline_.slot_count + 63) / 64),
        stride_(1 + 2 * slot_words_ + (timeline_.optional.size() + 63) / 64),
        memo_(1 + slot_words_, stride_ - 1 - slot_words_),
        current_(stride_),
        scratch_(stride_),
        needed_in_(timeline_.facts.size()) {}

  SearchResult run();

 private:
  // A step that can be taken in a configuration.
  struct Choice {
    enum class Kind : std::uint8_t { hide_returning, take, take_optional };
    Kind kind;
    std::uint32_t which = 0;  // an open operation, or the bit of an optional one
  };
  struct Step {
    std::uint32_t before;  // the index of the previous step, counted from 1; 0: none
    Choice choice;
  };
  struct Child {
    std::uint32_t rank;  // children with the best rank are expanded first
    std::uint32_t step;  // the step that led here, if steps are kept
    std::size_t begin;   // an index into children_words_
  };

  // The positions in `open` have 32 bits, and a vector may allocate twice what it needs.
  static std::size_t largest_layout(const Budget& budget) {
    return std::min(budget.memory_limit() / 2, std::size_t{std::numeric_limits<std::uint32_t>::max()});
  }

  Configuration view(std::span<Word> words) const { return {words, slot_words_}; }
  const Timeline::Return& next(const Configuration& at) const { return timeline_.returns[at.next_return()]; }
  std::span<const std::uint32_t> open(const Timeline::Return& at) const { return timeline_.open_at(at); }

  bool accepts(StateId state, const PreparedOperation& operation) const;
  StateId result(StateId state, const PreparedOperation& operation);
  void make_hideable(Configuration at, std::uint32_t slot) {
    at.make_hideable(slot);
    if (placement_ != nullptr) placement_->may_hide(slot);
  }
  void hide(Configuration at, std::uint32_t operation) {
    const std::uint32_t slot = timeline_.slots[operation];
    at.linearize(slot);
    if (placement_ != nullptr) placement_->hide(slot, operation);
  }
  bool observe(Configuration at);
  void note_lookers(const Configuration& at);
  bool worth_taking(StateId made) const;

  // These build a configuration in scratch_: the first one, or the one after a choice. They return its rank; nullopt:
  // it leads nowhere.
  void start();
  std::optional<std::uint32_t> follow(Choice choice, const Configuration& at);
  std::optional<std::uint32_t> hide_returning(const Configuration& at);
  std::optional<std::uint32_t> take(Choice choice, const Configuration& at);

  void arrive(Configuration at);
  void expand();
  void add_child(std::uint32_t rank, Choice choice);
  void push_children();
  void pop();
  void record_end(const Configuration& at);
  std::vector<std::uint32_t> order_of_way();
  std::size_t bytes() const;

  const Problem problem_;
  Budget& budget_;
  SearchOptions options_;
  const Timeline timeline_;
  const Prospects prospects_{timeline_};
  std::size_t slot_words_;
  std::size_t stride_;
  Memo memo_;
  std::vector<Word> stack_;
  std::vector<Word> current_;
  std::vector<Word> scratch_;
  std::vector<Word> children_words_;
  std::vector<Child> children_;
  std::vector<Step> steps_;  // these three are used only with options_.order
  std::vector<std::uint32_t> stack_steps_;
  std::uint32_t step_ = 0;          // the step that led to current_
  Placement* placement_ = nullptr;  // only while a path is replayed
  // Number of the present expansion; and by state, the last expansion in which an open operation needed it.
  std::uint64_t expansion_ = 0;
  std::vector<std::uint64_t> needed_in_;
  bool someone_forbids_ = false;
  SearchResult result_;
};

inline bool Search::accepts(StateId state, const PreparedOperation& operation) const {
  if (operation.transforms) {
    return !(operation.refusable || operation.reads_only) || problem_.steps->step(state, operation.source) != no_state;
  }
  return (operation.needs == no_state || operation.needs == state) && operation.forbids != state;
}

StateId Search::result(StateId state, const PreparedOperation& operation) {
  if (!operation.transforms) return operation.makes == no_state ? state : operation.makes;
  return problem_.steps->step(state, operation.source);
}

// Applies rules 2 and 3 to the present state. True: an observer was linearized.
bool Search::observe(Configuration at) {
  bool seen = false;
  const StateId state = at.state();
  for (const std::uint32_t i : open(next(at))) {
    const PreparedOperation& operation = timeline_.operations[i];
    const std::uint32_t slot = timeline_.slots[i];
    if (at.linearized(slot)) continue;
    if (operation.observes()) {
      if (!accepts(state, operation)) continue;
      at.linearize(slot);
      seen = true;
      if (placement_ != nullptr) placement_->place(i);
    } else if (operation.overwrites() && operation.makes == state) {
      make_hideable(at, slot);
    }
  }
  return seen;
}

// Done once for all open operations, since each of them asks whether taking it is worthwhile.
void Search::note_lookers(const Configuration& at) {
  if (timeline_.transforms) return;
  ++expansion_;
  someone_forbids_ = false;
  for (const std::uint32_t i : open(next(at))) {
    const PreparedOperation& operation = timeline_.operations[i];
    if (at.linearized(timeline_.slots[i])) continue;
    if (operation.needs != no_state) needed_in_[operation.needs] = expansion_;
    someone_forbids_ = someone_forbids_ || operation.forbids != no_state;
  }
}

// A quick test for rule 4: whether anyone could look at the state `made`.
bool Search::worth_taking(StateId made) const {
  return timeline_.transforms || someone_forbids_ || needed_in_[made] == expansion_ ||
         !timeline_.facts[made].optional_needers.empty();
}

// Moves on past the returns that leave no choice.
void Search::arrive(Configuration at) {
  while (at.next_return() < timeline_.returns.size()) {
    observe(at);
    const std::uint32_t o = next(at).operation;
    const std::uint32_t slot = timeline_.slots[o];
    if (!at.linearized(slot)) {
      if (!at.hideable(slot) || prospects_.may_be_looked_at(timeline_.operations[o].makes, at)) return;
      hide(at, o);
    }
    at.free_slot(slot);
    at.set(at.state(), at.next_return() + 1, 0);
  }
}

// Makes a child of the configuration in scratch_, unless another one covers it.
void Search::add_child(std::uint32_t rank, Choice choice) {
  if (memo_.covers(scratch_)) return;
  const Word flags = scratch_[0] & 3;
  if (flags != 0) {  // the same configuration with fewer duties covers it, too
    scratch_[0] &= ~Word{3};
    bool covered = memo_.covers(scratch_);
    scratch_[0] |= in_block;
    covered = covered || memo_.covers(scratch_);
    scratch_[0] = (scratch_[0] & ~Word{3}) | flags;
    if (covered) return;
  }
  memo_.insert(scratch_);
  if (options_.order) steps_.push_back({.before = step_, .choice = choice});
  children_.push_back(
      {.rank = rank, .step = static_cast<std::uint32_t>(steps_.size()), .begin = children_words_.size()});
  children_words_.insert(children_words_.end(), scratch_.begin(), scratch_.end());
}

void Search::push_children() {
  std::stable_sort(children_.begin(), children_.end(), [](const Child& a, const Child& b) { return a.rank > b.rank; });
  for (const Child& child : children_) {
    const auto begin = children_words_.begin() + static_cast<std::ptrdiff_t>(child.begin);
    stack_.insert(stack_.end(), begin, begin + static_cast<std::ptrdiff_t>(stride_));
    if (options_.order) stack_steps_.push_back(child.step);
  }
  children_.clear();
  children_words_.clear();
}

void Search::pop() {
  std::copy(stack_.end() - static_cast<std::ptrdiff_t>(stride_), stack_.end(), current_.begin());
  stack_.resize(stack_.size() - stride_);
  if (!options_.order) return;
  step_ = stack_steps_.back();
  stack_steps_.pop_back();
}

std::optional<std::uint32_t> Search::hide_returning(const Configuration& at) {
  const std::uint32_t o = next(at).operation;
  if (!at.hideable(timeline_.slots[o]) || at.flags() != 0) return {};
  std::copy(current_.begin(), current_.end(), scratch_.begin());
  const Configuration child = view(scratch_);
  hide(child, o);
  const StateId made = timeline_.operations[o].makes;
  if (made != no_state && made != child.state() && prospects_.dead(made, child)) return {};
  arrive(child);
  return 1;
}

// Linearizes an open required operation or an optional one, which expand() has found possible.
std::optional<std::uint32_t> Search::take(Choice choice, const Configuration& at) {
  const bool optional = choice.kind == Choice::Kind::take_optional;
  const std::uint32_t i = optional ? timeline_.optional[choice.which] : choice.which;
  const PreparedOperation& operation = timeline_.operations[i];
  const bool is_returning = i == next(at).operation;
  const StateId before = at.state();
  const StateId after = result(before, operation);
  const bool needs_follower = optional || (operation.total() && !is_returning);
  if (needs_follower && !worth_taking(after)) return {};

  std::copy(current_.begin(), current_.end(), scratch_.begin());
  Configuration child = view(scratch_);
  child.set(after, at.next_return(), in_block);
  if (optional) {
    child.use(choice.which);
  } else {
    child.linearize(timeline_.slots[i]);
  }
  if (operation.overwrites()) {
    for (const std::uint32_t other : open(next(at))) {
      const std::uint32_t slot = timeline_.slots[other];
      if (!child.linearized(slot) && timeline_.operations[other].total()) make_hideable(child, slot);
    }
  }
  if (placement_ != nullptr) placement_->place(i);
  const bool seen = observe(child);
  if (after != before && prospects_.dead(before, child)) return {};
  if (needs_follower && !seen) {
    if (!prospects_.dependent_follows(child)) return {};
    child.set(after, child.next_return(), in_block | must_depend);
  }
  if (child.linearized(timeline_.slots[next(child).operation])) arrive(child);
  const bool suits = timeline_.operations[next(at).operation].needs == after;
  if (optional) return suits ? 4 : 5;
  return is_returning || suits ? 0 : operation.total() ? 3 : 2;
}

std::optional<std::uint32_t> Search::follow(Choice choice, const Configuration& at) {
  return choice.kind == Choice::Kind::hide_returning ? hide_returning(at) : take(choice, at);
}

void Search::expand() {
  const Configuration at = view(current_);
  note_lookers(at);
  const auto consider = [&](Choice choice) {
    if (const auto rank = follow(choice, at)) add_child(*rank, choice);
  };
  const auto is_possible = [&](const PreparedOperation& operation) {
    return accepts(at.state(), operation) && ((at.flags() & must_depend) == 0 || !operation.overwrites());
  };
  consider({.kind = Choice::Kind::hide_returning});
  for (const std::uint32_t i : open(next(at))) {
    const PreparedOperation& operation = timeline_.operations[i];
    if (operation.observes() || at.linearized(timeline_.slots[i]) || !is_possible(operation)) continue;
    consider({.kind = Choice::Kind::take, .which = i});
  }
  for (std::size_t kind = 0; kind + 1 < timeline_.class_begin.size(); ++kind) {
    std::uint32_t bit = timeline_.class_begin[kind];
    while (bit < timeline_.class_begin[kind + 1] && at.used(bit)) ++bit;  // by rule 7
    if (bit == timeline_.class_begin[kind + 1]) continue;
    const PreparedOperation& operation = timeline_.operations[timeline_.optional[bit]];
    if (operation.called > next(at).position || !is_possible(operation)) continue;
    consider({.kind = Choice::Kind::take_optional, .which = bit});
  }
  push_children();
}

// Replays the path to the present configuration, and notes the place of each operation.
std::vector<std::uint32_t> Search::order_of_way() {
  std::vector<Choice> way;
  for (std::uint32_t step = step_; step != 0; step = steps_[step - 1].before) way.push_back(steps_[step - 1].choice);
  Placement placement(timeline_.slot_count);
  placement_ = &placement;
  start();
  for (std::size_t left = way.size() - 1; left > 0; --left) {  // the first choice led to the start
    std::copy(scratch_.begin(), scratch_.end(), current_.begin());
    const Configuration at = view(current_);
    note_lookers(at);
    follow(way[left - 1], at);
  }
  placement_ = nullptr;
  std::vector<std::uint32_t> order = placement.order();
  for (std::uint32_t& operation : order) operation = timeline_.given[operation];
  return order;
}

void Search::record_end(const Configuration& at) {
  if (std::ranges::find(result_.ends, at.state(), &SearchEnd::state) != result_.ends.end()) return;
  SearchEnd end{.state = at.state()};
  for (std::uint32_t bit = 0; bit < timeline_.optional.size(); ++bit) {
    if (at.used(bit)) end.used.push_back(timeline_.given[timeline_.optional[bit]]);
  }
  result_.ends.push_back(std::move(end));
}

std::size_t Search::bytes() const {
  return memo_.bytes() + 8 * (stack_.capacity() + needed_in_.capacity()) + timeline_.bytes() +
         sizeof(Step) * steps_.capacity() + 4 * stack_steps_.capacity() +
         (problem_.steps == nullptr ? 0 : problem_.steps->bytes());
}

void Search::start() {
  std::fill(scratch_.begin(), scratch_.end(), 0);
  Configuration first = view(scratch_);
  first.set(timeline_.initial, 0, 0);
  for (std::uint32_t slot = 0; slot < slot_words_ * 64; ++slot) first.free_slot(slot);
  arrive(first);
}

SearchResult Search::run() {
  if (timeline_.too_large) {
    result_.exceeded = Budget::Exceeded::memory;
    result_.bytes = bytes();
    return std::move(result_);
  }
  start();
  add_child(0, {});
  push_children();
  std::uint32_t furthest = 0;
  result_.answer = SearchResult::Answer::not_linearizable;
  while (!stack_.empty() && result_.ends.size() < options_.ends) {
    result_.exceeded = budget_.spend(bytes());
    if (result_.exceeded != Budget::Exceeded::nothing) break;
    pop();
    const Configuration at = view(current_);
    furthest = std::max(furthest, at.next_return());
    if (at.next_return() == timeline_.returns.size()) {
      record_end(at);
      if (options_.order) result_.order = order_of_way();
    } else {
      expand();
    }
  }
  if (!result_.ends.empty()) {
    result_.answer = SearchResult::Answer::linearizable;
  } else if (result_.exceeded != Budget::Exceeded::nothing) {
    result_.answer = SearchResult::Answer::unknown;
  }
  const bool at_end = furthest == timeline_.returns.size();
  result_.reached = at_end ? PreparedOperation::forever : timeline_.returns[furthest].position;
  result_.configurations = memo_.size();
  result_.bytes = bytes();
  return std::move(result_);
}

}  // namespace

SearchResult search_depth_first(const Problem& problem, Budget& budget, const SearchOptions& options) {
  return Search(problem, budget, options).run();
}

}  // namespace ordeal::checker
