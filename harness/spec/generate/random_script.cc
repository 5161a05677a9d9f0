#include "harness/spec/generate/random_script.h"

#include <fmt/format.h>

#include <utility>

#include "harness/spec/generate/episodes/generator.h"

namespace ordeal::harness::generate {

script::Script for_load_of(const Capabilities& capabilities, script::Script generated) {
  if (capabilities.can(Capability::send_requests)) return generated;
  using namespace script;
  generated.strict = generated.has_load = false;
  for (Step& step : std::exchange(generated.steps, {})) {
    const auto is = [&]<typename... Kinds>(const Kinds*... found) { return ((found != nullptr) || ...); };
    const Action* action = &step.action;
    if (is(std::get_if<Invoke>(action), std::get_if<Bulk>(action), awaited<Progress>(step))) {
      generated.steps.push_back({Await{Elapsed{std::chrono::milliseconds(50)}}});
    } else if (!is(std::get_if<Send>(action), std::get_if<Receive>(action), std::get_if<SwitchLoad>(action),
                   std::get_if<CompareState>(action), awaited<ClientsContinue>(step))) {
      generated.steps.push_back(std::move(step));
    }
  }
  return generated;
}

namespace {

script::Script script_with(const Profile& profile, std::uint64_t seed, const Capabilities& capabilities,
                           nemesis::Draw& random) {
  const std::string_view focus = profile.theme != nullptr ? profile.theme->name : name_of(profile.focus);
  script::Script generated{.settings = profile.settings,
                           .description = fmt::format("Generated {} focused on {}; seed {}",
                                                      profile.tests_storage ? "storage test"
                                                      : profile.is_storm    ? "storm"
                                                                            : "scenario",
                                                      focus, seed),
                           .has_load = true,
                           .exploratory = true,
                           .steps = Generator(profile, capabilities, random).generate()};
  return for_load_of(capabilities, std::move(generated));
}

}  // namespace

script::Script random_script(std::uint64_t seed, const Capabilities& capabilities) {
  nemesis::Draw random(seed);
  const std::vector<Activity> activities = supported_activities(capabilities);
  const std::vector<const Theme*> themes = supported_themes(capabilities);
  const Profile profile = seed % 2 == 1 && !themes.empty()
                              ? choose_profile(*themes[seed / 2 % themes.size()], capabilities, random)
                              : choose_profile(activities[seed / 2 % activities.size()], capabilities, random);
  return script_with(profile, seed, capabilities, random);
}

script::Script theme_script(std::uint64_t seed, const Capabilities& capabilities) {
  const std::vector<const Theme*> themes = supported_themes(capabilities);
  if (themes.empty()) return random_script(seed, capabilities);
  nemesis::Draw random(seed);
  return script_with(choose_profile(*themes[seed % themes.size()], capabilities, random), seed, capabilities, random);
}

script::Script storage_script(std::uint64_t seed, const Capabilities& capabilities) {
  using enum Activity;
  if (!capabilities.can({nemesis::KillSpec{}})) return storm_script(seed, capabilities);
  std::vector activities{action, snapshot_transfer, replication, action,  snapshot_transfer,
                         action, snapshot_save,     replication, restart, election};
  if (std::ranges::count(supported_activities(capabilities), action) == 0) std::erase(activities, action);
  if (!capabilities.can({nemesis::IoErrorSpec{}})) std::erase(activities, election);
  if (capabilities.target.nodes.most < 3) std::erase(activities, snapshot_transfer);
  nemesis::Draw random(seed);
  return script_with(storage_profile(activities[seed % activities.size()], capabilities, random), seed, capabilities,
                     random);
}

script::Script storm_script(std::uint64_t seed, const Capabilities& capabilities) {
  nemesis::Draw random(seed);
  const std::vector<Activity> activities = supported_activities(capabilities);
  return script_with(storm_profile(activities[seed % activities.size()], capabilities, random), seed, capabilities,
                     random);
}

}  // namespace ordeal::harness::generate
