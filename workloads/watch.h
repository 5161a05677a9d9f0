// The watch workload: clients change a few keys and follow the stream of changes (watch.cc). Plain values; any thread.

#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "workloads/description.h"

namespace ordeal::workloads {

struct WatchSpec {
  static constexpr std::string_view name = "watch";
  static constexpr std::string_view description =
      "Changes keys and watches them, resuming on other nodes. Finds lost, duplicate, reordered and partial watch "
      "events";
  static constexpr std::string_view check = "watch";

  int keys = 5;
  int keys_per_change = 3;
  int watchers = 3;
  int other_revisions = 0, progress = 0, crowded = 0, historic_reads = 0;  // percentages
  int longest = 3;                                                         // seconds
  std::string read = "linearizable";
  bool operator==(const WatchSpec&) const = default;

  static void describe(auto& options) {
    options.number(active_keys, &WatchSpec::keys);
    options.number({.name = "keys-per-change",
                    .help = "Maximum number of keys that one change sets or deletes atomically",
                    .most = 100},
                   &WatchSpec::keys_per_change);
    options.number({.name = "watchers", .help = "Number of concurrent watch streams", .most = 1000},
                   &WatchSpec::watchers);
    options.number({.name = "longest", .help = "Seconds for which the longest watches stay open", .most = 60},
                   &WatchSpec::longest);
    options.number({.name = "other-revisions",
                    .help = "Percentage of watches that begin at an old, a compacted or a future revision instead of "
                            "continuing a stream",
                    .least = 0,
                    .most = 90},
                   &WatchSpec::other_revisions);
    options.number({.name = "progress",
                    .help = "Percentage of watches that request progress notifications, which only `etcd-v3` supports",
                    .least = 0,
                    .most = 100},
                   &WatchSpec::progress);
    options.number({.name = "crowded",
                    .help = "Percentage of those at other revisions that are slow, because 255 equal watches share "
                            "their connection; only `etcd-v3`",
                    .least = 0,
                    .most = 100},
                   &WatchSpec::crowded);
    options.number({.name = "historic-reads",
                    .help = "Percentage of changes that also read at an old revision, and must fail as a whole if that "
                            "was compacted; only `etcd-v3`",
                    .least = 0,
                    .most = 100},
                   &WatchSpec::historic_reads);
    options.read_mode(&WatchSpec::read);
  }
  std::vector<std::string> requests() const { return {"read", "change", "watch"}; }
  std::unique_ptr<Generator> generator(std::uint64_t seed) const;
  static std::vector<Example> examples();
};

// The error of a watch that ran out of time while it received changes of keys outside the workload. Its value is the
// watch that would continue after them.
inline constexpr std::string_view watch_backlog = "backlog";

// Sets these keys to their values at once; nil deletes a key. The answer is the revision.
Operation change(checker::Map keys);
// Listens for so many milliseconds to what changes after revision `from`. The answer is a list of
// [revision, key, value, previous value]. If it fails as `compacted`, its value may be the oldest possible watch.
Operation watch_for(std::int64_t from, std::int64_t milliseconds);
Operation watch_until(std::int64_t from, std::int64_t revision);  // the same up to `revision`, however long it takes

}  // namespace ordeal::workloads
