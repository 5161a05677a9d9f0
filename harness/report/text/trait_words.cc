#include "harness/report/text/trait_words.h"

#include <fmt/format.h>

#include <cstring>

#include "harness/record/events/failure_window.h"
#include "harness/text/quantities.h"
#include "harness/text/terminal_text.h"

namespace ordeal::harness {

std::string trait_words(const std::string& text) {
  return is_log_template(text) ? fmt::format("logged \"{}\"", text) : text.substr(std::strlen(event_trait_prefix));
}

std::string trait_rarity(const Trait& trait, const RunFailure& failure) {
  return fmt::format("{}in {} of {}{}", trait.times > 1 ? counted(trait.times, "time") + "; " : "",
                     grouped(trait.passed_runs), counted(failure.compared_with, "passed run"),
                     trait.passed_runs > 0 && trait.times > trait.passed_times
                         ? ", at most " + counted(trait.passed_times, "time")
                         : "");
}

std::vector<std::string> unusual_lines(const RunFailure& failure) {
  std::vector<std::string> lines;
  for (const Trait& trait : failure.unusual) {
    const std::string what =
        trait.file.empty()
            ? (trait.node.empty() ? "" : trait.node + ": ") + trait_words(trait.text)
            : fmt::format("nodes/{}/{}:{}: {}", trait.node, trait.file, trait.line, elided(trait.example, 240));
    lines.push_back(fmt::format("{} {} ({})", window_time_text(trait.time), what, trait_rarity(trait, failure)));
  }
  return lines;
}

}  // namespace ordeal::harness
