#include "harness/campaign/sweep/journal.h"

#include <fcntl.h>
#include <sys/file.h>

#include <boost/json.hpp>
#include <fstream>
#include <system_error>

#include "harness/record/directory/points_file.h"

namespace ordeal::harness {

BOOST_DESCRIBE_STRUCT(SweepResult, (), (key, status, reason, fingerprint, run, points))

SweepJournal::SweepJournal(const std::filesystem::path& file, bool resumes) {
  create_directories(file.parent_path());
  file_ = os::Descriptor(::open(file.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0644));
  if (!file_.is_open()) throw std::system_error(errno, std::generic_category(), "cannot open " + file.string());
  if (::flock(file_.get(), LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK)
    throw std::runtime_error(as_typed(file) +
                             ": this sweep is already running; wait for it, or choose another --store");
  if (!resumes) {
    resize_file(file, 0);
    return;
  }
  if (file_.size() > 0 && file_.read_at(file_.size() - 1, 1) != "\n") file_.write_at(file_.size(), "\n");
  for (const std::filesystem::path& other : std::filesystem::directory_iterator(file.parent_path())) {
    if (other.extension() != file.extension()) continue;
    std::ifstream lines(other);
    for (std::string line; std::getline(lines, line);) {
      boost::system::error_code ignored;
      const auto result = boost::json::try_value_to<SweepResult>(boost::json::parse(line, ignored));
      if (result && !result->is(RunStatus::harness_failure)) results_[result->key] = *result;
    }
  }
  std::set<std::string> has_evidence;
  for (auto& [key, result] : results_) {
    if (!exists(file.parent_path() / result.run)) result.run.clear();
    if (!result.run.empty()) has_evidence.insert(result.fingerprint);
  }
  for (const auto& [key, result] : results_) {
    if (result.is(RunStatus::failed) && has_evidence.insert(result.fingerprint).second) repeats_.insert(key);
  }
}

const SweepResult* SweepJournal::find(const std::string& key) const {
  const auto found = results_.find(key);
  return found == results_.end() ? nullptr : &found->second;
}

void SweepJournal::add(const SweepResult& result) {
  results_[result.key] = result;
  if (!file_.write_at(file_.size(), boost::json::serialize(boost::json::value_from(result)) + '\n'))
    throw std::system_error(errno, std::generic_category(), "cannot write the journal of the sweep");
}

}  // namespace ordeal::harness
