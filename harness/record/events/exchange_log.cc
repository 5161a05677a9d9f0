#include "harness/record/events/exchange_log.h"

#include <zstd.h>

#include <algorithm>
#include <new>
#include <string_view>
#include <utility>

#include "harness/record/redaction/printable.h"

namespace ordeal::harness {
namespace {

// The bytes never leave the process, so numbers are stored as they are in memory. JSON would cost every operation of
// every run several times as much.
struct BlockWriter {
  std::string& bytes;
  void number(const auto& value) { bytes.append(reinterpret_cast<const char*>(&value), sizeof value); }
  void length(const auto& items) { number(items.size()); }
  void text(const std::string& value) {
    length(value);
    bytes += value;
  }
};

struct BlockReader {
  std::string_view bytes;
  void take(void* into, std::size_t size) { bytes.remove_prefix(bytes.copy(static_cast<char*>(into), size)); }
  void number(auto& value) { take(&value, sizeof value); }
  void length(auto& items) {
    std::size_t size = 0;
    number(size);
    items.resize(size);
  }
  void text(std::string& value) {
    length(value);
    take(value.data(), value.size());
  }
};

void transfer_operation(auto& block, auto& operation) {
  block.length(operation.events);
  for (auto& event : operation.events) block.number(event);
  block.number(operation.process);
  block.text(operation.f);
  block.number(operation.omitted);
  block.length(operation.exchanges);
  for (auto& exchange : operation.exchanges) {
    for (auto* time : {&exchange.sent_unix, &exchange.ended_unix}) block.number(*time);
    for (auto* text : {&exchange.node, &exchange.request, &exchange.response, &exchange.trace}) block.text(*text);
  }
}

// With buffers of the right size, zstd fails only for lack of memory.
std::size_t zstd_size(std::size_t result) {
  if (ZSTD_isError(result) != 0) throw std::bad_alloc();
  return result;
}

}  // namespace

void add_exchange(OperationExchanges& operation, Exchange exchange) {
  constexpr std::size_t text_bytes = 2048, max_exchanges = 256;
  for (std::string* text : {&exchange.request, &exchange.response, &exchange.trace})
    *text = without_middle(std::move(*text), text_bytes);
  if (operation.exchanges.size() == max_exchanges) {
    operation.exchanges.pop_back();
    ++operation.omitted;
  }
  operation.exchanges.push_back(std::move(exchange));
}

void ExchangeLog::add(const OperationExchanges& operation) {
  constexpr std::size_t block_bytes = 64 << 10;  // small, since clients wait while a block is compressed
  const std::lock_guard lock(mutex_);
  open_.first_event = std::min(open_.first_event, operation.events.front());
  open_.last_event = std::max(open_.last_event, operation.events.back());
  BlockWriter writer{open_.bytes};
  transfer_operation(writer, operation);
  if (open_.bytes.size() >= block_bytes) compress_open_block();
}

void ExchangeLog::compress_open_block() {
  const Block plain = std::exchange(open_, {});
  std::string buffer(ZSTD_compressBound(plain.bytes.size()), '\0');
  const std::size_t size =
      zstd_size(ZSTD_compress(buffer.data(), buffer.size(), plain.bytes.data(), plain.bytes.size(), 1));
  compressed_.push_back({plain.first_event, plain.last_event, buffer.substr(0, size)});
  for (compressed_bytes_ += size; compressed_bytes_ > limit_bytes_;) {
    const auto middle = compressed_.begin() + std::ssize(compressed_) / 2;
    compressed_bytes_ -= middle->bytes.size();
    compressed_.erase(middle);
  }
}

std::vector<OperationExchanges> ExchangeLog::find(const std::set<std::uint64_t>& events) {
  const std::lock_guard lock(mutex_);
  compress_open_block();
  std::vector<OperationExchanges> found;
  const auto is_wanted = [&](std::uint64_t event) { return events.contains(event); };
  for (const Block& block : compressed_) {
    const auto next = events.lower_bound(block.first_event);
    if (next == events.end() || *next > block.last_event) continue;
    std::string plain(ZSTD_getFrameContentSize(block.bytes.data(), block.bytes.size()), '\0');
    zstd_size(ZSTD_decompress(plain.data(), plain.size(), block.bytes.data(), block.bytes.size()));
    OperationExchanges operation;
    for (BlockReader reader{plain}; !reader.bytes.empty();) {
      transfer_operation(reader, operation);
      if (std::ranges::any_of(operation.events, is_wanted)) found.push_back(operation);
    }
  }
  return found;
}

}  // namespace ordeal::harness
