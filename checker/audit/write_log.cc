#include "checker/audit/write_log.h"

#include <algorithm>
#include <utility>

namespace ordeal::checker {

void WriteLog::observe(const Event& event) {
  if (!event.key || only_observes(event.f)) return;
  Key& key = keys_[*event.key];
  const List* pair = event.f == "cas" ? event.value.get_if<List>() : nullptr;
  key.last_activity = event.time;
  if (event.type == EventType::invoke) key.is_abandoned |= event.f != "write" && (pair == nullptr || pair->size() != 2);
  if (key.is_abandoned) return;
  if (event.type == EventType::invoke) {
    ++writes_;
    ++key.unsettled;
    key.entries.push_back({.write = {.value = pair != nullptr ? pair->back() : event.value,
                                     .invoked = event.time,
                                     .place = {event.index}},
                           .process = event.process,
                           .is_open = true});
    return;
  }
  const auto entry = std::find_if(key.entries.rbegin(), key.entries.rend(),
                                  [&](const Entry& one) { return one.is_open && one.process == event.process; });
  if (entry == key.entries.rend()) return;
  entry->is_open = false;
  entry->has_failed = event.type == EventType::fail;
  entry->write.place.completion = event.index;
  if (event.type != EventType::info) --key.unsettled;
  if (!entry->has_failed && !std::exchange(key.was_written, true)) written_.push_back(*event.key);
  if (event.type == EventType::ok) acknowledge(key, *entry, event.time);
}

void WriteLog::acknowledge(Key& key, Entry& entry, Time time) {
  entry.write.acknowledged = time;
  const auto is_unreplaced = [](const Entry& one) { return one.next.acknowledged == Time::max(); };
  for (Entry* earlier = &key.entries[key.first_current]; earlier != &entry; ++earlier) {
    if (is_unreplaced(*earlier) && earlier->write.acknowledged < entry.write.invoked) earlier->next = entry.write;
  }
  const auto may_be_replaced = [&](const Entry& one) {
    return one.is_open || (is_unreplaced(one) && one.write.acknowledged != Time::max());
  };
  while (!may_be_replaced(key.entries[key.first_current])) ++key.first_current;
}

void WriteLog::reset(const std::string& key, const Value& value, Time time) {
  const Write write{value, time, time, window_of(key, value, Unacknowledged::unordered).value_or(Window()).place};
  Key& state = keys_.at(key);
  for (Entry& entry : state.entries) {
    if (entry.next.acknowledged == Time::max()) entry.next = write;
  }
  state.first_current = state.entries.size();
  state.entries.push_back({write});
  state.unsettled = 0;
  state.last_activity = time;
}

void WriteLog::forget_replaced_before(Time time) {
  for (auto& [name, key] : keys_) {
    std::erase_if(key.entries, [&key = key, time](const Entry& entry) {
      if (entry.next.acknowledged >= time) return entry.has_failed && entry.write.invoked < time;
      if (!key.forgotten || key.forgotten->acknowledged < entry.next.acknowledged) key.forgotten = entry.next;
      return true;
    });
    key.entries.shrink_to_fit();
    key.first_current = 0;
  }
}

std::optional<WriteLog::Window> WriteLog::window_of(const std::string& key, const Value& value,
                                                    Unacknowledged others) const {
  const Key& state = keys_.at(key);
  Window window{.next = {.acknowledged = Time::min()}};
  for (const Entry& entry : state.entries) {
    const bool is_unordered = others == Unacknowledged::unordered && entry.write.acknowledged == Time::max();
    if (entry.write.value != value || (entry.has_failed && !is_unordered)) continue;
    window.from = std::min(window.from, is_unordered ? Time::min() : entry.write.invoked);
    window.place = entry.write.place;
    ++window.writes;
    if (entry.next.acknowledged > window.until()) window.next = entry.next;
  }
  if (state.forgotten && (window.writes == 0 || value.is_nil())) {
    window.from = Time::min();
    if (window.writes++ == 0) window.next = *state.forgotten;
  }
  return window.writes > 0 ? std::optional(window) : std::nullopt;
}

std::vector<std::string> WriteLog::followed_keys() const {
  std::vector<std::string> names;
  for (const auto& [name, key] : keys_) {
    if (!key.is_abandoned) names.push_back(name);
  }
  std::ranges::sort(names);
  return names;
}

bool WriteLog::is_current(const std::string& key, const Value& value, Time since) const {
  const std::vector<Entry>& entries = keys_.at(key).entries;
  return std::any_of(entries.rbegin(), entries.rend(), [&](const Entry& entry) {
    return entry.write.value == value && !entry.has_failed && entry.next.acknowledged >= since;
  });
}

bool WriteLog::is_settled(const std::string& key, Time since) const {
  return keys_.at(key).unsettled == 0 && keys_.at(key).last_activity < since;
}

}  // namespace ordeal::checker
