// `ordeal check HISTORY|RUN`: judges a history, or everything that a run folder holds, without a cluster.

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <filesystem>
#include <memory>
#include <string>

#include "checker/formats/foreign/field_mapping.h"
#include "checker/pipeline/catalogue.h"
#include "checker/transactions/consistency.h"
#include "harness/cli/check_history.h"
#include "harness/cli/flag_groups.h"
#include "harness/cli/given_path.h"
#include "harness/cli/one_of.h"
#include "harness/cli/subcommands.h"
#include "harness/record/history/history_directory.h"
#include "harness/record/results/exit_code.h"
#include "harness/run/run_life.h"
#include "harness/spec/schema/config_error.h"
#include "harness/study/next_step.h"
#include "harness/verdict/resources/machine.h"
#include "os/log.h"

namespace ordeal::harness {
namespace {

// CLI11's own check would name the largest possible number, and no unit.
CLI::Validator above_zero(const std::string& wanted) {
  const auto complaint = [wanted](const std::string& text) -> std::string {
    double number = 0;
    if (CLI::detail::lexical_cast(text, number) && number > 0) return "";
    return fmt::format("`{}` is not {}", text, wanted);
  };
  return CLI::Validator(complaint, "POSITIVE");
}

int check_run_directory(const CheckFlags& flags) {
  const RunDirectory folder{std::filesystem::path(flags.paths.front())};
  for (const auto& file : {folder.plan(), folder.target(), folder.history()}) {
    if (std::filesystem::exists(file)) continue;
    throw ConfigError(fmt::format("{}: not a run directory, {} is missing; pass a run directory or a history file",
                                  flags.paths.front(), file.filename().string()));
  }
  const Plan plan = load_plan(folder.plan(), {});
  const Target target = load_target(folder.target(), {});
  const auto tell = [&](const CheckedRun& judged) {
    for (const std::string& warning : judged.warnings) os::log_warning("{}", warning);
    print_results(judged, folder.report().string(), flags.json);
    if (!flags.json) print_next(step_after(folder));
  };
  return check_and_report({.plan = plan, .target = target, .folder = folder}, {.tell = tell});
}

// A folder is one of our run folders, unless it holds the history of another tool.
bool is_run(const std::filesystem::path& path) {
  if (!std::filesystem::is_directory(path)) return false;
  return std::filesystem::exists(RunDirectory(path).plan()) || history_files_in(path).empty();
}

CommandArguments with_diagram(const CLI::App& app, const CheckFlags& flags) {
  CommandArguments arguments{"check", "--svg", "violation.svg"};
  arguments.insert(arguments.end(), flags.paths.begin(), flags.paths.end());
  for (const CLI::Option* option : app.get_options([](const CLI::Option* one) { return !one->get_positional(); })) {
    for (const std::string& value : option->results()) arguments.push_back(option->get_name() + "=" + value);
  }
  return arguments;
}

std::vector<std::string> models_to_choose() {
  std::vector<std::string> names{"auto", "rw-register"};  // the latter is Elle's name for transactions on registers
  for (const checker::Judge& judge : checker::judges()) names.emplace_back(judge.name);
  return names;
}

// Elle also calls snapshot-isolation PL-SI.
std::string usual_name(const std::string& consistency_model) {
  const auto model = checker::consistency_named(consistency_model);
  return model ? std::string(checker::to_string(*model)) : consistency_model;
}

// One line for each model, such as: "  set                  add v, read -> [v, ...]".
std::string models_in_words() {
  std::string text;
  for (const checker::Judge& judge : checker::judges()) {
    text += fmt::format("  {:<21}{}\n", judge.name, judge.operations);
  }
  return text;
}

}  // namespace

Action declare_check(CLI::App& app) {
  auto flags = std::make_shared<CheckFlags>();
  flags->memory_limit = default_memory_limit() >> 20;
  app.add_option("PATH", flags->paths,
                 "History file (JSON, EDN, CSV, Jepsen log or binary; plain, gzip or zstd; - for standard input), run "
                 "directory, or output directory of Jepsen, Maelstrom or etcd's robustness tests. Several files, or a "
                 "directory of files, are merged as the logs of one test's clients")
      ->required();
  app.add_option("--model", flags->model,
                 "Model to check the history against. auto detects the model from the operations")
      ->check(one_of(models_to_choose()))
      ->capture_default_str();
  app.add_option("--initial", flags->initial,
                 "Initial value of every key: nil, a number, a quoted string, a list, or free for a lock (default: "
                 "inferred from the first reads)");
  app.add_option("--failed-cas", flags->failed_cas,
                 "What a failed cas proves. observes: the value differed from the expected one; ignored: nothing; "
                 "by-error: the value differed only if the error is \"mismatch\"")
      ->check(one_of({"observes", "ignored", "by-error"}))
      ->capture_default_str();
  app.add_option("--keyed", flags->keyed,
                 "Whether values are [key value] tuples, as in Jepsen's independent tests. auto assumes tuples if "
                 "reads are invoked with [key nil]")
      ->check(one_of({"auto", "tuples", "no"}))
      ->capture_default_str();
  app.add_option("--nil-reads", flags->nil_reads,
                 "Whether reads of nil are checked. auto ignores them in Jepsen's formats, as Knossos does, "
                 "unless the initial value is nil")
      ->check(one_of({"auto", "checked", "ignored"}))
      ->capture_default_str();
  app.add_option("--field", flags->fields,
                 "Declare the role of a field in another program's log, and optionally the meaning of its values: "
                 "outcome=Output.Ok, op=Input.Op:0=get,1=put. A verdict needs a role for every field that varies. "
                 "Repeatable. Roles: " +
                     checker::role_names())
      ->allow_extra_args(false)
      ->type_name("ROLE=FIELD");
  app.add_option("--time-limit", flags->time_limit, "Stop with the verdict unknown after this many seconds")
      ->check(above_zero("a positive number of seconds, such as 30 or 0.5"))
      ->capture_default_str();
  app.add_option(
         "--memory-limit", flags->memory_limit,
         "Stop with the verdict unknown at this memory use, in MiB (default: a quarter of the machine's memory)")
      ->check(above_zero("a positive number of MiB, such as 512"));
  const std::vector<std::string_view> consistency_models = checker::consistency_names();
  app.add_option("--consistency-model,--consistency-models", flags->consistency_model,
                 "Consistency model for transactions, named as in Elle (default: the model that a Jepsen store "
                 "directory records, otherwise strict-serializable)")
      ->transform(usual_name)
      ->check(one_of({consistency_models.begin(), consistency_models.end()}))
      ->type_name("NAME");
  app.add_flag("--linearizable-keys", flags->linearizable_keys,
               "For register transactions, assume that each key is linearizable");
  app.add_flag("--sequential-keys", flags->sequential_keys,
               "For register transactions, assume that each key is sequentially consistent");
  app.add_flag("--wfr-keys", flags->wfr_keys,
               "For register transactions, assume that writes follow reads within a transaction (always assumed; "
               "accepted for compatibility with Elle)");
  app.add_option("--transaction-order", flags->transaction_order,
                 "Commit order of register transactions, if the database reports it: EVENT=POSITION,...")
      ->delimiter(';')
      ->type_name("ORDER");
  app.add_option("--total-amount", flags->total_amount,
                 "Total balance for the bank model (default: the total of the first read)");
  app.add_option("--accounts", flags->accounts, "Accounts for the bank model (default: the accounts in the first read)")
      ->delimiter(',');
  app.add_flag("--negative-balances", flags->negative_balances, "Allow negative balances in the bank model");
  app.add_flag("--json", flags->json, "Print the result as one JSON object");
  app.add_flag("--explain", flags->explain,
               "If the history is linearizable, print a linearization that was verified by replay");
  app.add_option("--svg", flags->svg, "Write a diagram of the violation to FILE")->type_name("FILE");
  group_flags(app, "Meaning of the history", {"--initial", "--failed-cas", "--keyed", "--nil-reads", "--field"});
  group_flags(app, "Transactions",
              {"--linearizable-keys", "--sequential-keys", "--wfr-keys", "--transaction-order", "--total-amount",
               "--accounts", "--negative-balances"});
  app.footer("Models and their operations (-> marks the result):\n" + models_in_words() +
             "\nA run directory is checked against its own plan, and its reports are regenerated.\n"
             "Ctrl-C stops the check and prints the result so far.\n\n"
             "Example: ordeal check history.jsonl.zst\n"
             "         ordeal check --model cas-register --initial nil --failed-cas observes etcd_002.log\n"
             "         ordeal check store/latest\n\n"
             "Exit codes:\n"
             "  0    Valid\n"
             "  1    Invalid or unavailable\n"
             "  2    Inconclusive (unknown or not-exercised)\n"
             "  254  Usage error or malformed history\n"
             "  255  Harness failure");
  return [flags, &app] {
    for (const std::string& path : flags->paths) must_exist(path);
    if (flags->paths.size() == 1 && is_run(flags->paths.front())) return check_run_directory(*flags);
    const int code = check_history(*flags);
    if (code == static_cast<int>(ExitCode::violated) && !flags->json && flags->svg.empty())
      print_next(with_diagram(app, *flags));
    return code;
  };
}

}  // namespace ordeal::harness
