#include "harness/study/shrink/exact_shrink.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "harness/record/directory/recorded_run.h"
#include "harness/record/directory/scratch_directory.h"
#include "harness/spec/script/scenario.h"
#include "harness/study/shrink/candidate.h"
#include "harness/study/shrink/same_bug.h"
#include "harness/study/shrink/shrink_rules.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {
namespace {

using script::Script;

class ExactShrinker {
 public:
  ExactShrinker(const RunDirectory& directory, const RecordedRun& run, const ShrinkOptions& options)
      : directory_(directory), run_(run), options_(options) {}

  std::optional<Shrunk> shrink(const Leads& leads) {
    std::optional<Script> best = reproduce(original_, leads);
    if (!best) {
      options_.report("no scenario with these steps failed; `ordeal replay` still repeats the whole run");
      return std::nullopt;
    }
    const StillFails test = std::bind_front(&ExactShrinker::fails, this);
    best = minimize(make_cheaper(*best, test), test);
    if (is_cut_short_) options_.report("the search ended early, so the result may not be minimal");
    const std::string text = to_yaml(*best);
    const std::string digest = digests_.at(text);
    const bool repeats = execute(*best, options_.batch) == digest;
    if (!repeats && !options_.batch.interrupted())
      options_.report("warning: a second run of the result was not identical");
    const Rate rate = repeats ? Rate{2, 2} : Rate{1, options_.batch.interrupted() ? 1 : 2};
    return Shrunk{best->steps.size(),
                  original_.steps.size(),
                  rate,
                  fmt::format("{}: {}\n{}", exactly_shrunk_mark, run_.results->fingerprint, text),
                  /*passes_for_fix=*/0,
                  /*is_simulated=*/true};
  }

 private:
  // A scenario that is not strict can take another course than the recorded run. Other seeds are tried then.
  std::optional<Script> reproduce(Script all, const Leads& leads) {
    constexpr std::uint64_t max_seeds = 30;
    const Results& results = *run_.results;
    for (std::uint64_t attempt = 0; attempt < max_seeds && !is_cut_short_; ++attempt) {
      all.settings.seed = run_.test.seed() + attempt;
      const Script prefix =
          run_.test.policy.checks_steps
              ? up_to_line(all, static_cast<std::uint64_t>(std::min(leads.last_ended, leads.failed_line - 1)))
              : up_to_time(all, std::chrono::ceil<std::chrono::milliseconds>(results.load_ended - results.load_began));
      const Script part = follow_leads(prefix, leads, std::bind_front(&ExactShrinker::fails, this));
      if (part != prefix) return part;  // it has failed, which saves the run of all steps
      for (const Script& script : {prefix, all}) {
        if (attempt % 4 < 3 && script.steps.size() > 2 * prefix.steps.size()) continue;  // it costs far more
        if (fails(script, fmt::format("{} and seed {}", counted(script.steps.size(), "step"), *all.settings.seed)) ==
            true)
          return script;
      }
    }
    return std::nullopt;
  }

  std::optional<bool> fails(const Script& candidate, const std::string& change) {
    if (!keeps_preconditions(original_, candidate)) return false;
    const std::string text = to_yaml(candidate);
    if (digests_.contains(text)) return !digests_.at(text).empty();
    const std::string digest = execute(candidate, search_);
    is_cut_short_ = search_.interrupted();
    if (is_cut_short_) return std::nullopt;
    digests_[text] = digest;
    options_.report(fmt::format("{:<7}with {}", digest.empty() ? "passes" : "fails", change));
    return !digest.empty();
  }

  // Returns the digest of a run that fails as the recorded one did; otherwise an empty string.
  std::string execute(const Script& candidate, const BatchOptions& batch) const {
    const std::optional<Test> test = candidate_of_steps(run_.test, candidate);
    if (!test) return "";
    const Tally tally =
        trial_of_candidate(*test, directory_, *run_.results, {.batch = batch, .directory = scratch_.path()});
    if (tally.harness_failures > 0) options_.report("a candidate ended with an error: " + tally.last_reason);
    return tally.rate.failed > 0 && passes_on_control(*test, options_)
               ? read_simulation(scratch_.path() / "1" / simulation_file).digest()
               : "";
  }

  const RunDirectory& directory_;
  const RecordedRun& run_;
  const ShrinkOptions& options_;
  const Script original_ = as_shrunk_scenario(numbered(run_.test.script), *run_.results);
  const ScratchDirectory scratch_{options_.directory};
  const BatchOptions search_ = options_.batch.within(options_.budget);
  std::map<std::string, std::string> digests_;  // by the text of the candidate
  bool is_cut_short_ = false;
};

}  // namespace

std::optional<Shrunk> shrink_exactly(const RunDirectory& directory, const RecordedRun& run, const Leads& leads,
                                     const ShrinkOptions& options) {
  return ExactShrinker(directory, run, options).shrink(leads);
}

}  // namespace ordeal::harness
