#include "harness/campaign/summary/shared_traits.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <map>
#include <optional>

namespace ordeal::harness {
namespace {

using RunNumbers = std::set<std::uint64_t>;

struct TraitTally {
  RunNumbers runs{};
  std::map<std::string, RunNumbers> by_trait{};
  std::vector<std::string> order{};  // of the traits: by time in the first run that has them
};

TraitTally tally_traits(const std::vector<RunRow>& rows, const auto& is_wanted) {
  TraitTally tally;
  for (const RunRow& row : rows) {
    tally.runs.insert(row.number);
    for (const std::string& text : row.failures.front().uncommon) {
      if (!is_wanted(text)) continue;
      if (!tally.by_trait.contains(text)) tally.order.push_back(text);
      tally.by_trait[text].insert(row.number);
    }
  }
  return tally;
}

TraitTally tally_lines(const std::vector<RunRow>& rows, const PassedRuns& passed) {
  return tally_traits(rows, [&](const std::string& text) { return is_log_template(text) && passed.is_unusual(text); });
}

std::optional<RunNumbers> runs_with_separating_line(const TraitTally& lines) {
  const std::size_t all = lines.runs.size();
  RunNumbers with_any;
  std::ptrdiff_t common = 0;
  for (const auto& [text, runs] : lines.by_trait) {
    with_any.insert(runs.begin(), runs.end());
    common += runs.size() == all ? 1 : 0;
  }
  std::optional<RunNumbers> best;
  for (const auto& [text, runs] : lines.by_trait) {
    const RunNumbers& with = runs;
    if (with.size() == all || with.size() * 3 < all || (best && best->size() >= with.size())) continue;
    if (with.size() == 1 && (common > 0 || with_any.size() < all)) continue;
    const auto is_own_line = [&](const auto& other) {
      return other.second.size() < all && std::ranges::includes(other.second, with);
    };
    if (std::ranges::count_if(lines.by_trait, is_own_line) < common) continue;
    const std::size_t rest = all - with.size();
    const auto is_line_of_rest = [&](const auto& other) {
      return other.second.size() * 3 >= rest &&
             std::ranges::none_of(other.second, [&](std::uint64_t run) { return with.contains(run); });
    };
    if (std::min(with.size(), rest) >= 3 || std::ranges::any_of(lines.by_trait, is_line_of_rest)) best = with;
  }
  return best;
}

// Partitions, pauses and kills can stand in for each other, so only the other kinds of fault tell bugs apart.
std::optional<RunNumbers> runs_with_needed_fault(const std::vector<RunRow>& rows) {
  for (const char* kind : {"io-error", "disk-full", "corrupt-file", "clock", "membership"}) {
    if (std::ranges::none_of(rows, [&](const RunRow& row) { return row.cause.needed_faults.contains(kind); })) continue;
    RunNumbers with;
    for (const RunRow& row : rows) {
      if (row.faults.contains(kind)) with.insert(row.number);
    }
    if (!with.empty() && std::ranges::any_of(rows, [&](const RunRow& row) { return !with.contains(row.number); }))
      return with;
  }
  return std::nullopt;
}

}  // namespace

std::vector<std::string> lines_of_all(const std::vector<RunRow>& rows, const PassedRuns& passed) {
  TraitTally lines = tally_lines(rows, passed);
  std::erase_if(lines.order, [&](const std::string& text) { return lines.by_trait.at(text) != lines.runs; });
  return std::move(lines.order);
}

std::vector<SharedTrait> shared_traits(const std::vector<RunRow>& rows, const PassedRuns& passed) {
  constexpr std::size_t most = 6;
  const TraitTally tally = tally_traits(rows, [](const std::string&) { return true; });
  std::vector<std::pair<double, std::string>> ranked;  // by the logarithm of the chance that so many runs have it
  for (const auto& [text, runs] : tally.by_trait) {
    const double rate = static_cast<double>(passed.count_of(text).runs + 1) / static_cast<double>(passed.runs + 2);
    const double chance = static_cast<double>(runs.size()) * std::log(rate);
    const bool stands_out = passed.is_unusual(text) || (rate <= 1.0 / 3 && chance < std::log(0.002));
    if (stands_out && runs.size() * 3 >= tally.runs.size() * 2) ranked.emplace_back(chance, text);
  }
  std::ranges::sort(ranked);
  ranked.resize(std::min(ranked.size(), most));
  std::vector<SharedTrait> shared;
  for (const std::string& text : tally.order) {
    if (std::ranges::count(ranked, text, &std::pair<double, std::string>::second) > 0)
      shared.push_back({text, tally.by_trait.at(text).size(), passed.count_of(text).runs});
  }
  return shared;
}

std::vector<std::vector<RunRow>> split_by_evidence(std::vector<RunRow> rows, const PassedRuns& passed) {
  std::optional<RunNumbers> with = runs_with_separating_line(tally_lines(rows, passed));
  if (!with) with = runs_with_needed_fault(rows);
  std::vector<std::vector<RunRow>> parts;
  if (!with) {
    parts.push_back(std::move(rows));
    return parts;
  }
  std::vector<RunRow> sides[2];
  for (RunRow& row : rows) sides[with->contains(row.number) ? 0 : 1].push_back(std::move(row));
  for (std::vector<RunRow>& side : sides)
    std::ranges::move(split_by_evidence(std::move(side), passed), std::back_inserter(parts));
  return parts;
}

}  // namespace ordeal::harness
