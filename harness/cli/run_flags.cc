#include "harness/cli/run_flags.h"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdint>
#include <cstdlib>

#include "harness/cli/one_of.h"
#include "harness/cluster/probes/packet_recorder.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/schema/units.h"
#include "harness/study/bundle/bundle_commands.h"

namespace ordeal::harness {
namespace {

bool is_number(const std::string& text) {
  return !text.empty() && text.find_first_not_of("0123456789.") == std::string::npos;
}

// "n1,n2,n3" means three nodes, and so does "3". Other names would be machines, which are `hosts` here.
std::string nodes_of(const std::string& nodes) {
  const auto commas = std::ranges::count(nodes, ',');
  const bool named = !is_number(nodes);
  std::string expected;
  for (int i = 1; i <= commas + 1; ++i) expected += fmt::format("{}n{}", i == 1 ? "" : ",", i);
  if (named && nodes != expected) {
    throw ConfigError(
        fmt::format("--nodes {0}: expected a node count, not host names; use --nodes {1} for a local cluster, or "
                    "--nodes {2} --set 'hosts=[{0}]' for remote hosts",
                    nodes, std::max<std::ptrdiff_t>(3, commas + 1), commas + 1));
  }
  return named ? fmt::format("nodes={}", commas + 1) : "nodes=" + nodes;
}

}  // namespace

void add_store(CLI::App& app, std::string& store, const std::string& keeps) {
  app.add_option("--store", store, "Directory that stores " + keeps)
      ->type_name("DIR")
      ->envname("ORDEAL_STORE")
      ->capture_default_str();
}

void add_calibration(CLI::App& app, std::string& calibration) {
  app.add_option("--calibration", calibration,
                 "Use these values instead of measuring the target, such as '{startup: 2s, failover: 7s, rate: 20}', "
                 "or `off`; ignored if the target file sets `calibration`")
      ->type_name("VALUES");
}

void add_pcap(CLI::App& app) {
  app.add_flag_callback(
      "--pcap", [] { ::setenv(pcap_variable, "1", 1); },
      "If a run fails, write the packets around the failure to failure.pcap in its directory");
}

void add_trust(CLI::App& app) {
  app.add_flag_callback(
         "--trust", [] { ::setenv(trust_variable, "1", 1); }, "Execute the commands of a bundle without asking")
      ->group("Bundles");
}

void add_deterministic(CLI::App& app, bool& deterministic) {
  app.add_flag("--deterministic", deterministic,
               "Simulate time, the network and the order of threads, so that a seed repeats a run exactly");
}

void add_time_limit(CLI::App& app, std::optional<std::chrono::nanoseconds>& limit, const std::string& help) {
  const auto set = [&limit](const std::string& text) {
    limit = duration_of_flag("--time-limit", is_number(text) ? text + "s" : text, "60, 90s or 5m");
  };
  app.add_option_function<std::string>("--time-limit", set, help)->type_name("DURATION");
}

void add_jobs(CLI::App& app, int& jobs, const std::string& by_default) {
  app.add_option("--jobs", jobs, "Number of runs in parallel")->check(CLI::Range(1, 1000))->default_str(by_default);
}

CLI::Validator seed_number() {
  const auto complaint = [](std::string& text) -> std::string {
    const auto seed = parse_decimal<std::uint64_t>(text);
    if (!seed) return fmt::format("`{}` is not a valid seed; expected a non-negative integer", text);
    text = std::to_string(*seed);
    return "";
  };
  return CLI::Validator(complaint, "");
}

void add_set(CLI::App& app, std::vector<std::string>& overrides, const std::string& help) {
  app.add_option("--set", overrides, help)
      ->type_name("PATH=VALUE")
      ->check([](const std::string& text) -> std::string {
        if (text.find('=') != std::string::npos) return "";
        return fmt::format("`{}` has no value; expected PATH=VALUE, such as nodes=3", text);
      })
      ->expected(1)
      ->multi_option_policy(CLI::MultiOptionPolicy::TakeAll);
}

void add_target(CLI::App& app, std::vector<std::string>& overrides) {
  app.add_option_function<std::string>(
         "--target", [&overrides](const std::string& target) { overrides.push_back("target=" + target); },
         "Name or path of the target to test (overrides the plan)")
      ->type_name("TARGET");
}

void add_maelstrom(CLI::App& app,
                   const std::function<void(const std::string& target, const std::string& binary)>& select) {
  const auto on_program = [&app, select](const std::string& program) {
    for (const char* name : {"TEST", "TARGET"}) {
      if (CLI::Option* positional = app.get_option_no_throw(name)) positional->required(false);
    }
    select("maelstrom-" + app.get_option("--workload")->as<std::string>(), program);
  };
  CLI::Option* maelstrom = app.add_option_function<std::string>("--maelstrom", on_program,
                                                                "Test this Maelstrom node (JSON on stdin and stdout)")
                               ->type_name("FILE");
  for (const char* name : {"--target", "TARGET", "--binary"}) {
    if (CLI::Option* replaced = app.get_option_no_throw(name)) maelstrom->excludes(replaced);
  }
  app.add_option("-w,--workload", "Maelstrom workload that the node implements")
      ->type_name("TEXT")
      ->check([maelstrom](const std::string&) -> std::string {
        if (maelstrom->count() > 0) return "";
        return "requires --maelstrom; in a plan, use --set workload.name=NAME (see `ordeal list workloads`)";
      })
      ->check(one_of({"lin-kv", "txn-list-append"}))
      ->default_str("lin-kv");
}

void add_jepsen_flags(CLI::App& app, std::vector<std::string>& overrides) {
  const auto add = [&](const std::string& flag, const std::string& value, const std::string& help, auto override_of) {
    app.add_option_function<std::string>(
           flag, [&overrides, override_of](const std::string& text) { overrides.push_back(override_of(text)); }, help)
        ->type_name(value)
        ->group("Jepsen-compatible options");
  };
  add("--concurrency", "N", "Number of clients; 2n means two per node (sets `clients`)",
      [](const std::string& text) { return "clients=" + text; });
  add("--nodes,--node-count", "N", "Number of nodes, or a list such as n1,n2,n3 (sets `nodes`)", nodes_of);
  add("--rate", "N", "Operations per second across all clients (sets `rate`)",
      [](const std::string& text) { return "rate=" + text; });
}

}  // namespace ordeal::harness
