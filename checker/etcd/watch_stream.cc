#include "checker/etcd/watch_stream.h"

#include <fmt/format.h>

#include <algorithm>

#include "checker/value.h"

namespace ordeal::checker::etcd {

WatchStream::WatchStream(const Watch& watch, Revision initial) : watch_(&watch), first_(watch.from) {
  for (const WatchResponse& response : watch.responses) {
    if (!order_violation_) order_violation_ = receive(response, initial);
  }
}

std::string WatchStream::sentence(const std::string& predicate) const {
  return fmt::format("the watch of {} {} {}; see {}", watch_->is_prefix ? "prefix" : "key", in_words(watch_->key),
                     predicate, watch_->place);
}

std::optional<std::string> WatchStream::receive(const WatchResponse& response, Revision initial) {
  const Revision complete = last_;  // a revision is never split over responses
  for (const WatchEvent& event : response.events) {
    const Revision revision = event.entry.modified;
    if (first_ == 0) first_ = revision;
    if (revision <= complete || revision < last_) {
      return sentence(fmt::format("delivered {} after it had completed revision {}", describe(event.entry), last_));
    }
    if (revision < first_ || revision <= initial || !watch_->covers(event.entry.key)) {
      return sentence(fmt::format("delivered {}, which is outside its keys or revisions", describe(event.entry)));
    }
    events_.emplace(revision, &event);
    last_ = revision;
  }
  if (response.progress == 0) return std::nullopt;
  if (response.progress < last_) {
    return sentence(fmt::format("reported progress to revision {} after revision {}", response.progress, last_));
  }
  if (first_ == 0) first_ = response.progress + 1;
  last_ = response.progress;
  return std::nullopt;
}

std::optional<std::string> WatchStream::violation_at(Revision revision, const std::vector<KeyChange>& changes) const {
  if (revision < first_ || revision > last_) return std::nullopt;
  std::vector<const KeyChange*> due;
  for (const KeyChange& change : changes) {
    if (watch_->covers(change.after.key)) due.push_back(&change);
  }
  for (auto [at, end] = events_.equal_range(revision); at != end; ++at) {
    const WatchEvent& event = *at->second;
    const auto delivered = [&](const std::string& how) {
      return sentence(fmt::format("delivered {} {}", describe(event.entry), how));
    };
    const auto change =
        std::ranges::find_if(due, [&](const KeyChange* one) { return agrees(event.entry, one->after); });
    if (change == due.end()) {
      return delivered(due.empty() ? "as an extra event" : "instead of " + describe(due.front()->after));
    }
    const Entry& before = (*change)->before;
    if (event.creates == before.value.has_value()) {
      return delivered(
          fmt::format("with IsCreate {}, but the store had {}", before.value.has_value(), describe(before)));
    }
    if (event.previous && !agrees(*event.previous, before)) {
      return delivered(
          fmt::format("with the previous value {}, but the store had {}", describe(*event.previous), describe(before)));
    }
    due.erase(change);
  }
  if (due.empty()) return std::nullopt;
  return sentence(fmt::format("reached revision {} but missed {}", last_, describe(due.front()->after)));
}

}  // namespace ordeal::checker::etcd
