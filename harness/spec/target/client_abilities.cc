#include "harness/spec/target/client_abilities.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <vector>

#include "harness/spec/plan/consistency_section.h"
#include "harness/spec/target/protocol.h"

namespace ordeal::harness {
namespace {

// Any node of etcd answers linearizable reads, after asking the leader how far it must have come. So these count as
// reads at followers, too. etcd has no leader leases.
std::string why_not_able_by_etcd(const std::string& f, const std::string& read_mode) {
  if (f == "increment") return "cannot increment: etcd has no client sessions to deduplicate retries";
  if (f == "read" && read_mode == "lease") {
    return "cannot read in lease mode: etcd supports linearizable, follower and local reads";
  }
  return "";
}

std::string why_not_able_by_templates(const ClientTemplates& templates, const std::string& f,
                                      const std::string& read_mode) {
  const std::string_view section = protocol_name(templates.protocol);
  if (f == "increment") return "cannot increment: request templates have no client sessions to deduplicate retries";
  if (f == "txn" || f == "cas-all" || f == "change") {
    return "cannot run transactions: request templates support only single-key requests";
  }
  if (f == "watch") return "cannot watch: request templates do not support streaming responses";
  if (workloads::is_lease_request(f) && templates.leases.empty())
    return fmt::format("cannot use leases: the target file does not define {}.lease", section);
  if (f == "delete" && !templates.erase) {
    return fmt::format("cannot delete keys: the target file does not define {}.delete", section);
  }
  if (f == "cas" && !templates.cas) {
    return fmt::format(
        "cannot compare and set: the target file does not define {}.cas; add it, or use the register workload with "
        "mix: {{cas: 0}}",
        section);
  }
  if (f == "cas-absent" && !templates.cas_absent) {
    return fmt::format("cannot create a key conditionally: the target file does not define {}.cas-absent", section);
  }
  if (f == "read" && !templates.reads.contains(read_mode)) {
    return fmt::format("cannot read in {0} mode: the target file does not define {1}.read-{0}", read_mode, section);
  }
  return "";
}

std::string why_not_able_by_adapter(const ClientSpec& client, const std::string& f, const std::string& read_mode) {
  const auto offers = [](const std::vector<std::string>& all, const std::string& one) {
    return all.empty() || std::ranges::find(all, one) != all.end();
  };
  if (!offers(client.operations, f)) {
    return fmt::format("cannot run {} operations: its adapter supports only {}", f, fmt::join(client.operations, ", "));
  }
  if (f == "read" && !offers(client.reads, read_mode)) {
    return fmt::format("cannot read in {} mode: its adapter supports only {}", read_mode,
                       fmt::join(client.reads, ", "));
  }
  return "";
}

// Leading zeros are legal in a string, but not in a JSON number. A URL, a header or a command line may hold either, so
// the target file must declare that it takes padding, and even then there is little room.
std::uint64_t template_capacity(const ClientSpec& client, const OperationTemplate& request, std::string_view variable) {
  if (client.templates.protocol == Protocol::resp) return Limits::largest_value;
  const std::size_t at = request.body.find(variable);
  if (at == std::string::npos) return client.declares_padding ? 1 << 10 : 0;
  return !request.body.starts_with('{') || request.body[at - 1] == '"' ? Limits::largest_value : 0;
}

// Collects the names of the workloads in a mix.
struct MixedNames {
  const workloads::MixedSpec& mixed;
  std::vector<std::string_view>& names;

