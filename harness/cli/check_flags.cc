#include "harness/cli/check_flags.h"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <map>
#include <sstream>

#include <malloc.h>
#include "harness/record/history/jepsen_metadata.h"
#include "harness/record/history/open_bytes.h"
#include "harness/run/process/interruption.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/schema/units.h"
#include "harness/spec/script/reserved_keys.h"
#include "harness/verdict/resources/machine.h"
#include "workloads/mixed.h"

namespace ordeal::harness {
namespace {

// The first interrupt ends the check with what is known by then; another one ends the program.
void on_interrupt(int) {
  if (!record_interruption()) return;
  ::signal(SIGINT, SIG_DFL);
  ::raise(SIGINT);
}

void begin_interruptible_check(checker::LinearizableOptions& options) {
  struct sigaction action = {};
  action.sa_handler = on_interrupt;
  ::sigaction(SIGINT, &action, nullptr);
  options.cancelled = interrupted;
  ::malloc_trim(0);  // what reading or an earlier check has freed must not count against the limit
  lend_machine(options);
}

// Reads "4=1" or, as Elle prints its map, "{4 1, 5 2}": the transaction of event 4 took effect first.
std::map<std::uint64_t, std::int64_t> given_order(const std::vector<std::string>& texts) {
  std::vector<std::int64_t> numbers;
  for (std::string text : texts) {
    std::replace_if(text.begin(), text.end(), [](char c) { return c == '=' || c == ',' || c == '{' || c == '}'; }, ' ');
    std::istringstream words(text);
    for (std::string word; words >> word;) {
      const auto number = parse_decimal<std::int64_t>(word);
      if (!number) {
        throw ConfigError(fmt::format(
            "--transaction-order: `{}` is not an integer; expected EVENT=POSITION pairs, such as 4=1,9=2", word));
      }
      numbers.push_back(*number);
    }
  }
  if (numbers.size() % 2 != 0)
    throw ConfigError(
        "--transaction-order: the last event has no position; expected EVENT=POSITION pairs, such as 4=1,9=2");
  std::map<std::uint64_t, std::int64_t> order;
  for (std::size_t i = 0; i < numbers.size(); i += 2) order[static_cast<std::uint64_t>(numbers[i])] = numbers[i + 1];
  return order;
}

// Maelstrom's workloads, whose objects all start empty, and the model that each is checked with.
constexpr std::pair<std::string_view, std::string_view> maelstrom_workloads[] = {
    {"lin-kv", "cas-register"},        {"broadcast", "eventual-set"},      {"g-set", "eventual-set"},
    {"g-counter", "eventual-counter"}, {"pn-counter", "eventual-counter"}, {"txn-list-append", "txn"},
    {"txn-rw-register", "txn"},        {"unique-ids", "unique-ids"}};

std::vector<checker::Background> recorded_backgrounds(RecordedTest test) {
  checker::Background background{.bank = {.total = test.total_amount, .may_be_negative = test.negative_balances}};
  for (const auto& [workload, model] : maelstrom_workloads) {
    if (workload != test.workload) continue;
    background.model = checker::judge_named(model);
    background.reason = fmt::format("the store directory records Maelstrom's workload {}", workload);
    background.starts_empty = true;
  }
  if (test.consistency_models.empty())
    test.consistency_models = {checker::consistency_named(test.isolation) ? test.isolation : ""};
  std::vector<checker::Background> all;
  for (const std::string& model : test.consistency_models) all.emplace_back(background).consistency_model = model;
  return all;
}

}  // namespace

std::vector<checker::FieldMapping> field_mappings(const std::vector<std::string>& fields) {
  std::vector<checker::FieldMapping> mappings;
  try {
    for (const std::string& field : fields) mappings.push_back(checker::parse_field_mapping(field));
  } catch (const std::invalid_argument& error) {
    throw ConfigError(fmt::format("--field: {}", error.what()));
  }
  return mappings;
}

checker::FileRequest file_request(const CheckFlags& flags) {
  checker::FileRequest request;
  request.name = shown_name(flags.paths.front());
  if (flags.paths.size() > 1) request.name += fmt::format(" and {} more", flags.paths.size() - 1);
  request.keyed = *checker::keyed_named(flags.keyed);
  request.fields = field_mappings(flags.fields);
  request.model = checker::judge_named(flags.model == "rw-register" ? "txn" : flags.model);  // Elle's name
  if (!flags.initial.empty()) request.initial = checker::parse_value(flags.initial);
  if (flags.nil_reads != "auto") request.ignores_nil_reads = flags.nil_reads == "ignored";
  if (!flags.consistency_model.empty()) request.consistency = checker::consistency_named(flags.consistency_model);
  if (flags.linearizable_keys || flags.sequential_keys || flags.wfr_keys || !flags.transaction_order.empty()) {
    request.claims = checker::OrderSources{.sequential_keys = flags.sequential_keys,
                                           .linearizable_keys = flags.linearizable_keys,
                                           .given = given_order(flags.transaction_order)};
  }
  request.bank = {.total = flags.total_amount,
                  .accounts = {flags.accounts.begin(), flags.accounts.end()},
                  .may_be_negative = flags.negative_balances};
  if (flags.failed_cas == "observes") request.options.failed_cas = checker::FailedCas::observes;
  if (flags.failed_cas == "ignored") request.options.failed_cas = checker::FailedCas::ignored;
  request.options.time_limit =
      std::chrono::duration_cast<std::chrono::nanoseconds>(std::chrono::duration<double>(flags.time_limit));
  request.options.memory_limit = flags.memory_limit << 20;
  request.options.memory_in_use = memory_meter();  // now, so that a history that is held in memory counts
  request.backgrounds = recorded_backgrounds(recorded_test(flags.paths.front()));
  request.model_of_event = [](const auto& event) { return checker::judge_of_check(workloads::check_of_event(event)); };
  request.model_of_step_key = [](std::string_view key) { return checker::judge_of_check(check_of_step_key(key)); };
  request.begin_check = begin_interruptible_check;
  return request;
}

}  // namespace ordeal::harness
