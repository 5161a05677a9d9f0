// Gibbons and Korach, "Testing Shared Memories", SICOMP 1997, §4, where a cas counts as a read-modify-write.
//
// The idea. A read tells whose value it saw. A write and its reads, its *stage*, stand together in any linearization,
// since nothing else is written between them. A cas from u to v puts the stage of v directly after that of u. A maximal
// chain of such stages is a *block*, and it stands together as well. Let
//
//   f(B) be the first return and s(B) the last call of the operations of block B.
//
//      --W1--                  A = {W1, R1}: f = return of W1, s = call of R1
//          ----W2-----         B = {W2}:     f = return of W2, s = call of W2
//               --R1--         f(A) < s(B)? no: W2 was called before W1 returned.  f(B) < s(A)? no.
//
// A must precede B when an operation of A returned before one of B was called: f(A) < s(B).
//
// Theorem. There is a linearization exactly when (1) within each block no operation of a later stage returned before
// one of an earlier stage was called, nor a read before its write was called, and (2) no two blocks must precede each
// other.
// Proof. Both are necessary, as blocks stand together. They are also sufficient. Suppose that the blocks precede each
// other in a cycle, and let X be the block of the cycle with the largest s. For every block Z of the cycle f(Z) <
// s(next of Z) <= s(X), so Z precedes X. That includes the one after X, which X precedes, against (2). Without a cycle
// the blocks have an order that obeys all f(A) < s(B). That is all that real time demands between blocks, and (1) is
// all that it demands within them.
//
// Checking (2) in one sweep. Sort the blocks by f. Suppose f(A) < f(B), and they contradict each other: f(B) < s(A),
// and f(A) < s(B). If the zones [f, s] of two blocks with f < s overlap, the blocks contradict each other. So as long
// as there was no contradiction, only the block with the largest s so far can have an s after the present f, and only
// that one must be compared.
//
// Optional operations (open, or info) that nobody saw are left out, as no linearization needs them. One that was seen
// belongs to its block and never returns.
//
// Values that are written more than once. The write that a read saw must have been called before the read returned, and
// no other write may lie between the two in time. If only one write remains, it is certain which one the read saw, and
// the theorem applies unchanged.
//
// Failed cas, which say "the value was not u", tell nothing about the blocks. First the history is judged without them:
// if it has no linearization then, it has none with them. Otherwise failed_cas.h looks for their places.

#include "checker/linearizability/zones/zones.h"

#include <algorithm>
#include <utility>

#include "checker/linearizability/zones/failed_cas.h"
#include "checker/linearizability/zones/register_stages.h"

namespace ordeal::checker::zones {
namespace {

constexpr std::string_view ambiguous = "a read may have seen several writes";

struct Contradicted {};

class Zones {
 public:
  Zones(const Problem& problem, Budget& budget, std::uint32_t cut)
      : problem_(problem), budget_(budget), times_{.operations = problem.operations, .cut = cut} {}

