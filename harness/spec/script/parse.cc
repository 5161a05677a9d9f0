// Parses and prints a scenario file: its top-level keys and its lists of steps.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <sstream>
#include <utility>

#include "harness/spec/plan/plan_sections.h"
#include "harness/spec/schema/plain_text.h"
#include "harness/spec/script/names.h"
#include "harness/spec/script/scenario.h"
#include "harness/spec/script/syntax.h"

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

Shape nested_steps() {
  return Shape(Shape::Kind::root_key, "steps");
}

// Appends steps to a script. Expands `repeat` and `only`, and checks names.
class StepsParser {
 public:
  StepsParser(std::string_view yaml, Script& script) : script_(script), scope_(script.settings) {
    std::istringstream text{std::string(yaml)};
    for (std::string line; std::getline(text, line);) lines_.push_back(line);
  }

  void describe(Keys& keys, const Shape& shape, std::string_view help) {
    const Given list = keys.add("steps", shape, help, {.hint = "list the steps, one per item", .required = true});
    if (!list) return;
    parse_list(*list, "");
    for (const std::string& request : scope_.defined(Name::Kind::request)) {
      refuse(*list, fmt::format("no step waits for the response to \"{0}\"; add {{receive: {{to: {0}, expect: ...}}}}",
                                request));
    }
  }

  void describe_step(Keys& keys, const std::string& suffix) {
    keys.reject_map_if(keys.is_reading() && keys.map().node.entries.size() != 1,
                       "expected exactly one step; put each step in its own list item");
    if (const std::optional<Action> action = describe_action(keys, script_)) {
      const Setting& item = keys.map();
      add({*action, item.node.place.line}, setting_of(item, item.node.entries.front()), suffix);
    }
    const Describe repeat = [&](Keys& inner) { describe_repeat(inner); };
    keys.add_section("repeat", repeat, "Run steps [several times](#control-flow)");
    const Describe only = [&](Keys& inner) { describe_only(inner, suffix); };
    keys.add_section("only", only, "Run steps [only on some targets](#control-flow)");
  }

