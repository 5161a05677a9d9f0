#include "checker/monotonic/monotonic_check.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "checker/history.h"
#include "checker/phrases.h"

namespace ordeal::checker {
namespace {

bool takes(const std::string& f) {
  return f == "inc" || f == "add";
}

}  // namespace

std::optional<MonotonicCheck::Moment> MonotonicCheck::moment_in(const Value& value) {
  if (const std::string* text = value.get_if<std::string>()) {
    // Without its Z, a time sorts before the same one with a fraction of a second.
    return Moment{0, text->ends_with('Z') ? text->substr(0, text->size() - 1) : *text};
  }
  const std::int64_t* number = value.get_if<std::int64_t>();
  const LargeInteger* large = value.get_if<LargeInteger>();
  if (number == nullptr && large == nullptr) return std::nullopt;
  std::string digits = number != nullptr ? std::to_string(*number) : large->digits;
  if (digits.starts_with('-')) return std::nullopt;
  const std::size_t length = digits.size();
  return Moment{length, std::move(digits)};
}

std::optional<MonotonicCheck::Row> MonotonicCheck::row_in(const Value& value) {
  const auto* number = value.find_as<std::int64_t>("val");
  if (number == nullptr) return std::nullopt;
  Row row{.reported = {.number = *number, .at = {}, .place = {}}, .client = {}};
  if (const Value* time = value.find("sts")) row.reported.at = moment_in(*time);
  if (const Value* client = value.find("proc")) row.client = to_string(*client);
  return row;
}

std::optional<MonotonicCheck::Reported> MonotonicCheck::reported_in(const Value& value) {
  if (const std::int64_t* number = value.get_if<std::int64_t>())
    return Reported{.number = *number, .at = {}, .place = {}};
  const List* pair = value.get_if<List>();
  if (pair != nullptr && pair->size() == 2 && (*pair)[1].get_if<std::int64_t>() != nullptr) {
    return Reported{.number = *(*pair)[1].get_if<std::int64_t>(), .at = moment_in((*pair)[0]), .place = {}};
  }
  const std::optional<Row> row = row_in(value);
  return row ? std::optional(row->reported) : std::nullopt;
}

void MonotonicCheck::observe(const Event& event) {
  if (event.process == nemesis_process || !(takes(event.f) || event.f == "read" || event.f == "read-at")) return;
  if (event.type == EventType::invoke) {
    open_[event.process] = {.call = event.index, .f = event.f};
    return;
  }
  const auto found = open_.find(event.process);
  if (found == open_.end()) return;
  const Open call = std::move(found->second);
  open_.erase(found);
  if (event.type == EventType::info) sequences_[event.key.value_or("")].last.erase(event.process);
  if (event.type != EventType::ok || event.value.is_nil()) return;
  const List* list = event.value.get_if<List>();
  if (event.f == "read" && list != nullptr &&
      std::ranges::all_of(*list, [](const Value& one) { return row_in(one).has_value(); })) {
    return was_read(event, call, *list);
  }
  std::optional<Reported> reported = reported_in(event.value);
  if (!reported) {
    throw MalformedHistory(
        event.index,
        fmt::format(
            "the operation returned {}; it must return a number, [time, number], or a map with the number in \"val\"",
            in_words(event.value)));
  }
  reported->place = {.call = call.call, .completion = event.index};
  was_told(event, call, *reported);
}

void MonotonicCheck::was_told(const Event& event, const Open& call, const Reported& reported) {
  ++reported_;
  Sequence& sequence = sequences_[event.key.value_or("")];
  if (takes(call.f)) {
    const auto [other, is_new] = sequence.taken.try_emplace(reported.number, reported.place);
    if (!is_new) {
      complain(event, reported.place, "taken-twice",
               fmt::format("duplicate value: two increments returned {}", reported.number), {other->second});
    }
  }
  if (call.f != "read" && reported.at) compare_by_clock(event, sequence, reported);
  if (call.f == "read-at") return;
  const auto [last, is_first] = sequence.last.try_emplace(event.process, reported);
  if (is_first) return;
  const Reported before = std::exchange(last->second, reported);
  if (reported.number < before.number) {
    complain(event, reported.place, "fell",
             fmt::format("non-monotonic value: process {} observed {} and then {}", event.process, before.number,
                         reported.number),
             {before.place});
  } else if (reported.at && before.at && *reported.at < *before.at) {
    complain(event, reported.place, "clock-fell",
             fmt::format("non-monotonic timestamp: process {} observed {} and then {}", event.process,
                         before.at->second, reported.at->second),
             {before.place});
  }
}

void MonotonicCheck::compare_by_clock(const Event& event, Sequence& sequence, const Reported& reported) {
  const auto [here, is_new] = sequence.by_clock.try_emplace(*reported.at, reported, reported);
  auto& [least, most] = here->second;
  if (reported.number < least.number) least = reported;
  if (reported.number > most.number) most = reported;
  const auto falls = [&](const Reported& earlier, const Reported& later) {
    if (later.number >= earlier.number) return false;
    complain(event, reported.place, "fell-by-clock",
             fmt::format("non-monotonic value: the value was {} at timestamp {}, but {} at the later timestamp {}",
                         earlier.number, earlier.at->second, later.number, later.at->second),
             {reported.place == earlier.place ? later.place : earlier.place});
    return true;
  };
  if (here != sequence.by_clock.begin() && falls(std::prev(here)->second.second, least)) return;
  if (std::next(here) != sequence.by_clock.end()) falls(most, std::next(here)->second.first);
}

void MonotonicCheck::was_read(const Event& read, const Open& call, const List& rows) {
  ++reported_;
  const OperationPlace place{.call = call.call, .completion = read.index};
  const auto wrong = [&](std::string anomaly, std::string sentence, std::vector<OperationPlace> others = {}) {
    complain(read, place, std::move(anomaly), std::move(sentence), std::move(others));
  };
  std::set<std::int64_t> numbers;
  std::map<std::string, std::int64_t> last;  // by client
  std::optional<Moment> at;
  for (const Value& value : rows) {
    const Row row = *row_in(value);
    const std::int64_t number = row.reported.number;
    if (!numbers.insert(number).second)
      return wrong("duplicate", fmt::format("duplicate value: a read returned {} twice", number));
    if (at && row.reported.at && *row.reported.at < *at) {
      return wrong("unsorted", fmt::format("unsorted rows: the row with value {} is out of timestamp order", number));
    }
    if (row.reported.at) at = row.reported.at;
    const auto [before, is_first] = last.try_emplace(row.client, number);
    if (!is_first && number < before->second) {
      return wrong("fell-by-clock",
                   fmt::format("non-monotonic value: in timestamp order, {} precedes {}", before->second, number));
    }
    before->second = number;
  }
  for (const auto& [number, add] : sequences_[read.key.value_or("")].taken) {
    if (add.completion < place.call && !numbers.contains(number)) {
      return wrong("lost", fmt::format("lost write: {} was acknowledged, but is missing from a later read", number),
                   {add});
    }
  }
}

void MonotonicCheck::complain(const Event& event, OperationPlace culprit, std::string anomaly, std::string sentence,
                              std::vector<OperationPlace> others) {
  ++wrong_;
  add_if_new(anomalies_, {std::move(anomaly), sentence});
  if (first_) return;
  violation_ = (event.key ? fmt::format("sequence {}: ", *event.key) : "") + sentence;
  first_ =
      Violation{.sentence = std::move(sentence), .key = event.key, .culprit = culprit, .others = std::move(others)};
}

Finding MonotonicCheck::finding(const History& history) const {
  Finding finding{.check = "monotonic", .verdict = Verdict::valid};
  if (!first_) {
    finding.summary = fmt::format("no value decreased or was issued twice: {} on {}", quantity(reported_, "response"),
                                  quantity(sequences_.size(), "sequence"));
    if (reported_ > 0) return finding;
    finding.verdict = Verdict::not_exercised;
    finding.summary = "no operation returned a value";
    return finding;
  }
  finding.verdict = Verdict::invalid;
  finding.summary = *violation_;
  if (wrong_ > 1) finding.summary += fmt::format(" (and {} more)", wrong_ - 1);
  std::string why =
      fmt::format("{}. See {}.", sentence_case(first_->sentence), named_with_events(history, first_->culprit));
  if (!first_->others.empty()) {
    why += fmt::format(" It conflicts with {}.", named_with_events(history, first_->others.front()));
  }
  finding.witness = witness_of(history, first_->key, first_->culprit, first_->others, std::move(why));
  return finding;
}

std::size_t MonotonicCheck::bytes() const {
  std::size_t numbers = 0, times = 0;
  for (const auto& [key, sequence] : sequences_) {
    numbers += sequence.taken.size() + sequence.last.size();
    times += sequence.by_clock.size();
  }
  return numbers * 64 + times * 256;
}

}  // namespace ordeal::checker
