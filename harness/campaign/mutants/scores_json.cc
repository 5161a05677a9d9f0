#include "harness/campaign/mutants/scores_json.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <boost/json/value_to.hpp>

#include "harness/spec/schema/config_error.h"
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

// A field that is missing or null has the default value.
template <typename Value>
Value field_in(const json::value& object, const char* name) {
  const json::value* value = object.as_object().if_contains(name);
  return value == nullptr || value->is_null() ? Value{} : json::value_to<Value>(*value);
}

MutantScore mutant_of(const json::value& object) {
  const auto status = field_in<std::string>(object, "status");
  return {.name = field_in<std::string>(object, "name"),
          .tier = parse_tier(field_in<std::string>(object, "tier"), "tier"),
          .plan = field_in<std::string>(object, "plan"),
          .status = status == "killed"   ? MutantStatus::killed
                    : status == "broken" ? MutantStatus::broken
                                         : MutantStatus::survived,
          .by = field_in<std::string>(object, "by"),
          .median_s = field_in<std::optional<double>>(object, "median_s"),
          .max_s = field_in<std::optional<double>>(object, "max_s"),
          .kills_s = field_in<std::vector<double>>(object, "kills_s"),
          .runs = field_in<int>(object, "runs"),
          .seeds = field_in<int>(object, "seeds"),
          .killed_seeds = field_in<int>(object, "killed_seeds"),
          .load_s = field_in<double>(object, "load_s"),
          .detail = field_in<std::string>(object, "detail")};
}

ControlScore control_of(const json::value& object) {
  return {.name = field_in<std::string>(object, "name"),
          .status = field_in<std::string>(object, "status"),
          .runs = field_in<int>(object, "runs"),
          .load_s = field_in<double>(object, "load_s"),
          .detail = field_in<std::string>(object, "detail")};
}

}  // namespace

std::string to_json(const Scores& scores) {
  return fmt::format("{{\"mutants\":[{}],\n\"controls\":[{}]}}\n", lines_of(scores.mutants), lines_of(scores.controls));
}

Scores scores_from_json(std::string_view content, const std::string& file) {
  Scores scores;
  try {
    const json::value value = json::parse({content.data(), content.size()});
    for (const json::value& one : value.at("mutants").as_array()) scores.mutants.push_back(mutant_of(one));
    for (const json::value& one : value.at("controls").as_array()) scores.controls.push_back(control_of(one));
  } catch (const std::exception& error) {
    throw ConfigError(fmt::format("{}: invalid scores file ({}); regenerate it with `ordeal mutants --json {}`", file,
                                  error.what(), file));
  }
  return scores;
}

}  // namespace ordeal::harness
