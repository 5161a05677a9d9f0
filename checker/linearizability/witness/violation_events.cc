#include "checker/linearizability/witness/violation_events.h"

#include <algorithm>
#include <deque>
#include <limits>

#include "checker/streaming/open_calls.h"

namespace ordeal::checker {
namespace {

constexpr std::uint64_t to_the_end = std::numeric_limits<std::uint64_t>::max();
constexpr std::uint64_t events_between_looks = 4096;
// Operations that ended as info before the last events, and may take effect among them.
constexpr std::size_t most_lost = 1000;
// A bound for the values in the events before the failing one, since long lists would be copied again and again.
constexpr std::size_t most_bytes = 4 << 20;

std::size_t bytes_of(Atom atom, const Vocabulary& vocabulary) {
  if (!atom.is_named()) return 0;
  const Value& value = vocabulary.named(atom);
  if (const auto* text = value.get_if<std::string>()) return text->size();
  const auto* list = value.get_if<List>();
  return list == nullptr ? 0 : list->size() * sizeof(Value);
}

// Counts how many of the last events fit into the limits.
class LastThatFit {
 public:
  explicit LastThatFit(std::size_t most) : most_(most) {}

  void add(std::size_t bytes) {
    sizes_.push_back(bytes);
    held_ += bytes;
    while (sizes_.size() > most_ || (held_ > most_bytes && sizes_.size() > 2)) {
      held_ -= sizes_.front();
      sizes_.pop_front();
    }
  }
  std::size_t count() const { return sizes_.size(); }

 private:
  const std::size_t most_;
  std::size_t held_ = 0;
  std::deque<std::size_t> sizes_;
};

struct Stopped {};

class Events {
 public:
  Events(EventSource& source, const ViolationPlace& place, const std::function<bool()>& stop)
      : source_(source), place_(place), stop_(stop) {}

  ViolationEvents around(std::size_t most) {
    ViolationEvents out;
    most = find_contradiction(most, out.calls);
    if (before_ <= most) {
      std::size_t later = 0;
      out.events =
          fetch([&](const CompactEvent& event) { return event.index <= place_.event || ++later <= most; }, to_the_end);
    } else {
      out.begins_in_the_middle = place_.contradiction.empty();
      out.in_part = !out.begins_in_the_middle;
      const std::uint64_t begin = out.begins_in_the_middle ? find_last(most) : to_the_end;
      out.events = fetch(
          [&](const CompactEvent& event) {
            return event.index >= begin || std::binary_search(chosen_.begin(), chosen_.end(), event.index);
          },
          place_.event);
    }
    return out;
  }

 private:
  void look() {
    if (++looked_ % events_between_looks == 0 && stop_ && stop_()) throw Stopped();
  }

  // Calls visit(event, the call that it completes or nullptr) for the events of these keys up to the failing one.
  template <typename Visit>
  void for_each(const Visit& visit) {
    OpenCalls calls(source_.vocabulary());
    bool more = true;
    source_.rewind();
    while (more) {
      const std::span<const CompactEvent> events = source_.next();
      more = !events.empty() && events.front().index <= place_.event;
      for (const CompactEvent& event : events) {
        if (event.index > place_.event) break;
        look();
        const bool calls_now = event.type == EventType::invoke;
        const OpenCalls::Call& call = calls_now ? calls.begin(event) : calls.complete(event);
        if (place_.concerned(event.key)) visit(event, calls_now ? nullptr : &call);
      }
    }
    open_.clear();
    for (const OpenCalls::Call* call : calls.open_calls()) {
      if (place_.concerned(call->event.key)) open_.push_back(call->event.index);
    }
    source_.rewind();
  }

  // Chooses both events of each contradicting operation, the failing one included. Returns how many last events fit.
  std::size_t find_contradiction(std::size_t most, std::uint64_t& calls) {
    LastThatFit last(most);
    std::vector<std::uint64_t> wanted = place_.contradiction;
    wanted.push_back(place_.event);
    std::sort(wanted.begin(), wanted.end());
    const auto is_wanted = [&](std::uint64_t index) { return std::binary_search(wanted.begin(), wanted.end(), index); };
    for_each([&](const CompactEvent& event, const OpenCalls::Call* call) {
      ++before_;
      last.add(bytes_of(event.value, source_.vocabulary()));
      calls += call == nullptr ? 1 : 0;
      if (call == nullptr ? !is_wanted(event.index) : !is_wanted(event.index) && !is_wanted(call->event.index)) return;
      chosen_.push_back(event.index);
      if (call != nullptr) chosen_.push_back(call->event.index);
    });
    std::sort(chosen_.begin(), chosen_.end());
    return before_ <= most && last.count() == before_ ? most : last.count();
  }

  // Returns where the last `most` events begin. Also chooses earlier events that belong to them: those of operations
  // that were open there, and of operations that ended as info before.
  std::uint64_t find_last(std::size_t most) {
    chosen_.clear();
    std::uint64_t begin = to_the_end;
    std::size_t at = 0;
    std::deque<std::uint64_t> lost;  // their calls and returns
    for_each([&](const CompactEvent& event, const OpenCalls::Call* call) {
      if (at++ + most == before_) begin = event.index;
      if (call == nullptr) return;
      if (event.type == EventType::info && event.index < begin) {
        lost.insert(lost.end(), {call->event.index, event.index});
        if (lost.size() > 2 * most_lost) lost.erase(lost.begin(), lost.begin() + 2);
      } else if (begin != to_the_end && call->event.index < begin) {
        chosen_.push_back(call->event.index);
      }
    });
    chosen_.insert(chosen_.end(), lost.begin(), lost.end());
    chosen_.insert(chosen_.end(), open_.begin(), open_.end());
    std::sort(chosen_.begin(), chosen_.end());
    return begin;
  }

  template <typename Wanted>
  History fetch(const Wanted& wanted, std::uint64_t last) {
    return source_.fetch(
        [&](const CompactEvent& event) {
          look();
          return place_.concerned(event.key) && wanted(event);
        },
        last);
  }

  EventSource& source_;
  const ViolationPlace& place_;
  const std::function<bool()>& stop_;
  std::uint64_t looked_ = 0;
  std::size_t before_ = 0;             // number of events of these keys up to the failing one
  std::vector<std::uint64_t> chosen_;  // the earlier events to fetch, as Event::index, ascending
  std::vector<std::uint64_t> open_;    // calls that were open at the failing event
};

}  // namespace

std::optional<ViolationEvents> events_around(EventSource& source, const ViolationPlace& place, std::size_t most,
                                             const std::function<bool()>& stop) {
  try {
    return Events(source, place, stop).around(most);
  } catch (const Stopped&) {
    source.rewind();
    return std::nullopt;
  }
}

std::vector<std::uint64_t> event_indices(EventSource& source, const std::vector<std::uint32_t>& positions) {
  std::vector<std::uint64_t> indices;
  std::uint64_t begin = 0, last = 0;
  source.rewind();
  for (auto events = source.next(); !events.empty() && indices.size() < positions.size(); events = source.next()) {
    while (indices.size() < positions.size() && positions[indices.size()] - begin < events.size()) {
      indices.push_back(events[positions[indices.size()] - begin].index);
    }
    begin += events.size();
    last = events.back().index;
  }
  indices.resize(positions.size(), last);
  source.rewind();
  return indices;
}

}  // namespace ordeal::checker
