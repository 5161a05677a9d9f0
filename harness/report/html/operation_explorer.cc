#include "harness/report/html/operation_explorer.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <cstdint>
#include <iterator>
#include <set>
#include <span>
#include <vector>

#include "harness/record/events/operations.h"
#include "harness/record/results/witness_text.h"
#include "harness/text/escape.h"
#include "harness/text/quantities.h"
#include "harness/text/terminal_text.h"

namespace ordeal::harness {
namespace {

namespace json = boost::json;

constexpr std::size_t most_bytes = 150'000;
constexpr std::size_t widest_text = 60;

// Numbers the texts that many operations share, so that each is written only once.
class NumberedNames {
 public:
  std::int64_t number(const std::string& name) {
    const std::int64_t number = std::ranges::find(names_, name) - names_.begin();
    if (number == std::ssize(names_)) names_.push_back(name);
    return number;
  }
  json::array array() const {
    json::array all;
    for (const std::string& name : names_) all.emplace_back(valid_utf8(elided(name, widest_text)));
    return all;
  }

 private:
  std::vector<std::string> names_;
};

// The returns of the impossible operations, by Event::index, for every key that fails.
std::set<std::uint64_t> impossible_returns(const Results& results) {
  std::set<std::uint64_t> returns;
  for (const std::vector<checker::Finding>* findings : {&results.findings, &results.other_keys}) {
    for (const checker::Finding& finding : *findings) {
      if (finding.witness) returns.insert(finding.witness->completion.index);
    }
  }
  return returns;
}

std::int64_t microseconds(std::chrono::nanoseconds time) {
  return time / std::chrono::microseconds(1);
}

std::string asked(const PairedOperation& operation) {
  return elided(call_text(operation), widest_text);
}
std::string answered(const PairedOperation& operation) {
  return elided(outcome_text(operation), widest_text);
}

// Writes a row for each operation, which the script reads: [time from the call of the row before to this call, duration
// or null (both in microseconds), number of events between these calls, events until the return, process, node, key,
// kind, outcome, call, answer, whether it is impossible]; a text that says nothing new is 0.
class ExplorerWriter {
 public:
  explicit ExplorerWriter(const Results& results) : impossible_(impossible_returns(results)) {}

  json::array row(const PairedOperation& operation) {
    const checker::Event& first = operation.first();
    const checker::Event& last = operation.completion == nullptr ? first : *operation.completion;
    const std::int64_t called = microseconds(first.time);
    const std::string call = asked(operation), answer = answered(operation);
    json::array row = {
        called - called_,
        operation.completion == nullptr ? json::value(nullptr) : json::value(microseconds(last.time) - called),
        static_cast<std::int64_t>(first.index) - event_,
        last.index - first.index,
        first.process,
        nodes.number(operation.node()),
        keys.number(first.key.value_or("")),
        kinds.number(first.f),
        static_cast<int>(operation.outcome())};
    row.emplace_back(call == first.f ? json::value(0) : json::value(valid_utf8(call)));
    row.emplace_back(answer == "ok" ? json::value(0) : json::value(valid_utf8(answer)));
    if (operation.completion != nullptr && impossible_.contains(last.index)) row.emplace_back(1);
    called_ = called;
    event_ = static_cast<std::int64_t>(first.index);
    return row;
  }

  NumberedNames nodes, keys, kinds;

 private:
  std::set<std::uint64_t> impossible_;
  std::int64_t called_ = 0, event_ = 0;
};

// As many operations as fit into the page, those in the middle.
std::span<const PairedOperation> that_fit(std::span<const PairedOperation> operations) {
  const auto size = [](const PairedOperation& operation) {
    return 36 + asked(operation).size() + answered(operation).size();
  };
  std::size_t bytes = 0;
  for (const PairedOperation& operation : operations) bytes += size(operation);
  for (bool at_end = false; bytes > most_bytes && operations.size() > 1; at_end = !at_end) {
    bytes -= size(at_end ? operations.back() : operations.front());
    operations = at_end ? operations.first(operations.size() - 1) : operations.subspan(1);
  }
  return operations;
}

const checker::Witness* first_witness(const Results& results) {
  const auto found = std::ranges::find_if(results.findings, [](const auto& one) { return one.witness.has_value(); });
  return found == results.findings.end() ? nullptr : &*found->witness;
}

}  // namespace

Markup operation_explorer(const Results& results, const checker::History& events) {
  const std::vector<PairedOperation> paired = paired_operations(events);
  if (paired.empty() || !has_times(events)) return "";
  const std::span<const PairedOperation> operations = that_fit(paired);
  ExplorerWriter writer(results);
  json::array rows;
  for (const PairedOperation& operation : operations) rows.emplace_back(writer.row(operation));
  json::object data;
  data["zero"] = results.zero_unix / std::chrono::milliseconds(1);
  const checker::Witness* witness = first_witness(results);
  const checker::History proof = witness == nullptr ? checker::History() : evidence(*witness);
  data["from"] = proof.empty() ? json::value(nullptr) : json::value(microseconds(proof.front().time));
  data["to"] = proof.empty() ? json::value(nullptr) : json::value(microseconds(witness->completion.time));
  data["key"] = witness != nullptr && witness->key ? writer.keys.number(*witness->key) : -1;
  data["nodes"] = writer.nodes.array();
  data["keys"] = writer.keys.array();
  data["kinds"] = writer.kinds.array();
  data["operations"] = std::move(rows);

  const std::uint64_t in_all = all_operations(results).total();
  const std::string which =
      operations.size() >= in_all
          ? "All operations of the run"
          : fmt::format("{} of {} operations, invoked between {} and {}", grouped(operations.size()), grouped(in_all),
                        moment_text(operations.front().first().time), moment_text(operations.back().first().time));
  return render("report.html#explorer", {{"scope", which},
                                         {"data", Markup::script_data(json::serialize(data))},
                                         {"script", Markup::asset("explorer.js")}});
}

}  // namespace ordeal::harness
