#include "checker/transactions/serial_walk.h"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <optional>
#include <set>
#include <unordered_map>
#include <utility>
#include <vector>

#include "checker/transactions/serial_order.h"

namespace ordeal::checker {
namespace {

using Entry = TransactionLog::Entry;

constexpr std::size_t deepest = 5000;  // transactions that wait for each other; more do not occur in a plausible order
constexpr TransactionId most_steps_in_doubt = 2000;
constexpr std::size_t most_detours = 15;  // a bound on the steps, as a multiple of the number of transactions

class Walk {
 public:
  Walk(const TransactionLog& log, const Versions& versions, const Dependencies& dependencies)
      : log_(log),
        versions_(versions),
        dependencies_(dependencies),
        states_(log.size(), State::open),
        effect_(log.size(), 0),
        before_step_(log.size(), 0) {
    for (const Versions::Object& object : versions.objects()) held_.push_back(object.initial);
    changes_.reserve(log.size() + versions.size());
  }

  // Lets them take effect in the order of their returns.
  bool arrives() {
    std::size_t steps_left = (log_.size() + 1) * most_detours;
    while (step_ < log_.size()) {
      before_step_[step_] = changes_.size();
      if (log_.outcome(step_) == EventType::ok) {
        now_ = log_.returned(step_);
        is_lost_ = take_effect(step_, true) != Outcome::done || is_lost_;
      }
      if (!is_lost_) {
        ++step_;
        continue;
      }
      std::optional<TransactionId> back = found_ ? learn(*std::exchange(found_, std::nullopt)) : std::nullopt;
      if (!back) back = learn_otherwise();
      const std::size_t steps = back ? step_ - *back + 1 : 0;
      if (!back || steps > steps_left) return false;
      steps_left -= steps;
      go_back(*back);
    }
    return true;
  }

 private:
  enum class State : std::uint8_t { open, waiting, done };
  enum class Outcome : std::uint8_t {
    done,
    impossible,  // it was not called yet, or must come after one that waits for it
    unwise,      // the value that it writes would have to be there earlier
  };

  // A change that can be undone: an object held another version, or (without an object) a transaction took effect.
  struct Change {
    static constexpr ObjectId no_object = std::numeric_limits<ObjectId>::max();

    ObjectId object;
    std::uint32_t before;  // the former version; or the transaction
  };

  // `later` replaced `earlier`, directly or not.
  struct Learnt {
    Version later, earlier;
    bool in_doubt = false;   // the opposite is possible, too
    TransactionId step = 0;  // the step at which this was learnt
    std::size_t edges = 0;   // the size of learnt_before_ for the writer of `later` before
  };

  // `must`: it returns now, or is needed by one that does, so it takes effect even if that is unwise.
  Outcome take_effect(TransactionId id, bool must) {
    if (states_[id] == State::done) return Outcome::done;
    if (is_lost_ || states_[id] == State::waiting || log_.called(id) > now_ || depth_ == deepest)
      return Outcome::impossible;
    states_[id] = State::waiting;
    ++depth_;
    Outcome outcome = let_all_before_pass(id, must);
    // Letting readers of one object pass may replace the value of another, so this is repeated until nothing changes.
    for (std::uint64_t before = replaced_ + 1; before != replaced_;) {
      before = replaced_;
      for (const Entry& entry : log_.entries(id)) {
        const bool replaces = entry.kind == Access::Kind::write && entry.external;
        if (outcome == Outcome::done && replaces) outcome = let_readers_pass(id, entry, must);
      }
    }
    --depth_;
    states_[id] = outcome == Outcome::done ? State::done : State::open;
    if (outcome != Outcome::done) return outcome;
    effect_[id] = step_;
    changes_.push_back({.object = Change::no_object, .before = id});
    for (const Entry& entry : log_.entries(id)) {
      const bool reads = entry.kind == Access::Kind::read && entry.external;
      if (reads && held_[entry.object] != entry.word) lose(static_cast<Version>(entry.word), held_[entry.object]);
    }
    for (const Entry& entry : log_.entries(id)) {
      const bool writes = entry.kind == Access::Kind::write && entry.external;
      if (!writes) continue;
      changes_.push_back({.object = entry.object, .before = held_[entry.object]});
      held_[entry.object] = static_cast<Version>(entry.word);
      ++replaced_;
    }
    return Outcome::done;
  }

