#include "harness/cli/one_of.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "harness/spec/schema/plain_text.h"
#include "harness/spec/schema/suggestion.h"

namespace ordeal::harness {

CLI::Validator one_of(std::vector<std::string> words) {
  const std::string all = fmt::format("{{{}}}", fmt::join(words, ","));
  const auto complaint = [words = std::move(words)](const std::string& word) -> std::string {
    if (std::ranges::find(words, word) != words.end()) return "";
    return fmt::format("`{}` is unknown; {}", quotable(word), suggestion(word, {words.begin(), words.end()}));
  };
  return CLI::Validator(complaint, all);
}

}  // namespace ordeal::harness
