#include "harness/campaign/summary/bug_files.h"

#include <fmt/format.h>

#include <set>
#include <stdexcept>

#include "harness/campaign/summary/bug_identity.h"
#include "harness/campaign/summary/bug_words.h"
#include "harness/record/directory/run_directory.h"
#include "harness/report/write_reports.h"
#include "harness/run/process/program.h"
#include "harness/study/bundle/brief_text.h"
#include "harness/study/bundle/read_issue.h"
#include "os/log.h"

namespace ordeal::harness {
namespace {

void write_brief(const FailureGroup& group, const CampaignSummary& campaign, const std::filesystem::path& store) {
  const RunRow& best = group.runs.front();
  if (best.kept == Kept::nothing) return;
  const RunDirectory run(store / best.folder);
  Issue issue = read_issue(run);
  // The bug may not be the first failure of its run.
  std::stable_partition(issue.results.failures.begin(), issue.results.failures.end(),
                        [&](const RunFailure& one) { return one.fingerprint == best.fingerprint; });
  if (best.is_further_failure) issue.results.title = best.why;
  BriefContext context{
      .run = as_typed(run.path()),
      .heading = {fmt::format("Bug {}: {}", group.id, group.title),
                  fmt::format("Seen in {}, first at {}.", rate_words(group, campaign), group.first_seen)}};
  for (const std::string& sentence : evidence_words(group)) context.heading.push_back("- " + sentence);
  write_file(store / campaign.campaign.folder / brief_name(group), brief_text(issue, context));
}

}  // namespace

void write_bug_files(const CampaignSummary& campaign, const std::filesystem::path& store) {
  std::set<std::int64_t> refreshed;
  for (const FailureGroup& group : campaign.failures) {
    try {
      CampaignIndex(store).record_bug(campaign.campaign, record_of(group));
      for (const RunRow& run : group.runs) {
        const bool is_outdated =
            run.failures.front().compared_with < group.compared_with / (&run == &group.runs.front() ? 1 : 2);
        if (run.kept == Kept::all && is_outdated && refreshed.insert(run.id).second)
          refresh_suspects(RunDirectory(store / run.folder));
      }
      write_brief(group, campaign, store);
    } catch (const std::runtime_error& error) {
      os::log_warning("the evidence of bug {} is incomplete: {}", group.id, error.what());
    }
  }
}

}  // namespace ordeal::harness
