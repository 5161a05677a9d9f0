#include "harness/campaign/coverage/coverage_report.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <functional>
#include <set>
#include <vector>

#include "harness/record/directory/run_directory.h"
#include "harness/report/html/markup.h"
#include "harness/text/quantities.h"
#include "harness/text/terminal_text.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

// Rounds down, so that 100% means all.
std::string share_text(std::uint64_t part, std::uint64_t all) {
  const std::uint64_t per_mille = 1000 * part / std::max<std::uint64_t>(all, 1);
  return fmt::format("{}.{}% of {}", per_mille / 10, per_mille % 10, grouped(all));
}

bool is_library_source(const std::string& path) {
  for (const char* prefix : {"/usr/include/", "/usr/lib/", "/usr/local/include/", "/rustc/"}) {
    if (path.starts_with(prefix)) return true;
  }
  return false;
}

std::vector<std::string> source_lines(const fs::path& path) {
  std::vector<std::string> lines;
  if (std::error_code ignored; !fs::is_regular_file(path, ignored)) return lines;
  std::ifstream file(path);
  for (std::string line; std::getline(file, line);) lines.push_back(elided(line, 200));
  return lines;
}

// The lines that were not reached or have a branch that was not taken, with their context.
std::set<std::uint32_t> excerpt_lines(const FileCoverage& file, std::size_t source_length) {
  constexpr std::uint32_t context = 2;
  std::set<std::uint32_t> shown;
  for (const auto& [number, line] : file) {
    if (line.reached && std::ranges::count(line.branches, false) == 0) continue;
    shown.insert(number);
    for (auto near = std::max(number, context + 1) - context; near <= number + context && near <= source_length; ++near)
      shown.insert(near);
  }
  return shown;
}

Markup missed_lines(const FileCoverage& file, const std::vector<std::string>& source) {
  Markup lines;
  std::uint32_t previous = 0;
  for (const std::uint32_t number : excerpt_lines(file, source.size())) {
    const LineCoverage line = file.contains(number) ? file.at(number) : LineCoverage{.reached = true};
    const auto taken = std::ranges::count(line.branches, true);
    std::string mark = taken < std::ssize(line.branches) ? fmt::format("{}/{}", taken, line.branches.size()) : "";
    if (!line.reached) mark = "never";
    const std::string text =
        fmt::format("{:>5} {:>5}  {}", number, mark, number - 1 < source.size() ? source[number - 1] : "");
    if (previous != 0 && number > previous + 1) lines += "    ⋮\n";
    lines += mark.empty() ? Markup(text) : render("campaign.html#missed", {{"never", !line.reached}, {"text", text}});
    lines += "\n";
    previous = number;
  }
  return lines;
}

std::string coverage_page(const BuildCoverage& build, const CodeCoverage& coverage) {
  constexpr std::size_t max_excerpt_bytes = 16 << 20;
  const std::string &first = coverage.begin()->first, &last = coverage.rbegin()->first;
  std::string root(first.begin(), std::ranges::mismatch(first, last).in1);
  root.resize(root.rfind('/') + 1);
  std::multimap<std::uint64_t, std::pair<std::string, CoverageTotals>, std::greater<>> by_missed_lines;
  for (const auto& [path, file] : coverage) {
    CoverageTotals totals;
    totals.add(file);
    by_missed_lines.insert({totals.lines - totals.lines_reached, {path, totals}});
  }
  Markup files;
  for (const auto& [missed, file] : by_missed_lines) {
    const auto& [path, totals] = file;
    const std::vector<std::string> source = source_lines(path);
    const bool fits = files.str().size() < max_excerpt_bytes;
    files +=
        render("campaign.html#source",
               {{"name", path.substr(root.size())},
                {"missed", counted(missed, "line")},
                {"totals", totals_text(totals)},
                {"has_source", !source.empty()},
                {"lines", fits ? missed_lines(coverage.at(path), source) : "The page is full; see the LCOV file."}});
  }
  return html_page("Code coverage", render("campaign.html#code", {{"build", build.name},
                                                                  {"totals", totals_text(build.totals)},
                                                                  {"note", coverage_note(build)},
                                                                  {"lcov", coverage_file(build, "info")},
                                                                  {"root", root},
                                                                  {"files", files}}));
}

}  // namespace

std::string coverage_file(const BuildCoverage& build, const char* extension) {
  return fmt::format("coverage-{}.{}", build.position + 1, extension);
}

std::string totals_text(const CoverageTotals& totals) {
  if (totals.lines == 0) return "not collected";
  std::string lines = share_text(totals.lines_reached, totals.lines) + " lines";
  if (totals.branches == 0) return lines;
  return fmt::format("{}, {} branches", lines, share_text(totals.branches_taken, totals.branches));
}

std::string coverage_note(const BuildCoverage& build) {
  return build.error + (build.error.empty() || build.limitation.empty() ? "" : ". ") + build.limitation;
}

void add_saved_coverage(const fs::path& directory, const BuildCoverage& build, CodeCoverage& coverage) {
  const fs::path file = directory / coverage_file(build, "info");
  if (fs::exists(file)) add_lcov(read_file(file), coverage);
}

void save_code_coverage(BuildCoverage build, CodeCoverage coverage, const fs::path& store, const CampaignRow& campaign,
                        CampaignIndex& index) {
  const fs::path directory = store / campaign.folder;
  std::erase_if(coverage, [](const auto& file) { return is_library_source(file.first); });
  add_saved_coverage(directory, build, coverage);
  build.totals = {};
  for (const auto& [path, file] : coverage) build.totals.add(file);
  for (const BuildCoverage& earlier : index.code_coverage(campaign.id)) {
    // What one shard could not collect is still missing after the next shard.
    if (earlier.position == build.position && build.error.empty()) build.error = earlier.error;
  }
  if (!coverage.empty()) {
    write_file(directory / coverage_file(build, "info"), to_lcov(coverage));
    write_file(directory / coverage_file(build, "html"), coverage_page(build, coverage));
  }
  index.set_code_coverage(campaign.id, build);
}

}  // namespace ordeal::harness
