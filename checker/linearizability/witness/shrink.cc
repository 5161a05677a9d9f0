// Operations are left out in three ways, none of which can create a contradiction:
//   relaxing     an observer is dropped, and any other operation becomes optional. As in delta debugging this is tried
//                with halves first, then with smaller chunks, and finally with single operations;
//   superseding  a write is dropped if a later one wrote the same value before anybody needed it;
//   cropping     everything before an operation that fixes the state is dropped (crop.h).
//
// First the blocks of zones.h are asked: if they find a contradiction they name its operations, and that costs next to
// nothing. Otherwise: the contradiction of a long history is nearly always near its end, and shrinking all of it would
// cost a full search for each step. So only the last 16 operations are tried first, then 64, 256, ... until they
// contradict each other. Either all earlier ones are relaxed, except those about the value that the refused operation
// needs, or they are cropped. The first is preferred, as it assumes nothing. If operations append, relaxed ones still
// matter to every read, so only cropping helps.

#include "checker/linearizability/witness/shrink.h"

#include <algorithm>

#include "checker/linearizability/search/search.h"
#include "checker/linearizability/search/search_workspace.h"
#include "checker/linearizability/witness/crop.h"
#include "checker/linearizability/witness/unseen_appends.h"
#include "checker/linearizability/zones/zones.h"

namespace ordeal::checker {
namespace {

constexpr std::size_t few_operations = 5;  // a witness that is this small is not cropped
constexpr std::size_t most_crops = 64;     // places near the end where the history may be cropped
constexpr std::size_t hopelessly_many = 1000;
constexpr std::uint64_t steps_without_hope = 250'000;
constexpr std::size_t most_to_supersede = 2000;  // each is compared with all others
constexpr std::size_t small = 32;                // up to this size all operations are tried from the start

class Shrinker {
 public:
  Shrinker(KeyHistory& key, std::uint32_t position, Budget& budget)
      : key_(key), budget_(budget), original_(prefix(key.prepared, position + 1)), operations_(original_) {
    core_.initial = key.initial;
    for (std::uint32_t i = 0; i < operations_.size(); ++i) {
      if (operations_[i].returned == position) culprit_ = i;
      core_.operations.push_back(i);
    }
    std::vector<PreparedOperation> useful = operations_;
    capped_ = leave_out_useless(useful, core_.operations, key_.known_states.size());
  }

  Core run() {
    if (key_.begins_in_the_middle && !crop_near_the_end()) return last_operations();
    if (core_.anchor == Core::nobody && core_.operations.size() > small && !keep_contradiction()) find_near_the_end();
    // With this many operations left it is unlikely that a person can read the result, so it gets few steps.
    if (core_.operations.size() > hopelessly_many)
      budget_.limit_steps(std::min(budget_.steps_left(), steps_without_hope));
    make_small();
    if (core_.operations.size() > few_operations || core_.anchor != Core::nobody) {
      crop_core();
      make_small();
    }
    return with_optional();
  }

 private:
  Core with_optional() {
    for (const std::uint32_t i : core_.operations) core_.optional.push_back(operations_[i].optional());
    return core_;
  }

  // For a history whose beginning is missing, and of which no crop contradicts itself.
  Core last_operations() {
    const std::size_t left_out = core_.operations.size() - std::min(core_.operations.size(), most_crops);
    core_.operations.erase(core_.operations.begin(), core_.operations.begin() + static_cast<std::ptrdiff_t>(left_out));
    return with_optional();
  }

  std::vector<PreparedOperation> of(const Core& core) const {
    std::vector<PreparedOperation> out;
    out.reserve(core.operations.size());
    for (const std::uint32_t i : core.operations) out.push_back(operations_[i]);
    return out;
  }

  // Whether the operations of a core contradict each other. Preparing them counts as well, even if the search ends at
  // once. No single attempt may use up the steps that the others need.
  bool fails(const std::vector<PreparedOperation>& operations, StateId initial) {
    const std::uint64_t left = budget_.steps_left();
    if (left < operations.size()) return false;
    // A step looks at each kind of optional operations, so it counts for more if there are many.
    const auto optional = static_cast<std::uint64_t>(
        std::count_if(operations.begin(), operations.end(), [](const PreparedOperation& o) { return o.optional(); }));
    const std::uint64_t cost = 1 + optional / 32;
    const std::uint64_t most = std::min(left, left / 8 + 4 * operations.size()) / cost;
    budget_.limit_steps(most);
    Problem problem = key_.problem(operations);
    problem.initial = initial;
    const bool failing =
        search(problem, budget_, {.workspace = &workspace_}).answer == SearchResult::Answer::not_linearizable;
    const std::uint64_t spent = (most - budget_.steps_left()) * cost + operations.size();
    budget_.limit_steps(left - std::min(left, spent));
    return failing;
  }

