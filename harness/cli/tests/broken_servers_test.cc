// No broken server may pass, and its correct twin must. testdata/broken_server.py describes the defects.
//
// By default, a selection runs that covers every client, every workload that the server supports, and every defect with
// every scope and with every onset. ORDEAL_ALL_BROKEN_SERVERS=1 selects the full product, which takes hours.

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <ostream>
#include <string>
#include <vector>

#include "harness/cli/testing/ordeal_program.h"

namespace ordeal::harness {
namespace {

struct BrokenServer {
  std::string client, workload, defect, scope, onset;

  friend void PrintTo(const BrokenServer& server, std::ostream* out) {
    std::string name =
        fmt::format("{}_{}_{}_{}_{}", server.client, server.workload, server.defect, server.scope, server.onset);
    std::ranges::replace(name, '-', '_');
    *out << name;
  }
};

const std::vector<BrokenServer> selection{
    {"http", "register", "unreadable", "key", "late"},
    {"http", "register", "empty", "node", "early"},
    {"http", "lock", "stale", "all", "late"},
    {"resp", "set", "empty", "key", "late"},
    {"resp", "queue", "garbled", "node", "early"},
    {"lines", "append", "stale", "key", "late"},
    {"lines", "queue", "lost", "all", "late"},
    {"cli", "register", "lost", "key", "late"},
    {"cli", "set", "empty", "all", "late"},
    {"grpc", "register", "garbled", "all", "early"},
    {"grpc", "append", "unreadable", "node", "late"},
    {"maelstrom", "register", "stale", "node", "early"},
    {"maelstrom", "set", "unreadable", "all", "late"},
    {"adapter", "counter", "lost", "node", "late"},
    {"adapter", "bank", "lost", "key", "early"},
    {"adapter", "txn", "unreadable", "key", "early"},
    {"adapter", "list-append", "lost", "key", "late"},
    {"adapter", "monotonic", "garbled", "key", "late"},
    {"adapter", "long-fork", "garbled", "all", "late"},
    {"adapter", "causal-reverse", "lost", "key", "early"},
    {"adapter", "bank", "lost", "all", "late"},
    {"adapter", "monotonic", "stale", "node", "late"},
};

// Keys are replaced often, so that the load has long stopped using the first one when it ends.
const std::map<std::string, std::string> workload_options{
    {"register", "keys: 2, operations-per-key: 30"},
    {"set", "elements-per-set: 10"},
    {"append", "keys: 2"},
    {"queue", "keys: 2, enqueues-per-key: 7, mix: {enqueue: 8, dequeue: 1, drain: 0}"},  // leaves values to lose
    {"lock", "keys: 2, acquires-per-lock: 20"},
    {"counter", "keys: 2, operations-per-key: 30, resend-percent: 0"},
    {"bank", ""},
    {"txn", "operations-per-key: 10"},
    {"list-append", ""},
    {"monotonic", "keys: 2, operations-per-key: 30, tables: 1"},  // a second table could hide the loss of the first
    {"long-fork", ""},
    {"causal-reverse", ""},
};

struct TemplateClient {
  std::string request, separator;  // the arguments of a request replace {}
  std::string settings, value, absent, mismatch;
};

const std::map<std::string, TemplateClient> template_clients{
    {"http", {"url: '/{}'", "/", "", "text", "status: 404", "status: 409"}},
    {"resp", {"send: ['{}']", "', '", "", "text", "status: nil", "status: error, text: mismatch"}},
    {"lines",
     {"send: '{}'", " ", "responses: [{is: ok, text: ok}]", "{matches: 'ok:(.*)'}", "text: absent", "text: mismatch"}},
    {"cli",
     {"command: [bash, -c, 'exec 3<>/dev/tcp/${{ip}}/${{port}}; echo {} >&3; read -u 3; echo \"$REPLY\"']", " ",
      "responses: [{is: ok, text: 'ok:'}]", "{matches: 'ok:(.*)'}", "text: absent", "text: mismatch"}},
    {"grpc",
     {"call: Store/Call, body: '{{\"line\": \"{}\"}}'", " ",
      "proto: ${here}/store.proto\n  responses: [{is: ok, text: ok}]", "{matches: 'ok:(.*)\"'}", "text: absent",
      "text: mismatch"}},
};

std::string templates_yaml(const TemplateClient& client) {
  const auto request = [&](std::string arguments, const Words& variables) {
    for (const std::string& variable : variables) arguments += client.separator + "${" + variable + "}";
    return fmt::format(fmt::runtime(client.request), arguments);
  };
  return fmt::format(R"(
  {0}
  read: {{{1}, value: {5}, responses: [{{is: absent, {6}}}]}}
  write: {{{2}}}
  cas: {{{3}, responses: [{{is: mismatch, {7}}}]}}
  cas-absent: {{{4}, responses: [{{is: mismatch, {7}}}]}})",
                     client.settings, request("read", {"key"}), request("write", {"key", "value"}),
                     request("cas", {"key", "value", "expected"}), request("cas", {"key", "value"}), client.value,
                     client.absent, client.mismatch);
}

std::string target_yaml(const BrokenServer& server) {
  const std::string program = TESTDATA "/broken_server.py";
  const std::string arguments = fmt::format("{}, {}, {}, {}, {}", server.client, server.defect, server.scope,
                                            server.onset, "'${ip}', '${first.ip}', '${node-dir}/../../history.jsonl'");
  const std::string common = fmt::format("name: store\nbinary: {}\nstorage: memory\ncalibration: off\n", program);
  if (server.client == "maelstrom")
    return fmt::format("{}extends: maelstrom-lin-kv\nextra-args: [{}]\n", common, arguments);
  return fmt::format(
      "{0}command: ['${{binary}}', {1}]\nendpoint: ${{ip}}:8100\nclient: {2}\n{2}: {3}\n", common, arguments,
      server.client,
      server.client == "adapter" ? "[" + program + "]" : templates_yaml(template_clients.at(server.client)));
}

bool can_run(const std::string& client, const std::string& workload) {
  if (client == "adapter" || workload == "register" || workload == "set") return true;
  return client != "maelstrom" && (workload == "append" || workload == "queue" || workload == "lock");
}

void add_every_defect(const std::string& client, const std::string& workload, std::vector<BrokenServer>& servers) {
  for (const char* defect : {"lost", "unreadable", "garbled", "empty", "stale"}) {
    for (const char* scope : {"key", "node", "all"}) {
      for (const char* onset : {"early", "late"}) servers.push_back({client, workload, defect, scope, onset});
    }
  }
}

std::vector<BrokenServer> broken_servers() {
  if (std::getenv("ORDEAL_ALL_BROKEN_SERVERS") == nullptr) return selection;
  std::vector<BrokenServer> servers;
  for (const char* client : {"http", "resp", "lines", "cli", "grpc", "maelstrom", "adapter"}) {
    for (const auto& [workload, options] : workload_options) {
      if (can_run(client, workload)) add_every_defect(client, workload, servers);
    }
  }
  return servers;
}

class BrokenServers : public OrdealRunsSimulated, public testing::WithParamInterface<BrokenServer> {
 protected:
  Finished run_on(const BrokenServer& server, const std::string& recovery) {
    write_all(folder_ / "store.yaml", target_yaml(server));
    write_all(folder_ / "store.proto",
              R"(syntax = "proto3"; message M { string line = 1; } service Store { rpc Call(M) returns (M); })");
    write_all(
        folder_ / "plan.yaml",
        fmt::format("{{name: defect, target: ./store.yaml, nodes: 2, clients: 4, rate: 300, seed: 1, timeout: 10s, "
                    "recovery: {{within: {}}}, workload: {{name: {}, {}}}}}",
                    recovery, server.workload, workload_options.at(server.workload)));
    return ordeal({"run", "plan.yaml", "--time-limit", "1"});
  }
};

TEST_P(BrokenServers, DoNotPass) {
  const BrokenServer& server = GetParam();
  // A read that returns no value may leave the run inconclusive, and is retried until the recovery bound.
  const bool reads_fail =
      server.defect == "unreadable" || (server.defect == "empty" && template_clients.contains(server.client) &&
                                        template_clients.at(server.client).value != "text");
  const Finished run = run_on(server, reads_fail ? "2s" : "8s");
  const bool is_invalid = run.exit_code == 1 && contains(run.out, "INVALID");
  EXPECT_TRUE(reads_fail ? run.exit_code == 1 || run.exit_code == 2 : is_invalid)
      << "exit code " << run.exit_code << "\n"
      << run.out << run.err;
}

TEST_P(BrokenServers, HaveACorrectTwinThatPasses) {
  BrokenServer twin = GetParam();
  twin.defect = "transient";
  const Finished run = run_on(twin, "60s");
  EXPECT_EQ(run.exit_code, 0) << run.out << run.err;
}

INSTANTIATE_TEST_SUITE_P(, BrokenServers, testing::ValuesIn(broken_servers()), testing::PrintToStringParamName());

}  // namespace
}  // namespace ordeal::harness