  ZonesResult run() {
    ZonesResult result;
    try {
      collect_writers();
      for (std::uint32_t i = 0; i < size_; ++i) see(i);
      link_chains();
      sum_up_blocks();
      compare_blocks();
      if (forbids_) return place_failed_cas();
      result.answer = ZonesResult::Answer::linearizable;
    } catch (const Contradicted&) {
      result.answer = ZonesResult::Answer::not_linearizable;
      result.contradiction = std::move(contradiction_);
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
  bool optional(std::uint32_t i) const { return times_.optional(i); }
  const PreparedOperation& operation(std::uint32_t i) const { return problem_.operations[i]; }
  StateId state_of(StageId stage) const {
    return stages_[stage].writer == nobody ? problem_.initial : operation(stages_[stage].writer).makes;
  }

  std::size_t bytes() const {
    return stages_.capacity() * sizeof(Stage) + of_state_.capacity() * sizeof(StageId) +
           blocks_.capacity() * sizeof(Block) + (others_.capacity() + overwritten_.capacity()) * sizeof(StageId);
  }
  void spend() { zones::spend(budget_, bytes()); }
  [[noreturn]] void contradict(std::vector<std::uint32_t> operations) {
    std::erase(operations, nobody);
    std::sort(operations.begin(), operations.end());
    operations.erase(std::unique(operations.begin(), operations.end()), operations.end());
    contradiction_ = std::move(operations);
    throw Contradicted{};
  }

  ZonesResult place_failed_cas() {
    const Times times{.operations = problem_.operations.first(size_), .cut = times_.cut};
    return zones::place_failed_cas({.times = times, .stages = stages_, .of_state = of_state_}, blocks_, budget_,
                                   bytes());
  }

  void collect_writers();
  bool some_early_read_is_ambiguous() const;
  void collect_overwriting();
  StageId stage_made_by(std::uint32_t writer) const;
  StageId stage_needed_by(std::uint32_t reader);
  StageId forced_stage(std::uint32_t reader);
  bool out_of_question(StageId stage, std::uint32_t reader) const;
  void see(std::uint32_t operation);
  void link_chains();
  void sum_up_blocks();
  void compare_blocks();
  std::uint32_t operation_at(Moment moment) const;
  std::uint32_t who_saw(StageId stage) const;
  std::vector<std::uint32_t> extremes(const Block& block) const;
  [[noreturn]] void contradict_cycle();

  const Problem& problem_;
  Budget& budget_;
  Times times_;
  std::uint32_t size_ = 0;  // operations that were called before the cut
  // That of the initial value, then the others in the order in which their writers were called.
  std::vector<Stage> stages_;
  std::vector<StageId> of_state_;
  // The stages of states that several operations make, grouped by state; see forced_stage().
  std::vector<std::uint32_t> others_;
  bool repeated_ = false, forbids_ = false;
  // For each stage: the first return of a write that was called after the stage's writer returned.
  std::vector<Moment> overwritten_;
  std::vector<Block> blocks_;
  std::vector<std::uint32_t> contradiction_;
};

void Zones::collect_writers() {
  of_state_.assign(problem_.state_count, no_stage);
  std::size_t writers = 1;
  for (; size_ < problem_.operations.size() && operation(size_).called < times_.cut; ++size_) {
    const PreparedOperation& next = operation(size_);
    if (next.transforms) throw NotApplicable{.reason = "an operation is neither a read, a write nor a cas"};
    writers += next.observes() ? 0 : 1;
    forbids_ |= next.forbids != no_state;
  }
  stages_.reserve(writers);
  spend();
  stages_.push_back({.first_return = before_all, .seen = true});
  of_state_[problem_.initial] = 0;
  for (std::uint32_t i = 0; i < size_; ++i) {
    if (operation(i).observes()) continue;
    StageId& stage = of_state_[operation(i).makes];
    repeated_ |= stage != no_stage;
    stage = stage == no_stage ? static_cast<StageId>(stages_.size()) : several;
    stages_.push_back({.writer = i, .follows = operation(i).needs != no_state});
  }
  if (repeated_ && some_early_read_is_ambiguous()) throw NotApplicable{.reason = ambiguous};
  if (repeated_) collect_overwriting();
}

// A cheap test that avoids sorting where a few values are written again and again: whether some early read overlaps
// with two operations that make its state. Both of them remain possible, as whatever was called after they returned was
// called after the read was.
bool Zones::some_early_read_is_ambiguous() const {
  constexpr std::uint32_t first_operations = 512, most_apart = 16;
  const std::uint32_t end = std::min(size_, first_operations);
  for (std::uint32_t reader = 0; reader < end; ++reader) {
    const PreparedOperation& read = operation(reader);
    if (optional(reader) || !read.observes() || read.needs == no_state || of_state_[read.needs] != several) continue;
    const auto may_have_seen = [&](std::uint32_t i) {
      return operation(i).makes == read.needs && !operation(i).observes() && called(i) < returned(reader) &&
             returned(i) > called(reader);
    };
    int seen = 0;
    const std::uint32_t near_end = std::min(size_, reader + most_apart);
    for (std::uint32_t i = reader - std::min(reader, most_apart); i < near_end; ++i) seen += may_have_seen(i) ? 1 : 0;
    if (seen > 1) return true;
  }
  return false;
}

// For states that several operations make: sorts their stages by return, and finds out when each was overwritten.
void Zones::collect_overwriting() {
  overwritten_.assign(stages_.size(), never);
  others_.reserve(stages_.size());
  spend();
  const auto return_of = [&](StageId stage) {
    return stages_[stage].writer == nobody ? before_all : returned(stages_[stage].writer);
  };
  for (StageId stage = 0; stage < stages_.size(); ++stage) others_.push_back(stage);
  std::sort(others_.begin(), others_.end(), [&](StageId a, StageId b) {  // by return; of_state_ is not needed for these
    return std::pair(return_of(a), a) > std::pair(return_of(b), b);
  });
  Moment first_return = never;  // the first return among writes that were called after others_[i] returned
  StageId later = static_cast<StageId>(stages_.size());
  for (const StageId stage : others_) {
    while (later > 1 && called(stages_[later - 1].writer) > return_of(stage)) {
      first_return = std::min(first_return, return_of(--later));
    }
    overwritten_[stage] = first_return;
  }
  std::stable_sort(others_.begin(), others_.end(), [&](StageId a, StageId b) { return state_of(a) < state_of(b); });
}

// Whether the stage's writer is the reader itself, or was called only after the reader had returned.
bool Zones::out_of_question(StageId stage, std::uint32_t reader) const {
  const std::uint32_t writer = stages_[stage].writer;
  return writer != nobody && (called(writer) > returned(reader) || writer == reader);
}

// Which stage a read of a state with several writers must have seen, if that is certain.
StageId Zones::forced_stage(std::uint32_t reader) {
  const StateId needed = operation(reader).needs;
  auto at = std::lower_bound(others_.begin(), others_.end(), needed,
                             [&](StageId stage, StateId state) { return state_of(stage) < state; });
  StageId found = no_stage;
  // In the order of falling returns: once one had been overwritten in time, so had all that returned before it.
  for (std::size_t looked = 0; at != others_.end() && state_of(*at) == needed; ++at) {
    if (overwritten_[*at] < called(reader)) break;
    if (out_of_question(*at, reader)) {
      if (++looked > 1000) throw NotApplicable{.reason = "a value is written too often"};
      continue;
    }
    if (found != no_stage) throw NotApplicable{.reason = ambiguous};
    found = *at;
  }
  return found;
}

// The stage whose value an operation needs; no_stage: nobody made it.
StageId Zones::stage_needed_by(std::uint32_t reader) {
  const StageId stage = of_state_[operation(reader).needs];
  if (stage == several) return forced_stage(reader);
  return stage == no_stage || out_of_question(stage, reader) ? no_stage : stage;
}

// Works by binary search, as the stages are in the order of their writers.
StageId Zones::stage_made_by(std::uint32_t writer) const {
  const StageId stage = of_state_[operation(writer).makes];
  if (stage != several) return stage;
  const auto found = std::lower_bound(stages_.begin() + 1, stages_.end(), writer,
                                      [](const Stage& s, std::uint32_t w) { return s.writer < w; });
  return static_cast<StageId>(found - stages_.begin());
}

// A required operation proves that its stage was there, and every stage from which a chain of cas leads to it.
void Zones::see(std::uint32_t i) {
  if (i % 256 == 0) spend();
  if (optional(i) || (operation(i).observes() && operation(i).needs == no_state)) return;
  StageId stage = operation(i).observes() ? stage_needed_by(i) : stage_made_by(i);
  if (stage == no_stage) contradict({i});
  stages_[stage].first_return = std::min(stages_[stage].first_return, returned(i));
  stages_[stage].last_call = std::max(stages_[stage].last_call, called(i));
  while (!stages_[stage].seen) {
    const std::uint32_t writer = stages_[stage].writer;
    stages_[stage].seen = true;
    stages_[stage].last_call = std::max(stages_[stage].last_call, called(writer));
    if (!stages_[stage].follows) return;
    stage = stage_needed_by(writer);
    if (stage == no_stage) contradict({i, writer});
  }
}

void Zones::link_chains() {
  StageId twice = no_stage;
  for (StageId stage = 1; stage < stages_.size(); ++stage) {
    if (!stages_[stage].seen || !stages_[stage].follows) continue;
    Stage& before = stages_[stage_needed_by(stages_[stage].writer)];
    if (before.next == no_stage) {
      before.next = stage;
    } else if (twice == no_stage) {
      twice = stage;
    }
  }
  if (twice == no_stage) return;
  const Stage& before = stages_[stage_needed_by(stages_[twice].writer)];
  contradict({before.writer, stages_[before.next].writer, stages_[twice].writer, who_saw(before.next), who_saw(twice)});
}

void Zones::sum_up_blocks() {
  std::size_t reached = 0, seen = 0;
  for (StageId first = 0; first < stages_.size(); ++first) {
    seen += stages_[first].seen ? 1 : 0;
    if (!stages_[first].seen || stages_[first].follows) continue;
    Block block{.first = first};
    for (StageId at = first; at != no_stage; at = stages_[at].next) {
      const Stage& stage = stages_[at];
      if (stage.first_return < block.last_call) {
        contradict({stage.writer, operation_at(stage.first_return), operation_at(block.last_call)});
      }
      block.first_return = std::min(block.first_return, stage.first_return);
      block.last_call = std::max(block.last_call, stage.last_call);
      ++reached;
    }
    blocks_.push_back(block);
  }
  if (reached < seen) contradict_cycle();
}

// Stages that no chain from a write reaches form a cycle of cas.
void Zones::contradict_cycle() {
  std::vector<bool> reached(stages_.size());
  for (const Block& block : blocks_) {
    for (StageId at = block.first; at != no_stage; at = stages_[at].next) reached[at] = true;
  }
  StageId start = 0;
  while (reached[start] || !stages_[start].seen) ++start;
  std::vector<std::uint32_t> cycle = {stages_[start].writer, who_saw(start)};
  for (StageId at = stages_[start].next; at != start && cycle.size() < 6; at = stages_[at].next) {
    cycle.push_back(stages_[at].writer);
  }
  contradict(std::move(cycle));
}

// A required operation in this stage or a later one of its chain, which proves that the stage was there.
std::uint32_t Zones::who_saw(StageId stage) const {
  for (std::size_t steps = 0; stages_[stage].first_return == never; ++steps) {
    stage = stages_[stage].next;
    if (stage == no_stage || steps == stages_.size()) return nobody;
  }
  return operation_at(stages_[stage].first_return);
}

// The operations that prove when a block stood: the first to return, the last that was called, the block's first
// writer, and one that saw the latter.
std::vector<std::uint32_t> Zones::extremes(const Block& block) const {
  const std::uint32_t last = operation_at(block.last_call);
  std::vector<std::uint32_t> out = {stages_[block.first].writer, operation_at(block.first_return), last};
  if (last != nobody && optional(last)) {
    for (StageId at = block.first; at != no_stage; at = stages_[at].next) {
      if (stages_[at].writer == last) out.push_back(who_saw(at));
    }
  }
  return out;
}

void Zones::compare_blocks() {
  spend();
  const auto pair = find_contradiction(blocks_);
  if (!pair) return;
  std::vector<std::uint32_t> operations = extremes(pair->first);
  for (const std::uint32_t i : extremes(pair->second)) operations.push_back(i);
  contradict(std::move(operations));
}

// The operation whose call or return stands at this moment.
std::uint32_t Zones::operation_at(Moment moment) const {
  for (std::uint32_t i = 0; i < size_; ++i) {
    if (moment != never && (called(i) == moment || returned(i) == moment)) return i;
  }
  return nobody;
}

}  // namespace

std::optional<std::pair<Block, Block>> find_contradiction(std::vector<Block>& blocks) {
  std::sort(blocks.begin(), blocks.end(),
            [](const Block& a, const Block& b) { return a.first_return < b.first_return; });
  const Block* reaching = &blocks.front();  // the block with the largest last_call so far
  for (const Block& block : blocks) {
    if (&block == reaching) continue;
    if (reaching->last_call > block.first_return && reaching->first_return < block.last_call) {
      return std::pair(*reaching, block);
    }
    if (block.last_call > reaching->last_call) reaching = &block;
  }
  return std::nullopt;
}

}  // namespace ordeal::checker::zones

namespace ordeal::checker {

ZonesResult judge_by_zones(const Problem& problem, Budget& budget, std::uint32_t cut) {
  return zones::Zones(problem, budget, cut).run();
}

FirstFailing first_failing_by_zones(const Problem& problem, Budget& budget, std::uint32_t below) {
  const std::vector<std::uint32_t> returns = sorted_returns(problem.operations, below);
  // Counts returns: the prefix that ends with the good-th is linearizable, the one with the bad-th is not.
  std::size_t good = 0, bad = returns.size() + 1;
  while (bad - good > 1) {
    const std::size_t middle = bad > returns.size() ? returns.size() : good + (bad - good) / 2;
    const ZonesResult::Answer answer = judge_by_zones(problem, budget, returns[middle - 1] + 1).answer;
    if (answer == ZonesResult::Answer::not_applicable) return {};
    (answer == ZonesResult::Answer::linearizable ? good : bad) = middle;
  }
  if (bad > returns.size()) return {.answer = ZonesResult::Answer::linearizable};
  return {.answer = ZonesResult::Answer::not_linearizable, .position = returns[bad - 1]};
}

}  // namespace ordeal::checker
