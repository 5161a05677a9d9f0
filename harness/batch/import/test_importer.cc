#include "harness/batch/import/test_importer.h"

#include <fmt/format.h>

#include <random>

#include "harness/batch/import/target_binary.h"
#include "harness/cluster/builds/find_binary.h"
#include "harness/run/process/program.h"
#include "harness/spec/schema/input_file.h"
#include "harness/spec/schema/shell_word.h"
#include "harness/spec/schema/units.h"
#include "harness/spec/target/capabilities.h"
#include "os/log.h"

namespace ordeal::harness {
namespace {

// A system's tools often come in a package of their own. Without them, all other tests can still run.
std::set<std::string> missing_programs(const Target& target, const std::filesystem::path& binary) {
  std::set<std::string> programs = programs_run_by(target.backup.value_or(BackupSpec()));
  programs.merge(programs_run_by(target.recover.value_or(RebuildSpec())));
  std::erase_if(programs, [&](const std::string& name) {
    const bool is_resolved_later = target.image || name == target.binary || name.find("${") != std::string::npos;
    return is_resolved_later || find_binary(name, binary.parent_path());
  });
  return programs;
}

}  // namespace

Test TestImporter::load(const TestRequest& request) {
  Test test = request.format == TestFormat::plan ? load_from_plan(request) : load_from_scenario(request);
  test.policy.keep_going = request.keep_going;
  test.policy.compact = request.compact;
  test.clock.is_simulated = request.deterministic;
  return request.simulation.empty() ? test : repeating(test, read_simulation(request.simulation).input);
}

TestImporter::Subject& TestImporter::subject(const std::string& target, const std::string& binary, bool may_measure,
                                             const std::vector<std::string>& hosts) {
  const std::tuple key(target, binary, hosts);
  const bool is_new = !subjects_.contains(key);
  if (is_new) {
    const TargetFile file = load_target_file(target, config_directory());
    subjects_.emplace(key, Subject{file, target_binary(binary, file.target)});
  }
  Subject& known = subjects_.at(key);
  if (is_new || (may_measure && !known.was_measured && known.calibration.empty()))
    known.calibration = calibrator_.apply(known.target, known.build, may_measure, hosts);
  known.was_measured |= may_measure;
  known.target.target.missing_programs = missing_programs(known.target.target, known.build);
  for (const std::string& program : is_new ? known.target.target.missing_programs : std::set<std::string>())
    os::log_info("{} was not found, so `backup` or `recover` of {} cannot be tested", program,
                 known.target.target.name);
  return known;
}

std::string target_of(const TestRequest& request) {
  if (!request.target.empty()) return request.target;
  if (request.format == TestFormat::scenario) return Plan().target;
  return load_plan(find_plan(request.name, config_directory()), request.overrides).target;
}

std::string TestImporter::repeat_command(const TestRequest& request, const Subject& tested) {
  std::string command = fmt::format("{} {} {}", shell_word(program_as_typed()),
                                    request.format == TestFormat::plan ? "run" : "scenario", shell_word(request.name));
  const auto add = [&](const char* flag, const std::string& value) {
    if (!value.empty()) command += fmt::format(" {} {}", flag, shell_word(value));
  };
  if (request.seed) add("--seed", std::to_string(*request.seed));
  for (const std::string& override : request.overrides) add("--set", override);
  add("--target", request.target);
  add("--binary", request.binary);
  add("--schedule", request.schedule);
  add("--calibration", tested.calibration);
  if (request.time_limit) add("--time-limit", plan_duration(*request.time_limit));
  if (request.store != TestRequest().store) add("--store", request.store);
  if (request.keep_going) command += " --keep-going";
  if (!request.deterministic) return command;
  command += " --deterministic";
  // Otherwise a measurement that is stored later would change the run.
  if (!tested.target.target.calibration && tested.calibration.empty()) add("--calibration", "off");
  return command;
}

std::uint64_t random_seed() {
  std::random_device device;
  // A seed has 53 bits, which survive every language's JSON reader and every spreadsheet.
  return ((std::uint64_t{device()} << 32) | device()) >> 11;
}

}  // namespace ordeal::harness
