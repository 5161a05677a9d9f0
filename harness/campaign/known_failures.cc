#include "harness/campaign/known_failures.h"

#include <fnmatch.h>

#include <algorithm>

#include "harness/config/reader.h"

namespace ordeal::harness {
namespace {

// Days are compared as texts, which gives the right order.
std::string day_of(const Setting& setting) {
  const std::string day = text_of(setting);
  if (::fnmatch("[0-9][0-9][0-9][0-9]-[0-9][0-9]-[0-9][0-9]", day.c_str(), 0) != 0)
    refuse(setting, described(setting) + " is not a date; expected YYYY-MM-DD, such as 2027-03-01");
  return day;
}

}  // namespace

std::vector<KnownFailure> parse_known_failures(std::string_view yaml, const std::string& file) {
  const YamlNode root = parse_document(yaml, file);
  std::vector<KnownFailure> all;
  if (root.kind == YamlNode::Kind::null) return all;
  for (const Setting& item : items_of({root, ""}, "[{failure: linearizable/stale/links, link: ...}]")) {
    const Section section(item, {"failure", "link", "until"});
    KnownFailure known{.failure = text_of(section.require("failure", "add the fingerprint of the known failure"))};
    if (const auto link = section.find("link")) known.link = text_of(*link);
    if (const auto until = section.find("until")) known.until = day_of(*until);
    all.push_back(std::move(known));
  }
  return all;
}

bool matches(const KnownFailure& known, std::string_view fingerprint) {
  const std::string_view text = known.failure;
  return text.ends_with('*') ? fingerprint.starts_with(text.substr(0, text.size() - 1)) : fingerprint == text;
}

const KnownFailure* find_known(const std::vector<KnownFailure>& known, std::string_view fingerprint,
                               std::string_view today) {
  const auto found = std::ranges::find_if(known, [&](const KnownFailure& one) {
    return matches(one, fingerprint) && (one.until.empty() || today <= one.until);
  });
  return found == known.end() ? nullptr : &*found;
}

}  // namespace ordeal::harness
