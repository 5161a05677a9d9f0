#include "harness/report/text/verdict_words.h"

namespace ordeal::harness {
namespace {

using checker::Verdict;

struct Words {
  const char* word = "";
  const char* meaning = "";
};

Words wording(Verdict verdict) {
  switch (verdict) {
    case Verdict::valid:
      return {"VALID", "All checks passed."};
    case Verdict::not_exercised:
      return {"NOT EXERCISED", "Inconclusive: the run did not exercise the target enough."};
    case Verdict::unknown:
      return {"UNKNOWN", "Inconclusive: at least one check could not reach a verdict."};
    case Verdict::unavailable:
      return {"UNAVAILABLE", "The target crashed, stalled or leaked resources. No safety violation was found."};
    case Verdict::invalid:
      return {"INVALID", "The target violated a safety property."};
  }
  return {};
}

}  // namespace

std::string verdict_word(Verdict verdict) {
  return wording(verdict).word;
}

std::string verdict_meaning(Verdict verdict) {
  return wording(verdict).meaning;
}

ShownFinding as_shown(const checker::Finding& finding) {
  const ShownFinding prefixes[] = {
      {"skipped", "skipped: "}, {"skipped", "not checked: "}, {"partial", "partly checked: "}};
  for (const auto& [label, prefix] : prefixes) {
    if (finding.verdict == checker::Verdict::valid && finding.summary.starts_with(prefix))
      return {label, finding.summary.substr(prefix.size())};
  }
  return {checker::to_string(finding.verdict), finding.summary};
}

}  // namespace ordeal::harness
