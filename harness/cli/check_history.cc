#include "harness/cli/check_history.h"

#include <fmt/format.h>

#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <limits>
#include <optional>
#include <vector>

#include "checker/formats/history_reader.h"
#include "checker/formats/history_stream.h"
#include "checker/linearizability/orders.h"
#include "harness/cli/judge_history.h"
#include "harness/history/open_bytes.h"
#include "harness/report/escape.h"
#include "harness/report/exit_code.h"
#include "harness/report/history_digest.h"
#include "harness/report/summary.h"
#include "harness/report/witness_json.h"
#include "harness/report/witness_timeline.h"
#include "harness/run/run_folder.h"

namespace ordeal::harness {
namespace {

using Orders = std::vector<checker::ObjectOrder>;

void print_json(const CheckFlags& flags, const Assumed& assumed, const checker::LinearizableResult& result,
                const Orders& orders) {
  boost::json::object object{{"verdict", checker::to_string(result.finding.verdict)},
                             {"read_as", assumed.read_as},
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
  if (flags.explain && result.finding.verdict == checker::Verdict::valid) object["orders"] = orders_json(orders);
  fmt::print("{}\n", boost::json::serialize(object));
}

// The same summary as that of a run, but from a history alone.
void print_text(const Assumed& assumed, checker::HistoryStream& history, const checker::LinearizableResult& result) {
  Results results;
  results.verdict = result.finding.verdict;
  results.findings = {result.finding};
  // Counting reads the history again: not a large one, and not after a limit has ended the check.
  if (result.operations <= most_read_again && results.verdict != checker::Verdict::unknown) {
    HistoryDigest digest;
    history.for_each([&](const checker::Event& event) {
      digest.observe(event);
      return true;
    });
    digest.count_into(results);
  }
  fmt::print("{}read as     {}; {} operations on {} {}\nmodel       {}, initially {}{}{}\npromise     {}\n",
             to_summary(results, "", colour_on_standard_output()), history.format(), result.operations, result.keys,
             result.keys == 1 ? "object" : "objects", assumed.judge.name, assumed.initial,
             assumed.why.empty() ? "" : "; assumed: ", assumed.why, assumed.judge.promise);
}

void write_picture(const CheckFlags& flags, const std::optional<checker::Witness>& witness) {
  if (flags.svg.empty()) return;
  if (!witness) {
    fmt::print(stderr, "ordeal: {} was not written: there is no violation to draw\n", flags.svg);
    return;
  }
  write_file(flags.svg, witness_svg(*witness));
}

Orders orders_of(checker::HistoryStream& history, const checker::LinearizableOptions& options) {
  const checker::History events =
      history.fetch([](const checker::CompactEvent&) { return true; }, std::numeric_limits<std::uint64_t>::max());
  return checker::orders_of(events, options);
}

}  // namespace

int check_history(const CheckFlags& flags) {
  const std::unique_ptr<checker::ByteSource> bytes = open_bytes(flags.path);
  std::unique_ptr<checker::HistoryStream> history =
      checker::open_history(*bytes, shown_name(flags.path), *checker::keyed_named(flags.keyed));
  const auto& [assumptions, result] = answer_to(flags, history);
  for (const std::string& warning : history->warnings()) fmt::print(stderr, "ordeal: warning: {}\n", warning);
  const bool valid = result.finding.verdict == checker::Verdict::valid;
  const bool has_orders = flags.explain && valid && assumptions.judge.model;
  const Orders orders = has_orders ? orders_of(*history, assumptions.options) : Orders();
  if (flags.json) {
    print_json(flags, assumptions, result, orders);
  } else {
    print_text(assumptions, *history, result);
    fmt::print("{}", orders_text(orders));
  }
  write_picture(flags, result.finding.witness);
  return static_cast<int>(exit_code_of(result.finding.verdict));
}

}  // namespace ordeal::harness
