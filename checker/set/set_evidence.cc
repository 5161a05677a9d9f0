#include "checker/set/set_evidence.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "checker/alike_values.h"
#include "checker/phrases.h"

namespace ordeal::checker {
namespace {

std::string set_name(const SetKey& key) {
  return key && !key->empty() ? "set " + *key : "the set";
}

// Tells how the element came to be known.
std::string how_known(const SetElement& element, const History& history) {
  const std::string who = named_with_events(history, element.known);
  if (element.known == SetElement::from_the_begin) return "the element was in the initial set";
  if (element.known == element.add) return fmt::format("{} was acknowledged", who);
  if (element.acknowledged && element.known != element.first_seen)
    return fmt::format("{}, one of several adds of the element, was acknowledged", who);
  return fmt::format("{} returned the element", who);
}

std::string missing_story(const SetViolation& violation, const SetElement& element, const History& history) {
  std::string text = fmt::format("{}. Then {} began, and did not return the element", how_known(element, history),
                                 named_with_events(history, violation.culprit));
  if (violation.kind == SetViolation::Kind::stale) {
    return text + fmt::format("; later, {} did return it", named_with_events(history, element.last_seen));
  }
  text += ", nor did any later read. ";
  if (element.last_seen.call == SetElement::nowhere) return text + "No read ever returned it";
  return text + fmt::format("It was last returned by {}", named_with_events(history, element.last_seen));
}

// An element that a person could mistake for `element` and whose add was called before `event`; end(): there is none.
SetElements::const_iterator alike(const SetElements& elements, const Value& element, std::uint64_t event) {
  return std::find_if(elements.begin(), elements.end(), [&](const auto& other) {
    return other.second.add.call < event && !why_not_equal(element, other.first).empty();
  });
}

std::string phantom_story(const SetViolation& violation, const SetElements& elements, const History& history) {
  const std::string who = named_with_events(history, violation.culprit);
  const auto found = elements.find(violation.element);
  if (found != elements.end() && found->second.add.call < violation.culprit.completion) {
    return fmt::format("{} returned the element, although {} failed and must not take effect", who,
                       named_with_events(history, found->second.add));
  }
  const std::string text = fmt::format("{} returned the element, but no add of it had been invoked by then", who);
  const auto other = alike(elements, violation.element, violation.culprit.completion);
  if (other == elements.end()) return text;
  return fmt::format("{}: {} added {}, but {}", text, named_with_events(history, other->second.add),
                     to_string(other->first), why_not_equal(violation.element, other->first));
}

}  // namespace

void SetElement::see(OperationPlace read) {
  if (first_seen.call == nowhere) first_seen = read;
  if (last_seen.call == nowhere || last_seen.call < read.call) last_seen = read;
  if (missing_since.call != nowhere && missing_since.call < read.call) missing_since = {};
  if (!is_known()) known = read;
}

void SetElement::miss(OperationPlace read) {
  if (first_missed.call == nowhere) first_missed = read;
  if (last_missed.call == nowhere || last_missed.call < read.call) last_missed = read;
  const bool later_than_seen = last_seen.call == nowhere || last_seen.call < read.call;
  if (missing_since.call == nowhere && later_than_seen) missing_since = read;
}

std::string sentence(const SetViolation& violation) {
  const std::string element = to_string(violation.element);
  const std::string set = set_name(violation.key);
  switch (violation.kind) {
    case SetViolation::Kind::lost:
      return fmt::format("lost write: element {} was added to {} and is missing", element, set);
    case SetViolation::Kind::stale:
      return fmt::format(
          "stale read: element {} of {} is missing from a read that began after the element was known to be present",
          element, set);
    case SetViolation::Kind::phantom:
      return fmt::format("phantom element: a read of {} returned {}, which had not been added", set, element);
    case SetViolation::Kind::duplicate:
      return fmt::format("duplicate element: a read of {} returned {} twice", set, element);
  }
  return {};
}

Witness witness_of(const SetViolation& violation, const SetElements& elements, const History& history) {
  const bool missing = violation.kind == SetViolation::Kind::lost || violation.kind == SetViolation::Kind::stale;
  std::vector<OperationPlace> operations;
  const auto found = elements.find(violation.element);
  const auto shown =
      found != elements.end() || missing ? found : alike(elements, violation.element, violation.culprit.completion);
  if (shown != elements.end()) {
    for (const OperationPlace& place : {shown->second.add, shown->second.known, shown->second.last_seen}) {
      const bool later = !missing && place.call > violation.culprit.completion;
      const bool is_operation = place.call != SetElement::nowhere && place != SetElement::from_the_begin;
      if (is_operation && !later) operations.push_back(place);
    }
  }
  const std::string story =
      missing ? missing_story(violation, found->second, history)
      : violation.kind == SetViolation::Kind::phantom
          ? phantom_story(violation, elements, history)
          : fmt::format("{} contains the duplicate", named_with_events(history, violation.culprit));
  std::string why = sentence_case(sentence(violation)) + ". " + sentence_case(story) + ".";
  Witness witness = witness_of(history, violation.key, violation.culprit, std::move(operations), std::move(why));
  if (violation.kind == SetViolation::Kind::stale) witness.anomaly = WitnessAnomaly::stale_read;
  if (violation.kind == SetViolation::Kind::lost) witness.anomaly = WitnessAnomaly::lost_write;
  return witness;
}

}  // namespace ordeal::checker
