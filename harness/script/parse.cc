// Parses a scenario file: its top-level keys and its lists of steps.

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <sstream>
#include <utility>

#include "harness/config/aliases.h"
#include "harness/config/plan_sections.h"
#include "harness/script/names.h"
#include "harness/script/scenario.h"
#include "harness/script/syntax.h"

namespace ordeal::harness::script {
namespace {

constexpr int most_steps = 50'000;
constexpr std::string_view other_targets = "others";

// Throws at the first value within `setting` that mentions the name, if there is one.
void refuse_at_name(const Setting& setting, const NameError& error) {
  std::string text = fmt::format(" {} ", setting.node.text);
  std::ranges::replace(text, '.', ' ');
  if (text.find(fmt::format(" {} ", error.name)) != std::string::npos) refuse(setting, error.message);
  for (const YamlNode& item : setting.node.items) refuse_at_name({item, setting.path}, error);
  for (const Entry& entry : setting.node.entries) refuse_at_name(setting_of(setting, entry), error);
}

// Appends steps to a script. Expands `repeat` and `only`, and checks names.
class StepsParser {
 public:
  StepsParser(std::string_view yaml, Script& script) : script_(script), scope_(script.settings) {
    std::istringstream text{std::string(yaml)};
    for (std::string line; std::getline(text, line);) lines_.push_back(line);
  }

  void parse(const Section& section) {
    const Setting list = section.require("steps", "list the steps, one per item");
    parse_list(list, "");
    for (const std::string& request : scope_.defined(Name::Kind::request)) {
      refuse(list, fmt::format("no step waits for the response to \"{0}\"; add {{receive: {{to: {0}, expect: ...}}}}",
                               request));
    }
  }

 private:
  void parse_list(const Setting& list, const std::string& suffix) {
    for (const Setting& item : items_of(list, "[{await: {leader: L}}, {kill: L}]")) {
      const Section section(item, step_kinds());
      if (item.node.entries.size() != 1) refuse(item, "expected exactly one step; put each step in its own list item");
      const std::string& kind = item.node.entries.front().key;
      const Setting body = *section.find(kind);
      if (kind == "repeat") {
        parse_repeat(body);
      } else if (kind == "only") {
        parse_only(body, suffix);
      } else {
        add({parse_action(kind, body, script_), item.node.place.line}, body, suffix);
      }
    }
  }

  void add(Step step, const Setting& body, const std::string& suffix) {
    if (++parsed_ > most_steps) {
      refuse(body, fmt::format("too many steps; the limit is {}, including repetitions", most_steps));
    }
    if (const auto error = scope_.add(step)) {
      refuse_at_name(body, *error);
      refuse(body, error->message);
    }
    step.text = text_as_written(step) + suffix;
    if (is_selected_ != false) script_.steps.push_back(std::move(step));
  }

  void parse_repeat(const Setting& setting) {
    const Section section(setting, {"times", "steps"});
    const std::int64_t times = whole_number_of(section.require("times", "specify the number of repetitions"), 2, 100);
    const Setting steps = section.require("steps", "list the steps to repeat");
    for (std::int64_t i = 1; i <= times; ++i) parse_list(steps, fmt::format(" ({} of {})", i, times));
  }

  // Names that these steps define are visible only among them, since other targets skip them.
  void parse_only(const Setting& setting, const std::string& suffix) {
    const Section section(setting, {"on", "except", "steps"});
    const auto on = section.find("on"), except = section.find("except");
    if (on.has_value() == except.has_value())
      refuse(setting, "expected exactly one of `on` and `except`, such as on: raftd");
    if (is_selected_) refuse(setting, "`only` blocks cannot be nested; move this block out of the enclosing one");
    const Scope outside = scope_;
    is_selected_ = on ? text_of(*on) == script_.settings.target : text_of(*except) != script_.settings.target;
    parse_list(section.require("steps", "list the steps for the selected targets"), suffix);
    const Names in_flight = scope_.defined(Name::Kind::request);
    for (const std::string& request : outside.defined(Name::Kind::request)) {
      if (!*is_selected_ || std::ranges::count(in_flight, request) > 0) continue;
      refuse(setting, "a send and its receive must both be inside this block, or both outside");
    }
    is_selected_.reset();
    scope_ = outside;
  }

