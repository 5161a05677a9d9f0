#include "harness/cluster/hosts/node_setup.h"

#include <boost/json/value_from.hpp>
#include <boost/json/value_to.hpp>
#include <utility>

#include "harness/cluster/builds/version.h"
#include "harness/spec/plan/open_choices.h"

namespace ordeal::harness {
namespace {

Target with_knobs_of_version(Target target, const Plan& plan, const std::string& version) {
  target.running_version = version;
  for (auto& [knob, choices] : target.knobs) {
    for (auto& [name, choice] : choices) {
      std::string newest;
      for (const auto& [first, arguments] : choice.since) {
        if (is_version(version) && !is_older(version, first) && !is_older(first, newest)) newest = first;
      }
      if (!newest.empty()) choice.arguments = choice.since.at(newest);
    }
  }
  return with_knobs(std::move(target), plan, "plan");
}

}  // namespace

Target with_setup(Target target, const Plan& plan, const NodeSetup& setup) {
  const auto append = [](auto& to, const auto& arguments) { to.insert(to.end(), arguments.begin(), arguments.end()); };
  append(target.command, setup.arguments);
  if (target.members) append(target.members->join, setup.join_arguments);
  if (target.groups) target.groups->seed = plan.seed.value_or(0);
  if (target.groups && setup.group_size > 0) target.groups->size = setup.group_size;
  if (target.upgrade) {
    Target other = target;
    if (!target.upgrade->command.empty()) other.command = target.upgrade->command;
    target.upgrade->command = with_knobs_of_version(std::move(other), plan, setup.other_version).command;
    target.upgrade->running_version = setup.other_version;
  }
  return with_knobs_of_version(std::move(target), plan, setup.version);
}

// The agent is a copy of this program, so the numbers of the mechanisms agree. The binaries are sent separately.
boost::json::value to_json(const NodeSetup& setup) {
  boost::json::array mechanisms;
  for (const nemesis::Mechanism mechanism : setup.mechanisms) mechanisms.push_back(static_cast<int>(mechanism));
  return {{"mechanisms", mechanisms},
          {"version", setup.version},
          {"other_version", setup.other_version},
          {"firewall", setup.uses_firewall},
          {"arguments", boost::json::value_from(setup.arguments)},
          {"join", boost::json::value_from(setup.join_arguments)}};
}

NodeSetup node_setup_of(const boost::json::value& json) {
  NodeSetup setup{.uses_firewall = json.at("firewall").as_bool(),
                  .arguments = boost::json::value_to<std::vector<std::string>>(json.at("arguments")),
                  .join_arguments = boost::json::value_to<std::vector<std::string>>(json.at("join")),
                  .version = std::string(json.at("version").as_string()),
                  .other_version = std::string(json.at("other_version").as_string())};
  for (const boost::json::value& number : json.at("mechanisms").as_array()) {
    setup.mechanisms.insert(static_cast<nemesis::Mechanism>(number.as_int64()));
  }
  return setup;
}

}  // namespace ordeal::harness
