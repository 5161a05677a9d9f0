#include "harness/spec/schema/stored_names.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "harness/spec/plan/plan.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/schema/input_file.h"
#include "harness/spec/script/scenario.h"
#include "harness/spec/target/target.h"
#include "nemesis/inject/testing/temporary_directory.h"

namespace ordeal::harness {
namespace {

// Together, the examples use every renamed key, value and variable, written as <old|current>.
constexpr std::string_view renamed_plan = R"(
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
constexpr std::string_view renamed_counter_plan = R"(
name: x
workload: {name: counter, <again-percent|resend-percent>: 33}
nemesis: {episodes: {<apart|spacing>: 3s, <calm|cooldown>: 4s}, faults: [kill]}
)";

constexpr std::string_view renamed_target = R"(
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

constexpr std::string_view renamed_scenario = R"(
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
constexpr std::string_view renamed_load_scenario = R"(
name: x
description: an example
load:
  <promises|consistency>: []
  bursts: {<lasting|duration>: 7s, <apart|gap>: 9s}
  workload: {name: counter, <again-percent|resend-percent>: 33}
steps: [power-failure: {as: a, nodes: n1, torn: <draw|random>}]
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

std::string in_old_names(std::string_view example) {
  return spelled(example, [](std::string_view old_name, std::string_view) { return old_name; });
}

std::string in_current_names(std::string_view example) {
  return spelled(example, [](std::string_view, std::string_view name) { return name; });
}

constexpr std::pair<std::string_view, std::string_view> renamed_examples[] = {{"plan", renamed_plan},
                                                                              {"plan", renamed_counter_plan},
                                                                              {"target", renamed_target},
                                                                              {"scenario", renamed_scenario},
                                                                              {"scenario", renamed_load_scenario}};

class StoredNames : public testing::Test {
 protected:
  // The error with which the reader of that kind rejects the text; empty: it accepts the text.
  std::string error_in(std::string_view kind, const std::string& yaml) const {
    const std::filesystem::path file = directory_.path() / "x.yaml";
    std::ofstream(file) << yaml;
    try {
      if (kind == "plan") load_plan(file, {});
      if (kind == "target") load_target(file, ORDEAL_CONFIGS);
      if (kind == "scenario") script::parse_scenario(read_input_file(file, "scenario"), file, "raftd");
    } catch (const ConfigError& error) {
      return error.what();
    }
    return "";
  }

  const nemesis::TemporaryDirectory directory_;
};

TEST_F(StoredNames, AreReplacedWithoutAnyOtherChange) {
  for (const auto& [kind, example] : renamed_examples) {
    EXPECT_EQ(with_current_names(in_old_names(example), kind, "x.yaml"), in_current_names(example));
    EXPECT_EQ(with_current_names(in_current_names(example), kind, "x.yaml"), in_current_names(example));
  }
}

TEST_F(StoredNames, AreReplacedInAnyNotation) {
  for (const std::string_view example :
       {"# peer_port\n\"<peer_port|peer-port>\": 1  # words\n", "{name: \"äöü peer_port\", '<peer_port|peer-port>': 1}",
        "name: x\r\n<peer_port|peer-port>: 1\r\n",
        "\xEF\xBB\xBF<peer_port|peer-port>: 1\n<log_alarms|log-alarms>: []\n",
        "http:\n  read: &r {<answers|responses>: []}\n  write: *r\n", "members:\n  removed: &it\n    <ends|exits>\n"}) {
    EXPECT_EQ(with_current_names(in_old_names(example), "target", "x.yaml"), in_current_names(example));
  }
}

TEST_F(StoredNames, AreNotReplacedInKeysAndValuesThatTheUserChooses) {
  const std::pair<std::string_view, std::string_view> places[] = {
      {"plan", "knobs: <|>"},
      {"target", "{environment: <|>, upgrade: {environment: <|>}, files: <|>, programs: <|>}"},
      {"target", "{knobs: <|>, election-timeout: <|>, http: {headers: <|>, read: {headers: <|>}}}"},
      {"target", "{knobs: {disk: <|>, upgrade: <|>}}"},
      {"scenario", "{knobs: <|>, extra-args: <|>, join-args: <|>, fallback: {knobs: <|>}}"},
      {"scenario", "steps: [{note: <|>}, {repeat: {steps: [{report: <|>}]}}]"},
  };
  for (const auto& [ignored, example] : renamed_examples) {
    spelled(example, [&](std::string_view name, auto) {
      for (const auto& [kind, place] : places) {
        const std::string yaml = spelled(place, [&](auto, auto) { return fmt::format("{{'{0}': '{0}'}}", name); });
        EXPECT_EQ(with_current_names(yaml, kind, "x.yaml"), yaml);
      }
      return name;
    });
  }
}

TEST_F(StoredNames, AreEachAnErrorInAUsersFile) {
  for (const auto& [kind, example] : renamed_examples) {
    ASSERT_EQ(error_in(kind, in_current_names(example)), "");
    for (int chosen = 0; chosen < std::ranges::count(example, '<'); ++chosen) {
      int at = 0;
      const std::string yaml = spelled(example, [&](auto old, auto name) { return at++ == chosen ? old : name; });
      EXPECT_NE(error_in(kind, yaml), "") << yaml;
    }
  }
  EXPECT_THAT(error_in("target", "extends: raftd\npeer_port: 1"), testing::HasSubstr("peer_port: unknown key"));
}

TEST_F(StoredNames, OpenInARunDirectory) {
  for (const char* name : {"plan.yaml", "target.yaml", "results.json"}) std::ofstream(directory_.path() / name) << "{}";
  for (const auto& [kind, example] : renamed_examples) EXPECT_EQ(error_in(kind, in_old_names(example)), "") << example;
}

}  // namespace
}  // namespace ordeal::harness
