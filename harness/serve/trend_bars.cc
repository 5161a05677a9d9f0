#include "harness/serve/trend_bars.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <set>

#include "harness/report/table.h"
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
Markup bars(const std::vector<TrendRow>& nights, const Measure& measure, double most) {
  TemplateList list;
  for (auto night = nights.rbegin(); night != nights.rend(); ++night) {
    const std::string percent = fmt::format("{:.0f}", most > 0 ? 100 * measure.value(*night) / most : 0);
    list.push_back({{"percent", percent}, {"day", night->night.substr(0, 10)}, {"value", measure.text(*night)}});
  }
  return render("serve.html#trend", {{"bars", list}, {"colour", measure.colour}, {"latest", measure.text(nights[0])}});
}

}  // namespace

Markup trend_bars(const std::vector<TrendRow>& trend) {
  std::map<std::string, std::vector<TrendRow>> builds;
  std::set<std::string> nights;
  for (const TrendRow& row : trend) {
    builds[row.build].push_back(row);
    nights.insert(row.night);
  }
  if (nights.size() < 2) return "";
  ReportTable table{.columns = {{.name = "build"}}};
  for (const Measure& measure : measures) table.columns.push_back({measure.name, "when"});
  for (const auto& [build, of_build] : builds) {
    table.add({build});
    for (const Measure& measure : measures) {
      const auto most = std::ranges::max_element(trend, {}, measure.value);  // of all builds, so that bars compare
      table.rows.back().cells.emplace_back(bars(of_build, measure, measure.value(*most)));
    }
  }
  return table.html();
}

}  // namespace ordeal::harness
