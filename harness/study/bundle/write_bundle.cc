#include "harness/study/bundle/write_bundle.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>
#include <boost/json.hpp>
#include <set>

#include "harness/cluster/builds/find_binary.h"
#include "harness/cluster/nodes/start_log.h"
#include "harness/record/directory/archive.h"
#include "harness/record/directory/recorded_run.h"
#include "harness/record/directory/scratch_directory.h"
#include "harness/record/events/history_digest.h"
#include "harness/record/events/run_events.h"
#include "harness/record/history/history_source.h"
#include "harness/record/history/open_sink.h"
#include "harness/record/redaction/secrets.h"
#include "harness/report/write_reports.h"
#include "harness/run/process/interruption.h"
#include "harness/run/process/program.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/schema/shell_word.h"
#include "harness/study/bundle/brief_text.h"
#include "harness/study/bundle/open_bundle.h"
#include "harness/study/bundle/read_issue.h"
#include "harness/study/bundle/target_files.h"
#include "harness/study/shrink/shrink_rules.h"
#include "harness/text/escape.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

constexpr char bundle_mask = 'x';

// The directory that becomes the archive. Everything that enters it is cleaned.
class BundleStage {
 public:
  BundleStage(fs::path directory, const LocalPaths& paths, Redactor redactor)
      : directory_(std::move(directory)), paths_(paths), redactor_(std::move(redactor)) {}

  bool has_credentials() const { return redactor_.longest() > 0; }
  const std::set<std::string>& files_with_ambiguous_secrets() const { return ambiguous_files_; }

  // Returns whether the content had to be changed.
  bool write(const fs::path& name, const std::string& content) {
    const std::string clean = cleaned(name, content, content.find('\0') != std::string::npos);
    write_file(create(name), clean);
    return clean != content;
  }

  // Copies line by line, because a history may exceed the memory. Also decompresses it.
  void copy_lines(const fs::path& from, const fs::path& name, bool keep_size) {
    const auto in = open_bytes(from);
    const auto out = open_sink(create(name.extension() == ".zst" ? name.parent_path() / name.stem() : name));
    std::string pending, piece(1 << 20, '\0');
    for (std::size_t size = 1; size > 0;) {
      size = in->read(piece);
      pending.append(piece, 0, size);
      const std::size_t end = size == 0 ? pending.size() : pending.rfind('\n') + 1;
      const std::string clean = cleaned(name, std::string_view(pending).substr(0, end), keep_size);
      out->write(clean);
      pending.erase(0, end);
    }
    out->finish();
  }

 private:
  std::string cleaned(const fs::path& name, std::string_view bytes, bool keep_size) {
    const TextSyntax syntax = *name.begin() == "files" ? syntax_of_file(name, bytes) : TextSyntax::settings;
    std::string clean = redactor_.redact(paths_.scrubbed(bytes, keep_size), syntax, keep_size);
    if (syntax != TextSyntax::code && is_credential_file(name)) {  // in such a file, a word is not ambiguous
      Redactor of_file(bundle_mask);
      for (const std::string& value : credentials_of_file(name, clean)) of_file.add_secret(value);
      clean = of_file.redact(clean);
    }
    if (redactor_.has_ambiguous_secret(clean)) ambiguous_files_.insert(name.string());
    count(clean);
    return clean;
  }

  fs::path create(const fs::path& name) const {
    fs::create_directories((directory_ / name).parent_path());
    return directory_ / name;
  }

  void count(const std::string& content) {
    if (interrupted()) throw std::runtime_error("interrupted; no bundle was written");
    bytes_ += content.size();
    if (bytes_ > max_bundle_bytes)
      throw ConfigError(fmt::format("the bundle would exceed {}; shrink the run, and bundle a run of the result",
                                    bytes_text(max_bundle_bytes)));
  }

  const fs::path directory_;
  const LocalPaths& paths_;
  const Redactor redactor_;
  std::set<std::string> ambiguous_files_;
  std::uint64_t bytes_ = 0;
};

// Does not rely on the run's own redaction, which spares the inputs and may be that of an older version.
Redactor bundle_redactor(const RunDirectory& run, const PortableTarget& target) {
  Redactor redactor(bundle_mask);
  const auto add = [&](const Credentials& values) { redactor.add_credentials(values, target.vocabulary); };
  add(credentials_of_document(parse_document(target.yaml, "target.yaml")));
  for (const fs::path& file : {run.plan(), run.scenario()}) {
    if (fs::exists(file)) add(credentials_of_document(parse_document(read_file(file), file)));
  }
  for (const auto& [name, file] : target.files) add(credentials_of_file(file, read_file(file)));
  return redactor;
}

