#include "checker/linearizability/collection.h"

#include <algorithm>
#include <array>
#include <utility>

#include "checker/linearizability/problem/budget.h"

namespace ordeal::checker {

OngoingCollection::OngoingCollection(const Vocabulary& vocabulary, const LinearizableOptions& options,
                                     const CollectionOptions& which)
    : vocabulary_(vocabulary),
      options_(options),
      which_(which),
      model_(model_of(options.model)),
      kinds_(kinds_of(model_, options)),
      before_event_(which.before_event),
      group_mask_(model_.keys_are_independent ? ~no_key : no_key),
      texts_(model_.fast_path_needs_texts),
      nil_reads_say_nothing_(options.ignores_nil_reads()),
      calls_(vocabulary) {}

// A read that ended as info tells nothing, nor does a failed operation, unless it is a cas that observes the value.
OngoingCollection::Kinds OngoingCollection::kinds_of(const Model& model, const LinearizableOptions& options) {
  using enum KeyOperation::Kind;
  const bool observes = model.has_cas && options.failed_cas != FailedCas::ignored;
  const KeyOperation::Kind failed_cas = observes ? forbids : nothing;
  // The columns are invoke, ok, fail and info.
  const std::array<KeyOperation::Kind, 4> by_effect[] = {
      {steps, steps, steps, steps},            // none
      {nothing, needs, nothing, nothing},      // reads
      {nothing, makes, nothing, makes},        // makes
      {nothing, cas, failed_cas, cas},         // swaps
      {nothing, argument, nothing, argument},  // appends
  };
  Kinds kinds;
  Verb f = 0;
  for (auto& kinds_of_one : kinds) kinds_of_one = by_effect[static_cast<std::size_t>(model.fast_path[f++])];
  return kinds;
}

bool OngoingCollection::add(std::span<const CompactEvent> events) {
  std::uint32_t position = position_;
  for (std::size_t i = 0; i < events.size(); ++i) {
    const CompactEvent& event = events[i];
    if (event.index >= before_event_) [[unlikely]] {
      if (!settle(event)) return false;
      continue;
    }
    if (event.type == EventType::invoke) {
      calls_.begin(event).note = note_call(event.key, position, events.size() - i);
    } else if (const OpenCalls::Call& call = calls_.complete(event); call.note != nobody) {
      note_end(call, event, position);
    }
    ++position;
  }
  position_ = position;
  return true;
}

Collection OngoingCollection::finish() {
  for (const OpenCalls::Call* call : calls_.open_calls()) {
    if (call->note != nobody) note_end_by_slow_path(*call, nullptr, PreparedOperation::forever);
  }
  for (const JudgedObject& object : collection_.objects) collection_.operations += object.operations.operations.size();
  collection_.bytes = bytes();
  return std::move(collection_);
}

// Handles events after the last one that is wanted. An operation that was open there is optional. If it fails later, it
// never took effect; then whoever saw it before that event was wrong already.
bool OngoingCollection::settle(const CompactEvent& event) {
  if (!unsettled_) unsettled_ = count_wanted();
  if (event.type == EventType::invoke) {
    calls_.begin(event).note = nobody;
  } else if (const OpenCalls::Call& call = calls_.complete(event); call.note != nobody) {
    --*unsettled_;
    if (event.type != EventType::fail) note_end_by_slow_path(call, nullptr, PreparedOperation::forever);
  }
  return *unsettled_ > 0;
}

std::size_t OngoingCollection::count_wanted() {
  const std::vector<OpenCalls::Call*> open = calls_.open_calls();
  return static_cast<std::size_t>(
      std::count_if(open.begin(), open.end(), [](const OpenCalls::Call* call) { return call->note != nobody; }));
}

inline std::uint64_t OngoingCollection::note_call(KeyId key, std::uint32_t position, std::size_t events_to_come) {
  const std::uint32_t object = object_of(key);
  if (object == unwanted) return nobody;
  KeyOperations& operations = collection_.objects[object].operations;
  if (operations.operations.size() == operations.operations.capacity()) [[unlikely]]
    make_room(operations, events_to_come);
  object_bytes_ += sizeof(KeyOperation);
  return std::uint64_t{object} << 32 | operations.call(position);
}

std::uint32_t OngoingCollection::new_object(KeyId key) {
  if (which_.wanted && !which_.wanted(key)) return unwanted;
  const KeyId group = key & group_mask_;
  if (group >= object_of_key_.size()) {
    object_of_key_.resize(std::max<std::size_t>({16, std::size_t{group} + 1, 2 * object_of_key_.size()}), unknown);
  }
  if (collection_.objects.empty()) collection_.objects.reserve(8);
  const auto object = static_cast<std::uint32_t>(collection_.objects.size());
  collection_.objects.push_back({.key = key, .operations = {}});
  object_bytes_ += sizeof(JudgedObject);
  return object_of_key_[group] = object;
}

// For a new object, guesses its number of operations: as if half of the coming events were calls, spread evenly over
// the objects so far. The guess is capped, so that a wrong one costs little. Later the room is doubled.
void OngoingCollection::make_room(KeyOperations& key, std::size_t events_to_come) {
  constexpr std::size_t most_guessed = 128;
  const std::size_t size = key.operations.size();
  const std::size_t guessed = std::min(most_guessed, (events_to_come + 16) / (2 * collection_.objects.size()));
  key.operations.reserve(size > 0 ? 2 * size : std::max<std::size_t>(guessed, 2));
}

// Avoids a branch between reads and writes, since nobody can predict which comes next.
[[gnu::always_inline]] inline void OngoingCollection::note_end(const OpenCalls::Call& call,
                                                               const CompactEvent& completion, std::uint32_t position) {
  const Verb f = call.event.f;
  const KeyOperation::Kind kind =
      f < kinds_.size() ? kinds_[f][static_cast<std::size_t>(completion.type)] : KeyOperation::Kind::steps;
  const Atom value = kind == KeyOperation::Kind::needs ? completion.value : call.event.value;
  if (kind == KeyOperation::Kind::steps || (nil_reads_say_nothing_ && value.is_nil()) ||
      (texts_ && !vocabulary_.is_text(value))) [[unlikely]] {
    return note_end_by_slow_path(call, &completion, position);
  }
  KeyOperation& operation = key_of(call).operations[slot_of(call)];
  operation.returned = completion.type == EventType::info ? KeyOperation::forever : position;
  operation.value = value;
  operation.kind = kind;
  operation.f = f;
  if (kind == KeyOperation::Kind::cas || kind == KeyOperation::Kind::forbids) note_swap(call, completion, position);
}

// Completes what a cas needs beyond other operations.
void OngoingCollection::note_swap(const OpenCalls::Call& call, const CompactEvent& completion, std::uint32_t position) {
  if (call.event.second.is_absent()) return note_end_by_slow_path(call, &completion, position);
  KeyOperations& key = key_of(call);
  KeyOperation& operation = key.operations[slot_of(call)];
  if (operation.kind == KeyOperation::Kind::forbids) {
    const bool observes = completion.mismatch || options_.failed_cas == FailedCas::observes;
    if (!observes) operation.kind = KeyOperation::Kind::nothing;
    return;
  }
  const std::size_t before = key.seconds.capacity();
  operation.more = key.add_second(call.event.second);
  object_bytes_ += (key.seconds.capacity() - before) * sizeof(Atom);
}

// Does the same as effect_of() of model.h, but without copying the operation: the copy would load wide words that were
// just stored in small pieces, and that stall takes as long as all the rest.
void OngoingCollection::note_end_by_slow_path(const OpenCalls::Call& call, const CompactEvent* completion,
                                              std::uint32_t position) {
  const CompactOperation operation = compact_operation(call.event, completion);
  const bool is_open = operation.outcome == EventType::info;
  KeyOperations& key = key_of(call);
  if (!says_something(operation, model_, options_)) {
    if (!is_open) key.complete(slot_of(call), position, {.reads_only = true});
    return;
  }
  Effect effect = model_.effect(operation, vocabulary_);
  effect.nil_says_nothing = nil_reads_say_nothing_;
  const std::size_t before = key.bytes();
  if (is_open) {
    key.leave_open(slot_of(call), effect);  // stays empty if the operation only reads
  } else {
    key.complete(slot_of(call), position, effect);
  }
  object_bytes_ += key.bytes() - before;
}

Collection collect(EventSource& source, const LinearizableOptions& options, const CollectionOptions& which) {
  OngoingCollection collecting(std::as_const(source).vocabulary(), options, which);
  bool cut_short = false, more = true;
  std::uint64_t last_event = 0;
  while (more && !cut_short) {
    const std::span<const CompactEvent> events = source.next();
    if (events.empty()) break;
    more = collecting.add(events);
    last_event = events.back().index;
    const std::size_t bytes = collecting.bytes() + std::as_const(source).vocabulary().bytes();
    cut_short = over_a_limit(options, bytes) != Budget::Exceeded::nothing;
  }
  Collection collection = collecting.finish();
  collection.cut_short = cut_short;
  collection.last_event = last_event;
  return collection;
}

}  // namespace ordeal::checker
