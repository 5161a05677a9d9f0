// Keeps the requests and responses of a run in memory until the verdict shows which of them matter. Thread-safe.
//
// Operations are compressed in blocks. At the size limit, blocks are dropped from the middle of the run: the online
// check ends a run soon after its witness, and the final check reports the earliest violation.

#pragma once

#include <cstddef>
#include <cstdint>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "harness/record/results/exchange.h"

namespace ordeal::harness {

// Shortens each text to about 2 KiB. From the 256th exchange on, replaces the last one.
void add_exchange(OperationExchanges& operation, Exchange exchange);

class ExchangeLog {
 public:
  explicit ExchangeLog(std::size_t limit_bytes = 32 << 20) : limit_bytes_(limit_bytes) {}

  void add(const OperationExchanges& operation);
  // The operations that have one of these events and are still kept.
  std::vector<OperationExchanges> find(const std::set<std::uint64_t>& events);

 private:
  struct Block {
    std::uint64_t first_event = UINT64_MAX, last_event = 0;
    std::string bytes{};
  };
  void compress_open_block();

  const std::size_t limit_bytes_;
  std::mutex mutex_;  // guards everything below
  Block open_;
  std::vector<Block> compressed_;
  std::size_t compressed_bytes_ = 0;
};

}  // namespace ordeal::harness
