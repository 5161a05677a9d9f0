// Reads which test produced the history in a store directory of Jepsen or Maelstrom. Reads the file system; any thread.
//
// The sources, best first: the test map at the start of jepsen.log, the command line above it, and the name of the
// directory, store/NAME/TIME.

#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::harness {

struct RecordedTest {
  std::string workload = {};                         // empty: unknown
  std::vector<std::string> consistency_models = {};  // as Elle names them
  std::string isolation = {};                        // the level that the clients asked for
  std::optional<std::int64_t> total_amount = {};     // of a bank
  bool negative_balances = false;
};

// `path` is a store directory, a history in it, or the history of one key below its independent/ directory. For any
// other path, nothing is known.
RecordedTest recorded_test(const std::filesystem::path& path);

}  // namespace ordeal::harness
