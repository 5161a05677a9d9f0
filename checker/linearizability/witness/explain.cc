// Explains in words why an operation is impossible. If the history is of a register and the value in question has only
// one writer, the reason is nearly always that the value had been overwritten before the operation began, or was never
// there. Then the sentence names the operations that prove it. Each claim is first checked against the history.

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "checker/alike_values.h"
#include "checker/linearizability/witness/witness.h"
#include "checker/models/mutex.h"
#include "checker/phrases.h"

namespace ordeal::checker {
namespace {

using enum WitnessAnomaly;

std::string when(const Operation& operation) {
  if (operation.outcome == EventType::info) {
    return fmt::format("invoked at event {}, indeterminate", operation.call->index);
  }
  return fmt::format("events {} to {}", operation.call->index, operation.completion->index);
}

std::string with_time(const Operation& operation) {
  return fmt::format("{} ({})", describe(operation), when(operation));
}

class RegisterStory {
 public:
  // The proof that a value was overwritten uses only operations of `evidence`.
  RegisterStory(const KeyHistory& key, std::uint32_t position, std::span<const PreparedOperation> evidence)
      : key_(key), evidence_(evidence), refused_(key.prepared[returning_at(key, position)]), position_(position) {}

  // Empty: there is no simple explanation.
  Account tell() const {
    if (refused_.needs == no_state) return {};
    std::vector<std::uint32_t> writers;
    for (std::uint32_t i = 0; i < key_.prepared.size() && key_.prepared[i].called < position_; ++i) {
      if (key_.prepared[i].makes == refused_.needs && key_.prepared[i].source != refused_.source) writers.push_back(i);
    }
    const bool initial = refused_.needs == key_.initial;
    if (writers.empty() && !initial) return never_written();
    if (writers.size() + (initial ? 1 : 0) == 1) {
      const Account twice = replaced_twice();
      return twice.text.empty() ? overwritten(initial ? nullptr : &key_.prepared[writers[0]]) : twice;
    }
    return overwritten_since_the_last_of(writers);
  }

 private:
  const Operation& source(const PreparedOperation& operation) const { return key_.operations[operation.source]; }
  std::string value(StateId state) const { return in_words(key_.known_states[state]); }

  bool is_cas() const { return source(refused_).call->f == "cas"; }

  std::string what_happened() const {
    const Operation& refused = source(refused_);
    if (is_cas()) {
      return fmt::format("{} ({}) succeeded, so it observed {}", describe(refused), when(refused),
                         value(refused_.needs));
    }
    return fmt::format("process {} read {} ({})", refused.call->process, value(refused_.needs), when(refused));
  }

  // Only operations that were called before the value was seen can have written it.
  Account never_written() const {
    const Value& seen = key_.known_states[refused_.needs];
    std::string alike;
    for (const Operation& operation : key_.operations) {
      if (operation.called > source(refused_).returned) break;
      const Value* written = written_by(operation);
      if (written == nullptr || &operation == &source(refused_)) continue;
      if (*written == seen) {  // this write failed, or it would count as a writer
        return {dirty_read, fmt::format("{}, but {} failed, and a failed {} must have no effect. Only failed "
                                        "operations had tried to write {} by "
                                        "then.",
                                        what_happened(), with_time(operation), operation.call->f, in_words(seen))};
      }
      if (const std::string why = why_not_equal(seen, *written); !why.empty()) {
        alike = fmt::format(" A similar value comes from {}, but {}.", with_time(operation), why);
      }
    }
    return {unexpected_value,
            fmt::format("{}, but no operation had written {} by then.{}", what_happened(), in_words(seen), alike)};
  }

  static const Value* written_by(const Operation& operation) {
    const Event& call = *operation.call;
    if (call.f == "write" || call.f == "put") return &call.value;
    const List* pair = call.f == "cas" ? call.value.get_if<List>() : nullptr;
    return pair != nullptr && pair->size() == 2 ? &(*pair)[1] : nullptr;
  }

  // A value that was written only once can be replaced only once.
  Account replaced_twice() const {
    if (refused_.observes()) return {};
    for (const PreparedOperation& operation : evidence_) {
      const bool replaces = operation.needs == refused_.needs && !operation.observes();
      if (!replaces || operation.returned >= position_) continue;
      return {lost_update, fmt::format("{}, but {} also succeeded. The value {} was present only once, so only one of "
                                       "them could have replaced it.",
                                       what_happened(), with_time(source(operation)), value(refused_.needs))};
    }
    return {};
  }

  // Finds an operation that proves that the register held something else, after the value was in place and before the
  // refused operation began. Prefers a write, then the latest.
  Account overwritten(const PreparedOperation* writer) const {
    const PreparedOperation* in_place = nullptr;  // the first operation to return that proves that the value was there
    for (const PreparedOperation& operation : evidence_) {
      const bool shows = operation.makes == refused_.needs || operation.needs == refused_.needs;
      if (!shows || operation.optional() || operation.source == refused_.source) continue;
      if (in_place == nullptr || operation.returned < in_place->returned) in_place = &operation;
    }
    if (writer != nullptr && in_place == nullptr) return {};
    const PreparedOperation* other = nullptr;
    for (const PreparedOperation& operation : evidence_) {
      if (operation.optional() || operation.returned >= refused_.called || operation.forbids != no_state) continue;
      if (writer != nullptr && operation.called < in_place->returned) continue;
      if (leaves(operation) == refused_.needs) continue;
      if (other == nullptr || !operation.observes() || other->observes()) other = &operation;
    }
    return other == nullptr ? Account() : sentence(writer, in_place, *other);
  }