  // Without the dash of the list, and without a comment.
  std::string text_as_written(const Step& step) const {
    const auto index = static_cast<std::size_t>(step.line - 1);
    const std::string text = index < lines_.size() ? lines_[index].substr(0, lines_[index].find(" #")) : "";
    const std::size_t begin = text.find_first_not_of(" -"), end = text.find_last_not_of(" \r");
    return begin == std::string::npos ? to_yaml(step) : text.substr(begin, end - begin + 1);
  }

  Script& script_;
  Scope scope_;
  Names lines_;
  int parsed_ = 0;
  std::optional<bool> is_selected_;  // within an `only` block: whether it applies to the target
};

// Sets each knob to its first choice. Lists of choices are allowed only with `alternatives`, which receives them.
void parse_knobs(const Section& section, Plan& settings, std::map<std::string, Names>* alternatives) {
  settings.knobs.clear();
  const auto knobs = section.find("knobs");
  if (!knobs) return;
  if (knobs->node.kind != YamlNode::Kind::map) refuse(*knobs, "expected a map, such as {elections: without-pre-vote}");
  for (const Entry& entry : knobs->node.entries) {
    const Setting value = setting_of(*knobs, entry);
    const Names choices = alternatives != nullptr ? parse_names(value) : Names{text_of(value)};
    settings.knobs[entry.key] = choices.front();
    if (choices.size() > 1) (*alternatives)[entry.key] = choices;
  }
}

// Returns the arguments for the scenario's target, and notes if the map does not allow that target.
Names parse_arguments(const Setting& setting, Scenario& scenario) {
  if (setting.node.kind != YamlNode::Kind::map) {
    refuse(setting, "expected a map from target names to arguments, such as {raftd: [--no-pre-vote]}, got " +
                        described(setting));
  }
  std::map<std::string, Names, std::less<>> by_target;
  for (const Entry& entry : setting.node.entries) {
    const Setting list = setting_of(setting, entry);
    Names& arguments = by_target[entry.key];
    if (entry.key != other_targets) {
      for (const Setting& item : items_or_none_of(list, "[--no-pre-vote]")) arguments.push_back(text_of(item));
    } else if (!entry.value.items.empty()) {
      refuse(list, "arguments can only be given for a named target; use [] to allow other targets");
    }
  }
  const std::string& target = scenario.script.settings.target;
  scenario.names_target &= by_target.empty() || by_target.contains(target) || by_target.contains(other_targets);
  return by_target[target];
}

void parse_load(const Setting& setting, Script& script) {
  const Section section(setting, {"workload", "clients", "rate", "bursts", "value-bytes", "client-behaviors", "timeout",
                                  "pin", "checks", "consistency", "availability", "recovery", "check"});
  script.has_load = true;
  script.settings.clients = Plan().clients;
  read_load(section, script.settings);
  if (script.settings.any_workload) refuse(*section.find("workload"), "only a plan can use any; name one workload");
  read_checks(section, script.settings);
}

Script parse_settings(const Section& section, const std::string& target_name) {
  Script script{.settings = scenario_settings()};
  script.settings.target = target_name;
  const Setting name = section.require("name", "specify the file name without .yaml");
  const bool is_file_name = text_of(name) == std::filesystem::path(name.node.place.origin).stem();
  script.settings.name = is_file_name ? text_of(name) : run_name_of(name);
  script.description = text_of(section.require("description", "describe in one line what the scenario tests"));
  read_cluster(section, script.settings);
  if (script.settings.most_nodes) refuse(*section.find("nodes"), "only a plan can use a range; specify one number");
  if (const auto seed = section.find("seed")) script.settings.seed = seed_of(*seed);
  if (const auto exploratory = section.find("exploratory")) script.exploratory = truth_of(*exploratory);
  if (const auto strict = section.find("strict")) script.strict = truth_of(*strict);
  if (const auto load = section.find("load")) parse_load(*load, script);
  return script;
}

// The workloads of the steps' requests, in order of preference.
Names parse_workloads(const Section& section) {
  const auto workload = section.find("workload");
  if (!workload) return {"register"};
  if (section.find("load")) refuse(*workload, "cannot be combined with load; set load.workload instead");
  Names names;
  for (const Setting& item : one_or_list_of(*workload, "[counter, register]")) {
    names.push_back(one_of(item, "workload", {"register", "counter"}));
  }
  return names;
}

// The same script for a target without sessions: the nth increment of a key becomes a write of n. The client cannot
// retry a Send by itself then, so its Receive accepts any outcome. A read shows the checker whether the request took
// effect, and a second write of n is the retry.
Script with_writes_for_increments(Script script) {
  using enum checker::EventType;
  script.settings.workload = workloads::RegisterSpec();
  std::map<std::string, std::set<std::string>> increments;  // by key: the distinct sessions and serials
  std::map<std::string, Call> sent;
  for (Step& step : std::exchange(script.steps, {})) {
    if (Call* call = call_in(step)) {
      if (call->f == "increment") {
        increments[call->key].insert(to_string(call->value));
        call->f = "write";
        call->value = std::int64_t{std::ssize(increments[call->key])};
      }
      if (const auto* send = std::get_if<Send>(&step.action)) sent[send->name] = *call;
      call->retry_at.clear();
      step.text = to_yaml(step);
    }
    const auto* receive = std::get_if<Receive>(&step.action);
    if (receive == nullptr || sent[receive->name].retry_at.empty()) {
      script.steps.push_back(step);
      continue;
    }
    Call retry = sent[receive->name];
    retry.at = std::exchange(retry.retry_at, {}).front();
    const Call read{.client = retry.client, .at = retry.at, .f = "read", .key = retry.key};
    for (const Action& action : {Action(Receive{receive->name, {{ok, fail, info}}}), {Invoke{read}}, {Invoke{retry}}}) {
      script.steps.push_back({action, step.line, to_yaml(Step{action})});
    }
  }
  return script;
}

}  // namespace

Plan scenario_settings() {
  Plan settings;
  settings.nodes = 3;
  settings.clients = 1;
  settings.check_time_limit = std::chrono::minutes(1);
  return settings;
}

Scenario parse_scenario(std::string_view yaml, const std::string& file, const std::string& target_name,
                        const Names& overrides) {
  YamlNode root = with_current_names(parse_document(yaml, file), AliasScope::scenario);
  if (root.kind != YamlNode::Kind::map) {
    refuse({root, ""}, "expected a scenario: a map with name, description and steps; see docs/reference/scenario.md");
  }
  for (const std::string& path_and_value : overrides) apply_override(root, path_and_value);
  const Section section({root, ""},
                        {"name", "description", "exploratory", "strict", "hosts", "nodes", "spares", "seed", "workload",
                         "load", "extra-args", "knobs", "join-args", "mutants", "fallback", "steps"});
  const Script base = parse_settings(section, target_name);
  Scenario scenario{.script = base};
  Script& script = scenario.script;
  const Names workloads = parse_workloads(section);
  if (workloads.front() == "counter") script.settings.workload = workloads::CounterSpec();
  parse_knobs(section, script.settings, &scenario.knob_choices);
  if (const auto arguments = section.find("extra-args")) script.arguments = parse_arguments(*arguments, scenario);
  if (const auto arguments = section.find("join-args")) {
    script.join_arguments = parse_arguments(*arguments, scenario);
    if (script.settings.spares == 0) {
      refuse(*arguments, "applies only to nodes that are added, but the scenario has no spares; set spares: 1");
    }
  }
  if (const auto mutants = section.find("mutants")) scenario.mutants = parse_names(*mutants);
  StepsParser(yaml, script).parse(section);
  if (const auto fallback = section.find("fallback")) {
    const Section other(*fallback, {"knobs", "steps"});
    parse_knobs(other, scenario.fallback.emplace(base).settings, nullptr);
    StepsParser(yaml, *scenario.fallback).parse(other);
  } else if (workloads == Names{"counter", "register"} && scenario.names_target) {
    scenario.fallback = with_writes_for_increments(script);
  }
  return scenario;
}

}  // namespace ordeal::harness::script
