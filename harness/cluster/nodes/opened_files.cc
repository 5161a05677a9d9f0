#include "harness/cluster/nodes/opened_files.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <re2/re2.h>

#include <thread>

#include "harness/record/directory/run_directory.h"
#include "harness/record/logs/sdk_assertions.h"
#include "nemesis/inject/disk/node_call.h"
#include "os/descriptor.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

// Most SDKs truncate their file and write from its beginning. So the name that all processes of a node inherit becomes
// a link, which leads each of them to another file.
void separate_sdk_output(const nemesis::OpenedFile& link) {
  std::error_code ignored;
  if (fs::is_regular_file(fs::symlink_status(link.path, ignored))) return;
  // The previous process may not have followed the link yet.
  for (int waits = 0; waits < 200 && fs::is_symlink(link.path, ignored) && !fs::exists(link.path, ignored); ++waits)
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  const fs::path directory = link.path.parent_path();
  std::string name;
  for (int number = 1; name.empty() || (!link.appends && fs::exists(directory / name, ignored)); ++number)
    name = fmt::format("{}-{}-{}{}", link.path.stem().string(), nemesis::process_of(link.thread), number,
                       link.truncates ? truncated_sdk_suffix : ".jsonl");
  fs::create_symlink(name, directory / "next-link", ignored);
  fs::rename(directory / "next-link", link.path, ignored);
}

}  // namespace

void OpenedFiles::before_open(const nemesis::OpenedFile& file) {
  static const RE2 sdk_output(R"(/nodes/\w+/+(antithesis-[\d-]+|sdk)\.jsonl$)"), of_kernel("^/(proc|sys)/");
  const std::string& path = file.path.native();
  if (nemesis::is_within(path, run_)) {
    if (file.writes && RE2::PartialMatch(path, sdk_output)) separate_sdk_output(file);
    return;
  }
  constexpr std::size_t max_listed = 100'000;
  if (file.writes || listed_.size() == max_listed || RE2::PartialMatch(path, of_kernel) || !listed_.insert(path).second)
    return;
  std::error_code ignored;
  // A missing file counts too, since it may be an optional configuration.
  if (fs::exists(path, ignored) ? !fs::is_regular_file(path, ignored) : !fs::exists(file.path.parent_path(), ignored))
    return;
  fs::path name = file.path.lexically_normal();
  // The sandbox has its own /run, with links to the outside.
  if (path.starts_with("/run/") || (name != file.path && !fs::equivalent(name, path, ignored)))
    name = fs::weakly_canonical(path, ignored);
  os::open_file(RunDirectory(run_).inputs(), O_WRONLY | O_CREAT | O_APPEND).write_all(name.native() + "\n");
}

}  // namespace ordeal::harness
