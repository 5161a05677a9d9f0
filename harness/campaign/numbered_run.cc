#include "harness/campaign/numbered_run.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <re2/re2.h>
#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <vector>

#include "harness/spec/schema/input_file.h"
#include "nemesis/plan/draw.h"

namespace ordeal::harness {
namespace {

struct Turn {
  std::size_t plan = 0;
  std::uint64_t before = 0;  // how often that plan has come
};

// Each plan gets equally spaced times, according to its weight, with a random phase. Sorted by time, these give the
// order of the runs. For three plans with the weights 1, 1 and 2:
//
//   a  0.3 1.3 2.3       b  0.9 1.9 2.9       c  0.1 0.6 1.1 1.6 2.1 2.6        c a c b c a c b c a c b
//
// So each plan comes as often as its weight says, and each of a hundred directed tests comes within a hundred runs. A
// plan that has come as many times as it may leaves its later places to the others. nullopt: all have.
std::optional<Turn> turn_at(const Campaign& campaign, std::uint64_t campaign_seed, std::uint64_t place) {
  nemesis::Draw draw(campaign_seed);
  std::vector<double> phases;
  double most = 0;  // how many runs there are in all
  for (const CampaignPlan& plan : campaign.plans) {
    constexpr std::uint64_t steps = std::uint64_t{1} << 53;
    phases.push_back(static_cast<double>(draw.below(steps)) / static_cast<double>(steps));
    most += plan.times == 0 ? std::numeric_limits<double>::infinity() : plan.times;
  }
  const auto come_until = [&](double time) {
    double come = 0;
    for (std::size_t i = 0; i < phases.size(); ++i) {
      const CampaignPlan& plan = campaign.plans[i];
      const double times = std::max(0.0, std::floor(time * plan.weight - phases[i]) + 1);
      come += plan.times == 0 ? times : std::min<double>(times, plan.times);
    }
    return come;
  };
  const auto wanted = static_cast<double>(place + 1);
  if (wanted > most) return std::nullopt;
  double before = 0, time = 1;
  while (come_until(time) < wanted) time *= 2;
  for (int step = 0; step < 64; ++step) {
    const double middle = (before + time) / 2;
    (come_until(middle) < wanted ? before : time) = middle;
  }
  const auto distance = [&](std::size_t i) {  // to the nearest time of this plan
    const double times = time * campaign.plans[i].weight - phases[i];
    return std::abs(times - std::round(times)) / campaign.plans[i].weight;
  };
  std::size_t found = 0;
  for (std::size_t i = 1; i < phases.size(); ++i) {
    if (distance(i) < distance(found)) found = i;
  }
  const double before_it = std::round(time * campaign.plans[found].weight - phases[found]);
  return Turn{.plan = found, .before = static_cast<std::uint64_t>(before_it)};
}

}  // namespace

std::string run_label(std::uint64_t number) {
  return number > last_numbered_run ? fmt::format("extra-{}", number - last_numbered_run) : std::to_string(number);
}

std::optional<NumberedRun> numbered_run(const Campaign& campaign, std::uint64_t campaign_seed, std::uint64_t number) {
  const std::uint64_t round = (number - 1) / campaign.builds.size();
  NumberedRun run{.number = number, .build = static_cast<std::size_t>((number - 1) % campaign.builds.size())};
  if (!campaign.seeds.empty()) {
    if (round >= campaign.seeds.size() * campaign.plans.size()) return std::nullopt;
    run.plan = static_cast<std::size_t>(round % campaign.plans.size());
    run.seed = campaign.seeds[static_cast<std::size_t>(round / campaign.plans.size())];
    return run;
  }
  constexpr std::uint64_t odd = 0x9e3779b97f4a7c15;  // makes the seeds of neighbouring runs independent
  nemesis::Draw draw(campaign_seed + odd * round);
  const std::optional<Turn> turn = turn_at(campaign, campaign_seed, round);
  if (!turn) return std::nullopt;
  run.plan = turn->plan;
  run.seed = draw.next_seed();
  if (campaign.plans[run.plan].source().is_search) {
    run.seed = nemesis::Draw(campaign_seed - odd * (run.plan + 1)).next_seed() / 2 + turn->before;
  }
  return run;
}

// Leaves out paths and the names of builds, which may be paths, since they differ between machines.
std::string definition_of(const Campaign& campaign) {
  std::string text = fmt::format("builds {}; seeds [{}]", campaign.builds.size(), fmt::join(campaign.seeds, ","));
  for (const CampaignPlan& plan : campaign.plans) {
    text += fmt::format("; {} {:.6g} {}", plan.name, plan.weight, plan.times);
    if (plan.share > 0) text += fmt::format(" share {:.6g}", plan.share);
  }
  return campaign.deterministic ? text + deterministic_mark : text;
}

std::vector<std::string> entries_in(const std::string& definition) {
  static const RE2 entry(R"(; ([^;]+?) [\d.e+-]+ \d+(?: share [\d.e+-]+)?(?:;|$))");
  std::vector<std::string> names;
  std::string name;
  for (re2::StringPiece rest(definition); RE2::FindAndConsume(&rest, entry, &name);) {
    names.push_back(name);
    if (!rest.empty()) rest = {rest.data() - 1, rest.size() + 1};  // the next entry begins with that semicolon
  }
  return names;
}

bool defines_search(const std::string& definition) {
  return std::ranges::any_of(run_sources(), [&](const RunSource& source) {
    return source.is_search &&
           definition.find(fmt::format("; {} ", source.name), definition.find("; seeds []")) != std::string::npos;
  });
}

}  // namespace ordeal::harness
