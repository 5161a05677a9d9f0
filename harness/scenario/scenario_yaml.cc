// Reads the YAML of a scenario into typed steps.

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "harness/config/aliases.h"
#include "harness/config/document.h"
#include "harness/config/reader.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/scope.h"
#include "harness/scenario/step_yaml.h"

namespace ordeal::harness {
namespace {

constexpr std::int64_t most_steps = 1000;

// Reads the steps of a file, and keeps track of the names that they bind.
class Reader {
 public:
  Reader(std::string_view yaml, int nodes, ScenarioWorkload workload) : scope_(nodes), workload_(workload) {
    for (std::size_t begin = 0; begin <= yaml.size();) {
      const std::size_t end = std::min(yaml.find('\n', begin), yaml.size());
      lines_.emplace_back(yaml.substr(begin, end - begin));
      begin = end + 1;
    }
  }

  void read(const Setting& list, const std::string& suffix) {
    for (const Setting& item : items_of(list, "[{await: {leader: L}}, {kill: L}]")) {
      const Section section(item, step_kinds());
      if (item.node.entries.size() != 1) refuse(item, "expected exactly one step; put each step in its own list item");
      const std::string& kind = item.node.entries.front().key;
      const Setting body = *section.find(kind);
      if (kind == "repeat") {
        repeat(body);
        continue;
      }
      if (kind == "only") {
        only(body, suffix);
        continue;
      }
      if (static_cast<std::int64_t>(steps_.size()) >= most_steps) {
        refuse(item, fmt::format("too many steps; the limit is {}, including repetitions", most_steps));
      }
      steps_.push_back({.line = item.node.place.line,
                        .text = text_of_line(item.node.place.line) + suffix,
                        .only_on = only_on_,
                        .but_on = but_on_,
                        .what = read_step(kind, body, workload_, scope_)});
    }
  }

  std::vector<Step> take(const Setting& list) {
    if (!scope_.unanswered().empty()) {
      refuse(list, fmt::format("no step waits for the response to \"{}\"; add {{receive: {{to: {}, expect: ...}}}}",
                               scope_.unanswered(), scope_.unanswered()));
    }
    return std::move(steps_);
  }

 private:
  void repeat(const Setting& setting) {
    const Section section(setting, {"times", "steps"});
    const std::int64_t times = whole_number_of(section.require("times", "specify the number of repetitions"), 2, 100);
    const Setting steps = section.require("steps", "list the steps to repeat");
    for (std::int64_t i = 1; i <= times; ++i) read(steps, fmt::format(" ({} of {})", i, times));
  }

  // Names that these steps bind are known only among them, since other targets skip them.
  void only(const Setting& setting, const std::string& suffix) {
    const Section section(setting, {"on", "except", "steps"});
    const auto on = section.find("on"), but = section.find("except");
    if (on.has_value() == but.has_value())
      refuse(setting, "expected exactly one of `on` and `except`, such as on: raftd");
    if (!only_on_.empty() || !but_on_.empty())
      refuse(setting, "`only` blocks cannot be nested; move this block out of the enclosing one");
    const Scope outside = scope_;
    if (on) only_on_ = text_of(*on);
    if (but) but_on_ = text_of(*but);
    read(section.require("steps", "list the steps for the selected targets"), suffix);
    only_on_.clear();
    but_on_.clear();
    scope_ = outside;
  }

  // As it is written, but without the dash of the list and without a comment.
  std::string text_of_line(int line) const {
    std::string text = lines_.at(static_cast<std::size_t>(line) - 1);
    text = text.substr(0, text.find(" #"));
    const std::size_t begin = text.find_first_not_of(" -");
    const std::size_t end = text.find_last_not_of(" \r");
    return begin == std::string::npos ? text : text.substr(begin, end - begin + 1);
  }

