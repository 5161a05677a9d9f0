#include "checker/watch/reported_changes.h"

#include <fmt/format.h>

#include <algorithm>

#include "checker/history.h"

namespace ordeal::checker {
namespace {

[[noreturn]] void refuse(const Event& event, std::string_view right) {
  throw MalformedHistory(event.index, fmt::format("the {} of {} has the value {}; it must be {}",
                                                  event.type == EventType::invoke ? "invocation" : "completion",
                                                  event.f, in_words(event.value), right));
}

}  // namespace

std::vector<Written> written_by(const Event& change, Vocabulary& vocabulary) {
  const Map* keys = change.value.get_if<Map>();
  if (keys == nullptr || keys->empty()) refuse(change, R"(a map from keys to new values, such as {"a": 5, "b": nil})");
  std::vector<Written> written;
  for (const auto& [key, value] : *keys) {
    if (key != historic_read) written.push_back({vocabulary.key(key), vocabulary.atom(value)});
  }
  std::ranges::sort(written, {}, &Written::key);
  return written;
}

RevisionNumber revision_of(const Event& change) {
  const auto* revision = change.value.get_if<std::int64_t>();
  if (revision == nullptr) refuse(change, "the revision of the change, an integer");
  return *revision;
}

RevisionNumber asked_from(const Event& watch) {
  const auto* revision = watch.value.find_as<std::int64_t>("from");
  if (revision == nullptr)
    refuse(watch, R"(a map with the revision after which the watch starts, such as {"from": 812})");
  return *revision;
}

RevisionNumber asked_until(const Event& watch) {
  return watch.value.integer_at("until").value_or(0);
}

std::vector<ReportedChange> reported_by(const Event& watch, Vocabulary& vocabulary,
                                        std::vector<ReportedProgress>& progress) {
  const List* changes = watch.value.get_if<List>();
  constexpr std::string_view right = "a list of [revision, key, value, previous value]";
  if (changes == nullptr) refuse(watch, right);
  std::vector<ReportedChange> reported;
  reported.reserve(changes->size());
  for (const Value& one : *changes) {
    const List* change = one.get_if<List>();
    const auto* revision = change == nullptr || change->empty() || change->size() == 2 || change->size() > 4
                               ? nullptr
                               : change->front().get_if<std::int64_t>();
    if (revision == nullptr) refuse(watch, right);
    if (change->size() == 1) {
      progress.push_back({*revision, reported.size()});
      continue;
    }
    reported.push_back({.revision = *revision,
                        .written = {vocabulary.key(unquoted((*change)[1])), vocabulary.atom((*change)[2])},
                        .previous = change->size() == 4 ? std::optional(vocabulary.atom((*change)[3])) : std::nullopt});
  }
  return reported;
}

}  // namespace ordeal::checker