  // For a value with several writers: all of them had returned before something else was written.
  Account overwritten_since_the_last_of(const std::vector<std::uint32_t>& writers) const {
    const PreparedOperation* last = nullptr;
    for (const std::uint32_t i : writers) {
      const PreparedOperation& writer = key_.prepared[i];
      if (writer.optional() || writer.returned > refused_.called) return {};
      if (last == nullptr || writer.returned > last->returned) last = &writer;
    }
    const PreparedOperation* other = nullptr;
    for (const PreparedOperation& operation : evidence_) {
      if (operation.optional() || operation.returned >= refused_.called || operation.makes == no_state) continue;
      if (operation.called < last->returned || operation.makes == refused_.needs) continue;
      other = &operation;
    }
    return other == nullptr ? Account() : sentence(last, last, *other);
  }

  static StateId leaves(const PreparedOperation& operation) {
    return operation.makes != no_state ? operation.makes : operation.needs;
  }

  Account sentence(const PreparedOperation* writer, const PreparedOperation* in_place,
                   const PreparedOperation& other) const {
    const std::string old = value(refused_.needs);
    const std::string now = value(leaves(other));
    const Event& by = *source(other).call;
    const Operation& refused = source(refused_);
    const char* noun = is_cas() ? "cas" : "read";
    const std::string change = other.observes()   ? "observed the newer value " + now
                               : by.f == "delete" ? "deleted that value"
                                                  : "overwritten that value with " + now;
    std::string text = fmt::format("{}, but process {} had already {} before this {} began.", what_happened(),
                                   by.process, change, noun);
    if (writer == nullptr) {
      text += fmt::format(" The initial value was {}.", old);
    } else if (in_place->source == writer->source) {
      text += fmt::format(" First, {} completed.", with_time(source(*writer)));
    } else {
      text +=
          fmt::format(" First, {} took effect, as {} shows.", with_time(source(*writer)), with_time(source(*in_place)));
    }
    return {
        stale_read,
        text + fmt::format(
                   " Then {} began and completed. Process {}'s {} began after that, and no other operation could have "
                   "restored {} before it completed at event {}.",
                   with_time(source(other)), refused.call->process, noun, old, refused.completion->index)};
  }

  const KeyHistory& key_;
  std::span<const PreparedOperation> evidence_;
  const PreparedOperation& refused_;
  std::uint32_t position_;
};

// Prefers the operations of the core, because the list and the diagram of the witness show those.
Account register_story(const KeyHistory& key, std::uint32_t position, const Core& core) {
  std::vector<PreparedOperation> shown;
  shown.reserve(core.operations.size());
  for (const std::uint32_t i : core.operations) shown.push_back(key.prepared[i]);
  const Account story = RegisterStory(key, position, shown).tell();
  return story.text.empty() ? RegisterStory(key, position, key.prepared).tell() : story;
}

std::string generic(const KeyHistory& key, const Operation& refused, const Core& core, const Witness& witness) {
  std::string text =
      fmt::format("{} is impossible under the {} model. {} is linearizable until this operation completes at event {}.",
                  with_time(refused), key.model->text,
                  refused.call->key && key.model->keys_are_independent ? "The history of this key" : "The history",
                  refused.completion->index);
  if (!witness.states.empty()) text += fmt::format(" Just before that, {}.", sentence(witness.states.front()));
  if (witness.blocks) return text + " " + witness.blocks->sentence;
  if (core.operations.size() == 1) return text;
  if (!witness.begins.empty()) text += fmt::format(" The relevant operations begin with {}.", witness.begins);
  const auto shown =
      static_cast<std::size_t>(std::count_if(witness.operations.begin(), witness.operations.end(),
                                             [](const Event& e) { return e.type == EventType::invoke; }));
  const std::string how_many = shown < core.operations.size() ? fmt::format(" (the last {} are shown)", shown) : "";
  return text + fmt::format(" No order of the {} relevant operations{} satisfies both the model and real-time order.",
                            core.operations.size(), how_many);
}

}  // namespace

std::string anomaly_name(const Witness& witness) {
  constexpr const char* names[] = {
      "", "stale read", "lost write", "dirty read", "lost update", "unexpected value", "lock acquired while held"};
  const bool is_outdated = witness.anomaly == stale_read || witness.anomaly == lost_write;
  return names[static_cast<std::size_t>(witness.anomaly)] +
         std::string(is_outdated && witness.call.f == "cas" ? " in a cas" : "");
}

std::string explanation_of(const Witness& witness) {
  const std::string name = witness.anomaly == unnamed ? "linearizability violation" : anomaly_name(witness);
  return fmt::format("{}{}: {}", sentence_case(name), witness.call.key ? " on key " + *witness.call.key : "",
                     witness.account);
}

std::string where_it_begins(const KeyHistory& key, const Core& core) {
  if (core.anchor == Core::nobody) return "";
  const PreparedOperation& anchor = key.prepared[core.anchor];
  const std::string who = with_time(key.operations[anchor.source]);
  if (anchor.overwrites()) return fmt::format("{}, which overwrites any earlier value", who);
  return fmt::format("the {} being {}, as {} shows", key.model->noun,
                     state_text(*key.model, key.known_states[core.initial]), who);
}

Account explain(const KeyHistory& key, std::uint32_t position, const Core& core, const Witness& witness) {
  const Operation& refused = key.operations[key.prepared[returning_at(key, position)].source];
  const bool is_register = key.model->name == ModelName::register_ || key.model->name == ModelName::cas_register ||
                           key.model->name == ModelName::kv;
  Account story = is_register && !key.begins_in_the_middle ? register_story(key, position, core) : Account();
  if (!story.text.empty()) return story;
  return {acquires_lock(refused.call->f).value_or(false) ? double_acquire : unnamed,
          generic(key, refused, core, witness)};
}

}  // namespace ordeal::checker
