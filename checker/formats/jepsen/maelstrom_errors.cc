#include "checker/formats/jepsen/maelstrom_errors.h"

#include <algorithm>

namespace ordeal::checker {
namespace {

// The name in `name`, `["name", "text"]` (from EDN) or `[:name "text"]` (from a log).
std::string_view maelstrom_error_name(std::string_view error) {
  error.remove_prefix(std::min(error.find_first_not_of("[:\""), error.size()));
  return error.substr(0, error.find_first_of("\" ]"));
}

// For [old new] or [key [old new]].
bool expects_a_value(const Value& cas) {
  const List* pair = cas.get_if<List>();
  if (pair == nullptr || pair->size() != 2 || pair->front().is_nil()) return false;
  return pair->back().get_if<List>() == nullptr || expects_a_value(pair->back());
}

}  // namespace

bool interpret_maelstrom_error(Event& event) {
  if (event.type != EventType::fail) return false;
  const bool is_missing = maelstrom_error_name(event.error) == "key-does-not-exist";
  if (event.f == "read" && is_missing) {
    event.type = EventType::ok;
    event.error.clear();
  }
  if (event.f == "cas" && is_missing && expects_a_value(event.value)) event.error = "mismatch";
  return is_missing;
}

void interpret_maelstrom_errors(HistoryFile& file) {
  for (Event& event : file.events) {
    if (interpret_maelstrom_error(event)) file.notes.starts_empty = true;
  }
}

}  // namespace ordeal::checker
