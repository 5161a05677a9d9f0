#include "harness/record/directory/test_files.h"

#include <fmt/format.h>

#include "harness/record/results/stored_json.h"
#include "harness/spec/generate/from_plan.h"
#include "harness/spec/plan/schedule_file.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/schema/input_file.h"
#include "nemesis/plan/schedule_text.h"

namespace ordeal::harness {

// The content of test.json.
struct TestManifest {
  std::string build, command;
  TestClock clock;
  Policy policy;
  std::vector<std::string> known{}, known_logs{};  // the members of each KnownPattern; the second list may be shorter

  std::vector<KnownPattern> known_patterns() const {
    std::vector<KnownPattern> all;
    for (const std::string& failure : known)
      all.push_back({failure, all.size() < known_logs.size() ? known_logs[all.size()] : ""});
    return all;
  }
};
BOOST_DESCRIBE_STRUCT(TestManifest, (), (build, command, clock, policy, known, known_logs))
BOOST_DESCRIBE_STRUCT(TestClock, (), (is_simulated, recorded))
BOOST_DESCRIBE_STRUCT(Policy, (),
                      (is_schedule, checks_steps, min_operations, stops_at_crash, accepts_new_client,
                       repeats_after_miss, takes_images, keep_going, time_limit_ns, compact))

namespace {

std::optional<TestManifest> read_test_manifest(const std::filesystem::path& file) {
  if (!exists(file)) return std::nullopt;
  return from_json<TestManifest>(read_file(file), {file, "remove the file, since a replay can do without it"});
}

}  // namespace

std::string original_target(const std::string& target) {
  const RunDirectory run(std::filesystem::path(target).parent_path());
  std::error_code ignored;
  if (run.target() != target || !exists(run.target_origin(), ignored)) return target;
  const std::string origin = read_file(run.target_origin());
  if (!origin.starts_with('/')) return origin.empty() ? target : origin;
  const std::string without_group = origin.substr(0, origin.rfind('@'));
  return std::filesystem::exists(origin, ignored) || std::filesystem::is_regular_file(without_group, ignored) ? origin
                                                                                                              : target;
}

void write_test(const Test& test, const RunDirectory& directory) {
  write_file(directory.plan(), to_yaml(test.settings()));
  write_file(directory.target(), test.target.yaml);
  if (!test.target.origin.empty()) write_file(directory.target_origin(), original_target(test.target.origin));
  if (test.policy.is_schedule) {
    write_file(directory.schedule(), nemesis::to_json_lines(schedule_in(test.script)));
  } else {
    write_file(directory.scenario(), test.listing);
  }
  TestManifest manifest{test.build, test.command, test.clock, test.policy};
  for (const KnownPattern& pattern : test.known) {
    manifest.known.push_back(pattern.failure);
    manifest.known_logs.push_back(pattern.log);
  }
  write_file(directory.test(), to_json_line(manifest, {.keeps_bytes = true}));
}

std::vector<KnownPattern> read_known_patterns(const RunDirectory& directory) try {
  return read_test_manifest(directory.test()).value_or(TestManifest()).known_patterns();
} catch (const ConfigError&) {  // a run can be checked without that file
  return {};
}

Test read_test(const RunDirectory& directory, const std::function<void(Target&)>& inspect) {
  const std::optional<TestManifest> manifest = read_test_manifest(directory.test());
  const bool is_schedule = manifest ? manifest->policy.is_schedule : !exists(directory.scenario());
  const std::filesystem::path steps = is_schedule ? directory.schedule() : directory.scenario();
  for (const std::filesystem::path& file : {directory.plan(), directory.target(), steps}) {
    if (exists(file)) continue;
    throw ConfigError(
        fmt::format("{}: not a run directory, because {} is missing; pass a directory such as store/latest",
                    directory.path().string(), file.filename().string()));
  }
  const Plan plan = load_plan(directory.plan(), {});
  Test test{.target = load_target_file(directory.target(), {})};
  if (inspect) inspect(test.target.target);
  test = is_schedule
             ? with_schedule(test, plan, schedule_from_json_lines(read_file(steps), steps))
             : with_seed(with_listing(test, read_input_file(steps, "scenario"), plan.name), plan.seed.value_or(0));
  if (!manifest) return test;
  test.build = manifest->build;
  test.command = manifest->command;
  test.clock = manifest->clock;
  test.policy = manifest->policy;
  test.known = manifest->known_patterns();
  return test;
}

}  // namespace ordeal::harness
