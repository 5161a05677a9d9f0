// What happened around a failure, as the rows of a sequence diagram: events, and between them the packets that the
// nodes exchanged. Pure; any thread.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/record/events/failure_window.h"
#include "harness/record/results/run_samples.h"

namespace ordeal::harness {

struct LinkTraffic {
  std::size_t from = 0, to = 0;  // indexes of nodes
  std::uint64_t sent = 0, dropped = 0;
};

struct SequenceRow {
  enum class Kind : std::uint8_t { roles, fault, request, response, note, traffic, omitted };

  std::chrono::nanoseconds time{0};  // for traffic: its start
  Kind kind = Kind::note;
  std::string text{};
  std::string node{};  // of a request or response
  bool bad = false;    // it shows the failure
  std::vector<LinkTraffic> links{};
};

struct Sequence {
  std::vector<std::string> nodes;  // at most 12
  std::vector<SequenceRow> rows;   // by time; of the faults and role changes, the 24 nearest to the failure
  bool has_traffic = false;        // packets were counted
};

Sequence sequence_of(const Results& results, const HistoryDigest& history, const FailureWindow& window,
                     const RunSamples& samples);

}  // namespace ordeal::harness
