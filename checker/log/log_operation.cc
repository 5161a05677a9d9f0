#include "checker/log/log_operation.h"

#include <fmt/format.h>

#include <algorithm>

#include "checker/history.h"

namespace ordeal::checker {
namespace {

[[noreturn]] void reject_log_value(const Event& event, const Value& found, std::string_view expected) {
  throw MalformedHistory(event.index, fmt::format("found {} in a {}; expected {}", in_words(found), event.f, expected));
}

LogRecord log_record_of(const Value& value) {
  const List* pair = value.get_if<List>();
  if (pair == nullptr || pair->size() != 2) return {std::nullopt, &value};
  const auto* offset = pair->front().get_if<std::int64_t>();
  // Kafka's clients report an unknown offset as -1.
  return {offset != nullptr && *offset >= 0 ? std::optional(*offset) : std::nullopt, &pair->back()};
}

LogAccess sent_record(const Event& event, std::string key, const Value& value) {
  return {true, std::move(key), {event.type == EventType::invoke ? LogRecord{{}, &value} : log_record_of(value)}};
}

LogAccess polled_records(const Event& event, std::string key, const Value& value) {
  LogAccess access{false, std::move(key), {}};
  if (value.is_nil()) return access;
  const List* records = value.get_if<List>();
  if (records == nullptr) reject_log_value(event, value, "a list of [offset, value]");
  access.records.reserve(records->size());
  for (const Value& record : *records) {
    if (!access.records.emplace_back(log_record_of(record)).offset) reject_log_value(event, record, "[offset, value]");
  }
  return access;
}

}  // namespace

bool is_log_transaction(const Value& value) {
  const List* parts = value.get_if<List>();
  return parts != nullptr && !parts->empty() && std::ranges::all_of(*parts, [](const Value& part) {
           const List* words = part.get_if<List>();
           const auto* f = words == nullptr || words->empty() ? nullptr : words->front().get_if<std::string>();
           return f != nullptr && (*f == "send" || *f == "poll");
         });
}

std::vector<LogAccess> log_accesses(const Event& event) {
  std::vector<LogAccess> accesses;
  if (!is_log_transaction(event.value)) {
    const std::string key = event.key.value_or("");
    if (event.f == "send" && !event.value.is_nil()) accesses.push_back(sent_record(event, key, event.value));
    if (event.f == "poll" && event.type == EventType::ok) accesses.push_back(polled_records(event, key, event.value));
    return accesses;
  }
  for (const Value& part : *event.value.get_if<List>()) {
    const List& words = *part.get_if<List>();
    if (*words.front().get_if<std::string>() == "send") {
      if (words.size() != 3) reject_log_value(event, part, "[send, key, value]");
      accesses.push_back(sent_record(event, unquoted(words[1]), words[2]));
    } else if (words.size() > 1 && !words[1].is_nil()) {
      const Map* by_key = words[1].get_if<Map>();
      if (by_key == nullptr) reject_log_value(event, part, "[poll, {key: [[offset, value], ...]}]");
      for (const auto& [key, records] : *by_key) accesses.push_back(polled_records(event, key, records));
    }
  }
  return accesses;
}

}  // namespace ordeal::checker
