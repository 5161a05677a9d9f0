#include "checker/set/set_check.h"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "checker/history.h"
#include "checker/phrases.h"
#include "checker/set/set_evidence.h"

namespace ordeal::checker {
namespace {

constexpr std::size_t most_kept = 100'000;  // phantoms and duplicates

struct Set {
  SetElements elements;
  bool has_begun = false;  // something was added or read
};

struct Open {
  bool adds = false;
  SetKey key;
  Value value;
  std::uint64_t call = 0;
};

bool is_add(const Event& event) {
  return event.f == "add" || event.f == "broadcast" || event.f == "write";
}

[[noreturn]] void refuse_value(const Event& read) {
  throw MalformedHistory(read.index, fmt::format("the value of {} is {}; for a set it must be a list of elements",
                                                 read.f, to_string(read.value)));
}

// Calls `visit` for every element that the read asked for and that somebody added.
template <typename Visit>
void for_each_asked(SetElements& set, const Value& asked, Visit visit) {
  const std::int64_t* first = asked.find_as<std::int64_t>("from");
  const std::int64_t* last = asked.find_as<std::int64_t>("to");
  if (first == nullptr || last == nullptr) {
    for (auto& [value, element] : set) visit(value, element);
    return;
  }
  if (*last < *first) return;
  if (static_cast<std::uint64_t>(*last) - static_cast<std::uint64_t>(*first) >= set.size()) {
    for (auto& [value, element] : set) {
      const std::int64_t* number = std::get_if<std::int64_t>(&value.variant());
      if (number != nullptr && *number >= *first && *number <= *last) visit(value, element);
    }
    return;
  }
  for (std::int64_t number = *first;; ++number) {
    if (const auto found = set.find(Value(number)); found != set.end()) visit(found->first, found->second);
    if (number == *last) return;
  }
}

class SetCheck final : public ObjectCheck {
 public:
  explicit SetCheck(const SetOptions& options) : options_(options) {}

  void begin_with(const Value& initial) override {
    const List* elements = initial.get_if<List>();
    if (elements == nullptr) {
      throw std::invalid_argument(
          fmt::format("the initial value of a set is {}; it must be a list of its elements", to_string(initial)));
    }
    initial_ = *elements;
    options_.began_empty = true;  // except for these elements
    began_with_ = to_string(initial);
  }

  void observe(const Event& event) override {
    const bool adds = is_add(event);
    if (event.process == nemesis_process || (!adds && event.f != "read")) return;
    if (event.type == EventType::invoke) {
      Open& call = open_[event.process];
      call = {.adds = adds, .key = event.key, .value = event.value, .call = event.index};
      if (adds) add_called(call);
      return;
    }
    const auto found = open_.find(event.process);
    if (found == open_.end() || found->second.adds != adds) return;
    const Open call = std::move(found->second);
    open_.erase(found);
    adds ? add_returned(call, event) : read_returned(call, event);
  }

  const std::optional<std::string>& violation() const override { return first_; }
  std::size_t bytes() const override { return bytes_; }
  std::string initially() const override { return began_with_.empty() ? "empty" : "containing " + began_with_; }

  Finding finding(const History& history) const override {
    const std::vector<SetViolation> all = violations();
    if (all.empty()) return judged_without_violation();
    Finding finding{.check = "set", .verdict = Verdict::invalid};
    std::uint64_t counts[4] = {};
    for (const SetViolation& violation : all) ++counts[static_cast<std::size_t>(violation.kind)];
    finding.summary = sentence(all.front());
    if (all.size() > 1) {
      finding.summary += fmt::format("; in total {} lost, {} stale, {} phantom, {} duplicate", counts[0], counts[1],
                                     counts[2], counts[3]);
    }
    for (std::size_t at = 1; at < std::min(all.size(), most_details + 1); ++at) {
      finding.details.push_back(sentence(all[at]));
    }
    finding.witness = witness_of(all.front(), sets_.at(all.front().key).elements, history);
    return finding;
  }

  NamedViolations anomalies() const override {
    constexpr const char* words[] = {"lost", "stale", "phantom", "duplicate"};
    NamedViolations found;
    for (const SetViolation& one : violations())
      add_if_new(found, {words[static_cast<std::size_t>(one.kind)], sentence(one)});
    return found;
  }

 private:
  void complain(SetViolation violation) {
    if (!first_) first_ = sentence(violation);
    if (wrong_.size() < most_kept) wrong_.push_back(std::move(violation));
  }

  Set& set_of(const SetKey& key) {
    const auto [found, is_new] = sets_.try_emplace(key);
    if (!is_new) return found->second;
    for (const Value& value : initial_) {
      SetElement& element = found->second.elements[value];
      element.adds = 1;
      element.known = SetElement::from_the_begin;
    }
    return found->second;
  }

  void add_called(const Open& call) {
    Set& set = set_of(call.key);
    set.has_begun = true;
    const auto [found, is_new] = set.elements.try_emplace(call.value);
    if (is_new) bytes_ += sizeof(SetElement) + sizeof(Value) + 32 + owned_bytes(call.value);
    if (found->second.adds++ == 0) found->second.add.call = call.call;
  }

  void add_returned(const Open& call, const Event& completion) {
    SetElement& element = sets_[call.key].elements[call.value];
    if (element.add.call == call.call) element.add.completion = completion.index;
    if (completion.type == EventType::ok) {
      element.acknowledged = true;
      if (!element.is_known()) element.known = {.call = call.call, .completion = completion.index};
    }
    if (completion.type != EventType::fail) return;
    ++element.failed;
    if (element.failed == element.adds && element.first_seen.call != OperationPlace::nowhere) {
      complain(
          {.kind = SetViolation::Kind::phantom, .key = call.key, .element = call.value, .culprit = element.first_seen});
    }
  }