  Scope scope_;
  ScenarioWorkload workload_;
  std::string only_on_, but_on_;  // apply to the steps that are being read
  std::vector<std::string> lines_;
  std::vector<Step> steps_;
};

std::map<std::string, std::string> knobs_of(const Setting& setting) {
  if (setting.node.kind != YamlNode::Kind::map)
    refuse(setting, "expected a map, such as {elections: without-pre-vote}");
  std::map<std::string, std::string> knobs;
  for (const Entry& entry : setting.node.entries) knobs[entry.key] = text_of(setting_of(setting, entry));
  return knobs;
}

std::map<std::string, std::vector<std::string>> read_arguments(const Setting& setting) {
  std::map<std::string, std::vector<std::string>> arguments;
  if (setting.node.kind != YamlNode::Kind::map) {
    refuse(setting,
           fmt::format("expected a map from target names to arguments, such as {{raftd: [--no-pre-vote]}}, got {}",
                       described(setting)));
  }
  for (const Entry& entry : setting.node.entries) {
    const Setting words = setting_of(setting, entry);
    std::vector<std::string>& added = arguments[entry.key];  // none: the target is named, and needs no more words
    if (entry.key != other_targets) {
      for (const Setting& item : items_or_none_of(words, "[--no-pre-vote]")) added.push_back(text_of(item));
    } else if (!entry.value.items.empty()) {
      refuse(words, "arguments can only be given for a named target; use [] to allow other targets");
    }
  }
  return arguments;
}

// Accepts any answer, and shortens the time for which steps wait.
void demand_nothing(std::vector<Step>& steps) {
  using std::chrono::seconds;
  std::erase_if(steps, [](const Step& step) {
    return std::holds_alternative<Assert>(step.what) || std::holds_alternative<Report>(step.what);
  });
  const Expectation anything{.types = {checker::EventType::ok, checker::EventType::fail, checker::EventType::info}};
  const auto shorten = [](std::optional<std::chrono::nanoseconds>& within, std::chrono::nanoseconds most) {
    within = std::min(within.value_or(most), most);
  };
  for (Step& step : steps) {
    if (auto* await = std::get_if<Await>(&step.what)) {
      const bool for_leader = std::holds_alternative<AwaitLeader>(await->what);
      shorten(await->within, for_leader ? seconds(3) : seconds(1));
    }
    if (auto* invoke = std::get_if<Invoke>(&step.what)) invoke->expectation = anything;
    if (auto* answer = std::get_if<Answer>(&step.what)) answer->expectation = anything;
    if (auto* transfer = std::get_if<TransferTo>(&step.what)) transfer->end = TransferTo::End::any;
    if (auto* member = std::get_if<Member>(&step.what)) {
      member->expect = ChangeReply::any;
      shorten(member->within, seconds(2));
    }
  }
}

}  // namespace

Scenario parse_scenario(std::string_view yaml, const std::string& file) {
  const YamlNode root = with_current_names(parse_document(yaml, file), AliasScope::scenario);
  if (root.kind != YamlNode::Kind::map)
    refuse(root.place, "",
           "expected a scenario: a map with name, description and steps; see docs/reference/scenario.md");
  const Section section({root, ""}, {"name", "description", "exploratory", "strict", "nodes", "spares", "workload",
                                     "extra-args", "knobs", "join-args", "mutants", "fallback", "steps"});
  Scenario scenario;
  const Setting name = section.require("name", "specify the file name without .yaml");
  scenario.name = text_of(name);
  if (scenario.name != std::filesystem::path(file).stem().string()) {
    refuse(name, fmt::format("\"{}\" does not match the file name; use {} or rename the file", scenario.name,
                             std::filesystem::path(file).stem().string()));
  }
  scenario.teaches = text_of(section.require("description", "describe in one line what the scenario tests"));
  if (const auto nodes = section.find("nodes")) scenario.nodes = static_cast<int>(whole_number_of(*nodes, 1, 9));
  if (const auto explores = section.find("exploratory")) scenario.explores = truth_of(*explores);
  if (const auto demands = section.find("strict")) scenario.demands = truth_of(*demands);
  if (const auto spares = section.find("spares")) scenario.spares = static_cast<int>(whole_number_of(*spares, 0, 9));
  if (const auto workload = section.find("workload")) {
    const bool counter = one_of(*workload, "workload", {"register", "counter"}) == "counter";
    scenario.workload = counter ? ScenarioWorkload::counter : ScenarioWorkload::register_;
  }
  if (const auto arguments = section.find("extra-args")) scenario.arguments = read_arguments(*arguments);
  if (const auto knobs = section.find("knobs")) scenario.knobs = knobs_of(*knobs);
  if (const auto joining = section.find("join-args")) {
    scenario.joining = read_arguments(*joining);
    if (scenario.spares == 0)
      refuse(*joining, "applies only to nodes that are added, but the scenario has no spares; set spares: 1");
  }
  if (const auto mutants = section.find("mutants")) {
    for (const Setting& item : items_of(*mutants, "[no-stepdown]")) scenario.mutants.push_back(text_of(item));
  }
  const auto read_steps = [&](const Setting& steps, ScenarioWorkload workload) {
    Reader reader(yaml, scenario.nodes + scenario.spares, workload);
    reader.read(steps, "");
    std::vector<Step> read = reader.take(steps);
    if (!scenario.demands) demand_nothing(read);
    return read;
  };
  scenario.steps = read_steps(section.require("steps", "list the steps, one per item"), scenario.workload);
  if (const auto otherwise = section.find("fallback")) {
    const Section others(*otherwise, {"knobs", "steps"});
    if (const auto knobs = others.find("knobs")) scenario.knobs_otherwise = knobs_of(*knobs);
    scenario.otherwise =
        read_steps(others.require("steps", "list the steps, one per item"), ScenarioWorkload::register_);
  }
  return scenario;
}

}  // namespace ordeal::harness