std::string ambiguous_secret_note(const std::set<std::string>& files) {
  constexpr std::size_t most_listed = 10;
  std::vector<std::string> names(files.begin(), files.end());
  if (names.size() > most_listed) {
    names.resize(most_listed);
    names.push_back(fmt::format("and {} more", files.size() - most_listed));
  }
  return fmt::format(
      "A credential is a word, a name, a number or very short. It was NOT overwritten where it may mean something "
      "else, in: {}.",
      fmt::join(names, ", "));
}

// Logs are redacted at the end of a run in real time, which a killed harness has not reached.
bool has_redacted_logs(const RunDirectory& run) {
  if (!fs::exists(run.history())) return true;  // then there are none
  if (is_simulated(run)) return false;
  bool has_ended = false;
  for_each_event(run.history(), [&](const checker::Event& event) {
    has_ended |= stage_of(event) == stage::ended || stage_of(event) == stage::setup_crashed;
  });
  return has_ended;
}

// Only files that ordeal has redacted are copied. That excludes the nodes' data, configuration files and keys.
void stage_evidence(const RunDirectory& run, const PortableTarget& target, BundleStage& stage,
                    std::vector<std::string>& notes) {
  static const re2::RE2 evidence(
      R"([\w-]+\.(jsonl?|yaml|log|html|xml|svg|csv)(\.zst)?|nodes/\w+/(std(out|err)\.(log|alarms)|(starts|sdk|antithesis)[\w-]*\.jsonl))");
  const bool has_safe_logs = !target.captures || has_redacted_logs(run);
  if (!has_safe_logs)
    notes.emplace_back("The logs are not included, because the run did not remove captured secrets from them.");
  for (fs::recursive_directory_iterator entry(run.path()), end; entry != end; ++entry) {
    if (entry.depth() == 2) entry.disable_recursion_pending();
    if (entry->is_symlink() || !entry->is_regular_file()) continue;
    const fs::path name = entry->path().lexically_relative(run.path());
    const bool is_capture = entry.depth() == 0 && name.extension().string().starts_with(".pcap");
    if (is_capture && (target.captures || stage.has_credentials())) {
      notes.push_back(name.string() + " is not included, because packets may contain secrets.");
    } else if (is_capture) {
      stage.write(name, read_file(*entry));
    } else if (name == "scenario.yaml") {
      if (stage.write(name, read_file(*entry)))
        notes.emplace_back("Local paths or credentials in scenario.yaml were replaced.");
    } else if (re2::RE2::FullMatch(name.string(), evidence) &&
               (has_safe_logs || (entry.depth() == 0 && name.extension() != ".log"))) {
      // The samples refer to positions in the nodes' logs.
      stage.copy_lines(*entry, name,
                       entry.depth() > 0 && name.extension() == ".log" && fs::exists(run.path() / "samples.csv"));
    }
  }
  if (!fs::exists(run.history())) notes.emplace_back("The history and the logs of this run had already been deleted.");
}

void stage_target(const PortableTarget& target, const RunDirectory& staged, BundleStage& stage,
                  WrittenBundle& written) {
  if (stage.write("target.yaml", target.yaml))
    written.notes.emplace_back("The credentials that ordeal recognized in target.yaml were overwritten.");
  for (const auto& [name, file] : target.files) {
    if (stage.write(name, read_file(file)))
      written.notes.push_back(
          fmt::format("Local paths or credentials in {} were replaced, so it differs from the tested file.", name));
    fs::permissions(staged.path() / name, fs::status(file).permissions() & fs::perms::owner_exec,
                    fs::perm_options::add);
    written.target_files.push_back(file);
  }
}

// Secrets are recognized by their names, which cannot be complete.
std::vector<std::string> settings_to_review(const RunDirectory& staged, const Target& target,
                                            const PortableTarget& portable) {
  std::set<std::string> settings;
  const auto add = [&](const auto& owner) {
    for (const auto& [name, value] : owner.environment) settings.insert("$" + name);
    for (const NodeFile& file : owner.files) settings.insert(fs::path(file.path).filename());
  };
  add(target);
  std::ranges::for_each(target.roles, add);
  for (const NodeStart& start : load_starts(staged.path())) {
    for (const auto& [name, value] : start.environment) settings.insert("$" + name);
    for (const auto& [path, text] : start.files) settings.insert(fs::path(path).filename());
  }
  for (const auto& [name, file] : portable.files) {
    if (syntax_of_file(file, "") == TextSyntax::settings) settings.insert(name);
  }
  settings.insert("target.yaml");
  return {settings.begin(), settings.end()};
}

// The original report links to files that the bundle lacks.
void restage_reports(const RunDirectory& staged, const std::string& archive, BundleStage& stage) {
  if (!fs::exists(staged.history())) return;
  Results results = results_in(staged);
  results.repeat_command = "ordeal replay " + shell_word(archive);
  results.frozen.clear();
  for (RunFailure& failure : results.failures) {
    if (exists(staged.path() / "nodes")) break;  // otherwise the logs were left out for their secrets
    failure.unusual.clear();
    failure.uncommon.clear();
  }
  HistoryDigest history;
  for_each_event(staged, [&](const checker::Event& event) { history.observe(event); });
  write_reports(results, history, staged);
  stage.write("report.html", read_file(staged.report()));
}

