// What a test may need of a target, besides faults and requests. capabilities.h decides whether it is available.

#pragma once

#include <cstdint>

namespace ordeal::harness {

enum class Capability : std::uint8_t {
  start_nodes,
  send_requests,  // of ordeal's own clients
  probe_leader,
  detect_corruption,
  read_log_index,
  cut_off_clients,
  measure_resources,
  restore_backup,
  recover_quorum,
  move_member
};
struct RequestNeed {
  std::string f, read_mode = "linearizable";  // as for why_not_able()
  bool is_padded = false;
};
struct LoadNeed {
  workloads::WorkloadSpec workload;
  std::uint64_t value_bytes = 0;
  bool runs = true;  // false: the workload only names the model of a script's own requests
};
struct SizeNeed {
  int nodes = 0, spares = 0;
};

}  // namespace ordeal::harness
