#include "harness/spec/generate/random_script.h"

#include <fmt/format.h>

#include "harness/spec/generate/episodes/generator.h"

namespace ordeal::harness::generate {

script::Script random_script(std::uint64_t seed, const Target& target) {
  nemesis::Draw random(seed);
  const std::vector<Activity> activities = supported_activities(target);
  const std::vector<const Theme*> themes = supported_themes(target);
  const Profile profile = seed % 2 == 1 && !themes.empty()
                              ? choose_profile(*themes[seed / 2 % themes.size()], target, random)
                              : choose_profile(activities[seed / 2 % activities.size()], target, random);
  const std::string_view focus = profile.theme != nullptr ? profile.theme->name : name_of(profile.focus);
  return {.settings = profile.settings,
          .description = fmt::format("Generated scenario focused on {}; seed {}", focus, seed),
          .has_load = true,
          .exploratory = true,
          .steps = Generator(profile, target, random).generate()};
}

}  // namespace ordeal::harness::generate
