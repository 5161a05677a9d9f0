// Reads the settings `when`, `hold` and `within` of a fault that waits for events. Any thread.

#pragma once

#include <optional>
#include <string>

#include "harness/config/reader.h"
#include "nemesis/plan/event.h"

namespace ordeal::harness {

// nullopt: the fault does not wait for an event. Example: when: [{elected: 1}, {fsync: 3, file: wal, at: leader}]
std::optional<nemesis::Trigger> read_trigger(const Section& section, const nemesis::RunSize& size);

// Writes the settings again: "when: [{fsync: 3, at: leader, file: wal}], hold: 20ms, within: 5s".
std::string trigger_yaml(const nemesis::Trigger& trigger);

}  // namespace ordeal::harness
