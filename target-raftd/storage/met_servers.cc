#include "target-raftd/storage/met_servers.h"

#include "target-raftd/checksum/crc32c.h"
#include "target-raftd/storage/bytes.h"

namespace raftd::storage {
namespace {

constexpr std::string_view met_magic = "RAFTDMET";
constexpr std::uint32_t met_version = 1;

}  // namespace

std::string encode(const std::set<raft::NodeId>& met) {
  std::string out(met_magic);
  put(out, met_version);
  put(out, static_cast<std::uint32_t>(met.size()));
  for (const raft::NodeId server : met) put(out, server);
  put(out, checksum::crc32c(out));
  return out;
}

std::optional<std::set<raft::NodeId>> decode_met(std::string_view bytes) {
  Reader reader(bytes);
  reader.require(reader.take_bytes(met_magic.size()) == met_magic);
  reader.require(reader.take<std::uint32_t>() == met_version);
  std::set<raft::NodeId> met;
  for (auto left = reader.take<std::uint32_t>(); left > 0 && reader.ok(); --left) {
    const auto server = reader.take<raft::NodeId>();
    reader.require(met.empty() || server > *met.rbegin());
    met.insert(server);
  }
  const auto crc = reader.take<std::uint32_t>();
  if (!reader.ok() || !reader.at_end() || crc != checksum::crc32c(bytes.substr(0, bytes.size() - sizeof crc)))
    return {};
  return met;
}

}  // namespace raftd::storage
