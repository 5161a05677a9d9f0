// The watch workload
//
// Most clients change one or several keys at once, to values that were never written before, or delete them. The others
// follow streams of changes. Each takes up an idle stream at the revision where it was left, and follows it for 0.1, 1
// or 3 seconds, at the node that this client uses. So streams are resumed all the time, also at nodes that are behind,
// were restarted, or have another leader, and some stay open through a whole fault.
//
//   change {"0": 17, "3": nil}       -> 814
//   watch {"from": 812, "for": 100}  -> [[813, "1", 16, 9], [814, "0", 17, 12]]
//
// A node need not keep all changes. It answers "compacted" if it no longer has those that are asked for, but other
// nodes may have them. After several such answers in a row the stream continues at the oldest revision that the last of
// them offers, or else at the newest revision that is known. The latter also applies to a stream that cannot get past a
// backlog of large values which a script has written to other keys.
//
// A server serves a watch that is behind, or ahead, by other code than one that is up to date. So some watches may
// leave the streams, and begin a little earlier, at the oldest revision that was not compacted, or far in the future.

#include "workloads/watch.h"

#include <algorithm>
#include <cassert>
#include <unordered_map>
#include <utility>

#include "checker/watch/reported_changes.h"
#include "workloads/draw.h"

namespace ordeal::workloads {
namespace {

using checker::Event;
using checker::EventType;
using checker::List;
using checker::Map;
using checker::Nil;
using checker::Process;
using checker::Value;

constexpr std::int64_t short_while = 100, long_while = 1000;  // milliseconds
constexpr std::uint64_t long_one_in = 4, deletes_one_in = 3;
constexpr int most_refusals = 10, most_offers = 2;  // until a stream skips revisions

// The revision of the last change in `reported`, or `nothing` if there is none.
std::int64_t last_revision(const Value& reported, std::int64_t nothing) {
  const List* changes = reported.get_if<List>();
  if (changes == nullptr) return nothing;
  const auto last =
      std::find_if(changes->rbegin(), changes->rend(), [](const Value& one) { return one.get_if<List>()->size() > 1; });
  return last == changes->rend() ? nothing : *last->get_if<List>()->front().get_if<std::int64_t>();
}

class WatchGenerator : public Generator {
 public:
  WatchGenerator(const WatchSpec& spec, std::uint64_t seed)
      : spec_(spec), engine_(seed), streams_(static_cast<std::size_t>(spec.watchers)) {
    assert(spec.keys >= 1 && spec.keys_per_change >= 1 && spec.watchers >= 1);
  }

  // If a stream is idle, the client takes it up in half of all cases, so that even a single client does both.
  Operation next(Process process) override {
    const bool catches_up = streams_behind() > 0;
    const auto idle = std::ranges::find_if(
        streams_, [&](const Stream& stream) { return !stream.is_followed && (!catches_up || stream.at < goal_); });
    if (needs_goal_ || idle == streams_.end() || below(engine_, 2) == 0) return draw_change();
    if (!catches_up && is_among(spec_.other_revisions)) return with_options(watch_elsewhere());
    idle->is_followed = true;
    followed_[process] = static_cast<std::size_t>(idle - streams_.begin());
    const bool is_long = (catches_up ? ++idle->attempts % long_one_in : below(engine_, long_one_in)) == 0;
    if (is_long && !catches_up && below(engine_, long_one_in) == 0)
      return with_options(watch_for(idle->at, long_while * spec_.longest));
    return with_options(watch_for(idle->at, is_long ? long_while : short_while));
  }

  void begin_catch_up() override {
    needs_goal_ = true;
    goal_ = 0;
    for (Stream& stream : streams_) stream.attempts = 0;
  }

  int streams_behind() const override {
    return static_cast<int>(std::ranges::count_if(streams_, [this](const Stream& one) { return one.at < goal_; }));
  }

  void returned(const Event& completion) override {
    if (completion.f == "change") {
      if (completion.type != EventType::ok) return;
      newest_ = std::max(newest_, *completion.value.get_if<std::int64_t>());
      if (std::exchange(needs_goal_, false)) goal_ = newest_;
      return;
    }
    if (completion.error == "compacted") oldest_ = completion.value.field_or<std::int64_t>("from");
    const auto followed = followed_.find(completion.process);
    if (followed == followed_.end()) return;
    Stream& stream = streams_[followed->second];
    followed_.erase(followed);
    stream.is_followed = false;
    if (completion.type == EventType::ok) {
      stream.at = last_revision(completion.value, stream.at);
      stream.refusals = 0;
    } else if (completion.error == "compacted" && oldest_ > stream.at && stream.refusals >= most_offers) {
      stream = {.at = oldest_};
    } else if (completion.error == watch_backlog ||
               (completion.error == "compacted" && ++stream.refusals >= most_refusals)) {
      stream = {.at = std::max(stream.at, newest_)};
    }
  }

