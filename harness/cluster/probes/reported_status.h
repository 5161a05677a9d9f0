// Parses what a node reports about itself: its claim to lead, its status and its metrics. Pure; any thread.

#pragma once

#include <boost/json/object.hpp>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "checker/event.h"
#include "harness/spec/script/condition.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness {

// The term in which the response claims to lead; nullopt: it makes no such claim. A missing term counts as 0.
std::optional<std::uint64_t> claimed_term(const LeaderProbe& probe, const std::string& body);

// Translates a status into the field names and types of raftd's /status, and omits missing fields:
//
//   {"state":"Leader","term":"7"}   with   role: state, term: term   ->   {"role":"leader","term":7}
//
// "Leading", "LEADER since 12:00" and "StateLeader" all mean leader. Without a `reading`, the body is taken as it is;
// nullopt: it is not a JSON object.
std::optional<boost::json::object> parse_status(const std::optional<StatusReading>& reading, const std::string& body);

// The event that checker/status/status_check.h describes. Omits fields of the wrong type. The fields of the optional
// invariants count only if the target file maps them: a response that happens to use their names guarantees nothing.
checker::Event status_event(const std::string& node, std::int64_t life, const boost::json::object& status,
                            bool is_mapped = false);
// The scalar fields, for conditions. If there is no state hash, the applied index stands in for it.
std::map<std::string, Quantity> status_fields(const boost::json::object& status);
// Metrics in Prometheus' text format, summed over their labels and rounded down.
std::map<std::string, std::int64_t> metric_sums(std::string_view body);

}  // namespace ordeal::harness
