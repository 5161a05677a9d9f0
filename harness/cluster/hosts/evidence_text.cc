#include "harness/cluster/hosts/evidence_text.h"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "checker/formats/json/json_value.h"
#include "harness/record/events/recorded_losses.h"

namespace ordeal::harness {
namespace {

// The same field that the history gets.
boost::json::value json_of_losses(const std::vector<nemesis::Loss>& losses) {
  std::string text;
  checker::write_json_value(text, value_of(losses));
  return boost::json::parse(text);
}

std::vector<nemesis::Loss> losses_in(const boost::json::value& lost) {
  const std::string text = boost::json::serialize(lost);
  checker::Cursor cursor(text, "data lost in a power failure");
  return losses_of(checker::parse_json(cursor));
}

}  // namespace

boost::json::object to_fields(const nemesis::Evidence& evidence) {
  boost::json::object counts;
  for (const auto& [name, count] : evidence.counts) counts[name] = count;
  return {{"effect", evidence.effect ? 1 : 0},
          {"counts", std::move(counts)},
          {"lost", json_of_losses(evidence.losses)},
          {"note", evidence.note}};
}

nemesis::Evidence evidence_of(const Frame& frame) {
  nemesis::Evidence evidence{.effect = frame.number("effect") > 0, .note = frame.text("note")};
  if (const auto* counts = frame.fields.if_contains("counts"); counts != nullptr && counts->is_object()) {
    for (const boost::json::key_value_pair& count : counts->get_object()) {
      evidence.counts.emplace_back(std::string(count.key()), count.value().to_number<std::int64_t>());
    }
  }
  if (const auto* lost = frame.fields.if_contains("lost")) evidence.losses = losses_in(*lost);
  return evidence;
}

}  // namespace ordeal::harness
