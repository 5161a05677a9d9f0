#include "harness/cli/client_names.h"

#include <charconv>
#include <utility>

namespace ordeal::harness {
namespace {

// If `text` starts with `before` and the number of a named process, consumes both and appends `after` and the name.
bool replace_process(std::string_view& text, std::string_view before, std::string_view after, const ClientNames& names,
                     std::string& out) {
  if (!text.starts_with(before)) return false;
  checker::Process process = 0;
  const auto [end, error] = std::from_chars(text.data() + before.size(), text.data() + text.size(), process);
  const auto name = names.find(process);
  if (error != std::errc() || name == names.end()) return false;
  out.append(after).append(name->second);
  text.remove_prefix(static_cast<std::size_t>(end - text.data()));
  return true;
}

}  // namespace

std::string with_client_names(std::string_view text, const ClientNames& names) {
  if (names.empty()) return std::string(text);
  std::string out;
  for (bool is_quoted = false; !text.empty();) {
    const auto replace = [&](std::string_view before, std::string_view after) {
      return !is_quoted && replace_process(text, before, after, names, out);
    };
    if (replace("process ", "client ") || replace("Process ", "Client ")) continue;
    if (replace("processes ", "clients ") || replace("Processes ", "Clients ")) {
      replace(" and ", " and ");
      continue;
    }
    if (text.starts_with('"') && !out.ends_with('\\')) is_quoted = !is_quoted;
    if (text.front() == '\n') is_quoted = false;
    out += text.front();
    text.remove_prefix(1);
  }
  return out;
}

void name_clients(checker::Finding& finding, const ClientNames& names) {
  const auto rename = [&](std::string& text) { text = with_client_names(text, names); };
  rename(finding.summary);
  for (std::string& detail : finding.details) rename(detail);
  if (!finding.witness) return;
  checker::Witness& witness = *finding.witness;
  rename(witness.explanation);
  rename(witness.begins);
  for (std::string& state : witness.last_states) rename(state);
  for (std::string& step : witness.cycle) rename(step);
  for (checker::LastState& state : witness.states) {
    rename(state.pending);
    rename(state.why_not);
  }
  if (witness.blocks) rename(witness.blocks->sentence);
}

}  // namespace ordeal::harness
