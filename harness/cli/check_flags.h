// The flags of `ordeal check HISTORY`, and the request to the checker that they stand for. Main thread.

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "checker/pipeline/assumptions.h"

namespace ordeal::harness {

struct CheckFlags {
  std::vector<std::string> paths;  // at least one; "-" is standard input
  std::string model = "auto";
  std::string initial;  // empty: the model's initial value, or one that the history shows
  std::string failed_cas = "by-error";
  std::string keyed = "auto";
  std::string nil_reads = "auto";
  std::vector<std::string> fields;  // "ROLE=FIELD"
  double time_limit = 300;          // seconds
  std::size_t memory_limit = 0;     // MiB
  bool json = false;
  bool explain = false;
  std::string svg;
  // For transactions.
  std::string consistency_model;  // empty: the strongest
  bool linearizable_keys = false, sequential_keys = false, wfr_keys = false;
  std::vector<std::string> transaction_order;  // "EVENT=PLACE"
  // For a bank.
  std::optional<std::int64_t> total_amount;
  std::vector<std::string> accounts;
  bool negative_balances = false;
};

// Adds what Jepsen or Maelstrom recorded beside the history. Once a check has begun, an interrupt ends it with what is
// known by then. Throws ConfigError.
checker::FileRequest file_request(const CheckFlags& flags);

// Parses the arguments of --field. Throws ConfigError.
std::vector<checker::FieldMapping> field_mappings(const std::vector<std::string>& fields);

}  // namespace ordeal::harness
