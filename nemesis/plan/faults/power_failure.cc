#include "nemesis/plan/faults/power_failure.h"

#include <fmt/format.h>

namespace ordeal::nemesis {

const Words<Torn>& words(Torn) {
  static const Words<Torn> table{
      {Torn::no, "false", "Discard all unsynced writes"},
      {Torn::yes, "true", "Keep a prefix of the unsynced writes, or all but one page of a file"},
      {Torn::draw, "random", "Choose true or false at random for each fault"},
  };
  return table;
}

std::string PowerFailure::text() const {
  return fmt::format("{} {}{}", name, to_string(selector), torn == Torn::yes ? " torn" : "");
}

}  // namespace ordeal::nemesis
