#include "harness/verdict/command_check.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <set>
#include <span>

#include <csignal>
#include "checker/pipeline/check_kind.h"
#include "harness/record/events/crash_report.h"
#include "harness/record/events/reason_for_end.h"
#include "harness/text/quantities.h"
#include "harness/verdict/diagnosis/fingerprint.h"

namespace ordeal::harness {
namespace {

using checker::Verdict;

struct CommandFailure {
  Verdict verdict;
  std::string what, cause{}, hint{};
};

bool is_of_stack_trace(const std::string& line) {
  static const RE2 frame(
      R"(^(Traceback \(most recent|Exception in thread|\s+File ".*", line \d|\s+at .*\.[a-z]+:\d+(:\d+|\))))");
  return RE2::PartialMatch(line, frame);
}

// A program that logs an exception and then prints a sentence of its own has handled that exception.
CommandEvent without_handled_exception(CommandEvent command) {
  static const RE2 is_indented(R"(^\s)"), is_sentence(R"(^\S.* .*[a-z]{2})"),
      of_runtime(
          R"(^(Node\.js v|Caused by|note: |g?make\b|npm |exit status|DETAIL|HINT|CONTEXT|LINE|\S+(Error|Exception)\b))");
  std::vector<std::string>& lines = command.last_lines;
  const auto frame = std::find_if(lines.rbegin(), lines.rend(), is_of_stack_trace);
  if (frame == lines.rend()) return command;
  auto rest =
      std::find_if_not(frame.base(), lines.end(), [](auto& line) { return RE2::PartialMatch(line, is_indented); });
  if (rest != lines.end() && frame->find("File \"") != std::string::npos) ++rest;  // Python names the exception last
  if (rest != lines.end() && RE2::PartialMatch(lines.back(), is_sentence) &&
      !RE2::PartialMatch(lines.back(), of_runtime))
    lines.erase(lines.begin(), rest);
  return command;
}

CommandFailure failure_of_exit(const CommandEvent& command) {
  static const RE2 missing_code(
      R"(^(ModuleNotFound|Import|Syntax|Indentation|Tab)Error\b|can't open file '|: No module named |)"
      R"(^\S*sh: (\d+: )?(cannot|Can't) open |Unable to access jarfile|Can't open perl script)");
  static const RE2 missing_code_before_end(
      R"(^\S+: (line )?\d+: [Ss]yntax error|^Error: Cannot find module '|)"
      R"(^Error: Could not find or load main class|\(LoadError\)$|)"
      R"(errors? during collection|\[(build|setup) failed\]$|[Aa]ddress already in use)");
  static const RE2 assertion(R"(Assertion(Failed)?Error|[Aa]ssertion .*failed)");
  const std::vector<std::string>& lines = command.last_lines;
  const auto last_match = [&](const RE2& pattern) {
    const auto line = std::find_if(lines.rbegin(), lines.rend(),
                                   [&](const std::string& one) { return RE2::PartialMatch(one, pattern); });
    return line == lines.rend() ? "" : *line;
  };
  const std::string last = lines.empty() ? "" : lines.back(), status = fmt::format(" ({})", command.status);
  if (const std::string line = last_match(assertion); !line.empty()) {
    static const RE2 statement(R"(^    .*\bassert\b)");
    return {Verdict::invalid, "failed an assertion", line + (line == "AssertionError" ? last_match(statement) : "")};
  }
  // As Python and Go pass on the end of a child.
  static const RE2 of_killed_child(R"(died with <Signals\.SIG(KILL|TERM)|\bsignal: (killed|terminated)$)");
  if (command.status.code() == 256 - SIGKILL || command.status.code() == 256 - SIGTERM ||
      RE2::PartialMatch(last, of_killed_child) ||
      std::ranges::any_of(std::array{SIGHUP, SIGINT, SIGKILL, SIGTERM},
                          [&](int one) { return command.status.means_signal(one); }))
    return {Verdict::unknown, "was killed" + status, "",
            "look for a `kill 0`, a lack of memory, or a computation beyond `test.within`"};
  if (command.status.code() == 124) return {Verdict::unknown, "was ended by timeout(1)" + status};
  if (const std::string line = last_match(missing_code_before_end);
      !line.empty() || RE2::PartialMatch(last, missing_code) || command.status.code() == 126 ||
      command.status.code() == 127)
    return {Verdict::unknown, "could not start" + status, line.empty() ? last : line};
  if (command.status.signal() || is_crash_exit(command.status, lines) ||
      std::ranges::any_of(lines, is_of_stack_trace)) {
    static const RE2 of_node_js(R"(^\w*Error\b)");
    const std::string cause = last.starts_with("Node.js v") && !last_match(of_node_js).empty()
                                  ? last_match(of_node_js)
                                  : crash_report({.node = {}, .status = command.status, .last_lines = lines}).cause;
    return {Verdict::unavailable, "crashed" + status, cause,
            runs_under_faults(command.kind) ? "a command that runs under faults must tolerate failed requests" : ""};
  }
  return {command.kind == CommandKind::first ? Verdict::unavailable : Verdict::invalid, "reported a failure" + status,
          last};
}

CommandFailure failure_of_command(const CommandEvent& command, const TestSpec& test) {
  using enum CommandEvent::State;
  if (command.has_succeeded() || command.state == stopped) return {Verdict::valid, ""};
  if (command.state == exited) return failure_of_exit(without_handled_exception(command));
  if (command.state == not_started) return {Verdict::unknown, "could not start", command.status.text()};
  if (command.state != timed_out) return {Verdict::unknown, "was still running when the run ended"};
  const std::string what = "did not exit within " + duration_text(test.within);
  if (!runs_under_faults(command.kind)) return {Verdict::unknown, what, "", "raise `test.within` if it needs longer"};
  return {Verdict::unknown, what + " of healing", "",
          "let it exit once $ORDEAL_STOP_FILE exists, or raise `test.within`"};
}

// Each failed test of a test runner is a failure of its own, so that a known one hides no other.
std::vector<CommandFailure> failures_of_command(const CommandEvent& command, const TestSpec& test,
                                                const std::optional<DriverEvidence>& evidence) {
  static const RE2 exception(R"(^[^:]+(?:::[^:]+)*: ([\w.]*(?:Error|Exception))\b)");
  const CommandFailure whole = failure_of_command(command, test);
  for (const std::string& absent :
       evidence&& is_verifier(command.kind) ? evidence->absent : std::vector<std::string>()) {
    const RE2 mention(RE2::QuoteMeta(absent) + R"(\b)");
    if (whole.verdict >= Verdict::unavailable &&
        std::ranges::any_of(command.last_lines, [&](auto& line) { return RE2::PartialMatch(line, mention); }))
      return {{Verdict::unknown, whole.what, whole.cause,
               fmt::format("it used {}, but that node was removed or corrupted; use $ORDEAL_ENDPOINTS, or remove "
                           "`members` and `disk.corruptible` from the target",
                           absent)}};
  }
  if (command.state == CommandEvent::State::timed_out && evidence && !evidence->absent.empty())
    return {{whole.verdict, whole.what, "",
             "it may be waiting for a node that was removed or corrupted, so give each request a deadline"}};
  if (command.failed_tests.empty() || command.kind == CommandKind::first) return {whole};
  std::vector<CommandFailure> failures;
  for (const std::string& failed : command.failed_tests) {
    std::string type;
    const bool has_crashed = RE2::PartialMatch(failed, exception, &type) && !type.ends_with("AssertionError");
    failures.push_back({has_crashed ? Verdict::unavailable : Verdict::invalid, "failed a test", failed});
  }
  if (whole.cause.starts_with("panic: ")) failures.pop_back();  // Go reports that test as failed, too
  if (whole.cause.starts_with("panic: ") || (whole.verdict == Verdict::unavailable && command.status.signal()))
    failures.push_back(whole);
  return failures;
}

checker::Finding finding_of_command(const CommandEvent& command, CommandFailure failure) {
  constexpr std::size_t shown_lines = 3;
  if (failure.verdict == Verdict::unknown && failure.cause.find("No such file") != std::string::npos)
    failure.hint = "commands run in a scratch directory, so name your files as ${here}/FILE";
  checker::Finding finding{check_name(checker::CheckKind::commands), failure.verdict};
  finding.summary = fmt::format("{} {}{}{}{}{}", command.name, failure.what, failure.cause.empty() ? "" : ": ",
                                failure.cause, failure.hint.empty() ? "" : "; ", failure.hint);
  finding.details = {fmt::format("its output is in nodes/test/stdout.log, as #{}", command.number)};
  for (const std::string& line : std::span(command.last_lines).last(std::min(shown_lines, command.last_lines.size())))
    finding.details.push_back("| " + line);
  return finding;
}

}  // namespace

void CommandCheck::observe(const checker::Event& event) {
  if (auto evidence = drivers_of(event)) evidence_ = std::move(evidence);
  const std::optional<CommandEvent> command = command_of(event);
  if (!command) return;
  successes_[command->name] += command->has_succeeded() ? 1U : 0U;
  if (command->state == CommandEvent::State::declared) return;
  Invocation& invocation = invocations_[command->number];
  invocation.last = *command;
  (command->state == CommandEvent::State::started ? invocation.began : invocation.ended) = event.time;
  monotonic_zero_ = command->monotonic - event.time;
}

std::vector<CommandCheck::Invocation> CommandCheck::drivers() const {
  std::vector<Invocation> drivers, others;
  for (const auto& [number, one] : invocations_) {
    if (runs_under_faults(one.last.kind)) (is_driver(one.last.kind) ? drivers : others).push_back(one);
  }
  return drivers.empty() ? others : drivers;
}

checker::Finding CommandCheck::finding(const Context& context) const {
  for (const auto& [number, one] : invocations_) {
    for (const CommandFailure& failure : failures_of_command(one.last, context.test, evidence_)) {
      if (failure.verdict == Verdict::unknown) return finding_of_command(one.last, failure);
    }
  }
  return finding_without_failure(context);
}

std::vector<std::string> CommandCheck::undecided(const TestSpec& test) const {
  std::set<std::string> names;
  for (const auto& [number, one] : invocations_) {
    if (failures_of_command(one.last, test, evidence_).front().verdict == Verdict::unknown) names.insert(one.last.name);
  }
  return {names.begin(), names.end()};
}

std::vector<Violation> CommandCheck::violations(const TestSpec& test) const {
  std::vector<Violation> violations;
  for (const auto& [number, one] : invocations_) {
    for (const CommandFailure& failure : failures_of_command(one.last, test, evidence_)) {
      if (failure.verdict < Verdict::unavailable) continue;
      violations.push_back(violation_in(finding_of_command(one.last, failure),
                                        one.last.name + " " + (failure.cause.empty() ? failure.what : failure.cause)));
    }
  }
  std::ranges::stable_sort(violations, std::greater(), &Violation::verdict);
  for (std::size_t at = 1; at < violations.size(); ++at)
    violations[at].evidence.details.clear();  // one output is enough
  return violations;
}

// For a run of an earlier version, which did not wait for one, a verification at any time counts.
bool CommandCheck::is_verified(const Context& context) const {
  std::chrono::nanoseconds last_fault{-1};
  for (const FaultSpan& fault : context.faults) {
    if (fault.effect && evidence_) last_fault = std::max(last_fault, fault.healed.value_or(fault.injected));
  }
  const bool has_assertions = context.sdk_checks > evidence_.value_or(DriverEvidence()).setup_checks;
  return std::ranges::any_of(invocations_, [&](const auto& entry) {
    const auto& [command, began, ended] = entry.second;
    const bool verifies = is_verifier(command.kind) || command.kind == CommandKind::anytime;
    return (verifies && command.has_succeeded() && began > last_fault) ||
           (ended > last_fault && (has_assertions || context.last_success > last_fault));
  });
}

checker::Finding CommandCheck::finding_without_failure(const Context& context) const {
  const std::vector<Invocation> under_faults = drivers();
  const DriverEvidence seen = evidence_.value_or(DriverEvidence());
  const auto overlapped = std::ranges::count_if(context.faults, [&](const FaultSpan& fault) {
    const auto overlaps = [&](auto from, auto to) { return fault.injected < to && from <= fault.healed.value_or(to); };
    return fault.effect && (!seen.saw_packets || overlaps(seen.first_traffic, seen.last_traffic)) &&
           std::ranges::any_of(under_faults, [&](const Invocation& one) { return overlaps(one.began, one.ended); });
  });
  checker::Finding finding{check_name(checker::CheckKind::commands), Verdict::not_exercised};
  std::vector<std::string> succeeded, others;
  for (const auto& [name, times] : successes_)
    (times > 0 ? succeeded : others).push_back(times > 1 ? fmt::format("{} ({} times)", name, times) : name);
  if (!others.empty())
    finding.not_checked = {fmt::format("not run, or stopped before the end: {}", fmt::join(others, ", "))};
  if (context.was_cut_short) {
    finding.summary = "the run had already failed or was interrupted, so the commands did not finish";
  } else if (seen.saw_packets && seen.first_traffic.count() == 0) {
    finding.summary = fmt::format(
        "no request of the drivers{} reached a node; send them to $ORDEAL_ENDPOINTS, or set `test.needs-traffic: "
        "false` if they do not use the network",
        seen.has_daemons ? ", or of the setup's background processes," : "");
  } else if (overlapped == 0 && context.needs_fault) {
    finding.summary =
        "no driver overlapped an effective fault with its requests; use a plan with faults, and let the driver run "
        "until "
        "$ORDEAL_STOP_FILE exists or set `test.repeat`";
  } else if (!is_verified(context)) {
    finding.summary =
        "nothing verified the outcome after the last fault; add a verifier, or let a driver with a history or SDK "
        "assertions run until $ORDEAL_STOP_FILE exists";
  } else {
    finding.verdict = Verdict::valid;
    finding.summary = fmt::format("{} succeeded; the drivers overlapped {}", fmt::join(succeeded, ", "),
                                  counted(static_cast<std::uint64_t>(overlapped), "effective fault"));
  }
  if (seen.quiet.count() > 0)
    finding.summary += "; ANTITHESIS_STOP_FAULTS suspended the faults for " + duration_text(seen.quiet);
  return finding;
}

void CommandCheck::add_coverage(RunCoverage& coverage) const {
  for (const auto& [command, times] : successes_) {
    const std::string name = std::string(command_point_prefix) + command;
    coverage.situations.push_back({.name = name,
                                   .meaning = name,
                                   .times = times,
                                   .why_never = times > 0 ? "" : "it did not run, or did not succeed"});
  }
}

}  // namespace ordeal::harness
