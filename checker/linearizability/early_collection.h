// Collects the operations of keys that the streaming check gives up, while that check still reads. This saves a second
// reading of the file.  One thread at a time.
//
//   EarlyCollection early(vocabulary, options);
//   while (...) { early.add(events); stream.add(events); early.decide(stream); }
//   early.finish(stream)  ->  the keys that were given up and that it has whole
//
// The streaming check gives up a key somewhere in the middle, but the key's earlier events are needed as well. So the
// first events are held back until it is clear whether keys are given up in this history. If many are, all keys are
// collected from then on, since the others will probably follow; if few are, only these; if none is, nothing. What is
// missing at the end is read again from the file. That also happens after a violation (then what follows it does not
// matter), when memory is short, or when the model does not know an event. So it changes no result.

#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "checker/linearizability/collection.h"
#include "checker/streaming/register_stream.h"

namespace ordeal::checker {

class EarlyCollection {
 public:
  // Both arguments must outlive it.
  EarlyCollection(const Vocabulary& vocabulary, const LinearizableOptions& options);

  // Takes the next events. Never throws MalformedHistory; the streaming check does that.
  void add(std::span<const CompactEvent> events);
  // Must be called after add(), with the stream that has seen the same events.
  void decide(const RegisterStream& stream);
  std::size_t bytes() const;

  // Call it at the end of the history. Returns the operations of the undecided keys for which has_collected() holds.
  Collection finish(const RegisterStream& stream);
  bool has_collected(KeyId key) const { return collection_ && (all_ || (key < wanted_.size() && wanted_[key])); }

 private:
  enum class Stage : std::uint8_t { holding, collecting, over };
  void begin(const RegisterStream& stream, bool all);
  void give_up();

  const Vocabulary& vocabulary_;
  const LinearizableOptions& options_;
  Stage stage_ = Stage::holding;
  std::vector<CompactEvent> held_;
  bool all_ = false;          // all keys are collected
  std::vector<bool> wanted_;  // if not all_: the keys that are collected, by KeyId
  CollectionOptions which_;
  std::optional<OngoingCollection> collection_;
};

}  // namespace ordeal::checker
