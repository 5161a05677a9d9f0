// The `bursts` of a plan: clients that work for a while, rest, and all begin again at once. Any thread.

#pragma once

#include <chrono>

#include "nemesis/plan/range.h"

namespace ordeal::harness {

struct Bursts {
  nemesis::DurationRange lasting{std::chrono::milliseconds(500), std::chrono::seconds(3)};
  nemesis::DurationRange apart{std::chrono::milliseconds(200), std::chrono::seconds(2)};  // how long all clients rest
  bool operator==(const Bursts&) const = default;
};

}  // namespace ordeal::harness
