// The lines of exchanges.jsonl and starts.jsonl (docs/reference/file-formats.md). They share the reader and the
// writer of results.json. Pure; any thread.

#pragma once

#include <boost/describe/class.hpp>
#include <optional>
#include <string>
#include <string_view>

#include "harness/record/results/exchange.h"
#include "harness/record/results/node_start.h"

namespace ordeal::harness {

BOOST_DESCRIBE_STRUCT(Exchange, (), (node, sent_unix, ended_unix, request, response, trace))
BOOST_DESCRIBE_STRUCT(OperationExchanges, (), (events, process, f, exchanges, omitted))
BOOST_DESCRIBE_STRUCT(NodeStart, (), (node, time, upgraded, version, command, environment, files))

// With the line break.
std::string to_json_line(const OperationExchanges& operation);
std::string to_json_line(const NodeStart& start);

// nullopt: the line is malformed.
std::optional<OperationExchanges> exchanges_from_json(std::string_view line);
std::optional<NodeStart> node_start_from_json(std::string_view line);

}  // namespace ordeal::harness
