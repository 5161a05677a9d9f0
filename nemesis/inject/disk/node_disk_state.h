// The state that four sources share: node_disk.cc (the node's lives, and its faults), disk_decisions.cc (what happens
// to a call), disk_points.cc (calls as points) and disk_syncs.cc (syncs, which take time).

#pragma once

#include <linux/seccomp.h>

#include <condition_variable>
#include <deque>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <thread>
#include <vector>

#include "nemesis/inject/disk/disk_job.h"
#include "nemesis/inject/disk/node_disk.h"

namespace ordeal::nemesis {

struct NodeDisk::State {
  State(std::filesystem::path folder, const std::filesystem::path& stash, std::function<void()> tell, bool journaled)
      : log(std::move(folder), stash, journaled), before_error(std::move(tell)) {}

  void receive(const std::shared_ptr<NodeLife>& life, const seccomp_notif& call);
  void handle(std::unique_lock<std::mutex>& lock, const std::shared_ptr<NodeLife>& life, const seccomp_notif& call);
  void answer(const NodeLife& life, std::uint64_t id, int error, bool let_through);
  void end_life();
  void note_trouble(const std::string& what);

  // In disk_decisions.cc:
  CallOutcome decide(pid_t thread, const seccomp_data& call);
  CallOutcome decide_read(pid_t thread, const seccomp_data& call);
  CallOutcome decide_write(pid_t thread, const seccomp_data& call);
  CallOutcome decide_resize(pid_t thread, const seccomp_data& call);
  CallOutcome decide_open(pid_t thread, const seccomp_data& call);
  CallOutcome decide_name(pid_t thread, const seccomp_data& call);
  CallOutcome decide_sync(pid_t thread, const seccomp_data& call);
  CallOutcome decide_sync_all(pid_t thread, const seccomp_data& call);
  CallOutcome decide_sync_mapping(pid_t thread, const seccomp_data& call);
  CallOutcome decide_submit(pid_t thread, const seccomp_data& call);
  CallOutcome refuse(const seccomp_data& call);
  void note_outside_sync(const std::string& path);
  void note_mapping(pid_t thread, const seccomp_data& call);
  void drop_if_repeated(pid_t thread, int descriptor, const UndoLog::Inode& inode);
  std::optional<UndoLog::Inode> track(const std::string& path);
  std::optional<UndoLog::Inode> track_outside(const std::string& path);
  std::optional<DiskStep> sync_of(const std::string& path, UndoLog::Sync sync);
  CallOutcome let_through_after(std::vector<DiskStep> steps);

  // The errno with which such a call fails now; 0: it does not fail. No call on an outside file fails.
  int error_for(DiskCall call, const UndoLog::Inode& file = {});
  int error_if_full(bool grows, const UndoLog::Inode& file = {});  // the same for a call that needs space
  std::chrono::nanoseconds delay();                                // added to each sync

  // In disk_syncs.cc:
  void dispatch(std::unique_lock<std::mutex>& lock, DiskJob job);
  void work();
  void perform(std::unique_lock<std::mutex>& lock, DiskJob job);
  bool perform(std::unique_lock<std::mutex>& lock, const NodeLife& life, DiskStep& step, int& error);
  void tell_synced(const DiskStep& step, UndoLog::Mark mark);
  void tell_durable(DiskStep& step);
  void hold_if_watched(std::unique_lock<std::mutex>& lock, const NodeLife& life, const os::Descriptor& file, bool done);

  std::mutex mutex;  // guards everything below
  UndoLog log;
  const std::function<void()> before_error;
  struct Active {
    DiskFault fault;
    std::int64_t struck = 0;
  };
  std::map<std::uint64_t, Active> faults;
  struct Watched {
    SyncWatch watch;
    std::function<void()> on_seen;
    std::int64_t passed = 0;
    bool seen = false, let_go = false;
  };
  std::map<std::uint64_t, Watched> watches;
  std::map<std::uint64_t, FileListener> listeners;
  struct FailedSync {
    pid_t process = 0, thread = 0;
    int descriptor = -1;
    UndoLog::Mark mark = 0;
  };
  std::map<UndoLog::Inode, FailedSync> failed_syncs;  // the files whose last sync in this life has failed
  std::vector<std::string> troubles;
  std::set<UndoLog::Inode> missed_files;  // with unsynced writes that the log could not track
  bool blind = false;                     // files were changed without the log, so nothing can be undone
  bool damaged = false;
  UndoLog::Clock::time_point power_failed{};
  std::shared_ptr<NodeLife> life;

  std::deque<DiskJob> jobs;
  std::size_t idle = 0;  // threads that wait for a job
  std::vector<std::thread> workers;
  std::condition_variable job_added, wake;  // `wake` is for syncs that are delayed or held
  bool closing = false;
  bool is_tracking = true;
};

}  // namespace ordeal::nemesis
