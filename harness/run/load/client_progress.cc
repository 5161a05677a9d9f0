#include "harness/run/load/client_progress.h"

#include "harness/cluster/clients/classify.h"
#include "harness/run/load/recorded_client.h"
#include "harness/transport/pipelines.h"

namespace ordeal::harness {

void ClientProgress::invoked(std::size_t client) {
  if (clients_.contains(client)) clients_.at(client).has_invoked = true;
}

void ClientProgress::completed(std::size_t client, const checker::Event& completion, int streams_behind) {
  constexpr int enough_reads = 8;
  streams_behind_ = clients_.empty() ? 0 : streams_behind;
  const auto found = clients_.find(client);
  if (found == clients_.end() || !found->second.has_invoked || completion.error == abandoned_error) return;
  Expected& expected = found->second;
  const bool is_write = operation_kind(completion.f) != OperationKind::read;
  if (completion.error == not_leader) {
    clients_.erase(found);  // it cannot advance a stream either
  } else if (was_not_served(completion)) {
    ++expected.waiting.failures;
    expected.waiting.error = completion.error;
    expected.write_failed = expected.write_failed || is_write;
  } else if (is_write || (++expected.reads >= enough_reads && !expected.write_failed)) {
    expected.has_continued = true;
  }
}

bool ClientProgress::is_needed(std::size_t client) const {
  return clients_.contains(client) && (streams_behind_ > 0 || !clients_.at(client).has_continued);
}

LoadProgress ClientProgress::progress() const {
  LoadProgress progress{.streams_behind = streams_behind_};
  for (const auto& [client, expected] : clients_) {
    if (!expected.has_continued) progress.waiting.push_back(expected.waiting);
  }
  return progress;
}

}  // namespace ordeal::harness
