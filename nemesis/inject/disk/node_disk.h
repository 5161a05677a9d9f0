// The disk of one node, as its system calls show it: knows what is not synced yet, makes calls fail or take longer, and
// cuts the power. Only for nodes that are started with the filter of disk_filter.h.
//
//   node:  pwrite(...) --> waits
//   here:                  saves the bytes that will be overwritten (undo_log.h), and lets the call go on
//   node:  fdatasync() --> waits
//   here:                  syncs the file, drops what need not be undone any more, and returns 0
//
// Syncs are done here and not by the node's own call, so that it is known when one is over. After cut_power() no call
// is answered, so a node can have told others only about data that was synced before. The log outlives the process:
// data that a killed process had not synced can still be read by its successor, and is still lost at the next power
// failure.
//
// The functions may be called from any thread. One internal thread receives the calls of the node's present life;
// others do the syncs, as many as are needed at the same time.

#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>

#include "nemesis/inject/disk/call_listener.h"
#include "nemesis/inject/disk/undo_log.h"
#include "nemesis/inject/point.h"
#include "nemesis/plan/fault.h"

namespace ordeal::nemesis {

// A temporary fault of the disk.
struct DiskFault {
  enum class Kind : std::uint8_t {
    fail,  // calls of the kind `call` fail with `error`
    slow,  // each sync takes `delay` longer
    full,  // no file can grow: ENOSPC
  } kind = Kind::fail;
  DiskCall call = DiskCall::fsync;
  int error = 0;
  bool once = false;
  std::chrono::nanoseconds delay{0};
};

class NodeDisk {
 public:
  // `folder` holds the node's data; `stash` is a folder beside it for our own files. `before_error` is called before a
  // call of the node fails because of a fault, since the node may end after that, and its exit is then expected.
  // `journaled`: see undo_log.h.
  NodeDisk(std::filesystem::path folder, std::filesystem::path stash, std::function<void()> before_error,
           bool journaled = false);
  ~NodeDisk();  // the node must not run any more
  NodeDisk(const NodeDisk&) = delete;
  NodeDisk& operator=(const NodeDisk&) = delete;

  // Call it before the node is started. Returns the socket for install_disk_filter(); close that once the child runs.
  // The disk adds its own handler to `others`.
  int begin_life(CallListener::Handlers others = {});
  void forget();  // call it when the folder was emptied
  // For data that is thrown away: from now on, no change is tracked, and a sync returns at once.
  void stop_tracking();

  void begin(std::uint64_t id, const DiskFault& fault);
  // Ends the fault. Returns how many calls failed or were delayed.
  std::int64_t end(std::uint64_t id);
  std::int64_t struck(std::uint64_t id) const;

  // Watches syncs of files that have `file` in their path. Calls `seen`, which must be quick, when the sync number
  // `count` is about to be done; with `done`, when it is over but the node has not been answered yet. The sync then
  // waits until unwatch() or let_syncs_go(), at most `longest`.
  struct SyncWatch {
    std::int64_t count = 1;
    std::string file{};
    bool done = false;
    std::chrono::nanoseconds longest = std::chrono::seconds(2);  // a fault is injected within milliseconds
  };
  void watch_syncs(std::uint64_t id, SyncWatch watch, std::function<void()> seen);
  // Like a PointListener, but no call of the node begins until it returns.
  using FileListener = std::function<void(const std::string& point, const Hold&, const UndoLog&)>;
  void watch_points(std::uint64_t id, FileListener listener);
  void unwatch(std::uint64_t id);
  // Lets the syncs go on that wait for a fault. Call it after a signal that a process heeds only between its calls.
  void let_syncs_go();

  // From now on no call is answered until the node starts again. The caller must kill the node.
  void cut_power();
  // Call it when every process of the node has ended. Undoes what was not synced when the power was cut, or until now
  // if it was not.
  UndoLog::Losses lose(bool torn, std::uint64_t draw);

  // Notes that a file was damaged. Until the folder is emptied, the node may refuse to run.
  void damage();
  bool damaged() const;

  std::string trouble() const;  // why something could not be watched; empty: everything was

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace ordeal::nemesis