  Outcome let_all_before_pass(TransactionId id, bool must) {
    Outcome worst = Outcome::done;
    const auto let_pass = [&](TransactionId before) {
      if (before != id && worst != Outcome::impossible) {
        const Outcome outcome = take_effect(before, must);
        if (outcome != Outcome::done) worst = outcome;
      }
    };
    for (const Dependencies::Edge& edge : dependencies_.before(id)) {
      if (edge.dependency() != Dependency::meeting) {
        let_pass(edge.from);
        continue;
      }
      for (const Dependencies::Edge& further : dependencies_.before(edge.from)) let_pass(further.from);
    }
    if (const auto found = learnt_before_.find(id); found != learnt_before_.end()) {
      for (const TransactionId before : found->second) let_pass(before);
    }
    return worst;
  }

  // Before the present value is replaced, everybody who read it must take effect; one of these may replace it as well.
  // If one of them cannot, the value written now must have been there earlier.
  Outcome let_readers_pass(TransactionId id, const Entry& entry, bool must) {
    const auto written = static_cast<Version>(entry.word);
    for (Version held = no_version; held != held_[entry.object];) {
      held = held_[entry.object];
      if (let_readers_pass(id, held, false)) continue;
      if (!must) return Outcome::unwise;
      if (versions_.writer(held) != nobody && may_follow(held, written)) {
        lose(held, written);
        return Outcome::done;
      }
      let_readers_pass(id, held, true);  // even if it is unwise
    }
    return Outcome::done;
  }

  bool let_readers_pass(TransactionId id, Version version, bool must) {
    bool all = true;
    for (const TransactionId reader : versions_.readers(version)) {
      all = (reader == id || take_effect(reader, must) == Outcome::done) && all;
    }
    return all;
  }

  // The walk cannot go on, because one of these versions, probably `later`, replaced the other.
  void lose(Version later, Version earlier) {
    if (is_lost_) return;
    is_lost_ = true;
    const bool has_writers = versions_.writer(later) != nobody && versions_.writer(earlier) != nobody;
    found_ = Learnt{.later = later, .earlier = earlier};
    if (!has_writers || !may_follow(earlier, later)) return;
    if (may_follow(later, earlier)) {
      found_->in_doubt = true;
    } else {
      std::swap(found_->later, found_->earlier);
    }
  }

  // From now on everything that concerns the earlier version comes before the later one. Returns the first transaction
  // for which that makes a difference; nullopt: it was known already, or contradicts what is known.
  std::optional<TransactionId> learn(const Learnt& news) {
    const bool is_known = known_.contains({news.later, news.earlier}) || known_.contains({news.earlier, news.later});
    const TransactionId writer = versions_.writer(news.later);
    if (is_known || writer == nobody) return std::nullopt;
    known_.insert({news.later, news.earlier});
    learnt_.push_back(news);
    learnt_.back().step = step_;
    std::vector<TransactionId>& before = learnt_before_[writer];
    const auto comes_first = [&](TransactionId id) {
      if (id == writer || id == nobody) return;
      before.push_back(id);
      ++learnt_.back().edges;
    };
    comes_first(versions_.writer(news.earlier));
    for (const TransactionId reader : versions_.readers(news.earlier)) comes_first(reader);
    return first_concerned(learnt_.back());
  }

  // An assumption that was in doubt is wrong, and so may be everything learnt since. Assumes the opposite.
  std::optional<TransactionId> learn_otherwise() {
    TransactionId back = step_;
    while (!learnt_.empty() && learnt_.back().step + most_steps_in_doubt > step_) {
      const Learnt last = learnt_.back();
      back = std::min(back, first_concerned(last));
      std::vector<TransactionId>& before = learnt_before_[versions_.writer(last.later)];
      before.resize(before.size() - last.edges);
      known_.erase({last.later, last.earlier});
      learnt_.pop_back();
      if (!last.in_doubt) continue;
      const auto other = learn({.later = last.earlier, .earlier = last.later});
      if (other) return std::min(back, *other);
    }
    return std::nullopt;
  }

