#include "checker/unique/unique_check.h"

#include <fmt/format.h>

#include <stdexcept>
#include <unordered_map>

#include "checker/evidence.h"
#include "checker/history.h"

namespace ordeal::checker {
namespace {

struct UniqueRule {
  std::string_view check, f;
  Value (*subject)(const Event& call, const Event& completion);  // what may occur only once
  std::string (*violation)(const Value& subject);
  std::string_view reason, success;
};

bool is_one_of_two_rows(const Value& value) {
  const List* pair = value.get_if<List>();
  return pair != nullptr && pair->size() == 2 && pair->front().is_nil() != pair->back().is_nil();
}

// nullptr: the value has no key in front of the rows.
const Value* g2_key_in(const Value& value) {
  const List* pair = value.get_if<List>();
  return pair != nullptr && pair->size() == 2 && is_one_of_two_rows(pair->back()) ? &pair->front() : nullptr;
}

constexpr UniqueRule ids_rule{
    .check = "unique-ids",
    .f = "generate",
    .subject = [](const Event&, const Event& completion) { return completion.value; },
    .violation = [](const Value& id) { return fmt::format("duplicate id: {} was generated twice", in_words(id)); },
    .reason = "returned the same id",
    .success = "ids were generated, and all are distinct"};

constexpr UniqueRule g2_rule{
    .check = "adya-g2",
    .f = "insert",
    .subject =
        [](const Event& call, const Event&) {
          if (const Value* key = g2_key_in(call.value)) return *key;
          if (is_one_of_two_rows(call.value)) return call.key ? Value(*call.key) : Value();
          throw MalformedHistory(call.index,
                                 fmt::format("the value of insert is {}; it must be [key, [a, nil]] or [key, [nil, b]]",
                                             in_words(call.value)));
        },
    .violation =
        [](const Value& key) {
          return fmt::format("G2: two inserts{} committed", key.is_nil() ? "" : " for key " + in_words(key));
        },
    .reason = "each read that the key had no row, so each must precede the other",
    .success = "inserts committed, at most one for each key"};

class UniqueCheck final : public ObjectCheck {
 public:
  explicit UniqueCheck(const UniqueRule& rule) : rule_(rule) {}

  void begin_with(const Value& initial) override {
    if (!initial.is_nil()) throw std::invalid_argument(fmt::format("{} takes no initial value", rule_.check));
  }

  void observe(const Event& event) override {
    if (event.process == nemesis_process || event.f == "read") return;
    if (event.f != rule_.f) {
      throw MalformedHistory(
          event.index, fmt::format("the model {} does not support the operation {}; it supports only {}", rule_.check,
                                   in_words(event.f), rule_.f));
    }
    if (event.type == EventType::invoke) {
      open_[event.process] = event;
      return;
    }
    const auto call = open_.extract(event.process);
    if (call.empty() || event.type != EventType::ok) return;
    const Value subject = rule_.subject(call.mapped(), event);
    const OperationPlace place{.call = call.mapped().index, .completion = event.index};
    const auto [first, is_new] = seen_.try_emplace(event.key ? Value(List{*event.key, subject}) : subject, place);
    if (is_new) {
      bytes_ += sizeof(*first) + 2 * sizeof(void*) + owned_bytes(first->first);
    } else if (repeats_++ == 0) {
      violation_ = rule_.violation(subject);
      key_ = event.key;
      first_ = first->second;
      second_ = place;
    }
  }

  const std::optional<std::string>& violation() const override { return violation_; }

  Finding finding(const History& history) const override {
    Finding finding{.check = std::string(rule_.check), .summary = fmt::format("{} {}", seen_.size(), rule_.success)};
    if (seen_.empty()) finding.verdict = Verdict::not_exercised;
    if (!violation_) return finding;
    finding.verdict = Verdict::invalid;
    finding.summary = *violation_ + (repeats_ > 1 ? fmt::format(" (and {} more)", repeats_ - 1) : "");
    finding.witness = witness_of(history, key_, second_, {first_},
                                 fmt::format("Both {} and {} succeeded and {}.", named_with_events(history, first_),
                                             named_with_events(history, second_), rule_.reason));
    return finding;
  }

  std::size_t bytes() const override { return bytes_; }
  std::string initially() const override { return "empty"; }

 private:
  const UniqueRule& rule_;
  std::unordered_map<Process, Event> open_;
  std::unordered_map<Value, OperationPlace, ValueHash> seen_;
  std::size_t bytes_ = 0, repeats_ = 0;
  // Of the first repeat.
  std::optional<std::string> violation_, key_;
  OperationPlace first_, second_;
};

}  // namespace

std::unique_ptr<ObjectCheck> unique_ids_check() {
  return std::make_unique<UniqueCheck>(ids_rule);
}

std::unique_ptr<ObjectCheck> adya_g2_check() {
  return std::make_unique<UniqueCheck>(g2_rule);
}

bool is_g2_insert(const Value& value) {
  return g2_key_in(value) != nullptr || is_one_of_two_rows(value);
}

}  // namespace ordeal::checker
