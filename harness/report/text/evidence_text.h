// Requests, responses and node configurations as plain text, for pages and issue texts. Pure; any thread.

#pragma once

#include <string>
#include <vector>

#include "harness/record/results/exchange.h"
#include "harness/record/results/node_start.h"
#include "harness/record/results/results.h"

namespace ordeal::harness {

struct OperationTranscript {
  std::string title;  // "process 2: read → 1 (events 6 to 7)"
  bool is_impossible = false;
  std::string text{};  // of at most six requests
};

// The first `count` operations, in the order of the history.
std::vector<OperationTranscript> transcripts_of(std::vector<OperationExchanges> operations, const Results& results,
                                                std::size_t count);

std::string start_title(const NodeStart& start);  // "n2, started at 3.4 s, version 3.4.23"
std::string start_text(const NodeStart& start);   // the environment, one variable per line, and the command

}  // namespace ordeal::harness
