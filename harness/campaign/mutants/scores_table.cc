#include "harness/campaign/mutants/scores_table.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/text/terminal_text.h"

namespace ordeal::harness {
namespace {

std::string seconds_text(double seconds) {
  return seconds < 10 ? fmt::format("{:.1f} s", seconds) : fmt::format("{:.0f} s", seconds);
}

std::string seconds_text(std::optional<double> seconds) {
  return seconds ? seconds_text(*seconds) : "-";
}

// The last line of a crash may be long; the JSON has all of it.
std::string shortened(const std::string& text) {
  return elided(for_terminal(text), 80);
}

std::size_t longest_name(const Scores& scores) {
  std::size_t longest = 6;
  for (const MutantScore& score : scores.mutants) longest = std::max(longest, score.name.size());
  for (const ControlScore& score : scores.controls) longest = std::max(longest, score.name.size());
  return longest;
}

std::string tier_lines(const Scores& scores) {
  std::string lines;
  for (const Tier tier : {Tier::t1, Tier::t2, Tier::t3, Tier::t4, Tier::unrated}) {
    int total = 0, killed = 0, partly = 0, broken = 0;
    for (const MutantScore& score : scores.mutants) {
      if (score.tier != tier) continue;
      ++total;
      killed += score.status == MutantStatus::killed ? 1 : 0;
      partly += score.status == MutantStatus::survived && score.killed_seeds > 0 ? 1 : 0;
      broken += score.status == MutantStatus::broken ? 1 : 0;
    }
    if (total == 0) continue;
    lines += fmt::format("  {}  {} of {} killed ({:.0f} %)", to_string(tier), killed, total, 100.0 * killed / total);
    if (partly > 0) lines += fmt::format(", {} more killed with only some seeds", partly);
    if (broken > 0) lines += fmt::format(", {} broken", broken);
    lines += "\n";
  }
  return lines;
}

// "killed within 1 min: 61 %, 2 min: 70 %, ...": the share of all seeds of all mutants.
std::string share_by_time(const Scores& scores) {
  int seeds = 0;
  std::vector<double> kills;
  for (const MutantScore& score : scores.mutants) {
    seeds += score.seeds;
    kills.insert(kills.end(), score.kills_s.begin(), score.kills_s.end());
  }
  if (kills.empty()) return "";
  std::string text;
  for (const int minutes : {1, 2, 5, 10}) {
    const auto killed = std::ranges::count_if(kills, [&](double kill) { return kill <= 60.0 * minutes; });
    text += fmt::format("{}{} min: {:.0f} %", text.empty() ? "" : ", ", minutes,
                        100.0 * static_cast<double>(killed) / seeds);
  }
  return fmt::format("  share of seeds that killed their mutant within {}\n", text);
}

}  // namespace

std::string scores_table(const Scores& scores) {
  const std::size_t width = longest_name(scores);
  std::string text;
  if (!scores.mutants.empty()) {
    text += fmt::format("{:<{}}  tier  status    seeds  median     max  runs  by\n", "mutant", width);
  }
  for (const MutantScore& score : scores.mutants) {
    text +=
        fmt::format("{:<{}}  {:<4}  {:<8}  {:>5}  {:>6}  {:>6}  {:>4}  {}\n", score.name, width, to_string(score.tier),
                    to_string(score.status), fmt::format("{}/{}", score.killed_seeds, score.seeds),
                    seconds_text(score.median_s), seconds_text(score.max_s), score.runs,
                    score.status == MutantStatus::broken || score.by.empty() ? shortened(score.detail) : score.by);
  }
  const std::string tiers = tier_lines(scores);
  if (!tiers.empty()) text += "\n" + tiers + share_by_time(scores);
  if (!scores.controls.empty()) {
    text += fmt::format("\n{:<{}}  status           runs     load\n", "control", width);
  }
  for (const ControlScore& score : scores.controls) {
    text += fmt::format("{:<{}}  {:<15}  {:>4}  {:>7}  {}\n", score.name, width, score.status, score.runs,
                        seconds_text(score.load_s), shortened(score.detail));
  }
  return text;
}

}  // namespace ordeal::harness
