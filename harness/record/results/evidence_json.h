// The lines of exchanges.jsonl and starts.jsonl (docs/reference/file-formats.md). Pure; any thread.

#pragma once

#include "harness/record/results/exchange.h"
#include "harness/record/results/node_start.h"
#include "harness/record/results/stored_json.h"

namespace ordeal::harness {

BOOST_DESCRIBE_STRUCT(Exchange, (), (node, sent_unix, ended_unix, request, response, trace))
BOOST_DESCRIBE_STRUCT(OperationExchanges, (), (events, process, f, exchanges, omitted))
BOOST_DESCRIBE_STRUCT(NodeStart, (), (node, time, upgraded, version, command, environment, files))

}  // namespace ordeal::harness
