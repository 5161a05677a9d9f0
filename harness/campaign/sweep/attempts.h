// Turns the points of a script into the runs of a sweep, in the order that finds bugs soonest. Pure; any thread.
//
// Each class of points (point_classes.h) is tried once before any is tried twice. Within each such round, the prepared
// node and the rare classes come first.
//
// The kinds of disturbance take turns. Heartbeats and idle loops repeat without end, so messages and threads are folded
// after three rounds. File operations are never folded.

#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "harness/spec/generate/swept_script.h"
#include "nemesis/inject/point.h"

namespace ordeal::harness {

struct SweepAttempt {
  std::size_t script = 0;
  std::vector<generate::Disturbance> disturbances{};
  std::size_t round = 0;
  std::string context{};      // the part of the class by which other nodes and scripts are compared
  bool hits_subject = false;  // of its script; such attempts come first
  bool was_tried = false;
  std::string symptom{};  // of the crash image that it is to confirm, if any

  bool is_survey() const { return disturbances.back().kind == generate::Disturbance::Kind::none; }
  std::string key() const;  // unique within a sweep
};

struct SurveyedAttempts {
  std::vector<SweepAttempt> attempts{};
  std::size_t folded = 0;  // points
};

// Replaces the last disturbance of the survey with each disturbance at each point that it has listed.
SurveyedAttempts attempts_after(const SweepAttempt& survey, const std::vector<nemesis::Point>& points,
                                const generate::SweptScript& swept, const Target& target);

void sort_by_novelty(std::vector<SweepAttempt>& attempts, std::uint64_t seed);

}  // namespace ordeal::harness