  // Relaxes those operations of the core for which `keep` does not hold.
  template <typename Keep>
  bool relax(const Keep& keep) {
    if (budget_.steps_left() < core_.operations.size()) return false;
    std::vector<PreparedOperation> attempt = of(core_);
    bool changed = false;
    for (std::size_t at = 0; at < attempt.size(); ++at) {
      const std::uint32_t i = core_.operations[at];
      if (attempt[at].optional() || i == culprit_ || i == core_.anchor || keep(at)) continue;
      attempt[at].returned = PreparedOperation::forever;
      changed = true;
    }
    if (!changed) return false;
    Core smaller = core_;
    std::vector<PreparedOperation> left = attempt;
    const bool any_capped = leave_out_useless(left, smaller.operations, key_.known_states.size());
    leave_out_unseen_appends(key_, core_.initial, left, smaller.operations);
    if (!fails(left, core_.initial)) return false;
    capped_ = capped_ || any_capped;
    for (std::size_t at = 0; at < left.size(); ++at) operations_[smaller.operations[at]] = left[at];
    core_ = std::move(smaller);
    return true;
  }

  // Relaxes all operations except the few that zones.h names.
  bool keep_contradiction() {
    const std::vector<std::uint32_t> named = judge_by_zones(key_.problem(original_), budget_).contradiction;
    return !named.empty() &&
           relax([&](std::size_t at) { return std::binary_search(named.begin(), named.end(), core_.operations[at]); });
  }

  void find_near_the_end() {
    const StateId needed = operations_[culprit_].needs;
    std::size_t about_it = 0;
    for (const std::uint32_t i : core_.operations) about_it += is_about(i, needed) ? 1 : 0;
    if ((about_it > most_crops || any_transforms(original_)) && crop_near_the_end()) return;
    for (std::size_t recent = 16; recent < core_.operations.size() / 2; recent *= 4) {
      const std::size_t begin = core_.operations.size() - recent;
      // A failed cas may look at any state, so if it were kept, all the relaxed writes would have to stay.
      const auto keep = [&](std::size_t at) {
        const std::uint32_t i = core_.operations[at];
        return operations_[i].forbids == no_state && (at >= begin || is_about(i, needed));
      };
      // If many operations are about it, its value comes again and again, and relaxed writes could explain anything.
      const bool crop_first = about_it > recent;
      if (crop_first && crop_between(begin, begin + recent / 2)) return;
      if (about_it < 4 * recent + 1000 && relax(keep)) return;
      if (!crop_first && crop_between(begin, begin + recent / 2)) return;
    }
  }

  bool is_about(std::uint32_t i, StateId state) const {
    return state != no_state && (operations_[i].makes == state || operations_[i].needs == state);
  }

  bool crop_between(std::size_t begin, std::size_t end) {
    const auto chosen = best_to_crop(of(core_), static_cast<std::uint32_t>(begin), static_cast<std::uint32_t>(end),
                                     operations_[culprit_].called);
    return chosen && crop_at(core_.operations[*chosen], core_.operations);
  }

  // Tries to crop at each of the last operations, from the end backwards, since such crops have few operations.
  bool crop_near_the_end() {
    const std::size_t begin = core_.operations.size() - std::min(core_.operations.size(), most_crops);
    std::vector<std::uint32_t> near;  // the operations that are not too early for all of these crops
    for (const std::uint32_t i : core_.operations) {
      if (original_[i].returned >= operations_[core_.operations[begin]].called) near.push_back(i);
    }
    for (std::size_t at = core_.operations.size(); at-- > begin;) {
      const std::uint32_t i = core_.operations[at];
      if (operations_[i].returned < operations_[culprit_].called && crop_at(i, near)) return true;
    }
    return false;
  }

  // `candidates` are the operations of the core; those that returned before the chosen one was called may be missing.
  bool crop_at(std::uint32_t chosen, const std::vector<std::uint32_t>& candidates) {
    std::vector<PreparedOperation> all;
    all.reserve(candidates.size());
    std::uint32_t at_chosen = 0;
    for (const std::uint32_t i : candidates) {
      if (i == chosen) at_chosen = static_cast<std::uint32_t>(all.size());
      // An operation that had returned before the chosen one certainly came before it, even if it was relaxed since.
      // But if equal operations were left out, a relaxed one may stand for them and must stay optional.
      const bool had_returned = original_[i].returned < operations_[chosen].called;
      all.push_back(had_returned && !capped_ ? original_[i] : operations_[i]);
    }
    std::optional<Crop> cropped = crop(all, core_.initial, key_.known_states.size(), at_chosen);
    if (cropped) leave_out_unseen_appends(key_, cropped->initial, cropped->operations, cropped->given);
    if (!cropped || !fails(cropped->operations, cropped->initial)) return false;
    std::vector<std::uint32_t> left;
    for (std::size_t at = 0; at < cropped->given.size(); ++at) {
      left.push_back(candidates[cropped->given[at]]);
      operations_[left.back()] = cropped->operations[at];
    }
    core_.anchor = chosen;
    core_.operations = std::move(left);
    core_.initial = cropped->initial;
    capped_ = capped_ || cropped->capped;
    return true;
  }

