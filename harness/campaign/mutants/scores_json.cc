#include "harness/campaign/mutants/scores_json.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

#include "harness/text/escape.h"

namespace ordeal::harness {
namespace {

namespace json = boost::json;

std::string text(const std::string& bytes) {
  return json::serialize(json::string(valid_utf8(bytes)));
}

// One decimal is as exact as such a measurement can be. Boost.JSON would write 3.4E0.
std::string seconds_or_null(std::optional<double> value) {
  return value ? fmt::format("{:.1f}", *value) : "null";
}

std::string object_of(const MutantScore& score) {
  return fmt::format(
      R"({{"name":{},"tier":"{}","status":"{}","by":{},"median_s":{},"max_s":{},"kills_s":[{}],"runs":{},"seeds":{},)"
      R"("killed_seeds":{},"load_s":{},"plan":{},"detail":{}}})",
      text(score.name), to_string(score.tier), to_string(score.status), score.by.empty() ? "null" : text(score.by),
      seconds_or_null(score.median_s), seconds_or_null(score.max_s),
      fmt::format("{:.1f}", fmt::join(score.kills_s, ",")), score.runs, score.seeds, score.killed_seeds,
      seconds_or_null(score.load_s), text(score.plan), text(score.detail));
}

std::string object_of(const ControlScore& score) {
  return fmt::format(R"({{"name":{},"status":{},"runs":{},"load_s":{},"detail":{}}})", text(score.name),
                     text(score.status), score.runs, seconds_or_null(score.load_s), text(score.detail));
}

// One line for each score, so that two tables can be compared with `diff`.
template <typename Score>
std::string lines_of(const std::vector<Score>& scores) {
  std::string lines;
  for (const Score& score : scores) lines += (lines.empty() ? "\n  " : ",\n  ") + object_of(score);
  return lines;
}

}  // namespace

std::string to_json(const Scores& scores) {
  return fmt::format("{{\"mutants\":[{}],\n\"controls\":[{}]}}\n", lines_of(scores.mutants), lines_of(scores.controls));
}

}  // namespace ordeal::harness
