#include "checker/pipeline/online_checks.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "checker/audit/events.h"
#include "checker/formats/history_stream.h"

namespace ordeal::checker {

OnlineChecks::OnlineChecks(std::vector<CheckSpec> specs, LinearizableOptions options, std::size_t most_events)
    : options_(std::move(options)), most_events_(most_events) {
  for (CheckSpec& spec : specs) {
    checks_operations_ = checks_operations_ || spec.checks_operations;
    if (spec.event_check) {
      spec.model.reset();  // violating a stronger model than the declared one is allowed
      checks_.emplace_back(std::move(spec));
    } else {
      by_key_.emplace_back(std::move(spec));
    }
  }
}

void OnlineChecks::observe(const Event& event) {
  for (Check& check : checks_) check.observe(event);
  // A rebuild takes the state back in time, which only the final check allows for (eras.h).
  if (const auto action = operator_action_of(event); action && action->rebuilds_cluster()) {
    std::erase_if(checks_, [](const Check& check) { return check.spec().checks_operations; });
    by_key_.clear();
    keys_.clear();
  }
  if (event.process == nemesis_process) return;
  const auto owner = std::ranges::find_if(by_key_, [&](const Check& check) { return check.selects(event); });
  if (violation_ || !event.key || owner == by_key_.end()) {
    if (checks_operations_ && event.type != EventType::invoke) ++checked_;
    return;
  }
  try {
    follow(event, *owner);
  } catch (const std::exception&) {  // the final check meets the same error, and reports it
    by_key_.clear();
    keys_.clear();
  }
}

void OnlineChecks::follow(const Event& event, const Check& check) {
  const auto [found, is_new] = keys_.try_emplace(*event.key);
  Key& key = found->second;
  key.check = &check;
  options_.model = check.spec().model.value();
  const bool streams = options_.model == ModelName::register_ || options_.model == ModelName::cas_register;
  if (is_new && streams) key.stream = std::make_unique<Stream>(options_);
  if (!key.dropped) {
    key.events.push_back(event);
    if (++held_ > most_events_) drop_longest_key();
  }
  if (key.stream) {
    RegisterStream& registers = key.stream->registers;
    registers.add(compact(event, key.stream->vocabulary));
    if (registers.violation_count() > 0) {
      const std::uint64_t at = registers.violations().front().event;
      violation_ = Finding{.check = check.spec().name,
                           .verdict = Verdict::invalid,
                           .summary = fmt::format("not linearizable: key {}, at event {}", *event.key, at)};
      search_key(key);  // for the explanation
    }
    if (registers.undecided_count() > 0) key.stream.reset();
  }
  if (event.type != EventType::invoke) ++(key.stream ? checked_ : key.unchecked);
}

void OnlineChecks::drop_longest_key() {
  Key& longest = std::ranges::max_element(keys_, {}, [](const auto& one) { return one.second.events.size(); })->second;
  held_ -= std::exchange(longest.events, {}).size();
  longest.dropped = true;
}

void OnlineChecks::search_key(const Key& key) {
  if (key.dropped) return;
  LinearizableOptions options = options_;
  if (options.elapsed) options.time_limit += options.elapsed();
  Finding finding = key.check->conclude(*held({.events = key.events, .format = ""}), options).finding;
  if (finding.verdict == Verdict::invalid) violation_ = std::move(finding);
  checked_ += key.unchecked;
}

void OnlineChecks::retire(const std::string& name) {
  const auto key = keys_.find(name);
  if (key == keys_.end()) return;
  if (!key->second.stream && !violation_) search_key(key->second);
  held_ -= key->second.events.size();
  keys_.erase(key);
}

const std::optional<Finding>& OnlineChecks::violation() {
  for (Check& check : checks_) {
    if (!violation_) violation_ = check.violation_so_far();
  }
  return violation_;
}

}  // namespace ordeal::checker
