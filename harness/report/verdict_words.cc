#include "harness/report/verdict_words.h"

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
      return {"VALID", "Everything that was asked was decided, and it holds."};
    case Verdict::not_exercised:
      return {"NOT EXERCISED", "Too little happened for this run to prove anything; a green would mislead."};
    case Verdict::unknown:
      return {"UNKNOWN", "Something was left undecided, and below is why."};
    case Verdict::unavailable:
      return {"UNAVAILABLE", "No safety violation, but no progress when there should have been."};
    case Verdict::invalid:
      return {"INVALID", "The target broke a safety promise; the evidence is below."};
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

}  // namespace ordeal::harness