  // Follows each stream up to the newest revision, and reads each key.
  std::vector<Operation> final_reads() const override {
    std::vector<Operation> reads;
    for (const Stream& stream : streams_) {
      const std::int64_t from = std::max(stream.at, oldest_);
      if (from < newest_) reads.push_back(watch_until(from, newest_));
    }
    for (int key = 0; key < spec_.keys; ++key) reads.push_back({"read", std::to_string(key), Nil{}});
    return reads;
  }

  Operation probe() const override { return {"read", "0", Nil{}}; }

 private:
  struct Stream {
    std::int64_t at = 0;  // it was told everything up to this revision
    bool is_followed = false;
    int refusals = 0;            // answers "compacted" in a row
    std::uint64_t attempts = 0;  // to catch up
  };

  bool is_among(int percent) { return percent > 0 && is_drawn(engine_, percent, 100 - percent); }

  Operation watch_elsewhere() {
    constexpr std::int64_t far = 1'000'000'000;
    if (below(engine_, 3) == 0)
      return watch_for(newest_ + far, below(engine_, 2) == 0 ? long_while : long_while * spec_.longest);
    const std::int64_t from = below(engine_, 2) == 0 ? oldest_ : earlier_revision();
    if (!is_among(spec_.crowded)) return watch_for(from, short_while);
    return {"watch", "", Map{{"from", from}, {"for", 3 * short_while}, {"copies", 256}}};
  }

  std::int64_t earlier_revision() {
    const auto back = static_cast<std::int64_t>(below(engine_, std::uint64_t{2} << below(engine_, 8)));
    return std::max<std::int64_t>(newest_ - back, 0);
  }

  Operation with_options(Operation watch) {
    if (!is_among(spec_.progress)) return watch;
    Map options = *watch.value.get_if<Map>();
    options.emplace_back("progress", true);
    watch.value = std::move(options);
    return watch;
  }

  // Sets at least one key to a new value, by which the check recognizes the change.
  Operation draw_change() {
    const auto keys = static_cast<std::uint64_t>(spec_.keys);
    const std::uint64_t most = std::min(keys, static_cast<std::uint64_t>(spec_.keys_per_change));
    const std::uint64_t first = below(engine_, keys), count = 1 + below(engine_, most);
    ++value_;
    Map sets;
    for (std::uint64_t i = 0; i < count; ++i) {
      const bool deletes = i > 0 && below(engine_, deletes_one_in) == 0;
      sets.emplace_back(std::to_string((first + i) % keys), deletes ? Value() : Value(value_));
    }
    if (is_among(spec_.historic_reads)) sets.emplace_back(checker::historic_read, earlier_revision());
    return change(std::move(sets));
  }

  const WatchSpec spec_;
  std::mt19937_64 engine_;
  std::vector<Stream> streams_;
  std::unordered_map<Process, std::size_t> followed_;  // the stream that a client follows
  std::int64_t value_ = 0;                             // the last one that was written
  std::int64_t newest_ = 0;                            // the highest revision that was acknowledged
  std::int64_t oldest_ = 0;                            // from which a node has last offered to report
  std::int64_t goal_ = 0;                              // the revision with which the streams catch up
  bool needs_goal_ = false;                            // the next acknowledged change sets it
};

}  // namespace

Operation change(Map keys) {
  return {"change", "", std::move(keys)};
}

Operation watch_for(std::int64_t from, std::int64_t milliseconds) {
  return {"watch", "", Map{{"from", from}, {"for", milliseconds}}};
}

Operation watch_until(std::int64_t from, std::int64_t revision) {
  return {"watch", "", Map{{"from", from}, {"until", revision}}};
}

std::unique_ptr<Generator> WatchSpec::generator(std::uint64_t seed) const {
  return std::make_unique<WatchGenerator>(*this, seed);
}

std::vector<Example> WatchSpec::examples() {
  return {{.operation = change(Map{{"8", 17}, {"9", 17}})},
          {.operation = change(Map{{"8", 18}, {"9", Nil{}}})},
          {.operation = watch_for(0, short_while)}};
}

}  // namespace ordeal::workloads