 private:
  void parse_list(const Setting& list, const std::string& suffix) {
    for (const Setting& item : items_of(list, "[{await: {leader: L}}, {kill: L}]"))
      Keys::read(item, [&](Keys& keys) { describe_step(keys, suffix); });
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

  void describe_repeat(Keys& keys) {
    int times = 0;
    keys.add("times", times, an_integer(2, 100), "Number of repetitions", {.required = true});
    const Given steps = keys.add("steps", nested_steps(), "Steps to repeat", {.required = true});
    for (int i = 1; i <= times; ++i) parse_list(*steps, fmt::format(" ({} of {})", i, times));
  }

  // Names that these steps define are visible only among them, since other targets skip them.
  void describe_only(Keys& keys, const std::string& suffix) {
    const Given on = keys.add("on", a_string(), "Name of the only target that runs the steps");
    const Given except = keys.add("except", a_string(), "Name of the only target that skips the steps");
    const Given steps = keys.add("steps", nested_steps(), "Steps for the selected targets", {.required = true});
    if (!steps) return;
    const Setting& setting = keys.map();
    if (on.has_value() == except.has_value())
      refuse(setting, "expected exactly one of `on` and `except`, such as on: raftd");
    if (is_selected_) refuse(setting, "`only` blocks cannot be nested; move this block out of the enclosing one");
    const Scope outside = scope_;
    is_selected_ = on ? text_of(*on) == script_.settings.target : text_of(*except) != script_.settings.target;
    parse_list(*steps, suffix);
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

// Sets each knob to its first choice. Lists of choices are allowed only with `alternatives`, which receives them.
void describe_knobs(Keys& keys, Plan& settings, std::map<std::string, Names>* alternatives, std::string_view help) {
  const Given knobs =
      keys.add("knobs", alternatives != nullptr ? map_shape(a_name_list()) : map_shape(a_string()), help);
  keys.show(fmt::format("{{{}}}", fmt::join(knob_entries(settings), ", ")));
  if (!knobs) return;
  if (knobs->node.kind != YamlNode::Kind::map) refuse(*knobs, "expected a map, such as {elections: without-pre-vote}");
  for (const Entry& entry : knobs->node.entries) {
    const Setting value = setting_of(*knobs, entry);
    const Names choices = alternatives != nullptr ? a_name_list().read(value) : Names{text_of(value)};
    settings.knobs[entry.key] = choices.front();
    if (choices.size() > 1) (*alternatives)[entry.key] = choices;
  }
}

void describe_background_load(Keys& keys, Plan& settings) {
  if (!keys.is_printing()) settings.clients = Plan().clients;
  describe_load(keys, settings);
  if (settings.any_workload) keys.reject({"workload"}, "only a plan can use any; name one workload");
  describe_checks(keys, settings);
}

std::string scenario_name_of(const Setting& name) {
  return text_of(name) == std::filesystem::path(name.node.place.origin).stem() ? text_of(name) : run_name_of(name);
}

void describe_script_settings(Keys& keys, Scenario& scenario) {
  Script& script = scenario.script;
  Plan& settings = script.settings;
  keys.add("name", settings.name, a_string(scenario_name_of),
           "File name without `.yaml`; it names the scenario's directory in the store", {.required = true});
  keys.add("description", script.description, a_string(), "One line that states what the scenario tests",
           {.hint = "describe in one line what the scenario tests", .required = true});
  keys.add("exploratory", script.exploratory, a_yes_or_no(),
           "With `yes`, a fault without effect, or an unmet `needs` or `elected`, does not end the scenario");
  keys.add("strict", script.strict, a_yes_or_no(),
           "With `no`, no step can fail, and only the checks decide the verdict");
  describe_cluster(keys, settings);
  if (settings.most_nodes) keys.reject({"nodes"}, "only a plan can use a range; specify one number");
  keys.add("seed", settings.seed, a_seed(), "Seed of the background load; `--seed` overrides it",
           {.by_default = "`0`"});
  describe_knobs(
      keys, settings, &scenario.knob_choices,
      "Choices that the [target](target.md) must offer, such as `{elections: without-pre-vote}`. A list selects the "
      "first choice that the target offers. If the list ends with `default`, the knob is optional");
  const ValueType<Names> arguments{
      map_shape(list_shape(a_string(), true)), [&](const Setting& map) { return parse_arguments(map, scenario); },
      [&](const Names& list) {
        return list.empty() ? "" : fmt::format("{{{}: {}}}", yaml_scalar(settings.target), yaml_list(list));
      }};
  keys.add("extra-args", script.arguments, arguments,
           "Extra command-line arguments by target name, such as `{raftd: [--no-pre-vote]}`. Unlisted targets are "
           "unsupported, unless the map contains `others: []`");
  keys.add("join-args", script.join_arguments, arguments,
           "Like `extra-args`, but only for added nodes; requires `spares`", {.hidden = settings.spares == 0});
  keys.reject_key_if(settings.spares == 0,
                     "applies only to nodes that are added, but the scenario has no spares; set spares: 1");
  keys.add("election-timeout", script.election_timeout, a_duration(),
           "The election timeout that `extra-args` set. Sweeps, shrinking and `sleep` time their waits by it",
           {.by_default = "the target's"});
  if (keys.add_section("load", bound_to(describe_background_load, settings),
                       "[Background load](#background-load); replaces `workload`",
                       {.block = true, .hidden = !script.has_load}))
    script.has_load = true;
}

// `yaml` is the file's text, from which the steps are quoted.
void describe_scenario(Keys& keys, Scenario& scenario, std::string_view yaml) {
  Script& script = scenario.script;
  describe_script_settings(keys, scenario);
  Script fallback{.settings = script.settings,
                  .description = script.description,
                  .has_load = script.has_load,
                  .exploratory = script.exploratory,
                  .strict = script.strict};
  fallback.settings.knobs.clear();
  Names workloads{std::holds_alternative<workloads::CounterSpec>(script.settings.workload) ? "counter" : "register"};
  keys.add("workload", workloads,
           a_list(a_word("workload", {"register", "counter"}), "[counter, register]", Items::one_or_list),
           "`register` (`read`, `write`, `cas`), `counter` (`read`, `increment`), or [both](#targets-without-sessions)",
           {.applies = !script.has_load});
  keys.reject_key_if(script.has_load, "cannot be combined with load; set load.workload instead");
  if (!script.has_load && workloads.front() == "counter") script.settings.workload = workloads::CounterSpec();
  keys.add("mutants", scenario.mutants, a_name_list(),
           "The raftd [mutants](../internals/mutants.md) that the scenario should detect with `--matrix`");
  StepsParser parser(yaml, script);
  const Shape step = with_one_entry(section_shape([&](Keys& inner) { parser.describe_step(inner, ""); }));
  parser.describe(keys, list_shape(step), "The [steps](#steps), one per list item; at most 50,000 with repetitions");
  const auto describe_fallback = [&](Keys& inner) {
    describe_knobs(inner, fallback.settings, nullptr, "Knobs for the fallback, with one choice each");
    StepsParser(yaml, fallback)
        .describe(inner, nested_steps(), "Steps that use the `register` workload and no extra arguments");
  };
  if (keys.add_section("fallback", describe_fallback, "Alternative for targets that do not support the main steps",
                       {.hidden = true})) {
    scenario.fallback = fallback;
  } else if (workloads == Names{"counter", "register"} && scenario.names_target) {
    scenario.fallback = with_writes_for_increments(script);
  }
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
  YamlNode root = parse_document(yaml, file);
  if (root.kind != YamlNode::Kind::map) {
    refuse({root, ""}, "expected a scenario: a map with name, description and steps; see docs/reference/scenario.md");
  }
  for (const std::string& path_and_value : overrides) apply_override(root, path_and_value);
  Scenario scenario{.script = {.settings = scenario_settings()}};
  scenario.script.settings.target = target_name;
  Keys::read({root, ""}, [&](Keys& keys) { describe_scenario(keys, scenario, yaml); });
  return scenario;
}

std::string to_yaml(const Script& script) {
  Scenario scenario{.script = script};
  if (script.description.empty()) scenario.script.description = script.settings.name;
  YamlEntries lines = Keys::print([&](Keys& keys) { describe_scenario(keys, scenario, ""); }, &scenario_shape());
  lines.emplace_back("steps:");
  for (const Step& step : script.steps) lines.push_back("  - " + to_yaml(step));
  return fmt::format("{}\n", fmt::join(lines, "\n"));
}

const Shape& scenario_shape() {
  static const Shape shape = Keys::expand(section_shape([](Keys& keys) {
    Scenario scenario{.script = {.settings = scenario_settings()}};
    describe_scenario(keys, scenario, "");
  }));
  return shape;
}

}  // namespace ordeal::harness::script
