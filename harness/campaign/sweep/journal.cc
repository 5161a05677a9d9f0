#include "harness/campaign/sweep/journal.h"

#include <fcntl.h>
#include <sys/file.h>

#include <fstream>
#include <system_error>

#include "harness/record/directory/points_file.h"
#include "harness/record/results/results_fields.h"
#include "harness/text/terminal_text.h"
#include "os/log.h"

namespace ordeal::harness {

BOOST_DESCRIBE_STRUCT(SweepResult, (), (key, status, reason, fingerprint, run, points, verdict, failures, images))

std::string SweepResult::failure_key() const {
  std::string all = failures.empty() ? fingerprint : std::to_string(static_cast<int>(urgency_of(failures.front())));
  for (const RunFailure& failure : failures) all += " " + failure.fingerprint;
  return all;
}

SweepJournal::SweepJournal(const std::filesystem::path& file, bool resumes, BuildIdentity build)
    : build_(std::move(build)), identity_file_(file.native() + identity_extension) {
  create_directories(file.parent_path());
  file_ = os::Descriptor(::open(file.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0644));
  if (!file_.is_open()) throw std::system_error(errno, std::generic_category(), "cannot open " + file.string());
  if (::flock(file_.get(), LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK)
    throw std::runtime_error(as_typed(file) +
                             ": this sweep is already running; wait for it, or choose another --store");
  const auto is_current = [&](const std::filesystem::path& journal) {
    const std::filesystem::path record = journal.native() + identity_extension;
    const std::string change = build_.first_change_since(record);
    if (!change.empty())
      os::log_info("ignoring the results in {}, because {} has changed", as_typed(journal), for_terminal(change));
    return exists(record) && change.empty();
  };
  if (!resumes || !is_current(file)) {
    resize_file(file, 0);
    std::filesystem::remove(identity_file_);
  }
  if (!resumes) return;
  if (file_.size() > 0 && file_.read_at(file_.size() - 1, 1) != "\n") file_.write_at(file_.size(), "\n");
  for (const std::filesystem::path& other : std::filesystem::directory_iterator(file.parent_path())) {
    if (other.extension() != file.extension() || (other != file && !is_current(other))) continue;
    std::ifstream lines(other);
    for (std::string line; std::getline(lines, line);) {
      const auto result = try_from_json<SweepResult>(line);
      if (!result || result->is(RunStatus::harness_failure)) continue;
      if (!result->images || !result->images->ran_out_of_time || result->is(RunStatus::failed)) keep(*result);
    }
  }
  std::set<std::string> has_evidence;
  for (auto& [key, result] : results_) {
    if (!exists(file.parent_path() / result.run)) result.run.clear();
    if (!result.run.empty()) has_evidence.insert(result.failure_key());
  }
  for (const auto& [key, result] : results_) {
    if (result.is(RunStatus::failed) && has_evidence.insert(result.failure_key()).second) repeats_.insert(key);
  }
}

const SweepResult* SweepJournal::find(const std::string& key) const {
  const auto found = results_.find(key);
  return found == results_.end() ? nullptr : &found->second;
}

// No other run of the same attempt withdraws a failure.
void SweepJournal::keep(const SweepResult& result) {
  SweepResult& kept = results_[result.key];
  if (!kept.is(RunStatus::failed) || result.is(RunStatus::failed)) kept = result;
}

void SweepJournal::add(const SweepResult& result, const RunDirectory& run) {
  build_.add_run(run, identity_file_);
  keep(result);
  repeats_.erase(result.key);
  if (!file_.write_at(file_.size(), to_json_line(result)))
    throw std::system_error(errno, std::generic_category(), "cannot write the journal of the sweep");
}

}  // namespace ordeal::harness
