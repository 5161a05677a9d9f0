// `ordeal check HISTORY|RUN`: judges a history, or everything that a run folder holds, without a cluster.

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <filesystem>
#include <memory>
#include <string>

#include "checker/catalogue.h"
#include "checker/formats/field_mapping.h"
#include "checker/transactions/consistency.h"
#include "harness/check/machine.h"
#include "harness/cli/check_history.h"
#include "harness/cli/given_path.h"
#include "harness/cli/one_of.h"
#include "harness/cli/subcommands.h"
#include "harness/config/config_error.h"
#include "harness/history/history_folder.h"
#include "harness/run/run_life.h"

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

int check_run(const CheckFlags& flags) {
  const RunFolder folder{std::filesystem::path(flags.path)};
  for (const auto& file : {folder.plan(), folder.target(), folder.history()}) {
    if (std::filesystem::exists(file)) continue;
    throw ConfigError(fmt::format("{}: this is no run folder, {} is missing; pass a folder of the store, or a history",
                                  flags.path, file.filename().string()));
  }
  const Plan plan = load_plan(folder.plan(), {});
  const Target target = parse_target(read_file(folder.target()), folder.target().string());
  const auto tell = [&](const Judgement& judged) {
    for (const std::string& warning : judged.warnings) fmt::print(stderr, "ordeal: warning: {}\n", warning);
    print_results(judged.results, folder.report().string(), flags.json);
  };
  return judge_and_report({.plan = plan, .target = target, .folder = folder}, {.tell = tell});
}

// A folder is one of our run folders, unless it holds the history of another tool.
bool is_run(const std::filesystem::path& path) {
  if (!std::filesystem::is_directory(path)) return false;
  return std::filesystem::exists(RunFolder(path).plan()) || history_files_in(path).empty();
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
  app.add_option("PATH", flags->path,
                 "a history (JSON, EDN, Jepsen's logs, etcd's robustness report, our binary form; plain, gzip or zstd; "
                 "- is standard input), or the folder of a run of ours, Jepsen, Maelstrom or etcd's tests")
      ->required();
  app.add_option("--model", flags->model, "of a history; auto: by what it holds, and says why")
      ->check(one_of(models_to_choose()))
      ->capture_default_str();
  app.add_option("--initial", flags->initial,
                 "what every object begins with: nil, a number, a quoted string, a list, free; by default what "
                 "explains the first reads");
  app.add_option("--failed-cas", flags->failed_cas,
                 "a failed cas observes (the value differed), is ignored, or by-error: observes when its error is "
                 "\"mismatch\"")
      ->check(one_of({"observes", "ignored", "by-error"}))
      ->capture_default_str();
  app.add_option(
         "--keyed", flags->keyed,
         "values are [key value], as Jepsen's independent tests write them: tuples, no, or auto: when reads are "
         "called with [key nil]")
      ->check(one_of({"auto", "tuples", "no"}))
      ->capture_default_str();
  app.add_option("--nil-reads", flags->nil_reads,
                 "Whether reads of nil are checked when the initial value is not nil. auto ignores them in Jepsen's "
                 "formats, as Knossos does")
      ->check(one_of({"auto", "checked", "ignored"}))
      ->capture_default_str();
  app.add_option("--field", flags->fields,
                 "Declare the role of a field in another program's log, and optionally the meaning of its values: "
                 "outcome=Output.Ok, op=Input.Op:0=get,1=put. Repeatable. Roles: " +
                     checker::role_names())
      ->allow_extra_args(false)
      ->type_name("ROLE=FIELD");
  app.add_option("--time-limit", flags->time_limit, "seconds, then the verdict is unknown")
      ->check(above_zero("a number of seconds above 0, as 30 or 0.5"))
      ->capture_default_str();
  app.add_option("--memory-limit", flags->memory_limit,
                 "MiB, then the verdict is unknown; by default a quarter of the machine")
      ->check(above_zero("a number of MiB above 0, as 512"))
      ->capture_default_str();
  const std::vector<std::string_view> consistency_models = checker::consistency_names();
  app.add_option("--consistency-model,--consistency-models", flags->consistency_model,
                 "of transactions, what was promised; by default what a store directory records, or else the "
                 "strongest. Names as Elle's")
      ->transform(usual_name)
      ->check(one_of({consistency_models.begin(), consistency_models.end()}))
      ->type_name("NAME");
  app.add_flag("--linearizable-keys", flags->linearizable_keys,
               "of transactions on registers: each of them is linearizable by itself, whatever was promised of all");
  app.add_flag("--sequential-keys", flags->sequential_keys, "the same: each register is sequentially consistent");
  app.add_flag("--wfr-keys", flags->wfr_keys,
               "the same: who writes what it has read writes a later value (always taken)");
  app.add_option("--transaction-order", flags->transaction_order,
                 "of transactions on registers, the order in which they took effect, if the database tells it: "
                 "EVENT=PLACE,...")
      ->delimiter(';')
      ->type_name("ORDER");
  app.add_option("--total-amount", flags->total_amount, "of a bank; by default what the first read sums up to");
  app.add_option("--accounts", flags->accounts, "of a bank; by default those of the first read")->delimiter(',');
  app.add_flag("--negative-balances", flags->negative_balances, "of a bank: balances may be negative");
  app.add_flag("--json", flags->json, "one JSON object instead of text");
  app.add_flag("--explain", flags->explain, "of a valid history: an order that shows it, verified by replay");
  app.add_option("--svg", flags->svg, "of a violation: a picture, into FILE")->type_name("FILE");
  app.footer("Models, with their operations as a history has them (-> what the answer carries):\n" + models_in_words() +
             "The answer says which promise was checked.\n\n"
             "Example: ordeal check history.jsonl.zst\n"
             "         ordeal check --model cas-register --initial nil --failed-cas observes etcd_002.log\n"
             "         ordeal check store/latest\n"
             "An interrupt (Ctrl-C) ends the check with what is known by then.\n"
             "A run folder is judged by its own plan, and its reports are written anew.\n"
             "Exit code: 0 valid, 1 invalid or unavailable, 2 unknown or not-exercised, 254 usage, 255 failure.");
  return [flags] {
    must_exist(flags->path);
    return is_run(flags->path) ? check_run(*flags) : check_history(*flags);
  };
}

}  // namespace ordeal::harness
