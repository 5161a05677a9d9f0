// `ordeal mutants`: the mutation score. The flags give the trials (harness/campaign/mutants/scoring.h), their scores a
// table.

#include <CLI/CLI.hpp>
#include <memory>

#include "harness/campaign/mutants/score_builds.h"
#include "harness/cli/flag_groups.h"
#include "harness/cli/run_flags.h"
#include "harness/cli/subcommands.h"

namespace ordeal::harness {

Action declare_mutants(CLI::App& app) {
  auto flags = std::make_shared<ScoreRequest>();
  app.add_option("--tier", flags->tiers, "Score only bugs in these tiers, such as T1,T2 (controls still run)")
      ->delimiter(',')
      ->type_name("TIER,...");
  app.add_option("--only", flags->only, "Score only the named mutants; `clean` is the target's own binary")
      ->delimiter(',')
      ->type_name("NAME,...");
  app.add_option("--binary", flags->binaries,
                 "Score these builds instead of the shipped mutants, by default with --plan general")
      ->type_name("FILE...");
  app.add_option("--target", flags->target, "Name or path of the builds' target (overrides the plans)")
      ->type_name("TARGET");
  app.add_option("--budget", flags->budget, "Maximum time under load per mutant and seed, summed over runs")
      ->capture_default_str()
      ->type_name("DURATION");
  app.add_option("--seed", flags->first_seed, "First seed")->check(CLI::Range(1, 1'000'000))->capture_default_str();
  app.add_option("--seeds", flags->seeds, "Number of seeds per mutant")
      ->check(CLI::Range(1, 1000))
      ->capture_default_str();
  add_jobs(app, flags->jobs);
  app.add_option("--plan", flags->plans,
                 "Use these plans instead of each mutant's own plan. A campaign, such as general, runs without the "
                 "scenarios written for the mutant")
      ->delimiter(',')
      ->type_name("PLAN,...");
  app.add_flag("--no-controls", flags->no_controls, "Skip `clean`, and all control mutants that --only does not name");
  CLI::Option* json =
      app.add_option("--json", flags->json_file, "Write the scores as JSON to FILE, or to standard output");
  json->type_name("[FILE]")->expected(0, 1);
  add_store(app, flags->store, "the runs that did not pass");
  group_flags(app, "Choice of builds", {"--tier", "--only", "--binary", "--target", "--no-controls"});
  app.footer(
      "Example: ordeal mutants --tier T1,T2 --budget 60s --json scores.json\n"
      "         ordeal mutants --target ./my-server.yaml --binary bugs/*\n"
      "\nExit codes:\n"
      "  0    Every mutant was killed and every control was valid\n"
      "  1    A control raised a false alarm\n"
      "  2    A mutant survived or is broken, or a control was inconclusive\n"
      "  254  Usage error\n"
      "  255  Harness failure");
  return [flags, json] {
    flags->json = json->count() > 0;
    return score_mutants(*flags);
  };
}

}  // namespace ordeal::harness