  // The first of those concerned that took effect.
  TransactionId first_concerned(const Learnt& learnt) const {
    const TransactionId writer = versions_.writer(learnt.later);
    TransactionId first = std::min(step_, effect_of(writer));
    const std::vector<TransactionId>& before = learnt_before_.at(writer);
    for (std::size_t i = 0; i < learnt.edges; ++i) first = std::min(first, effect_of(before[before.size() - 1 - i]));
    return first;
  }

  TransactionId effect_of(TransactionId id) const { return states_[id] == State::done ? effect_[id] : nobody; }

  void go_back(TransactionId step) {
    for (; changes_.size() > before_step_[step]; changes_.pop_back()) {
      const Change& change = changes_.back();
      if (change.object != Change::no_object) {
        held_[change.object] = change.before;
      } else {
        states_[change.before] = State::open;
      }
    }
    step_ = step;
    is_lost_ = false;
  }

  // Computes for each transaction the time before which, and after which, it cannot take effect. Done only if a doubt
  // makes it necessary.
  void bound_times() {
    SerialOrder order = serial_order(log_, dependencies_, true);
    earliest_ = std::move(order.earliest);
    latest_.assign(dependencies_.size(), TransactionTimes::never);
    for (TransactionId id = 0; id < log_.size(); ++id) latest_[id] = log_.returned(id);
    for (auto node = order.order.rbegin(); node != order.order.rend(); ++node) {
      for (const Dependencies::Edge& edge : dependencies_.before(*node)) {
        latest_[edge.from] = std::min(latest_[edge.from], latest_[*node]);
      }
    }
  }

  // Whether `later` can have replaced `earlier`, directly or not, by what is known.
  bool may_follow(Version later, Version earlier) {
    if (latest_.empty()) bound_times();
    const TransactionId writer = versions_.writer(later);
    const auto readers = versions_.readers(earlier);
    return !comes_before(writer, versions_.writer(earlier)) &&
           std::none_of(readers.begin(), readers.end(),
                        [&](TransactionId reader) { return reader != writer && comes_before(writer, reader); });
  }

  // Searches only a limited distance, so false may be wrong.
  bool comes_before(TransactionId earlier, TransactionId later) const {
    constexpr std::size_t most = 300;
    std::vector<TransactionId> seen{later};
    bool found = false;
    const auto see = [&](TransactionId id) {
      found = found || id == earlier;
      if (id >= log_.size() || latest_[id] + 1 < earliest_[earlier]) return;
      if (std::find(seen.begin(), seen.end(), id) == seen.end()) seen.push_back(id);
    };
    for (std::size_t at = 0; at < seen.size() && seen.size() < most && !found; ++at) {
      const TransactionId id = seen[at];
      if (latest_[earlier] + 1 < earliest_[id]) return true;
      for (const Dependencies::Edge& edge : dependencies_.before(id)) see(edge.from);
      if (const auto learnt = learnt_before_.find(id); learnt != learnt_before_.end()) {
        for (const TransactionId before : learnt->second) see(before);
      }
    }
    return found;
  }

  const TransactionLog& log_;
  const Versions& versions_;
  const Dependencies& dependencies_;
  std::vector<State> states_;
  std::vector<Version> held_;             // the version that each object holds now
  std::uint64_t now_ = 0, replaced_ = 0;  // `replaced_` counts the values that were replaced
  // By node: it can take effect only from this moment on, and only before this one.
  std::vector<std::uint64_t> earliest_, latest_;
  std::size_t depth_ = 0;

  TransactionId step_ = 0;                // the transaction that returns now
  std::vector<TransactionId> effect_;     // the step at which each transaction took effect, if it has
  std::vector<std::size_t> before_step_;  // by step: how many changes had been made
  std::vector<Change> changes_;

  bool is_lost_ = false;
  std::optional<Learnt> found_;  // why the walk could not go on
  std::vector<Learnt> learnt_;
  std::set<VersionPair> known_;  // all that was learnt
  std::unordered_map<TransactionId, std::vector<TransactionId>> learnt_before_;
};

}  // namespace

bool arrives_serially(const TransactionLog& log, const Versions& versions, const OrderSources& sources) {
  const Dependencies dependencies(log, versions, RegisterOrder(log, versions, sources));
  return serial_order(log, dependencies, false).exists && Walk(log, versions, dependencies).arrives();
}

}  // namespace ordeal::checker
