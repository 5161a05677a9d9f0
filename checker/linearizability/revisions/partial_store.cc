#include "checker/linearizability/revisions/partial_store.h"

#include <algorithm>

#include "checker/models/kv_revisions.h"

namespace ordeal::checker {
namespace {

constexpr std::int64_t unsaid = AnsweredRevisions::unsaid;

struct StoredValue {
  Value value = {};
  std::int64_t modified = 0;  // 0: the key does not exist
  bool exactly = true;        // false: it was modified at that revision or later
};

StoredValue entry_of(const Value& keys, const std::string& key) {
  const Value* found = keys.find(key);
  if (found == nullptr) return {};
  const List& parts = *found->get_if<List>();
  return {.value = parts[0], .modified = *parts[1].get_if<std::int64_t>(), .exactly = *parts[2].get_if<bool>()};
}

Map with(Map keys, const std::string& key, const StoredValue& entry) {
  std::erase_if(keys, [&](const Field& field) { return field.first == key; });
  if (entry.modified == 0) return keys;
  const auto at = std::find_if(keys.begin(), keys.end(), [&](const Field& field) { return field.first > key; });
  keys.insert(at, {key, List{entry.value, entry.modified, entry.exactly}});
  return keys;
}

// Whether the entry may have been made by the revision that a read names. If so, it remembers that revision.
bool fits(StoredValue& entry, std::int64_t said) {
  if (said == unsaid) return true;
  const bool is_later = !entry.exactly && said > entry.modified;
  if (said != entry.modified && !is_later) return false;
  entry.modified = said;
  entry.exactly = true;
  return true;
}

}  // namespace

PartialStore::PartialStore(const KeyHistory& key) : key_(key), initial_(states_.id_of(key.known_states[key.initial])) {}

Problem PartialStore::problem(std::vector<PreparedOperation>& operations) {
  for (PreparedOperation& operation : operations) {
    operation.refusable = true;
    operation.reads_only = false;
  }
  return {.operations = operations, .initial = initial_, .state_count = 1, .steps = this};
}

StateId PartialStore::step(StateId state, std::uint32_t source) {
  const FullEffect& effect = key_.effects[source];
  const List& parts = *states_[state].get_if<List>();
  const std::int64_t before = *parts[0].get_if<std::int64_t>();
  const Map& keys = *parts[1].get_if<Map>();
  const std::string key = effect.key.value_or("");
  const AnsweredRevisions answer = effect.result ? answered_revisions(*effect.result) : AnsweredRevisions();
  StoredValue entry = entry_of(parts[1], key);
  if (effect.f == verb::cas && (entry.value == effect.argument) == effect.reads_only) return no_state;
  const bool changes = !effect.reads_only && (effect.f != verb::remove || entry.modified != 0);
  const std::int64_t earliest = before + (changes ? 1 : 0);
  if (answer.revision != unsaid && answer.revision < earliest) return no_state;
  const std::int64_t revision = answer.revision == unsaid ? earliest : answer.revision;
  if (changes) {
    const bool removes = effect.f == verb::remove;
    const Value made = effect.f == verb::cas ? effect.second.value() : effect.argument;
    entry = removes ? StoredValue()
                    : StoredValue{.value = made, .modified = revision, .exactly = answer.revision != unsaid};
  } else if (effect.f == verb::get) {
    if (answer.value != nullptr && *answer.value != entry.value) return no_state;
    if (!fits(entry, answer.mod_revision)) return no_state;
  }
  return states_.id_of(List{revision, with(keys, key, entry)});
}

}  // namespace ordeal::checker