std::vector<std::string> hints_for(const Issue& issue, const RunDirectory& folder) {
  std::vector<std::string> hints;
  const std::string run = shell_word(as_typed(folder.path()));
  if (issue.rates.empty())
    hints.push_back(fmt::format("To state a repeat rate, run `ordeal replay {}{}` and write the bundle again.", run,
                                is_simulated(folder) ? " --real-time" : ""));
  if (is_simulated(folder))
    hints.emplace_back(
        "With the same builds of ordeal and the server, `ordeal replay BUNDLE --recorded` repeats the run exactly.");
  if (issue.shrunk.empty() && issue.results.plan != regression_name && !exists(folder.not_shrunk()))
    hints.push_back(
        fmt::format("To minimize the steps, run `ordeal shrink {} --regression` and write the bundle again.", run));
  if (issue.results.build.version.empty())
    hints.emplace_back("The target defines no `version`, so specify it with --tested-version.");
  return hints;
}

void pack_directory(const fs::path& directory, const fs::path& to) {
  const StoreFiles files(directory.parent_path());
  Archive archive(files, directory.filename());
  const std::string packed = directory.string() + ".packed";
  const auto out = open_sink(packed);
  for (std::string bytes = archive.next(); !bytes.empty(); bytes = archive.next()) out->write(bytes);
  out->finish();
  fs::rename(packed, to);
}

}  // namespace

WrittenBundle write_bundle(const RunDirectory& run, const BundleOptions& options) {
  const RecordedRun recorded = read_recorded_run(run);
  if (!recorded.results || recorded.results->verdict < checker::Verdict::unavailable ||
      recorded.results->findings.empty())
    throw ConfigError(fmt::format("{}: this run did not fail, so there is no bug to report", run.path().string()));
  const std::string archive = options.archive.filename();
  const ScratchDirectory scratch(options.archive.parent_path() / ".ordeal-bundle-");
  const RunDirectory staged(scratch.path() / options.archive.stem().stem());

  LocalPaths paths;
  if (paths.root_of(options.shipped.string()).empty()) paths.add_root(options.shipped);
  const PortableTarget target =
      portable_target(recorded.test.target.yaml, recorded.build.program, options.extra, paths);
  for (const fs::path& path : {fs::canonical(run.path()), fs::path(recorded.results->folder), staged.path()})
    paths.add_root(path, ".");
  BundleStage stage(staged.path(), paths, bundle_redactor(run, target));
  WrittenBundle written{{}, {}, target.notes, {}};
  stage_evidence(run, target, stage, written.notes);
  stage_target(target, staged, stage, written);
  restage_reports(staged, archive, stage);
  if (const auto& files = stage.files_with_ambiguous_secrets(); !files.empty())
    written.notes.push_back(ambiguous_secret_note(files));
  written.to_review = settings_to_review(staged, recorded.test.target.target, target);
  boost::json::array notes, to_review;
  for (const std::string& name : written.to_review) to_review.emplace_back(valid_utf8(name));
  for (const std::string& note : written.notes) notes.emplace_back(valid_utf8(note));
  stage.write(bundle_manifest, boost::json::serialize(boost::json::object{
                                   {"format", bundle_format}, {"notes", notes}, {"to_review", to_review}}) +
                                   "\n");

  Issue issue = read_issue(staged);
  if (options.campaign_replays.runs > 0)
    issue.rates.push_back({"Replays in the test campaign, counting any failure", options.campaign_replays});
  if (!options.commit.empty()) issue.versions.push_back("Git commit: " + options.commit);
  issue.versions.push_back(
      fmt::format("Tested at {}; reported with {}", issue.results.started, options.harness_version));
  if (!options.tested_version.empty()) issue.results.build.version = options.tested_version;
  issue.notes = written.notes;
  issue.bundle = archive;
  written.hints = hints_for(issue, run);
  const fs::path program = recorded.build.program;
  if (!paths.root_of(program.string()).empty() && std::ranges::count(written.target_files, program) == 0 &&
      find_binary(program.filename().string(), program_file().parent_path()) != program) {
    written.binary = program;
    written.hints.push_back(fmt::format("The bundle does not contain {}, so say in your issue how to build it.",
                                        program.filename().string()));
  }
  stage.write("ISSUE.md", issue_text(issue));
  stage.write(brief_file, brief_text(issue, {.run = archive}));
  written.issue = read_file(staged.path() / "ISSUE.md");
  pack_directory(staged.path(), options.archive);
  return written;
}

}  // namespace ordeal::harness
