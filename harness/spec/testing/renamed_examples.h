// For tests: one file of each kind that uses every renamed key, value and variable, written as <old|current>.

#pragma once

#include <string>
#include <string_view>

namespace ordeal::harness {

inline constexpr std::string_view renamed_plan = R"(
name: x
<promises|consistency>: sequential
bursts: {<lasting|duration>: 7s, <apart|gap>: 9s}
nemesis:
  <lasting|duration>: 3s
  <at-once|max-concurrent>: 2
  faults:
    - membership: {kinds: [replace], <least-voters|min-voters>: 4, <lasting|duration>: 2s}
    - power-failure: {torn: <draw|random>}
    - io-error: {errors: [<eio|EIO>, <enospc|ENOSPC>]}
)";

// The keys that cannot be combined with those of renamed_plan.
inline constexpr std::string_view renamed_counter_plan = R"(
name: x
workload: {name: counter, <again-percent|resend-percent>: 33}
nemesis: {episodes: {<apart|spacing>: 3s, <calm|cooldown>: 4s}, faults: [kill]}
)";

inline constexpr std::string_view renamed_target = R"(
extends: raftd
<words|extra-args>: ["${<folder|node-dir>}", "${<nodes words|nodes args>:{ip}}", "${<peers words|peers args>:{ip}}"]
<words_of_first|first-node-args>: [--first]
<words_of_others|other-node-args>: [--other]
<stop_signal|stop-signal>: SIGINT
<peer_port|peer-port>: 99
<elects_within|elects-within>: 77s
<election_timeout|election-timeout>: 7s
<log_alarms|log-alarms>: [oops]
<promises|consistency>: sequential
upgrade: {<words|extra-args>: [--new]}
members: {removed: <ends|exits>}
disk:
  <names|directory-sync>: journaled
  <refusals|corruption-messages>: [bad crc]
  corruptible: [{files: wal, kinds: [bit-flip], <spare-end|skip-tail>: 1KiB}]
client: http
http:
  <answers|responses>: [{is: fail, field: /error, <there|exists>: true}]
  read: {url: "/${key}", value: /value, <answers|responses>: [{is: absent, field: /value, <there|exists>: false}]}
  write: {url: "/${key}", body: "${value}"}
)";

inline constexpr std::string_view renamed_scenario = R"(
name: x
<teaches|description>: an example
<explores|exploratory>: true
<demands|strict>: true
spares: 1
workload: counter
<arguments|extra-args>: {raftd: [--all]}
<joining|join-args>: {raftd: [--join]}
steps:
  - await: {<same_members|same-members>: [n1, n2]}
  - invoke: {at: n1, increment: 1, session: s, serial: 1, <retry_at|retry-at>: [n2]}
  - send: {as: W, at: n1, increment: 1, session: s, serial: 2, <retry_at|retry-at>: [n2]}
  - <answer|receive>: {to: W}
  - <power_failure|power-failure>: {as: a, nodes: n1}
  - <io_error|io-error>: {as: b, nodes: n1, call: write, error: <eio|EIO>}
  - io-error: {as: c, nodes: n2, call: write, error: <enospc|ENOSPC>}
  - <slow_disk|slow-disk>: {as: d, nodes: n1, delay: 1ms}
  - <corrupt|corrupt-file>: {as: e, nodes: n1}
  - delay: {as: f, from: n1, to: n2, by: 1s, <overtaken|reorder>: true}
  - member: {add: n4, <ask|at>: n1, expect: <refused|rejected>}
  - member: {add: n4, at: n1, expect: <unanswered|no-response>}
  - only: {<but|except>: etcd, steps: [{repeat: {times: 2, steps: [{pause: {nodes: n1, <lasting|duration>: 1s}}]}}]}
<otherwise|fallback>:
  steps:
    - <disk_full|disk-full>: {as: a, nodes: n1}
)";

// The keys that scenarios share with plans.
inline constexpr std::string_view renamed_load_scenario = R"(
name: x
description: an example
load:
  <promises|consistency>: []
  bursts: {<lasting|duration>: 7s, <apart|gap>: 9s}
  workload: {name: counter, <again-percent|resend-percent>: 33}
steps: [power-failure: {as: a, nodes: n1, torn: <draw|random>}]
)";

inline constexpr std::string_view renamed_campaign = R"(
name: x
<at-once|jobs>: 7
plans: [{scenario: <drawn|random>}]
)";

// Replaces each <old|current> by choose(old, current).
std::string spelled(std::string_view example, const auto& choose) {
  std::string yaml;
  for (std::size_t open = example.find('<'); open != std::string_view::npos; open = example.find('<')) {
    const std::size_t bar = example.find('|'), close = example.find('>');
    yaml += example.substr(0, open);
    yaml += choose(example.substr(open + 1, bar - open - 1), example.substr(bar + 1, close - bar - 1));
    example.remove_prefix(close + 1);
  }
  return yaml.append(example);
}

inline std::string in_old_names(std::string_view example) {
  return spelled(example, [](std::string_view old_name, std::string_view) { return old_name; });
}

inline std::string in_current_names(std::string_view example) {
  return spelled(example, [](std::string_view, std::string_view name) { return name; });
}

}  // namespace ordeal::harness
