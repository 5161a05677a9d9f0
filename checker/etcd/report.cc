#include "checker/etcd/report.h"

#include <fmt/format.h>

#include "checker/value.h"

namespace ordeal::checker::etcd {
namespace {

std::string describe_command(const Command& command) {
  switch (command.kind) {
    case Command::Kind::range:
      return fmt::format("read of {}{}", in_words(command.on_success.front().key),
                         command.revision > 0 ? fmt::format(" at revision {}", command.revision) : "");
    case Command::Kind::grant:
      return fmt::format("grant of lease {}", command.lease);
    case Command::Kind::revoke:
      return fmt::format("revocation of lease {}", command.lease);
    case Command::Kind::defragment:
      return "defragmentation";
    case Command::Kind::compact:
      return fmt::format("compaction at revision {}", command.revision);
    case Command::Kind::txn:
      break;
  }
  return command.on_success.empty() ? "transaction" : "transaction on " + in_words(command.on_success.front().key);
}

}  // namespace

bool agrees(const Entry& recorded, const Entry& stored) {
  return recorded.key == stored.key && recorded.value == stored.value && recorded.modified == stored.modified &&
         (recorded.version == 0 || recorded.version == stored.version);
}

std::string describe(const Entry& entry) {
  if (!entry.value && entry.modified == 0) return fmt::format("no key {}", in_words(entry.key));
  if (!entry.value) return fmt::format("the delete of {} (revision {})", in_words(entry.key), entry.modified);
  return fmt::format("{} = {} (revision {}{})", in_words(entry.key), in_words(*entry.value), entry.modified,
                     entry.version > 0 ? fmt::format(", version {}", entry.version) : "");
}

std::string describe(const Request& request) {
  return fmt::format("client {}'s {} (called at {})", request.client, describe_command(request.command),
                     request.called);
}

}  // namespace ordeal::checker::etcd