  void read_returned(const Open& call, const Event& completion) {
    if (completion.type != EventType::ok) return;
    ++reads_;
    const OperationPlace place{.call = call.call, .completion = completion.index};
    Set& set = set_of(call.key);
    std::unordered_set<Value, ValueHash> seen;
    const List nothing;
    const List* list = completion.value.get_if<List>();
    if (list == nullptr && !completion.value.is_nil()) {
      if (!options_.began_empty) refuse_value(completion);
      complain({.kind = SetViolation::Kind::phantom, .key = call.key, .element = completion.value, .culprit = place});
    }
    for (const Value& value : list == nullptr ? nothing : *list) {
      if (seen.insert(value).second) continue;
      complain({.kind = SetViolation::Kind::duplicate, .key = call.key, .element = value, .culprit = place});
    }
    if (!options_.began_empty && !set.has_begun && !seen.empty()) begin_as_read(set, seen, completion);
    set.has_begun = true;
    miss(call, place, set.elements, seen);
    for (const Value& value : seen) see(call, place, set.elements, value);
  }

  void begin_as_read(Set& set, const std::unordered_set<Value, ValueHash>& seen, const Event& read) {
    for (const Value& value : seen) set.elements[value].adds = 1;
    if (began_with_.empty())
      began_with_ = fmt::format("the elements read at event {}, before the first add", read.index);
  }

  void miss(const Open& call, OperationPlace read, SetElements& set, const std::unordered_set<Value, ValueHash>& seen) {
    for_each_asked(set, call.value, [&](const Value& value, SetElement& element) {
      if (!element.is_known() || element.known.completion > read.call) return;
      element.read_since_known = true;
      if (seen.contains(value)) return;
      if (element.first_missed.call == OperationPlace::nowhere) {
        missed_.emplace_back(call.key, value);
        if (!first_)
          first_ = sentence({.kind = SetViolation::Kind::lost, .key = call.key, .element = value, .culprit = read});
      }
      element.miss(read);
    });
  }

  void see(const Open& call, OperationPlace read, SetElements& set, const Value& value) {
    const auto found = set.find(value);
    if (found == set.end() || found->second.failed == found->second.adds) {
      complain({.kind = SetViolation::Kind::phantom, .key = call.key, .element = value, .culprit = read});
    } else {
      found->second.see(read);
    }
  }

  const SetElement& element(const SetKey& key, const Value& value) const { return sets_.at(key).elements.at(value); }

  // Everything that is wrong; lost elements come first.
  std::vector<SetViolation> violations() const {
    std::vector<SetViolation> all;
    for (const auto& [key, value] : missed_) {
      const SetElement& one = element(key, value);
      if (one.came_back() && options_.promise == SetPromise::eventual) continue;
      const OperationPlace since =
          one.missing_since.call != OperationPlace::nowhere ? one.missing_since : one.last_missed;
      all.push_back({.kind = one.came_back() ? SetViolation::Kind::stale : SetViolation::Kind::lost,
                     .key = key,
                     .element = value,
                     .culprit = one.came_back() ? one.first_missed : since});
    }
    all.insert(all.end(), wrong_.begin(), wrong_.end());
    std::stable_sort(all.begin(), all.end(),
                     [](const SetViolation& a, const SetViolation& b) { return a.kind < b.kind; });
    return all;
  }

  Finding judged_without_violation() const {
    Finding finding{.check = "set", .verdict = Verdict::valid};
    std::uint64_t acknowledged = 0;
    std::uint64_t unread = 0;
    for (const auto& [key, set] : sets_) {
      for (const auto& [value, element] : set.elements) {
        if (!element.acknowledged) continue;
        ++acknowledged;
        // If the history does not end with a read of everything, a read during the add is enough.
        const bool was_seen = !options_.ends_with_a_read && element.first_seen.call != OperationPlace::nowhere;
        if (!element.read_since_known && !was_seen) ++unread;
      }
    }
    const std::string never_read = fmt::format("{} of {} could not be verified by a later read", unread,
                                               quantity(acknowledged, "acknowledged element"));
    if (acknowledged == 0) {
      finding.verdict = Verdict::not_exercised;
      finding.summary = "no add was acknowledged";
    } else if (unread > 0 && (options_.ends_with_a_read || unread == acknowledged)) {
      finding.verdict = options_.ends_with_a_read ? Verdict::unknown : Verdict::not_exercised;
      finding.summary = never_read;
    } else {
      finding.summary = fmt::format("{} present {} ({})", quantity(acknowledged - unread, "acknowledged element"),
                                    options_.promise == SetPromise::eventual ? "when last read" : "in every later read",
                                    quantity(reads_, "read"));
      if (unread > 0) finding.summary += "; " + never_read;
    }
    return finding;
  }

  SetOptions options_;
  std::unordered_map<SetKey, Set> sets_;
  std::unordered_map<Process, Open> open_;
  std::vector<SetViolation> wrong_;               // phantoms and duplicates, in the order in which they were noticed
  std::vector<std::pair<SetKey, Value>> missed_;  // elements, in the order in which they were first missed
  std::optional<std::string> first_;
  std::uint64_t reads_ = 0;
  List initial_;            // the initial elements of every set
  std::string began_with_;  // empty: with nothing
  std::size_t bytes_ = 0;
};

}  // namespace

std::unique_ptr<ObjectCheck> set_check(const SetOptions& options) {
  return std::make_unique<SetCheck>(options);
}

std::unique_ptr<ObjectCheck> set_judge(SetPromise promise) {
  return set_check({.promise = promise, .began_empty = false, .ends_with_a_read = false});
}

}  // namespace ordeal::checker
