// The settings `when`, `hold` and `within` of a fault that waits for events. Any thread.
//
// `nodes` is the size of the cluster. A scenario passes nullopt, because it binds and checks names itself.

#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "harness/spec/schema/keys.h"
#include "harness/spec/script/condition.h"
#include "nemesis/plan/event.h"

namespace ordeal::harness {

inline constexpr std::int64_t most_events = 1'000'000'000'000;  // bytes count as events

// Example: when: [{elected: 1}, {fsync: 3, file: wal, at: leader}]
void describe_events(Keys& keys, nemesis::Trigger& trigger, std::optional<int> nodes,
                     bool applies);  // without `within`
void describe_trigger(Keys& keys, std::optional<nemesis::Trigger>& when, std::optional<int> nodes);
void read_place(const Setting& at, std::optional<int> nodes, nemesis::Event& event);
std::string event_text_of(const Setting& setting, nemesis::EventKind kind, std::optional<int> nodes);

Condition condition_of(const Setting& setting);
Mentioned mentioned_in(const nemesis::Event& event);  // in its condition, if it has one

}  // namespace ordeal::harness
