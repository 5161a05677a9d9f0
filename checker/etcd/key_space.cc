#include "checker/etcd/key_space.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <utility>

namespace ordeal::checker::etcd {

Entry KeySpace::entry(const std::string& key) const {
  const auto found = entries_.find(key);
  return found == entries_.end() ? Entry{.key = key} : found->second;
}

void KeySpace::store(const Entry& entry) {
  if (entry.value) {
    entries_[entry.key] = entry;
  } else {
    entries_.erase(entry.key);
  }
}

void KeySpace::change(Entry after, Execution& execution) {
  Entry before = entry(after.key);
  if (after.value) after.version = before.version + 1;
  store(after);
  execution.changes.push_back({std::move(before), std::move(after)});
}

void KeySpace::undo(const std::vector<KeyChange>& changes) {
  std::for_each(changes.rbegin(), changes.rend(), [&](const KeyChange& one) { store(one.before); });
}

std::optional<std::string> KeySpace::compare_range(const Access& range, const AccessResult& result) const {
  const auto contains = [&](const std::string& key) {
    return range.end.empty() ? key == range.key : range.end == std::string_view("\0", 1) || key < range.end;
  };
  auto returned = result.entries.begin();
  std::int64_t count = 0;
  for (auto at = entries_.lower_bound(range.key); at != entries_.end() && contains(at->first); ++at, ++count) {
    if (range.limit > 0 && count >= range.limit) continue;
    if (returned == result.entries.end()) return "did not return " + describe(at->second);
    Entry expected = at->second;
    if (range.keys_only && returned->value == "") expected.value.emplace();
    if (!agrees(*returned, expected)) {
      return fmt::format("returned {} instead of {}", describe(*returned), describe(expected));
    }
    ++returned;
  }
  if (returned != result.entries.end()) return "returned the extra entry " + describe(*returned);
  if (count != result.count) return fmt::format("returned the count {} instead of {}", result.count, count);
  return std::nullopt;
}

Execution KeySpace::execute(const Request& request, Revision revision) {
  const Command& command = request.command;
  Execution execution;
  if (command.kind == Command::Kind::revoke && command.lease != 0) {
    for (auto at = entries_.begin(); at != entries_.end();) {
      const Entry& held = (at++)->second;
      if (held.lease == command.lease) change({.key = held.key, .modified = revision}, execution);
    }
  }
  const auto unmet = std::ranges::find_if(command.conditions, [&](const Condition& one) {
    return one.version > 0 ? entry(one.key).version != one.version : entry(one.key).modified != one.modified;
  });
  const bool fails = unmet != command.conditions.end(), has_response = request.outcome == Request::Outcome::ok;
  std::optional<std::string> difference;
  if (has_response && !fails && request.conditions_failed) difference = "failed although its conditions held";
  if (has_response && fails && !request.conditions_failed) {
    difference = fmt::format("succeeded although it expected {} {}, and the store had {}",
                             unmet->version > 0 ? "version" : "revision",
                             unmet->version > 0 ? unmet->version : unmet->modified, describe(entry(unmet->key)));
  }
  const std::vector<Access>& accesses = fails ? command.on_failure : command.on_success;
  for (std::size_t i = 0; i < accesses.size(); ++i) {
    const Access& access = accesses[i];
    const bool compares = has_response && !difference;
    if (access.kind == Access::Kind::put) {
      change({.key = access.key, .value = access.value, .modified = revision, .lease = access.lease}, execution);
    } else if (access.kind == Access::Kind::remove) {
      const Entry held = entry(access.key);
      if (compares && request.results[i].count != (held.value ? 1 : 0)) {
        difference = fmt::format("reported {} deleted, but the store had {}", request.results[i].count, describe(held));
      }
      if (held.value) change({.key = access.key, .modified = revision}, execution);
    } else if (compares) {
      difference = compare_range(access, request.results[i]);
    }
  }
  if (difference) execution.violation = fmt::format("{} {}", describe(request), *difference);
  return execution;
}

}  // namespace ordeal::checker::etcd
