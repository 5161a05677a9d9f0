#include "harness/cluster/clients/client.h"

#include <cassert>

#include "harness/cluster/adapter/adapter_client.h"
#include "harness/cluster/clients/etcd_client.h"
#include "harness/cluster/clients/raftd_client.h"
#include "harness/cluster/clients/redirected_client.h"
#include "harness/cluster/clients/templated_client.h"
#include "harness/record/redaction/secrets.h"
#include "harness/transport/pipelines.h"

namespace ordeal::harness {

namespace {

std::unique_ptr<Client> make_one(const ClientOptions& options, boost::asio::io_context& io) {
  switch (options.client.kind) {
    case ClientKind::raftd:
      return std::make_unique<RaftdClient>(options, io);
    case ClientKind::etcd_v3:
      return std::make_unique<EtcdClient>(options, io);
    case ClientKind::templated:
      return std::make_unique<TemplatedClient>(options, io);
    case ClientKind::adapter:
      return std::make_unique<AdapterClient>(
          options.client.running,
          AdapterPlace{.node = options.node,
                       .endpoint = options.address,
                       .read_mode = options.read_mode,
                       .value_bytes = options.value_bytes,
                       .pipeline = options.pipelines ? options.pipelines->number() : 0},
          options.trace);
  }
  assert(false);
  return nullptr;
}

}  // namespace

std::unique_ptr<Client> make_client(const ClientOptions& options, boost::asio::io_context& io) {
  assert(!options.client.is_disabled);
  const ClientKind kind = options.client.kind;
  const bool may_be_redirected = kind == ClientKind::templated || kind == ClientKind::adapter;
  if (!may_be_redirected || !options.client.guide) return make_one(options, io);
  return std::make_unique<RedirectedClient>(options, io, &make_one);
}

void redact_result(const workloads::Operation& operation, Outcome& outcome) {
  const auto* text = outcome.value.get_if<std::string>();
  if (text != nullptr && outcome.value != operation.value) outcome.value = redacted(*text);
}

}  // namespace ordeal::harness
