#include "harness/batch/child_run.h"

#include <fmt/format.h>

#include <sys/resource.h>

#include "harness/batch/import/target_binary.h"
#include "harness/record/directory/test_files.h"
#include "harness/record/results/stored_json.h"
#include "harness/run/load/run_adapter.h"
#include "harness/spec/schema/config_error.h"

namespace ordeal::harness {

BOOST_DESCRIBE_STRUCT(Failure, (), (message, is_crash))

namespace {

std::chrono::microseconds cpu_time_of_reaped_children() {
  rusage usage{};
  ::getrusage(RUSAGE_CHILDREN, &usage);
  return std::chrono::seconds(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
         std::chrono::microseconds(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec);
}

os::Command stage_child(const std::filesystem::path& program, const RunSpec& run, int output, int errors) {
  write_test(run.test, RunDirectory::create_at(run.directory));
  os::Command command{.arguments = {program, "execute", std::filesystem::absolute(run.directory)},
                      .environment = run.environment,
                      .output = output,
                      .errors = errors,
                      .dies_with_thread = true};
  if (run.print_steps) command.arguments.emplace_back("--steps");
  return command;
}

}  // namespace

ChildRun::ChildRun(const std::filesystem::path& program, const RunSpec& run, int errors)
    : directory_(run.directory), process_(stage_child(program, run, failure_.get(), errors)) {}

std::optional<RunOutcome> ChildRun::outcome() {
  const std::chrono::microseconds cpu_before = cpu_time_of_reaped_children();
  const std::optional<int> status = process_.wait_status();
  if (!status) return std::nullopt;
  // A child that was killed has printed nothing.
  const Failure failure = try_from_json<Failure>(failure_.read_at(0, failure_.size())).value_or(Failure());
  RunOutcome outcome = classify_run(directory_, *status, failure);
  outcome.cpu = cpu_time_of_reaped_children() - cpu_before;
  return outcome;
}

int run_as_child(RunOptions options) {
  options.holds_test = true;
  const int code = report_failure([&] {
    const RunDirectory directory(options.directory);
    if (exists(directory.history()) || exists(directory.results()))
      throw ConfigError(fmt::format("{}: this test has already run; use `ordeal replay`", directory.path().string()));
    Test test = read_test(directory, ask_adapter);
    test.build = target_binary(test.build, test.target.target, /*is_stored=*/true);
    return run_test(test, options).exit_code;
  });
  if (const Failure failure = last_failure(); !failure.message.empty()) fmt::print("{}", to_json_line(failure));
  return code;
}

}  // namespace ordeal::harness
