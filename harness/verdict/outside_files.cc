#include "harness/verdict/outside_files.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>
#include <iterator>
#include <type_traits>

#include "checker/pipeline/check_kind.h"
#include "harness/record/events/operations.h"
#include "harness/record/events/run_events.h"
#include "nemesis/plan/fault.h"

namespace ordeal::harness {
namespace {

bool injects_disk_fault(const checker::Event& event) {
  bool is_of_disk = false;
  nemesis::FaultKinds::for_each([&]<typename Spec>(std::type_identity<Spec>) {
    using Kind = typename Spec::Fault;
    is_of_disk |= event.f == Kind::name && nemesis::mechanism_of<Kind>() == nemesis::Mechanism::disks;
  });
  return is_of_disk && event.value.text_at("phase") == "injected";
}

bool is_pid_or_lock_file(const std::string& path) {
  static const re2::RE2 pattern(R"((?i)[/._-](pid|lock|lck)(file)?([._-]n?\d+|\.txt)?$)");
  return re2::RE2::PartialMatch(path, pattern);
}

std::string first_paths_of(const std::set<std::string>& paths) {
  const auto end = std::next(paths.begin(), std::min<std::ptrdiff_t>(std::ssize(paths), 6));
  return fmt::format("{}{}", fmt::join(paths.begin(), end, ", "), end == paths.end() ? "" : " and others");
}

}  // namespace

void OutsideFiles::observe(const checker::Event& event) {
  using Use = nemesis::OutsideFile::Use;
  if (stage_of(event) == stage::load_began) load_began_ = event.time;
  if (injects_disk_fault(event)) {
    for (const std::string& node : strings_in(event.value.find("nodes"))) targeted_nodes_.insert(node);
  }
  const std::optional<nemesis::OutsideFile> file = outside_file_of(event);
  if (!file) return;
  const std::string path =
      file->path.starts_with('/') ? file->path : fmt::format("nodes/{}/{}", file->node, file->path);
  written_.insert(path);
  if (is_pid_or_lock_file(path)) return;
  if (file->use == Use::left_over) left_over_.insert(path);
  if (file->use == Use::read_back && load_began_ && event.time - file->age >= *load_began_)
    state_[file->node].insert(path);
}

std::vector<std::string> OutsideFiles::warnings() const {
  std::vector<std::string> all;
  if (!written_.empty()) {
    all.push_back(
        fmt::format("files were written outside the data directory, where no disk fault applies: {}; keep state in "
                    "${{data}}, and list other files in `disk.ignore-outside`",
                    first_paths_of(written_)));
  }
  if (!left_over_.empty()) {
    all.push_back(
        fmt::format("nodes changed files that are older than this run: {}; if an earlier run left state there, the "
                    "verdict is unreliable: remove the files, and use ${{data}} or `private-home: true`",
                    first_paths_of(left_over_)));
  }
  return all;
}

std::optional<checker::Finding> OutsideFiles::finding() const {
  if (written_.empty()) return std::nullopt;
  const std::string name = check_name(checker::CheckKind::data_directory);
  for (const auto& [node, paths] : state_) {
    if (!targeted_nodes_.contains(node)) continue;
    return checker::Finding{
        .check = name,
        .verdict = checker::Verdict::not_exercised,
        .summary = fmt::format("disk faults did not reach the state that {} keeps outside its data directory: {}", node,
                               first_paths_of(paths)),
        .details = {"the node wrote these files under load and read them after a restart; move them to ${data}, or "
                    "list them in `disk.ignore-outside`"},
        .not_checked = warnings()};
  }
  return checker::Finding{
      .check = name, .summary = "no disk fault is known to have missed the state of a node", .not_checked = warnings()};
}

}  // namespace ordeal::harness
