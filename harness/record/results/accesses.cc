#include "harness/record/results/accesses.h"

#include <fmt/format.h>

#include "harness/text/terminal_text.h"

namespace ordeal::harness {
namespace {

using checker::List;
using checker::Value;

std::string object_text(const Value& object) {
  const auto* name = object.get_if<std::string>();
  return name == nullptr ? value_text(object) : elided(for_terminal(*name), 30);
}

std::string read_text(const Value& value) {
  constexpr std::ptrdiff_t most = 6;
  const auto* list = value.get_if<List>();
  if (list == nullptr || std::ssize(*list) <= most) return value_text(value);
  return "[…, " + value_text(List(list->end() - most + 1, list->end())).substr(1);
}

}  // namespace

std::vector<AccessText> accesses_of(const PairedOperation& operation) {
  const bool is_answered = operation.outcome() == checker::EventType::ok;
  const auto* accesses = (is_answered ? *operation.completion : operation.first()).value.get_if<List>();
  if (operation.first().f != "txn" || accesses == nullptr) return {};
  std::vector<AccessText> texts;
  for (const Value& one : *accesses) {
    const auto* access = one.get_if<List>();
    const auto* f = access != nullptr && access->size() == 3 ? access->front().get_if<std::string>() : nullptr;
    if (f == nullptr) return {};
    const std::string object = object_text((*access)[1]);
    if (*f == "r" || *f == "read") {
      texts.push_back({.call = "read " + object, .answer = is_answered ? read_text(access->back()) : ""});
    } else {
      const std::string verb = *f == "w" ? "write" : elided(for_terminal(*f), 30);
      texts.push_back({.call = fmt::format("{} {} to {}", verb, value_text(access->back()), object), .answer = {}});
    }
  }
  return texts;
}

}  // namespace ordeal::harness
