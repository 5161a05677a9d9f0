// Notices in a node's system calls which regular files it writes outside its data directory, and which of them it reads
// after a restart. That tells state from logs, which are only written. A file that is moved into the data directory
// counts until it is synced, because no power failure can undo its earlier writes. It changes no call. Any thread.

#pragma once

#include <linux/seccomp.h>
#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "nemesis/inject/disk/outside_file.h"

namespace ordeal::nemesis {

class OutsideWatch {
 public:
  // `data` must have just been created in the node's directory. `ignored` are glob patterns for OutsideFile::path, in
  // which * also matches a slash. `report` is called by observe(), for a limited number of files.
  OutsideWatch(std::string node, const std::filesystem::path& data, std::vector<std::string> ignored,
               std::function<void(const OutsideFile&)> report);

  // Call it before each start. Returns whether there is something to read back, so that reads must be observed.
  bool begin_life();
  void observe(pid_t thread, const seccomp_data& call);  // while the thread waits in the call

 private:
  using Clock = std::chrono::steady_clock;
  using Identity = std::tuple<dev_t, ino_t, std::chrono::nanoseconds>;  // with the birth time, as inodes are reused
  struct Status {
    Identity identity;
    bool is_file, has_name, is_empty;
    std::chrono::nanoseconds modified;
  };
  struct Written {
    Clock::time_point last{};                           // max(): it is mapped, so at any time
    std::optional<Clock::time_point> before_restart{};  // nullopt: it holds nothing of an earlier life
    std::optional<std::string> unsynced_as{};           // its name when it was written; nullopt: it is synced
    std::optional<std::string> unsynced_at_restart{};   // the same, at the beginning of this life
  };

  static std::optional<Status> status_of(const std::string& path, int flags = 0);
  std::optional<std::string> name_if_outside(const std::string& path) const;
  void observe_name(pid_t thread, const seccomp_data& call);
  void observe_write(const std::string& link, Clock::time_point time, const std::function<bool()>& is_durable = {});
  void observe_sync(const std::string& link);
  void observe_mapping_sync(pid_t thread, const seccomp_data& call);
  void observe_read(const std::string& link);
  void report_write(const std::string& name, const std::optional<Status>& status);
  void report_once(const OutsideFile& file);

  const std::string node_;
  const std::filesystem::path data_;
  const std::vector<std::string> ignored_;
  const std::function<void(const OutsideFile&)> report_;
  const std::chrono::nanoseconds run_began_;  // by the clock of the file system, which no simulation replaces
  std::mutex mutex_;                          // guards everything below
  std::map<Identity, Written> written_;
  std::map<OutsideFile::Use, std::set<std::string>> reported_;
};

}  // namespace ordeal::nemesis
