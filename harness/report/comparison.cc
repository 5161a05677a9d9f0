#include "harness/report/comparison.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

#include "harness/report/table.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {

namespace {

using std::chrono::nanoseconds;

struct Gap {
  nanoseconds from{0}, to{0};
};

std::vector<Gap> gaps_between(const std::vector<nanoseconds>& ok, nanoseconds began, nanoseconds ended) {
  std::vector<Gap> gaps;
  nanoseconds last = began;
  for (const nanoseconds time : ok) {
    if (time < began || time > ended) continue;
    gaps.push_back({last, time});
    last = time;
  }
  gaps.push_back({last, std::max(last, ended)});
  return gaps;
}

// The longest stall among all runs of a target; "-" if the fault was never injected there.
std::string stall_table(const std::vector<ComparedRun>& runs) {
  std::vector<std::string> targets;
  std::map<std::string, std::map<std::string, nanoseconds>> longest;  // by fault and target
  for (const ComparedRun& run : runs) {
    if (std::ranges::find(targets, run.target) == targets.end()) targets.push_back(run.target);
    for (const auto& [fault, stall] : run.stalls) {
      longest[fault][run.target] = std::max(longest[fault][run.target], stall);
    }
  }
  ReportTable table{.columns = {{"max stall by fault", "", 34}}};
  for (const std::string& target : targets) table.columns.push_back({target, "number", 13});
  for (const auto& [fault, stalls] : longest) {
    table.add({fault});
    for (const std::string& target : targets) {
      table.rows.back().cells.emplace_back(stalls.contains(target) ? duration_text(stalls.at(target)) : "-");
    }
  }
  return longest.empty() ? "" : "\n" + table.text(2) + "\n";
}

}  // namespace

Stalls longest_stalls(const std::vector<nanoseconds>& ok, const std::vector<FaultSpan>& spans, nanoseconds began,
                      nanoseconds ended) {
  const std::vector<Gap> gaps = gaps_between(ok, began, ended);
  Stalls stalls;
  for (const FaultSpan& span : spans) {
    nanoseconds& longest = stalls[span.fault];
    const nanoseconds healed = span.healed.value_or(ended);
    // The gaps follow one another, so those that touch the span begin with the first that ends in it.
    auto gap = std::ranges::lower_bound(gaps, span.injected, {}, &Gap::to);
    for (; gap != gaps.end() && gap->from <= healed; ++gap) longest = std::max(longest, gap->to - gap->from);
  }
  return stalls;
}

std::string to_table(const std::vector<ComparedRun>& runs) {
  ReportTable table;
  table.columns = {{"target", "", 15},   {"seed", "number", 20}, {"verdict", "", 15},  {"ok/s", "number", 9},
                   {"p50", "number", 8}, {"p99", "number", 8},   {"max", "number", 8}, {"max stall", "number", 11}};
  for (const ComparedRun& run : runs) {
    table.add({run.target, std::to_string(run.seed), run.verdict, fmt::format("{:.0f}", run.ok_per_second),
               duration_text(run.latencies.p50), duration_text(run.latencies.p99), duration_text(run.latencies.max),
               duration_text(run.longest_stall)});
  }
  std::string text = table.text() + "\n" + stall_table(runs);
  for (const ComparedRun& run : runs) {
    if (run.folder.empty() && run.why.empty()) continue;
    text += fmt::format("\n{}, seed {}", run.target, run.seed);
    for (const std::string& line : {run.folder, run.why}) {
      if (!line.empty()) text += "\n  " + line;
    }
  }
  return text + '\n';
}

std::string to_json(const std::vector<ComparedRun>& runs) {
  boost::json::array list;
  for (const ComparedRun& run : runs) {
    boost::json::object stalls;
    for (const auto& [fault, stall] : run.stalls) stalls[fault] = stall.count();
    list.push_back({{"target", run.target},
                    {"seed", run.seed},
                    {"verdict", run.verdict},
                    {"why", run.why},
                    {"ok_per_second", run.ok_per_second},
                    {"p50_ns", run.latencies.p50.count()},
                    {"p99_ns", run.latencies.p99.count()},
                    {"max_ns", run.latencies.max.count()},
                    {"longest_stall_ns", run.longest_stall.count()},
                    {"stalls_ns", std::move(stalls)},
                    {"folder", run.folder}});
  }
  return boost::json::serialize(list);
}

}  // namespace ordeal::harness
