#include "checker/models/initial_value.h"

#include <algorithm>
#include <limits>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include <boost/unordered/unordered_flat_map.hpp>
#include "checker/models/multi_register.h"

namespace ordeal::checker {
namespace {

constexpr std::size_t enough_events = 100'000;
constexpr std::uint64_t no_event = std::numeric_limits<std::uint64_t>::max();

using FailedSwaps = std::unordered_set<std::uint64_t>;  // the calls of the cas operations that failed

// Shows the observer each call and each successful operation among the first events, and adds to `failed`.
template <typename Observer>
std::optional<InitialValue> seen_by(Observer observer, EventSource& source, FailedSwaps& failed) {
  boost::unordered_flat_map<Process, std::optional<CompactEvent>> open;
  std::size_t seen = 0;
  source.rewind();
  for (std::span<const CompactEvent> batch = source.next(); !batch.empty() && seen < enough_events;
       batch = source.next()) {
    for (const CompactEvent& event : batch) {
      if (event.f != verb::cas && observer.is_done_with(event.key)) continue;  // `failed` must be complete
      std::optional<CompactEvent>& call = open[event.process];
      if (event.type == EventType::invoke) {
        observer.called(event);
        call = event;
      } else if (call) {
        if (event.type == EventType::ok) observer.returned(*call, event);
        if (event.type == EventType::fail && call->f == verb::cas) failed.insert(call->index);
        call.reset();
      }
    }
    seen += batch.size();
  }
  source.rewind();
  return observer.seen();
}

// Collects the initial values that single objects reveal, and finds the most frequent one.
class Votes {
 public:
  void add(Atom value, std::uint64_t event) {
    for (Vote& vote : votes_) {
      if (vote.value != value) continue;
      ++vote.objects;
      return;
    }
    if (votes_.size() < most_values) votes_.push_back({.value = value, .event = event, .objects = 1});
  }

  std::optional<InitialValue> winner(const Vocabulary& vocabulary) const {
    const auto most = std::max_element(votes_.begin(), votes_.end(),
                                       [](const Vote& a, const Vote& b) { return a.objects < b.objects; });
    if (most == votes_.end() || most->value.is_nil()) return std::nullopt;
    const bool some_nil =
        std::any_of(votes_.begin(), votes_.end(), [](const Vote& vote) { return vote.value.is_nil(); });
    return InitialValue{.value = vocabulary.value(most->value),
                        .event = most->event,
                        .agreed = votes_.size() == 1 || most->objects > 1 || some_nil};
  }

 private:
  static constexpr std::size_t most_values = 64;
  struct Vote {
    Atom value;
    std::uint64_t event = 0;
    std::size_t objects = 0;
  };
  // In the order in which they were first seen, so that the first of several equally frequent ones wins.
  std::vector<Vote> votes_;
};

// A register, key or list.
struct Object {
  // After more writes than this, nothing more can be learnt from an object.
  static constexpr std::size_t most_carried = 256;

  std::vector<Atom> carried;                        // the arguments of all operations that were called on it
  std::vector<std::pair<Atom, Atom>> failed_swaps;  // expected and new value; these are not in `carried`
  std::uint64_t seen_changed = no_event;            // the event that showed that it had changed since the start
  std::size_t early_calls = 0;                      // made before that, and not successful yet
  bool is_settled = false;                          // it has voted, or never will

  void carry(Atom value) {
    if (is_settled) return;
    carried.push_back(value);
    is_settled = carried.size() > most_carried;
  }
  void changed(std::uint64_t event) { seen_changed = std::min(seen_changed, event); }
};

class Begins {
 public:
  Begins(const Model& model, Vocabulary& vocabulary, FailedSwaps failed)
      : model_(model), vocabulary_(vocabulary), failed_swaps_(std::move(failed)) {}

  bool is_done_with(KeyId key) const { return key < done_.size() && done_[key]; }

  void called(const CompactEvent& call) {
    if (model_.name == ModelName::multi_register) {
      return for_each_access(call, call.value, [&](Object& object, const RegisterAccess& access) {
        if (access.writes) object.carry(vocabulary_.atom(access.value));
      });
    }
    Object& object = objects_[call.key];
    if (call.index <= object.seen_changed) ++object.early_calls;
    if (failed_swaps_.contains(call.index) && !call.value.is_nil()) {
      if (object.failed_swaps.size() < Object::most_carried) object.failed_swaps.emplace_back(call.value, call.second);
    } else if (!verb::reads(call.f)) {
      const Atom carried = call.f == verb::cas ? call.second : call.f == verb::remove ? Atom() : call.value;
      object.carry(carried);
    }
  }

  void returned(const CompactEvent& call, const CompactEvent& completion) {
    if (model_.name == ModelName::multi_register) {
      for_each_access(call, completion.value, [&](Object& object, const RegisterAccess& access) {
        if (!access.writes) saw(object, vocabulary_.atom(access.value), call, completion);
        if (access.writes) object.changed(completion.index);
      });
      return;
    }
    Object& object = objects_[call.key];
    if (call.index <= object.seen_changed) --object.early_calls;
    if (call.f == verb::cas) saw(object, call.value, call, completion);
    verb::reads(call.f) ? saw(object, completion.value, call, completion) : object.changed(completion.index);
    // Except in a list, only a call from before the first change can reveal the initial value.
    const bool is_hidden =
        object.seen_changed != no_event && object.early_calls == 0 && model_.name != ModelName::list_append;
    if (call.key == no_key || !(object.is_settled || is_hidden)) return;
    if (call.key >= done_.size()) done_.resize(call.key + 1);
    done_[call.key] = true;
  }

