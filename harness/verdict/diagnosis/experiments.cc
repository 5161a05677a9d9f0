#include "harness/verdict/diagnosis/experiments.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>

#include "harness/record/results/stored_json.h"
#include "harness/spec/schema/shell_word.h"

namespace ordeal::harness {

BOOST_DESCRIBE_ENUM(Factor, any_fault, fault_kind, fault, unsynced_loss, torn_writes, restart, follower_reads,
                    read_modes, knob, large_values)
template <>
inline constexpr bool keeps_underscores<Factor> = true;
BOOST_DESCRIBE_STRUCT(Experiment, (), (factor, subject, description, step, with, without))
BOOST_DESCRIBE_STRUCT(Experiments, (), (script, baseline, all, is_complete))

namespace {

bool tests_factor(const Experiment& one, Factor factor, std::string_view subject) {
  return one.factor == factor && (subject.empty() || one.subject == subject);
}

std::string with_rates(const Experiment& one) {
  return fmt::format("{} ({} of {} runs failed with, {} of {} without)", one.description, one.with.failed,
                     one.with.runs, one.without.failed, one.without.runs);
}

}  // namespace

// Fisher's exact test: the chance that all failures fall among the runs with the factor, if it made no difference.
bool Experiment::is_needed() const {
  constexpr double significance = 0.02;
  double chance = 1;
  for (int placed = 0; placed < with.failed && chance > significance; ++placed) {
    const double left = with.runs - placed;
    chance *= left / (left + without.runs);
  }
  return without.failed == 0 && chance <= significance;
}

bool Experiments::needs(Factor factor, std::string_view subject) const {
  return std::ranges::any_of(all,
                             [&](const auto& one) { return tests_factor(one, factor, subject) && one.is_needed(); });
}

bool Experiments::rules_out(Factor factor, std::string_view subject) const {
  return std::ranges::any_of(all,
                             [&](const auto& one) { return tests_factor(one, factor, subject) && one.is_unneeded(); });
}

std::set<std::string> Experiments::needed_fault_kinds() const {
  std::set<std::string> kinds;
  for (const Experiment& one : all) {
    if (one.is_needed() && one.factor != Factor::knob && !one.subject.empty()) kinds.insert(one.subject);
  }
  return kinds;
}

std::string needs_text(const Experiments& experiments) {
  std::vector<Experiment> needed = experiments.all;
  std::erase_if(needed, [&](const Experiment& one) {
    return !one.is_needed() || (one.factor == Factor::fault_kind && experiments.needs(Factor::fault, one.subject));
  });
  std::ranges::stable_sort(needed, {}, [](const Experiment& one) { return std::pair(one.step == 0, one.step); });
  std::string text = experiments.needs_no_fault() ? "no fault" : "";
  for (const Experiment& one : needed) text += (text.empty() ? "" : one.step > 0 ? ", then " : "; ") + with_rates(one);
  return text;
}

std::vector<std::string> experiment_sentences(const Experiments& experiments) {
  if (experiments.baseline.runs == 0) return {};
  std::vector<std::string> sentences, unneeded, undecided;
  if (const std::string needs = needs_text(experiments); !needs.empty())
    sentences.push_back(fmt::format("The failure needs: {}.", needs));
  for (const Experiment& one : experiments.all) {
    if (one.is_needed() || one.factor == Factor::fault) continue;
    if (!one.is_unneeded()) undecided.push_back(with_rates(one));
    if (one.is_unneeded())
      unneeded.push_back(fmt::format("{} ({} of {})", one.description, one.without.failed, one.without.runs));
  }
  if (!unneeded.empty()) sentences.push_back(fmt::format("Runs also failed without: {}.", fmt::join(unneeded, "; ")));
  if (!undecided.empty()) sentences.push_back(fmt::format("Too few runs to decide: {}.", fmt::join(undecided, "; ")));
  sentences.push_back(fmt::format("{} of {} replays of {} failed in this way.{}", experiments.baseline.failed,
                                  experiments.baseline.runs, experiments.script,
                                  experiments.is_complete ? "" : " The time for further experiments ran out."));
  return sentences;
}

std::string to_json(const Experiments& experiments) {
  return to_json_line(experiments);
}

Experiments experiments_from_json(std::string_view json, const std::string& file) {
  const std::string run = shell_word(std::filesystem::path(file).parent_path());
  return from_json<Experiments>(json, {file, "remove the file, or run `ordeal explain " + run + "`"});
}

}  // namespace ordeal::harness
