#include "harness/campaign/fitted_campaign.h"

#include <algorithm>
#include <functional>

#include "harness/cluster/builds/build_files.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/schema/input_file.h"
#include "harness/spec/target/pace.h"

namespace ordeal::harness {
namespace {

std::chrono::nanoseconds generated_timeout(const CampaignPlan& plan, const Target& target) {
  const Pace pace = pace_of(target);
  if (plan.file == growth_scenario)  // up to 72 cycles of several elections each
    return pace.stretch(std::chrono::minutes(30)) + 300 * pace.extra_outage + target.growth.released_within;
  // Any other generated script restarts nodes dozens of times.
  return pace.stretch(RunLimits().timeout) + 100 * pace.extra_outage + 100 * pace.request_timeout({});
}

}  // namespace

TestRequest request_of(const Campaign& campaign, const CampaignPlan& plan, const BuildRecipe& build) {
  return {.format = plan.is_scenario ? TestFormat::scenario : TestFormat::plan,
          .name = plan.file,
          .target = build.target,
          .seed = 1,
          .overrides = plan.set,
          .without = campaign.left_out,
          .deterministic = campaign.deterministic,
          .compact = true,
          .is_in_suite = true};
}

void fit_campaign(Campaign& campaign, std::size_t build, const std::filesystem::path& binary, TestImporter& importer) {
  for (CampaignPlan& plan : campaign.plans) {
    TestRequest request = request_of(campaign, plan, campaign.builds[build]);
    request.binary = binary;
    const Test sample = importer.validate(request);
    std::vector<std::filesystem::path>& files = campaign.builds[build].files;
    if (files.empty()) files = build_files(sample.target.target, sample.build);
    plan.timeout = std::max(plan.timeout, generated_timeout(plan, sample.target.target));
    const auto profile = [&importer, request, name = plan.name,
                          target = sample.target.target](std::uint64_t seed) mutable {
      request.seed = seed;
      try {
        return profile_of(importer.preview(request), name, target);
      } catch (const ConfigError&) {
        return RunProfile{.features = {{"of " + name}}};  // the run reports the error
      }
    };
    plan.fits[build] = {{request, std::bind_front(&TestImporter::load, &importer)}, profile};
  }
}

}  // namespace ordeal::harness