  std::optional<InitialValue> seen() const { return votes_.winner(vocabulary_); }

 private:
  template <typename Visit>
  void for_each_access(const CompactEvent& call, Atom value, const Visit& visit) {
    const auto accesses = register_accesses(call.f, vocabulary_.value(value));
    if (!accesses) return;
    for (const RegisterAccess& access : *accesses) {
      const auto number = names_.try_emplace(access.name, static_cast<KeyId>(names_.size())).first->second;
      visit(objects_[number], access);
    }
  }

  void saw(Object& object, Atom value, const CompactEvent& call, const CompactEvent& completion) {
    if (object.is_settled) return;
    if (model_.name == ModelName::list_append) return saw_list(object, value, completion.index);
    if (object.seen_changed < call.index) return;
    const auto left = [&](Atom carried) { return can_leave(carried, value); };
    const auto swapped = [&](const std::pair<Atom, Atom>& swap) {
      return swap.second == value && std::ranges::find(object.carried, swap.first) != object.carried.end();
    };
    if (std::ranges::any_of(object.carried, left) || std::ranges::any_of(object.failed_swaps, swapped)) {
      return object.changed(completion.index);
    }
    object.is_settled = true;
    const bool empty_text = model_.name == ModelName::kv_append && vocabulary_.value(value) == Value("");
    votes_.add(empty_text ? Atom() : value, completion.index);
  }

  // Whether the object may hold `state` just after an operation with the argument `carried`.
  bool can_leave(Atom carried, Atom state) const {
    if (model_.name != ModelName::kv_append || carried == state) return carried == state;
    if (!vocabulary_.is_text(carried) || !vocabulary_.is_text(state)) return false;
    return vocabulary_.named(state).get_if<std::string>()->ends_with(*vocabulary_.named(carried).get_if<std::string>());
  }

  // Takes what stands before all appended elements as the initial list.
  void saw_list(Object& object, Atom value, std::uint64_t event) {
    const List* list = value.is_named() ? vocabulary_.named(value).get_if<List>() : nullptr;
    if (list == nullptr) return;
    object.is_settled = true;
    const auto end = std::find_if(list->begin(), list->end(), [&](const Value& element) {
      const std::optional<Atom> atom = vocabulary_.known_atom(element);
      return atom && std::find(object.carried.begin(), object.carried.end(), *atom) != object.carried.end();
    });
    votes_.add(end == list->begin() ? Atom() : vocabulary_.atom(List(list->begin(), end)), event);
  }

  const Model& model_;
  Vocabulary& vocabulary_;
  FailedSwaps failed_swaps_;
  std::unordered_map<std::string, KeyId> names_;  // keys of registers that are named within a value
  boost::unordered_flat_map<KeyId, Object> objects_;
  std::vector<bool> done_;  // by key
  Votes votes_;
};

// Finds the initial revision of a store that had been changed before the history began: the largest that the answers
// allow, if the usual one is impossible.
class FirstRevision {
 public:
  explicit FirstRevision(const Vocabulary& vocabulary) : vocabulary_(vocabulary) {}

  static bool is_done_with(KeyId /*key*/) { return false; }

  void called(const CompactEvent& call) {
    before_[call.process] = certain_;
    if (!verb::reads(call.f)) ++called_;
  }

  void returned(const CompactEvent& call, const CompactEvent& completion) {
    const bool changes = call.f == verb::put || call.f == verb::write || call.f == verb::cas;
    if (completion.value.is_named()) {
      if (const auto* number = vocabulary_.named(completion.value).find_as<std::int64_t>("revision")) {
        const std::int64_t certain = before_[call.process] + (changes ? 1 : 0);
        if (*number - certain < most_) at_ = completion.index;
        most_ = std::min(most_, *number - certain);
        least_ = std::max(least_, *number - called_);
      }
    }
    if (changes) ++certain_;
  }

  std::optional<InitialValue> seen() const {
    constexpr std::int64_t usual = 1;
    if (least_ <= usual || most_ < least_) return std::nullopt;
    return InitialValue{.value = most_, .event = at_, .agreed = true};
  }

 private:
  const Vocabulary& vocabulary_;
  std::int64_t called_ = 0, certain_ = 0;             // changes so far: how many were called, and how many returned ok
  std::unordered_map<Process, std::int64_t> before_;  // for each process: `certain_` when it made its call
  std::int64_t least_ = 0, most_ = std::numeric_limits<std::int64_t>::max();
  std::uint64_t at_ = 0;
};

}  // namespace

std::optional<InitialValue> initial_value(EventSource& source, const Model& model) {
  // Nobody reads a lock.
  if (model.name == ModelName::mutex || model.name == ModelName::owned_mutex) return std::nullopt;
  FailedSwaps failed;
  if (model.name == ModelName::kv_revisions) return seen_by(FirstRevision(source.vocabulary()), source, failed);
  std::optional<InitialValue> seen = seen_by(Begins(model, source.vocabulary(), {}), source, failed);
  // The call of a cas counts differently if it is going to fail, which only a second pass can know.
  if (!model.has_cas || failed.empty()) return seen;
  return seen_by(Begins(model, source.vocabulary(), failed), source, failed);
}

}  // namespace ordeal::checker
