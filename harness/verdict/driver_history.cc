#include "harness/verdict/driver_history.h"

#include <fmt/format.h>

#include <algorithm>

#include "checker/formats/history_reader.h"
#include "checker/formats/json/json_lines.h"
#include "checker/pipeline/check_file.h"
#include "harness/record/history/open_bytes.h"
#include "harness/record/history/open_sink.h"
#include "harness/record/redaction/printable.h"
#include "harness/record/redaction/secrets.h"
#include "harness/spec/target/target_variables.h"

namespace ordeal::harness {
namespace {

using checker::Event;
using checker::Verdict;
using std::chrono::nanoseconds;

constexpr const char* driver_history_check = "history";

// Converts the timestamps of a driver to the time of the run. Only the reports depend on it.
struct DriverClock {
  long double unit = 1, zero = 0;  // in nanoseconds
  bool is_known = false;

  long double in_run(nanoseconds time) const { return unit * time.count() - zero; }
};

// The unit and the clock are those with which all timestamps fall within the run.
std::optional<DriverClock> recognize_clock(nanoseconds first, nanoseconds last, const Results& run,
                                           nanoseconds monotonic_zero) {
  for (const nanoseconds zero : {run.zero_unix, monotonic_zero}) {
    for (const long double unit : {1e0L, 1e3L, 1e6L, 1e9L}) {
      const DriverClock clock{unit, static_cast<long double>(zero.count()), true};
      if (clock.in_run(first) >= 0 && clock.in_run(last) <= run.ended.count()) return clock;
    }
  }
  return std::nullopt;
}

DriverClock clock_of_driver(checker::HistoryStream& history, const CommandCheck& commands, const Results& run,
                            checker::Finding& finding) {
  nanoseconds first = nanoseconds::max(), last = nanoseconds::min();
  history.for_all([&](const Event& event) {
    first = std::min(first, event.time);
    last = std::max(last, event.time);
  });
  if (const auto clock = recognize_clock(first, last, run, commands.monotonic_zero())) return *clock;
  if (first >= last) return {};
  finding.details.emplace_back(
      "the timestamps are neither Unix nor monotonic times, so the report assumes that the history began with the "
      "load");
  return {1, static_cast<long double>(first.count()) - run.load_began.count()};
}

checker::FileRequest driver_history_request(const DriverHistorySpec& spec, const checker::LinearizableOptions& limits) {
  checker::FileRequest request{.name = spec.path, .model = checker::judge_named(spec.model), .options = limits};
  for (const std::string& field : spec.fields) request.fields.push_back(checker::parse_field_mapping(field));
  if (!spec.initial.empty()) request.initial = checker::parse_value(spec.initial);
  if (!spec.consistency_model.empty()) request.consistency = checker::consistency_named(spec.consistency_model);
  return request;
}

void explain_assumptions(const checker::CheckedFile& checked, checker::Finding& finding) {
  const checker::Assumptions& assumed = checked.parts.front().assumptions;
  finding.details.push_back(fmt::format("read as {}; model {}, initially {}", checked.history->format(),
                                        assumed.judge.name, assumed.initial));
  for (const checker::Omission& omission : checked.history->notes().omissions)
    finding.not_checked.push_back(printable(to_string(omission)));
  for (const std::string& warning : checked.history->warnings()) finding.not_checked.push_back(printable(warning));
  const auto& clients = checked.history->notes().clients;
  if (const auto client = finding.witness ? clients.find(finding.witness->call.process) : clients.end();
      client != clients.end())
    finding.details.push_back(fmt::format("process {} is the client {}", client->first, printable(client->second)));
}

checker::Value redacted_value(const checker::Value& value) {
  checker::Value::Variant copy = value.variant();
  if (auto* text = std::get_if<std::string>(&copy)) return redacted(*text);
  if (auto* list = std::get_if<checker::List>(&copy)) {
    for (checker::Value& item : *list) item = redacted_value(item);
    return *list;
  }
  auto* map = std::get_if<checker::Map>(&copy);
  if (map == nullptr) return value;
  for (auto& [name, field] : *map) field = redacted_value(field);
  return *map;
}

// The check itself needs the true values, since different secrets can have the same mask.
void redact_sentences(checker::Finding& finding) {
  const auto redact = [](auto&... texts) { ((texts = redacted(texts)), ...); };
  redact(finding.summary);
  std::ranges::for_each(finding.details, redact);
  if (!finding.witness) return;
  checker::Witness& witness = *finding.witness;
  redact(witness.explanation, witness.begins);
  std::ranges::for_each(witness.last_states, redact);
  std::ranges::for_each(witness.cycle, redact);
  for (checker::LastState& state : witness.states) redact(state.state, state.pending, state.why_not);
  if (witness.key) redact(*witness.key);
  if (witness.blocks) redact(witness.blocks->one, witness.blocks->other, witness.blocks->sentence);
}

}  // namespace

checker::CheckResult check_driver_history(const DriverHistorySpec& spec, const RunDirectory& run,
                                          const CommandCheck& commands, const Results& results,
                                          const checker::LinearizableOptions& limits, HistoryDigest& digest,
                                          std::optional<std::chrono::nanoseconds>& last_success) try {
  // Unlike the logs, this file is not redacted on disk, and a later `ordeal check` does not know the secrets yet.
  add_credentials(credentials_of_document(parse_document(read_file(run.target()), run.target())));
  const auto bytes = open_joined({run.path() / "nodes" / commands_directory / "data" / spec.path});
  const checker::CheckedFile checked = checker::check_file(driver_history_request(spec, limits), *bytes);
  checker::CheckResult result = checked.parts.front().result;
  checker::Finding& finding = result.finding;
  finding.check = driver_history_check;
  explain_assumptions(checked, finding);
  redact_sentences(finding);
  const auto has_succeeded = [](const CommandCheck::Invocation& driver) { return driver.last.has_succeeded(); };
  if (finding.verdict == Verdict::invalid && !std::ranges::all_of(commands.drivers(), has_succeeded)) {
    finding.verdict = Verdict::unknown;
    finding.summary.insert(0, "inconclusive because a driver did not finish, so writes may be missing: ");
    finding.witness.reset();
  }
  if (finding.verdict == Verdict::unknown) return result;  // after a limit, the rest of the history must stay unread

  const DriverClock clock = clock_of_driver(*checked.history, commands, results, finding);
  const auto place = [&](Event& event) {
    event.time = nanoseconds(
        static_cast<std::int64_t>(std::clamp<long double>(clock.in_run(event.time), 0, results.ended.count())));
    event.error = redacted(event.error);
    event.value = redacted_value(event.value);
    if (event.key) event.key = redacted(*event.key);
  };
  if (auto& witness = finding.witness) {
    place(witness->call);
    place(witness->completion);
    std::ranges::for_each(witness->operations, place);
  }
  const std::unique_ptr<checker::ByteSink> operations = open_sink(run.operations());
  bool has_written = false;
  int failed_writes = 0;  // since the last successful one, and the last fault
  nanoseconds healed{-1};
  for (const FaultSpan& fault : digest.faults()) {
    if (fault.effect && clock.is_known) healed = std::max(healed, fault.healed.value_or(fault.injected));
  }
  checked.history->for_all([&](Event event) {
    if (event.process == checker::nemesis_process) return;
    place(event);
    const bool writes = !checker::only_observes(event.f) && event.f != "get";
    // Other operations, such as a compare-and-set, also fail in a healthy system.
    const bool must_succeed = event.f == "write" || event.f == "put" || event.f == "add" || event.f == "append" ||
                              event.f == "enqueue" || event.f == "send";
    if (must_succeed && event.type != checker::EventType::invoke && event.time > healed) ++failed_writes;
    if (event.type == checker::EventType::ok) {
      has_written |= writes;
      if (writes) failed_writes = 0;
      last_success = std::max(last_success, std::optional(clock.is_known ? event.time : results.ended));
    }
    digest.observe(event);
    operations->write(checker::write_json_line(event) + "\n");
  });
  operations->finish();
  if (finding.verdict == Verdict::valid && !has_written) {
    finding.verdict = Verdict::not_exercised;
    finding.summary = "the history has no successful write; look at the errors in operations.jsonl";
  } else if (constexpr int decisive_failures = 3;
             finding.verdict == Verdict::valid && failed_writes >= decisive_failures) {
    finding.verdict = Verdict::not_exercised;
    finding.summary = fmt::format(
        "the last {} writes failed, although all faults were healed; look at the errors in operations.jsonl",
        failed_writes);
  }
  return result;
} catch (const std::exception& error) {
  // A question about the log's fields goes on to quote shortened values, in which a secret would not be recognized.
  const std::string_view message = error.what(), first_line = message.substr(0, message.find('\n'));
  std::string summary = "cannot check `test.history`: " + printable(first_line, 1000);
  if (first_line != message) {
    summary += fmt::format(
        " Run `ordeal check` on nodes/{}/data/{} in the run directory, and list the arguments of --field that it needs "
        "in `test.history.fields`.",
        commands_directory, spec.path);
  }
  return {{checker::Finding{driver_history_check, Verdict::unknown, std::move(summary)}}};
}

}  // namespace ordeal::harness
