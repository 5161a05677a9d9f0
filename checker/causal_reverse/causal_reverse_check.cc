#include "checker/causal_reverse/causal_reverse_check.h"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "checker/history.h"
#include "checker/phrases.h"

namespace ordeal::checker {

void CausalReverseCheck::begin_with(const Value& initial) {
  if (!initial.is_nil() && initial.get_if<List>() == nullptr) {
    throw std::invalid_argument(
        fmt::format("the initial value of a table is {}; it must be a list of elements, or nil", to_string(initial)));
  }
  began_with_ = initial;
}

void CausalReverseCheck::observe(const Event& event) {
  if (event.process == nemesis_process || (event.f != "write" && event.f != "read")) return;
  Table& table = tables_[event.key.value_or("")];
  if (event.type == EventType::invoke) {
    open_[event.process] = {.call = event.index, .value = event.value};
    // A read may see the element before its write has returned.
    if (event.f != "write") return;
    const auto [write, is_new] = table.writes.try_emplace(event.value, Write{{.call = event.index}});
    write->second.has_other_source = !is_new || began_with(event.value);
    written_ += is_new ? 1 : 0;
    return;
  }
  const auto found = open_.find(event.process);
  if (found == open_.end()) return;
  const Open call = std::move(found->second);
  open_.erase(found);
  if (event.f == "write") return wrote(event, call);
  if (event.type == EventType::ok) was_read(event, {.call = call.call, .completion = event.index});
}

bool CausalReverseCheck::began_with(const Value& element) const {
  const List* initial = began_with_.get_if<List>();
  return initial != nullptr && std::ranges::find(*initial, element) != initial->end();
}

// An element that is written twice counts from its first write on.
void CausalReverseCheck::wrote(const Event& event, const Open& call) {
  Table& table = tables_[event.key.value_or("")];
  const auto write = table.writes.find(call.value);
  if (write == table.writes.end() || write->second.place.call != call.call) return;
  if (event.type == EventType::fail && !write->second.has_other_source) {
    const OperationPlace place{.call = call.call, .completion = event.index};
    if (write->second.seen_by.call != OperationPlace::nowhere)
      complain_of_dirty_read(call.value, event.key, write->second.seen_by, place);
    table.failed[call.value] = place;
    table.writes.erase(write);
  }
  if (event.type != EventType::ok) return;
  write->second.place.completion = event.index;
  table.acknowledged.push_back(&*write);
}

void CausalReverseCheck::complain_of_dirty_read(const Value& element, const std::optional<std::string>& key,
                                                OperationPlace read, OperationPlace write) {
  complain({.anomaly = "made-up",
            .sentence = fmt::format("dirty read: a read returned {}, although its write failed", in_words(element)),
            .key = key,
            .read = read,
            .writes = {write}});
}

void CausalReverseCheck::was_read(const Event& read, OperationPlace place) {
  const List none;
  const List* elements = read.value.is_nil() ? &none : read.value.get_if<List>();
  if (elements == nullptr) {
    throw MalformedHistory(read.index, fmt::format("a read of a table returned {}; it must be a list of its elements",
                                                   in_words(read.value)));
  }
  Table& table = tables_[read.key.value_or("")];
  const Writes::value_type* newest = nullptr;  // of those that were seen, the one that was called last
  for (const Value& element : *elements) {
    const auto write = table.writes.find(element);
    if (write == table.writes.end()) {
      if (began_with(element)) continue;
      if (table.failed.contains(element))
        return complain_of_dirty_read(element, read.key, place, table.failed[element]);
      return complain({.anomaly = "made-up",
                       .sentence = fmt::format("unexpected element: a read returned {}, which no client had written",
                                               in_words(element)),
                       .key = read.key,
                       .read = place,
                       .writes = {}});
    }
    write->second.seen_by = place;
    if (newest == nullptr || write->second.place.call > newest->second.place.call) newest = &*write;
  }
  if (newest == nullptr) return;
  ++reads_;
  for (const Writes::value_type* earlier : table.acknowledged) {
    if (earlier->second.place.completion > newest->second.place.call) return;
    if (earlier->second.seen_by == place) continue;
    return complain({.anomaly = "causal-reverse",
                     .sentence = fmt::format("causal reverse: a read returned {} without {}, although the write of {} "
                                             "had completed before the write of {} began",
                                             in_words(newest->first), in_words(earlier->first),
                                             in_words(earlier->first), in_words(newest->first)),
                     .key = read.key,
                     .read = place,
                     .writes = {earlier->second.place, newest->second.place}});
  }
}

void CausalReverseCheck::complain(Violation violation) {
  ++wrong_;
  add_if_new(anomalies_, {violation.anomaly, violation.sentence});
  if (first_) return;
  violation_ = (violation.key ? fmt::format("table {}: ", *violation.key) : "") + violation.sentence;
  first_ = std::move(violation);
}

Finding CausalReverseCheck::finding(const History& history) const {
  Finding finding{.check = "causal-reverse", .verdict = Verdict::valid};
  if (!first_) {
    finding.summary =
        fmt::format("no causal reverse in {} of {}", quantity(reads_, "read"), quantity(written_, "written element"));
    if (reads_ > 0) return finding;
    finding.verdict = Verdict::not_exercised;
    finding.summary = "no read returned an element";
    return finding;
  }
  finding.verdict = Verdict::invalid;
  finding.summary = *violation_;
  if (wrong_ > 1) finding.summary += fmt::format(" (and {})", quantity(wrong_ - 1, "more read"));
  std::string why =
      fmt::format("{}. See {}.", sentence_case(first_->sentence), named_with_events(history, first_->read));
  if (first_->writes.size() == 2) {
    why += fmt::format(" The earlier write is {}, and the later write is {}.",
                       named_with_events(history, first_->writes.front()),
                       named_with_events(history, first_->writes.back()));
  }
  finding.witness = witness_of(history, first_->key, first_->read, first_->writes, std::move(why));
  return finding;
}

}  // namespace ordeal::checker