  void read_mode(auto) {}
  void number(const workloads::About&, auto) {}
  void mix(const workloads::Shares<workloads::MixedSpec>& shares) {
    for (const auto& one : shares) {
      if (mixed.*one.share > 0) names.push_back(one.f);
    }
  }
};

}  // namespace

std::string why_excluded(const workloads::WorkloadSpec& workload, const Target& target) {
  std::vector<std::string_view> names{workloads::name_of(workload)};
  if (const auto* mixed = std::get_if<workloads::MixedSpec>(&workload)) {
    MixedNames collector{*mixed, names};
    workloads::MixedSpec::describe(collector);
  }
  const auto excluded = std::ranges::find_first_of(names, target.unsupported_workloads);
  if (excluded == names.end()) return "";
  return fmt::format("target {} excludes the workload {} with `unsupported.workloads`", target.name, *excluded);
}

std::string why_not_able(const ClientSpec& client, const std::string& f, const std::string& read_mode) {
  if (client.is_disabled) return "sends no requests, because the target file defines `test`";
  if ((f == "send" || f == "poll") && client.kind != ClientKind::adapter)
    return "cannot send or poll records: logs need an adapter";
  switch (client.kind) {
    case ClientKind::raftd:
      return workloads::is_lease_request(f) ? "cannot use leases: raftd has no keys that expire" : "";
    case ClientKind::adapter:
      return why_not_able_by_adapter(client, f == "cas-absent" ? "cas" : f, read_mode);
    case ClientKind::etcd_v3:
      return why_not_able_by_etcd(f, read_mode);
    case ClientKind::templated:
      return why_not_able_by_templates(client.templates, f, read_mode);
  }
  return "";
}

std::string request_name(const std::string& f, const checker::Value& value) {
  if (f == "write" && value.is_nil()) return "delete";
  const auto* pair = f == "cas" ? value.get_if<checker::List>() : nullptr;
  return pair != nullptr && pair->front().is_nil() ? "cas-absent" : f;
}

std::uint64_t padding_capacity(const ClientSpec& client) {
  if (client.kind == ClientKind::templated) return template_capacity(client, client.templates.write, "${value");
  return client.kind != ClientKind::adapter || client.declares_padding ? Limits::largest_value : 0;
}

std::uint64_t cas_padding_capacity(const ClientSpec& client) {
  const ClientTemplates& templates = client.templates;
  std::uint64_t capacity = padding_capacity(client);
  const auto limit_by = [&](const OperationTemplate& request, std::string_view variable) {
    capacity = std::min(capacity, template_capacity(client, request, variable));
  };
  if (templates.cas_absent) limit_by(*templates.cas_absent, "${value");
  if (templates.cas) limit_by(*templates.cas, "${value");
  if (templates.cas && !templates.cas->version) limit_by(*templates.cas, "${expected");
  return capacity;
}

std::string why_cannot_pad(const ClientSpec& client) {
  if (padding_capacity(client) > 0) return "";
  if (client.kind == ClientKind::templated) {
    return "cannot write large values: the body of its write request does not contain ${value} as a string";
  }
  return client.operations.empty() ? "" : R"(cannot write large values: its adapter does not declare "padding":true)";
}

workloads::Operation fitted_to(const ClientSpec& client, workloads::Operation operation) {
  const std::string request = request_name(operation.f, operation.value);
  if (request != "cas-absent" || why_not_able(client, request, "").empty()) return operation;
  return {"write", operation.key, operation.value.get_if<checker::List>()->back()};
}

std::vector<std::string> read_modes_of(const workloads::WorkloadSpec& workload, const ClientSpec& client) {
  const std::string& mode = workloads::read_mode_of(workload);
  if (mode != "any") return {mode};
  std::vector<std::string> modes{"linearizable"};
  if (client.kind == ClientKind::adapter && client.reads.empty()) return modes;
  for (const char* other : {"lease", "follower"}) {
    if (why_not_able(client, "read", other).empty()) modes.emplace_back(other);
  }
  return modes;
}

bool runs_natively(const workloads::WorkloadSpec& workload, const ClientSpec& client) {
  const auto examples = std::visit([](const auto& spec) { return spec.examples(); }, workload);
  return !examples.empty() && std::ranges::all_of(examples, [&](const workloads::Example& example) {
    const workloads::Operation& operation = example.operation;
    return operation.adapter_f != nullptr && std::ranges::count(client.operations, operation.adapter_name()) > 0;
  });
}

std::string why_unsupported(const workloads::WorkloadSpec& workload, const Target& target, std::uint64_t value_bytes) {
  if (value_bytes > 0 && target.client.kind == ClientKind::adapter) {
    const std::string why = why_cannot_pad(target.client);
    if (!why.empty()) return fmt::format("value-bytes: the client for {} {}; remove this key", target.name, why);
  }
  if (const auto* watch = std::get_if<workloads::WatchSpec>(&workload);
      watch != nullptr && watch->progress + watch->crowded + watch->historic_reads > 0 &&
      target.client.kind != ClientKind::etcd_v3)
    return "workload watch: progress, crowded and historic-reads need `client: etcd-v3`; remove these keys";
  for (const std::string& mode : read_modes_of(workload, target.client)) {
    if (!std::holds_alternative<workloads::LeaseSpec>(workload) || !allows_stale_reads(target, mode)) continue;
    return fmt::format(
        "workload lease: the `consistency` of {} allows stale reads in {} mode, which cannot show when a lease has "
        "ended; set workload.read to a linearizable mode",
        target.name, mode);
  }
  if (runs_natively(workload, target.client)) return "";
  for (const std::string& f : workloads::requests_of(workload)) {
    const std::string why = why_not_able(target.client, f, read_modes_of(workload, target.client).front());
    if (why.empty()) continue;
    return fmt::format("workload {}: the client for {} {}", workloads::name_of(workload), target.name, why);
  }
  return "";
}

}  // namespace ordeal::harness
