#include "harness/campaign/summary/known_failures.h"

#include <fnmatch.h>

#include <algorithm>

#include "harness/record/logs/log_template.h"

namespace ordeal::harness {
namespace {

// Days are compared as texts, which gives the right order.
std::string day_of(const Setting& setting) {
  const std::string day = text_of(setting);
  if (::fnmatch("[0-9][0-9][0-9][0-9]-[0-9][0-9]-[0-9][0-9]", day.c_str(), 0) != 0)
    refuse(setting, described(setting) + " is not a date; expected YYYY-MM-DD, such as 2027-03-01");
  return day;
}

std::string log_pattern_of(const Setting& setting) {
  std::string pattern = text_of(setting);
  if (pattern.find_first_not_of("* \t") == std::string::npos)
    refuse(setting, described(setting) + " matches every line; quote some words of the line, or remove this key");
  return pattern;
}

bool is_in_force(const KnownFailure& known, std::string_view target, std::string_view today) {
  return (known.target.empty() || known.target == target) && (known.until.empty() || today <= known.until);
}

// A run searches its logs for the entries that it knows. For a later entry, only templates are left.
bool has_logged(const RunFailure& failure, const std::string& log) {
  return log.empty() || std::ranges::count(failure.logged, log) > 0 ||
         std::ranges::any_of(failure.nearby, [&](const std::string& text) { return contains_pattern(text, log); });
}

}  // namespace

ValueType<std::vector<KnownFailure>> a_known_failure_list() {
  const auto entry = a_section<KnownFailure>([](Keys& keys, KnownFailure& known) {
    keys.add("failure", known.failure, a_string(), "A fingerprint, or a prefix followed by `*`",
             {.hint = "add the fingerprint of the known failure", .required = true});
    keys.add("log", known.log, a_string(log_pattern_of),
             "Limits the entry to failures whose node logged this text at that time; `*` stands for any text");
    keys.add("target", known.target, a_string(), "Limits the entry to the target with this `name`");
    keys.add("link", known.link, a_string(), "A URL or note that reports show with the failure");
    keys.add("until", known.until, a_string(day_of), "Last day (UTC) on which the entry applies");
  });
  return a_list(entry, "[{failure: linearizable/stale-read/links, link: ...}]", Items::any_number);
}

std::vector<KnownFailure> parse_known_failures(std::string_view yaml, const std::string& file) {
  const YamlNode root = parse_document(yaml, file);
  const YamlNode* const under_key = root.entries.size() == 1 ? find(root, "known") : nullptr;
  const Setting list = under_key != nullptr ? Setting{*under_key, "known"} : Setting{root, ""};
  return list.node.kind == YamlNode::Kind::null ? std::vector<KnownFailure>() : a_known_failure_list().read(list);
}

const Shape& known_failures_shape() {
  static const Shape shape = Keys::expand(a_known_failure_list());
  return shape;
}

const KnownFailure* find_known(const std::vector<KnownFailure>& known, const RunFailure& failure,
                               std::string_view target, std::string_view today) {
  const auto found = std::ranges::find_if(known, [&](const KnownFailure& one) {
    return is_in_force(one, target, today) && fingerprint_matches(one.failure, failure.fingerprint) &&
           has_logged(failure, one.log);
  });
  return found == known.end() ? nullptr : &*found;
}

bool are_known(const std::vector<KnownFailure>& known, const std::vector<RunFailure>& failures, std::string_view target,
               std::string_view today) {
  return std::ranges::all_of(failures,
                             [&](const RunFailure& one) { return find_known(known, one, target, today) != nullptr; });
}

std::vector<KnownPattern> patterns_in_force(const std::vector<KnownFailure>& known, std::string_view target,
                                            std::string_view today) {
  std::vector<KnownPattern> patterns;
  for (const KnownFailure& one : known) {
    if (is_in_force(one, target, today)) patterns.push_back({one.failure, one.log});
  }
  return patterns;
}

}  // namespace ordeal::harness
