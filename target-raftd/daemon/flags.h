// The command line of raftd as typed values. Pure; help and errors are returned as text for the caller to print.

#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <variant>

#include "target-raftd/net/address.h"
#include "target-raftd/raft/log_entry.h"

namespace raftd::daemon {

struct Flags {
  raft::NodeId id = 0;
  std::map<raft::NodeId, net::Address> cluster;
  bool join = false;  // waits to be added to a running cluster, instead of starting a new one with these members
  std::set<raft::NodeId> learners;  // members that do not vote at the beginning
  bool force_rejoin = false;  // join with an empty folder, although this server had another one in this cluster before
  std::string cluster_name = "raftd";
  net::Address client_address;
  std::filesystem::path data;

  std::chrono::milliseconds heartbeat{50};
  std::chrono::milliseconds election_timeout{300};  // each timeout is drawn from [n, 2n)
  std::chrono::milliseconds deadline{5000};         // for a client's request
  bool events = false;
  bool pre_vote = true;
  bool check_quorum = true;
  bool lease = true;          // false: a lease read is confirmed like a linearizable one
  unsigned lease_drift = 20;  // how far clocks may drift apart, in percent of the election timeout

  std::uint64_t snapshot_entries = 10'000;                 // a snapshot is due after so many applied entries ...
  std::uint64_t snapshot_bytes = std::uint64_t{64} << 20;  // ... or after so many bytes of them
  std::uint64_t log_tail = 1000;  // how many entries before a snapshot are kept for slow followers

  std::string log_level = "info";

  // The log is freed in whole segments. So several of them fit between two snapshots, however close these are.
  std::uint64_t segment_bytes() const {
    return std::clamp(snapshot_bytes / 4, std::uint64_t{256}, std::uint64_t{16} << 20);
  }
};

// There is nothing to run: print `text` and exit.
struct ExitNow {
  int code = 0;  // 0: --help or --version, to standard output; 2: bad flags, to standard error
  std::string text;
};

std::variant<Flags, ExitNow> parse_flags(int count, const char* const* arguments);

}  // namespace raftd::daemon
