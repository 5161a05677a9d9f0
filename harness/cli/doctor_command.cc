// `ordeal doctor`: what a run can use on this machine, and how to get what is missing.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value_from.hpp>
#include <memory>

#include "harness/cli/subcommands.h"
#include "harness/cluster/sandbox/isolation.h"
#include "harness/cluster/sandbox/sandbox.h"
#include "harness/record/results/exit_code.h"
#include "harness/run/process/program.h"
#include "harness/spec/target/capabilities.h"

namespace ordeal::harness {
namespace {

void print_probes_json(const std::vector<Probe>& probes) {
  boost::json::array list;
  for (const Probe& probe : probes) {
    list.push_back(boost::json::object{
        {"what", probe.what}, {"works", probe.works}, {"detail", probe.detail}, {"cure", probe.cure}});
  }
  fmt::print("{}\n", boost::json::serialize(boost::json::object{
                         {"probes", list}, {"missing", boost::json::value_from(missing_features(machine_gaps()))}}));
}

void print_probes_text(const std::vector<Probe>& probes) {
  for (const Probe& probe : probes) {
    const char* const problem = probe.crashed ? "CRASHED" : "MISSING";
    fmt::print("{}  {:<28} {}\n", probe.works ? "ok     " : problem, probe.what, probe.detail);
    if (!probe.works && !probe.cure.empty()) fmt::print("         {:<28} hint: {}\n", "", probe.cure);
  }
}

void print_consequences() {
  if (machine_gaps().empty()) return;
  fmt::print("\nRuns in real time will lack: {}.\n", fmt::join(missing_features(machine_gaps()), ", "));
  if (!machine_gaps().contains(Facility::namespaces)) return;
  fmt::print(
      "Without namespaces, the nodes are ordinary processes that share the network of this machine.\n"
      "raftd runs that way by itself; for another target, pass `--isolation optional`.\n");
}

int examine(bool json) {
  const std::vector<Probe> probes = probe_machine();
  if (json) {
    print_probes_json(probes);
  } else {
    print_probes_text(probes);
    print_consequences();
    if (std::ranges::none_of(probes, &Probe::crashed)) print_next({"run", "quickstart"});
  }
  return static_cast<int>(std::ranges::all_of(probes, &Probe::works) ? ExitCode::valid : ExitCode::harness_failure);
}

}  // namespace

Action declare_doctor(CLI::App& app) {
  auto json = std::make_shared<bool>(false);
  app.add_flag("--json", *json, "Print a JSON object instead of text");
  app.footer(
      "Example: ordeal doctor\n\n"
      "Exit codes:\n"
      "  0    This machine supports everything that `ordeal run` needs\n"
      "  255  A feature is missing, or its test crashed");
  return [json] { return examine(*json); };
}

}  // namespace ordeal::harness
