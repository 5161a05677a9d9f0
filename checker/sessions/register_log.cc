#include "checker/sessions/register_log.h"

#include <fmt/format.h>

#include "checker/history.h"

namespace ordeal::checker {
namespace {

bool writes_register(Verb f) {
  return f == verb::write || f == verb::put;
}

void require_register(const CompactEvent& event, const Vocabulary& vocabulary) {
  if (verb::reads(event.f) || writes_register(event.f)) return;
  const std::string& f = vocabulary.verb_name(event.f);
  if (event.f != verb::cas) {
    throw MalformedHistory(
        event.index, fmt::format("a register does not support the operation {}; it supports read, write and cas", f));
  }
  if (event.second.is_absent()) {
    throw MalformedHistory(event.index, "the value of a cas must be a list of two elements, [expected, new]");
  }
}

}  // namespace

void RegisterLog::observe(const CompactEvent& event, const Vocabulary& vocabulary) {
  if (event.type == EventType::invoke) {
    require_register(event, vocabulary);
    RegisterOperations& operations = registers_[event.key];
    open_[event.process] = {.call = event.index, .at = static_cast<std::uint32_t>(operations.size())};
    if (verb::reads(event.f)) return;
    RegisterOperation change{.place = {.call = event.index}, .process = event.process};
    change.found = event.f == verb::cas ? event.value : Atom::absent();
    change.left = event.f == verb::cas ? event.second : event.value;
    operations.push_back(change);
    ++kept_;
    return;
  }
  const auto found = open_.find(event.process);
  if (found == open_.end()) return;
  const Open call = found->second;
  open_.erase(found);
  if (event.type == EventType::ok) ++operations_;
  RegisterOperations& operations = registers_[event.key];
  if (!verb::reads(event.f)) {
    RegisterOperation& change = operations[call.at];
    change.failed = event.type == EventType::fail;
    if (event.type != EventType::info) change.place.completion = event.index;
  } else if (event.type == EventType::ok) {
    operations.push_back(
        {.place = {.call = call.call, .completion = event.index}, .process = event.process, .found = event.value});
    ++kept_;
  }
}

}  // namespace ordeal::checker
