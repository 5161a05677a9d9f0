// Publishes the outcome of `ordeal campaign` and `ordeal campaign merge`: the files in the campaign's directory, the
// summary on standard output, the notification and the exit code. Only for the main thread.

#pragma once

#include <filesystem>
#include <functional>
#include <string>

#include "harness/campaign/summary/campaign_summary.h"

namespace ordeal::harness {

// Prints a line on standard error, with control characters escaped. Write errors are ignored.
void print_progress(const std::string& line);

struct Publication {
  std::string name;  // of the campaign, as on the command line
  std::string store;
  std::string notify;  // a shell command; empty: none
  bool json = false;
  std::vector<std::string> arguments{};  // that start the same campaign, without a budget; empty: unknown
};

// Calls `work`, publishes what it returns, and returns the exit code. The command of --notify is called exactly once,
// even if `work` throws, the disk is full, or this process is killed.
int run_and_report(const Publication& to, const std::function<CampaignSummary()>& work);

// The command that usually follows this campaign, for a shell in the working directory.
std::string command_after(const CampaignSummary& night, const std::filesystem::path& store,
                          std::vector<std::string> arguments = {});

}  // namespace ordeal::harness