  // Tries to crop, beginning near the end and moving back in growing steps, until the contradiction remains.
  void crop_core() {
    for (std::size_t recent = 2; recent < core_.operations.size(); recent *= 2) {
      const std::size_t begin = core_.operations.size() - recent;
      if (crop_between(begin, begin + std::max(recent / 2, std::size_t{1}))) return;
    }
  }

  // Relaxes observers first: a write that must happen proves more than a read of what it wrote.
  void make_small() {
    for (std::size_t before = core_.operations.size() + 1; core_.operations.size() < before;) {
      before = core_.operations.size();
      for (const bool only_observers : {true, false}) {
        for (std::size_t chunk = (before + 1) / 2; chunk > 0; chunk = std::min(chunk, core_.operations.size()) / 2) {
          relax_chunks(chunk, only_observers);
        }
      }
      leave_out_superseded();
    }
  }

  void relax_chunks(std::size_t chunk, bool only_observers) {
    for (std::size_t begin = 0; begin < core_.operations.size();) {
      const std::size_t before = core_.operations.size();
      const bool relaxed = relax([&](std::size_t at) {
        return at < begin || at >= begin + chunk || (only_observers && !operations_[core_.operations[at]].observes());
      });
      // The operations that were left out stood before the end of this chunk, mostly in it.
      const std::size_t gone = before - core_.operations.size();
      begin += relaxed ? chunk - std::min(chunk, gone) : chunk;
    }
  }

  void leave_out_superseded() {
    const bool every_state_counts = std::any_of(core_.operations.begin(), core_.operations.end(), [&](std::uint32_t i) {
      return operations_[i].transforms || operations_[i].forbids != no_state;
    });
    if (every_state_counts || core_.operations.size() > most_to_supersede) return;
    for (std::size_t at = 0; at < core_.operations.size();) {
      const std::uint32_t i = core_.operations[at];
      if (i == culprit_ || i == core_.anchor || !superseded(i)) {
        ++at;
        continue;
      }
      Core attempt = core_;
      attempt.operations.erase(attempt.operations.begin() + static_cast<std::ptrdiff_t>(at));
      if (fails(of(attempt), core_.initial)) {
        core_ = std::move(attempt);
      } else {
        ++at;
      }
    }
  }

  // Whether a later writer of the same state returned before anybody who needs that state was called. Then nobody sees
  // the earlier write alone, and any order remains valid when it is taken out. Only correct if no operation forbids a
  // state.
  bool superseded(std::uint32_t earlier) const {
    const StateId made = operations_[earlier].makes;
    if (made == no_state) return false;
    std::uint32_t first_call = PreparedOperation::forever;  // among the operations that need the state
    for (const std::uint32_t other : core_.operations) {
      if (operations_[other].needs == made) first_call = std::min(first_call, operations_[other].called);
    }
    return std::any_of(core_.operations.begin(), core_.operations.end(), [&](std::uint32_t later) {
      const PreparedOperation& writer = operations_[later];
      return writer.makes == made && writer.called > operations_[earlier].returned && writer.returned < first_call;
    });
  }

  KeyHistory& key_;
  Budget& budget_;
  const std::vector<PreparedOperation> original_;
  std::vector<PreparedOperation> operations_;  // relaxed ones are optional here
  std::uint32_t culprit_ = 0;
  SearchWorkspace workspace_;
  Core core_;
  bool capped_ = false;  // equal optional operations were left out because enough remained
};

}  // namespace

std::uint32_t returning_at(const KeyHistory& key, std::uint32_t position) {
  const auto found = std::find_if(key.prepared.begin(), key.prepared.end(),
                                  [&](const PreparedOperation& operation) { return operation.returned == position; });
  return static_cast<std::uint32_t>(found - key.prepared.begin());
}

Core shrink(KeyHistory& key, std::uint32_t position, Budget& budget) {
  return Shrinker(key, position, budget).run();
}

}  // namespace ordeal::checker
