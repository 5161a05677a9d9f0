#include "harness/run/load/run_adapter.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <signal.h>

#include <iterator>
#include <sstream>

#include "harness/cluster/adapter/adapter_program.h"
#include "harness/cluster/sandbox/isolation.h"
#include "harness/cluster/sandbox/sandbox.h"
#include "harness/run/process/guarded_sandbox.h"
#include "harness/spec/schema/config_error.h"
#include "os/descriptor.h"

namespace ordeal::harness {
namespace {

std::vector<std::string> with_tls_environment(std::vector<std::string> command, const TlsSpec& tls,
                                              const RunDirectory& folder) {
  if (!tls.endpoint) return command;
  const TlsFiles files = client_tls_files(tls, folder.path());
  command.insert(command.begin(),
                 {"env", "ORDEAL_TLS_CA=" + files.ca, "ORDEAL_TLS_CERT=" + files.cert, "ORDEAL_TLS_KEY=" + files.key,
                  "ORDEAL_TLS_SERVER_NAME=" + tls.server_name, fmt::format("ORDEAL_TLS_VERIFY={:d}", tls.verify)});
  return command;
}

}  // namespace

int try_adapter(const Target& target, const workloads::WorkloadSpec& workload) {
  if (target.client.kind != ClientKind::adapter) return 0;
  return run_in_guarded_sandbox(
      [&] {
        try {
          Adapter adapter({.command = target.client.adapter, .log = {}});
          const std::string missing = what_is_missing(adapter.start(), workload);
          if (missing.empty()) return 0;
          throw ConfigError(fmt::format("target {}: {}", target.name, missing));
        } catch (const AdapterError& error) {
          throw ConfigError(fmt::format("target {}: {}", target.name, error.what()));
        }
      },
      network_for(target));
}

void ask_adapter(Target& target) {
  ClientSpec& client = target.client;
  if (client.kind != ClientKind::adapter || !client.operations.empty()) return;
  const os::Descriptor answer = os::memory_file();
  const int code = run_in_sandbox(
      [&] {
        try {
          Adapter adapter({.command = client.adapter, .log = {}});
          const AdapterAbilities abilities = adapter.start();
          const std::string words = fmt::format("{}\n{}\n{:d}", fmt::join(abilities.operations, " "),
                                                fmt::join(abilities.reads, " "), abilities.padding);
          return answer.write_all(words) ? 0 : 1;
        } catch (const AdapterError&) {
          return 1;
        }
      },
      network_for(target));
  // A signal that was meant to end this program was passed on to the sandbox, and has ended only that.
  for (const int signal : {SIGINT, SIGTERM, SIGHUP}) {
    if (code == 128 + signal) ::raise(signal);
  }
  std::istringstream lines(answer.read_at(0, answer.size()));
  for (std::vector<std::string>* names : {&client.operations, &client.reads}) {
    std::string line;
    std::getline(lines, line);
    std::istringstream in(line);
    names->assign(std::istream_iterator<std::string>(in), {});
  }
  lines >> client.declares_padding;
}

void require_abilities(Target& target) {
  ask_adapter(target);
  if (target.client.kind != ClientKind::adapter || !target.client.operations.empty()) return;
  throw ConfigError(fmt::format(
      "target {}: the adapter did not report its supported operations; run `ordeal adapter check {}` for details",
      target.name, fmt::join(target.client.adapter, " ")));
}

AdapterSpec adapter_spec_of(const Target& target, const RunDirectory& folder) {
  return {.command = with_tls_environment(target.client.adapter, target.tls, folder),
          .log = std::filesystem::absolute(folder.path() / "adapter.log").string()};
}

Target with_running_adapter(Target target, const RunDirectory& folder) {
  ClientSpec& client = target.client;
  if (client.kind != ClientKind::adapter) return target;
  client.running = std::make_shared<Adapter>(adapter_spec_of(target, folder));
  const AdapterAbilities abilities = client.running->start();
  client.operations = abilities.operations;
  client.reads = abilities.reads;
  client.declares_padding = abilities.padding;
  return target;
}

}  // namespace ordeal::harness
