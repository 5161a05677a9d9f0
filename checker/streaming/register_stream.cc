#include "checker/streaming/register_stream.h"

#include <algorithm>
#include <cassert>
#include <utility>

#include "checker/models/model.h"

namespace ordeal::checker {

RegisterStream::RegisterStream(Vocabulary& vocabulary, const LinearizableOptions& options, StreamLimits limits)
    : open_(vocabulary),
      keys_(vocabulary, options, vocabulary.atom(model_of(options.model).initial(options.initial)), limits),
      between_horizons_(limits.events_between_horizons) {
  assert(options.model == ModelName::register_ || options.model == ModelName::cas_register);
}

void RegisterStream::add(std::span<const CompactEvent> events) {
  for (const CompactEvent& event : events) {
    if (event.index + 1 >= next_horizon_) advance_horizon(event.index + 1);
    const bool is_call = event.type == EventType::invoke;
    const CompactEvent& call = (is_call ? open_.begin(event) : open_.complete(event)).event;
    const PairedEvent paired{.now = event.index + 1,
                             .called = call.index + 1,
                             .value = event.f == verb::read ? event.value : call.value,
                             .second = call.second,
                             .key = event.key,
                             .f = event.f,
                             .type = event.type,
                             .mismatch = event.mismatch};
    is_call ? keys_.call(paired) : keys_.complete(paired);
  }
}

void RegisterStream::advance_horizon(Moment now) {
  Horizon horizon{.oldest = now};
  open_.visit([&](const CompactEvent& call, bool is_open) {
    if (!is_open || call.f == verb::write) return;  // an open write concerns only its own value
    const Moment called = call.index + 1;
    if (called < horizon_before_) {
      horizon.stragglers.push_back({.key = call.key, .called = called});
    } else {
      horizon.oldest = std::min(horizon.oldest, called);
    }
  });
  keys_.set_horizon(std::move(horizon));
  horizon_before_ = std::exchange(last_horizon_, now);
  next_horizon_ = now + (between_horizons_ > 0 ? between_horizons_ : std::max<std::uint64_t>(512, 8 * open_.places()));
}

}  // namespace ordeal::checker
