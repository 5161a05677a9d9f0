#include "harness/cli/check_history.h"

#include <fmt/format.h>

#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <limits>
#include <optional>
#include <set>
#include <vector>

#include <atomic>
#include <cstdio>
#include <cstdlib>
#include "checker/formats/history_reader.h"
#include "checker/formats/history_stream.h"
#include "checker/linearizability/orders.h"
#include "checker/linearizability/problem/budget.h"
#include "checker/phrases.h"
#include "checker/pipeline/check_file.h"
#include "harness/cli/client_names.h"
#include "harness/record/directory/run_directory.h"
#include "harness/record/events/history_digest.h"
#include "harness/record/history/open_bytes.h"
#include "harness/record/results/exit_code.h"
#include "harness/record/results/witness_json.h"
#include "harness/report/html/witness_timeline.h"
#include "harness/report/terminal/summary.h"
#include "harness/run/process/failure.h"
#include "harness/text/escape.h"
#include "harness/text/terminal_text.h"
#include "harness/verdict/resources/memory_guard.h"
#include "os/log.h"

namespace ordeal::harness {
namespace {

using Orders = std::vector<checker::ObjectOrder>;

boost::json::object answer_json(const checker::CheckedPart& answer, const std::string& format) {
  const auto& [assumed, result] = answer;
  boost::json::object object{{"verdict", checker::to_string(result.finding.verdict)},
                             {"read_as", format},
                             {"model", assumed.judge.name},
                             {"promise", assumed.judge.promise},
                             {"initial", assumed.initial},
                             {"operations", result.operations},
                             {"keys", result.keys},
                             {"summary", result.finding.summary}};
  if (!assumed.why.empty()) object["assumed"] = assumed.why;
  boost::json::object engines;
  for (const auto& [engine, keys] : result.engines) engines[engine] = keys;
  object["engines"] = engines;
  boost::json::array details;
  for (const std::string& detail : result.finding.details) details.emplace_back(valid_utf8(detail));
  object["details"] = details;
  if (const auto& witness = result.finding.witness) object["witness"] = witness_json(*witness);
  return object;
}

// The fields describe the worst part.
void print_json(const CheckFlags& flags, const checker::CheckedFile& answers, const Orders& orders) {
  boost::json::object object = answer_json(answers.parts.front(), answers.history->format());
  if (answers.parts.size() > 1) {
    boost::json::array parts;
    for (const checker::CheckedPart& part : answers.parts)
      parts.push_back(answer_json(part, answers.history->format()));
    object["parts"] = std::move(parts);
  }
  boost::json::object clients;
  for (const auto& [process, name] : answers.history->notes().clients)
    clients[std::to_string(process)] = valid_utf8(name);
  if (!clients.empty()) object["clients"] = std::move(clients);
  boost::json::array omissions;
  for (const checker::Omission& one : answers.history->notes().omissions) {
    omissions.push_back(
        boost::json::object{{"item", one.item}, {"count", one.count}, {"reason", valid_utf8(one.reason)}});
  }
  object["not_checked"] = std::move(omissions);
  if (flags.explain && answers.verdict() == checker::Verdict::valid) object["orders"] = orders_json(orders);
  fmt::print("{}\n", boost::json::serialize(object));
}

// The same summary as that of a run, but from a history alone.
std::string answers_text(const checker::CheckedFile& answers) {
  Results results;
  results.verdict = answers.verdict();
  std::size_t operations = 0, keys = 0;
  std::set<std::string_view> counted;  // transactions may be checked against several consistency models
  std::string models;
  for (const auto& [assumed, result] : answers.parts) {
    results.findings.push_back(result.finding);
    if (assumed.judge.family != checker::ModelFamily::transactions || counted.insert(assumed.judge.name).second) {
      operations += result.operations;
      keys += result.keys;
    }
    models += fmt::format("model        {}, initially {}{}{}\nguarantee    {}\n", assumed.judge.name, assumed.initial,
                          assumed.why.empty() ? "" : "\nassumed      ", assumed.why, assumed.judge.promise);
  }
  for (const checker::Omission& omission : answers.history->notes().omissions) {
    models += fmt::format("not checked  {}\n", for_terminal(to_string(omission)));
  }
  // After a limit has ended the check, the rest of the history must stay unread.
  if (results.verdict != checker::Verdict::unknown) HistoryDigest(answers.history->statistics()).count_into(results);
  return fmt::format("{}read as      {}; {} on {}\n{}", to_summary(results, "", colour_on_standard_output()),
                     answers.history->format(), checker::quantity(operations, "operation"),
                     checker::quantity(keys, "object"), models);
}

void write_picture(const CheckFlags& flags, const std::optional<checker::Witness>& witness, const ClientNames& names) {
  if (flags.svg.empty()) return;
  if (!witness) {
    os::log_info("{} was not written: there is no violation to draw", flags.svg);
    return;
  }
  write_file(flags.svg, witness_svg(*witness, [&](std::string_view text) { return with_client_names(text, names); }));
}

Orders orders_of(checker::HistoryStream& history, const checker::LinearizableOptions& options) {
  const checker::History events =
      history.fetch([](const checker::CompactEvent&) { return true; }, std::numeric_limits<std::uint64_t>::max());
  return checker::orders_of(events, options);
}

int report_unfinished(const CheckFlags& flags, const std::string& reason) {
  Results results;
  results.verdict = checker::Verdict::unknown;
  results.findings.push_back({.check = "memory", .verdict = results.verdict, .summary = reason});
  const boost::json::object object{{"verdict", checker::to_string(results.verdict)}, {"summary", reason}};
  fmt::print("{}",
             flags.json ? boost::json::serialize(object) + "\n" : to_summary(results, "", colour_on_standard_output()));
  std::fflush(stdout);
  return static_cast<int>(exit_code_of(results.verdict));
}

// Searches stop at the memory limit by themselves and report their progress, so the guard leaves them a margin.
checker::CheckedFile check_within_memory(const CheckFlags& flags, checker::ByteSource& bytes) {
  checker::FileRequest request = file_request(flags);
  std::atomic<bool> is_reading = true;
  request.begin_check = [&is_reading, begin = request.begin_check](checker::LinearizableOptions& options) {
    is_reading = false;
    begin(options);
  };
  const checker::ReadMemory memory(request.options.memory_limit);
  const std::jthread guard = guard_memory(request.options.memory_in_use, memory.bytes() + memory.bytes() / 10, [&] {
    std::_Exit(report_failure([&] {
      if (is_reading) checker::reject_for_memory(request.name, "history", memory);
      return report_unfinished(flags, checker::in_words(checker::Budget::Exceeded::memory, request.options));
    }));
  });
  return checker::check_file(request, bytes);
}

}  // namespace

int check_history(const CheckFlags& flags) {
  const std::unique_ptr<checker::ByteSource> bytes = open_joined(flags.paths);
  checker::CheckedFile answers = check_within_memory(flags, *bytes);
  checker::HistoryStream& history = *answers.history;
  for (const std::string& warning : history.warnings()) os::log_warning("{}", warning);
  ClientNames names = history.notes().clients;
  for (auto& [process, name] : names) name = for_terminal(name);
  for (checker::CheckedPart& part : answers.parts) name_clients(part.result.finding, names);
  const auto& [assumptions, result] = answers.parts.front();
  const bool has_orders = flags.explain && answers.verdict() == checker::Verdict::valid && answers.parts.size() == 1 &&
                          assumptions.judge.model;
  const Orders orders = has_orders ? orders_of(history, assumptions.options) : Orders();
  if (flags.json) {
    print_json(flags, answers, orders);
  } else {
    fmt::print("{}", with_client_names(answers_text(answers) + orders_text(orders), names));
  }
  write_picture(flags, result.finding.witness, names);
  return static_cast<int>(exit_code_of(answers.verdict()));
}

}  // namespace ordeal::harness
