#include "checker/watch/watch_check.h"

#include <fmt/format.h>

#include <stdexcept>
#include <utility>

#include "checker/evidence.h"
#include "checker/phrases.h"

namespace ordeal::checker {
namespace {

std::string explained(const ChangeOrder::Violation& violation, const History& history) {
  std::string why = sentence_case(violation.sentence);
  why += violation.others.empty() ? ". See " : ". Compare ";
  why += named_with_events(history, violation.culprit);
  for (const OperationPlace& other : violation.others)
    why += fmt::format(" with {}", named_with_events(history, other));
  return why + ".";
}

}  // namespace

WatchCheck::WatchCheck() : order_(std::in_place, vocabulary_) {}

void WatchCheck::begin_with(const Value& initial) {
  if (initial.is_nil()) return;
  const Map* keys = initial.get_if<Map>();
  if (keys == nullptr) {
    throw std::invalid_argument(fmt::format(
        "the initial value of a watched store is {}; it must be a map from keys to values", to_string(initial)));
  }
  std::vector<Written> held;
  for (const auto& [key, value] : *keys) held.push_back({vocabulary_.key(key), vocabulary_.atom(value)});
  order_.emplace(vocabulary_, held);
  initial_ = initial;
}

void WatchCheck::observe(const Event& event) {
  if (event.process == nemesis_process || (event.f != "change" && event.f != "watch")) return;
  if (event.type == EventType::invoke) return called(event);
  const auto call = open_.find(event.process);
  if (call == open_.end()) return;
  returned(event, call->second);
  open_.erase(event.process);
  if (!violation_ && order_->violation()) violation_ = order_->violation()->sentence;
}

void WatchCheck::called(const Event& event) {
  Call call{.index = event.index, .is_change = event.f == "change"};
  if (call.is_change) {
    call.change = order_->called(event.process, event.index, written_by(event, vocabulary_));
  } else {
    call.from = asked_from(event);
    call.until = asked_until(event);
  }
  open_[event.process] = call;
}

void WatchCheck::returned(const Event& event, const Call& call) {
  if (call.is_change) {
    if (event.type == EventType::ok) order_->acknowledged(call.change, event.index, revision_of(event));
    if (event.type == EventType::fail) order_->failed(call.change, event.index);
  } else if (event.type == EventType::fail && event.error == not_reported) {
    awaited_.emplace(call.until, OperationPlace{.call = call.index, .completion = event.index});
  } else if (event.type == EventType::ok) {
    ++watches_;
    if (call.until != 0) awaited_.erase(awaited_.begin(), awaited_.upper_bound(call.until));
    ChangeOrder::Watch watch{event.process, call.from, {.call = call.index, .completion = event.index}};
    watch.reported = reported_by(event, vocabulary_, watch.progress);
    order_->watched(std::move(watch));
  }
}

Finding WatchCheck::finding(const History& history) const {
  Finding finding{.check = "watch", .verdict = Verdict::valid};
  const ChangeOrder* order = &*order_;
  std::optional<ChangeOrder> whole;
  if (order->has_gaps()) {
    whole = *order_;
    whole->close_gaps();
    order = &*whole;
  }
  if (const auto& violation = order->violation()) {
    finding.verdict = Verdict::invalid;
    finding.summary = violation->sentence;
    finding.witness =
        witness_of(history, std::nullopt, violation->culprit, violation->others, explained(*violation, history));
  } else if (!awaited_.empty()) {
    finding.verdict = Verdict::unavailable;
    const auto& [revision, watch] = *awaited_.begin();
    finding.summary =
        fmt::format("stalled watch: no watcher that waited for revision {} received it (see events {} to {})", revision,
                    watch.call, watch.completion);
  } else if (order->revisions() == 0) {
    finding.verdict = Verdict::not_exercised;
    finding.summary = "no watcher received a change";
  } else {
    finding.summary = fmt::format("every change was delivered exactly once and in order: {} in {}, {}",
                                  quantity(order->changes(), "change"), quantity(order->revisions(), "revision"),
                                  quantity(watches_, "watch request"));
  }
  return finding;
}

std::string WatchCheck::initially() const {
  return initial_.is_nil() ? "empty" : to_string(initial_);
}

}  // namespace ordeal::checker
