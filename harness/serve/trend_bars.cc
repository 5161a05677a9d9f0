#include "harness/serve/trend_bars.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <set>

#include "harness/report/html/report_tables.h"
#include "harness/report/text/quantities.h"

namespace ordeal::harness {
namespace {

struct Measure {
  const char* name;
  const char* colour;
  double (*value)(const TrendRow&);
  std::string (*text)(const TrendRow&);
};

const Measure measures[] = {
    {"failed", "--red", [](const TrendRow& row) { return row.runs == 0 ? 0 : 1.0 * row.failed / row.runs; },
     [](const TrendRow& row) { return fmt::format("{} of {}", row.failed, row.runs); }},
    {"ok ops/s", "--green", [](const TrendRow& row) { return row.ok_per_second; },
     [](const TrendRow& row) { return grouped(static_cast<std::uint64_t>(row.ok_per_second)); }},
    {"longest stall", "--orange", [](const TrendRow& row) { return row.longest_stall_s; },
     [](const TrendRow& row) {
       return duration_text(
           std::chrono::duration_cast<std::chrono::nanoseconds>(std::chrono::duration<double>(row.longest_stall_s)));
     }},
};

// `most`: the value whose bar has the full height.
std::string bars(const std::vector<TrendRow>& nights, const Measure& measure, double most) {
  std::string columns;
  for (auto night = nights.rbegin(); night != nights.rend(); ++night) {
    const double share = most > 0 ? measure.value(*night) / most : 0;
    columns += fmt::format("<i style=\"height:{:.0f}%;background:var({})\" title=\"{}: {}\"></i>", 100 * share,
                           measure.colour, shown(night->night.substr(0, 10)), measure.text(*night));
  }
  return fmt::format("<td class=\"when\"><span class=\"bars\">{}</span>{}</td>", columns, measure.text(nights.front()));
}

}  // namespace

std::string trend_bars(const std::vector<TrendRow>& trend) {
  std::map<std::string, std::vector<TrendRow>> builds;
  std::set<std::string> nights;
  for (const TrendRow& row : trend) {
    builds[row.build].push_back(row);
    nights.insert(row.night);
  }
  if (nights.size() < 2) return "";
  std::string head = "<th>build</th>", rows;
  for (const Measure& measure : measures) head += fmt::format("<th>{}</th>", measure.name);
  for (const auto& [build, of_build] : builds) {
    rows += fmt::format("<tr><td>{}</td>", shown(build));
    for (const Measure& measure : measures) {
      const auto most = std::ranges::max_element(trend, {}, measure.value);  // of all builds, so that bars compare
      rows += bars(of_build, measure, measure.value(*most));
    }
    rows += "</tr>\n";
  }
  return "<div class=\"scroll\"><table>\n<tr>" + head + "</tr>\n" + rows + "</table></div>\n";
}

}  // namespace ordeal::harness
