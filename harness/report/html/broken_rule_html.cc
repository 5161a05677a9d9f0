#include "harness/report/html/broken_rule_html.h"

#include <fmt/format.h>

#include <iterator>
#include <set>

#include "harness/record/events/failure_window.h"
#include "harness/record/events/operations.h"
#include "harness/report/table.h"

namespace ordeal::harness {
namespace {

TemplateList raft_log_rows(const BrokenRule& broken) {
  constexpr int colors = 6;  // in style.css
  std::set<std::uint64_t> terms{0};
  for (const RaftLogRow& log : broken.logs) terms.insert(log.terms.begin(), log.terms.end());
  TemplateList rows;
  for (const RaftLogRow& log : broken.logs) {
    TemplateList entries;
    std::uint64_t index = broken.first_index;
    for (const std::uint64_t term : log.terms) {
      const bool exists = index <= log.last_index;
      entries.push_back(
          {{"term", term > 0 ? std::to_string(term)
                    : exists ? "?"
                             : ""},
           {"color", term > 0 ? fmt::format("t{}", std::distance(terms.begin(), terms.find(term)) % colors) : ""},
           {"committed", index <= log.committed},
           {"disputed", index == broken.index}});
      ++index;
    }
    rows.push_back({{"node", log.node},
                    {"note", log.note},
                    {"time", window_time_text(log.time)},
                    {"entries", entries},
                    {"last", log.last_index}});
  }
  return rows;
}

Markup requests_around(std::chrono::nanoseconds time, const checker::History& requests) {
  ReportTable table{.caption = "Client requests around " + window_time_text(time),
                    .columns = {{"sent", "number"}, {"ended", "number"}, {"node"}, {"key"}, {"request"}, {"outcome"}}};
  for (const PairedOperation& one : paired_operations(requests)) {
    if (one.first().time > time) continue;
    table.add(
        {window_time_text(one.first().time), one.completion != nullptr ? window_time_text(one.completion->time) : "",
         one.node(), one.first().key.value_or(""), call_text(one), outcome_text(one)},
        one.first().f == "read" ? "weak" : "");
  }
  return table.html();
}

}  // namespace

Markup broken_rule_section(const BrokenRule& broken, const checker::History& requests) {
  TemplateList indexes;
  for (std::size_t i = 0; !broken.logs.empty() && i < broken.logs.front().terms.size(); ++i)
    indexes.push_back({{"index", broken.first_index + i}, {"disputed", broken.first_index + i == broken.index}});
  return render("evidence.html#broken_rule", {{"rule", broken.rule},
                                              {"has_logs", !indexes.empty()},
                                              {"indexes", indexes},
                                              {"rows", raft_log_rows(broken)},
                                              {"requests", requests_around(broken.time, requests)}});
}

}  // namespace ordeal::harness
