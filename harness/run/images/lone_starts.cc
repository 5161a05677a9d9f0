#include "harness/run/images/lone_starts.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "checker/raft/raft_check.h"
#include "harness/record/directory/run_directory.h"
#include "harness/record/logs/crash_signature.h"
#include "harness/record/logs/log_alarms.h"
#include "harness/record/logs/log_marks.h"
#include "harness/run/executor/progress.h"
#include "harness/verdict/raft_finding.h"
#include "os/log.h"
#include "os/procfs.h"
#include "simulator/guest/guest.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;
using namespace std::chrono_literals;

constexpr const char* set_aside = "before-images";

}  // namespace

// A node that is still loading reports zeros. After a snapshot, either index may be the higher one.
std::string lost_state(const NodeView& before, const NodeView& after) {
  const auto value = [](const NodeView& view, const char* field) { return reported_index(view, field).value_or(0); };
  if (value(after, "term") > 0 && value(after, "term") < value(before, "term")) return "its term";
  const std::int64_t log_end = std::max(value(after, "last_log_index"), value(after, "commit_index"));
  const std::int64_t committed = std::min(value(before, "last_log_index"), value(before, "commit_index"));
  return value(after, "term") > 0 && log_end < committed ? "committed entries" : "";
}

LoneStarts::LoneStarts(NodeProcesses& cluster, const Target& target, fs::path run_directory)
    : cluster_(cluster), target_(target), run_directory_(std::move(run_directory)) {
  for (const nemesis::Node& node : cluster_.all_nodes()) {
    const fs::path directory = directory_of(node), aside = directory / set_aside;
    create_directory(aside);
    for (const fs::path& path : {cluster_.data_folder(node), directory / standard_output, directory / standard_error,
                                 directory / starts_file}) {
      if (exists(path)) rename(path, aside / path.filename());
    }
    untouched_.insert(fs::directory_iterator(directory), fs::directory_iterator());
  }
}

LoneStarts::~LoneStarts() {
  try {
    cluster_.stop_all(0ms);
    for (const nemesis::Node& node : cluster_.all_nodes()) {
      remove_new_files(node);
      const fs::path aside = directory_of(node) / set_aside;
      for (const fs::path& path : fs::directory_iterator(aside)) rename(path, directory_of(node) / path.filename());
      remove(aside);
    }
  } catch (const std::exception& error) {
    os::log_warning("the nodes' files were not restored after the crash images: {}", error.what());
  }
}

void LoneStarts::remove_new_files(const nemesis::Node& node) const {
  for (const fs::path& path : fs::directory_iterator(directory_of(node))) {
    if (!untouched_.contains(path)) remove_all(path);
  }
}

std::string LoneStarts::start(const NodeImage& image) {
  const fs::path directory = directory_of(image.node);
  restore_image(*image.files, cluster_.data_folder(image.node));
  if (target_.raft_events) {  // The check of Raft events then sees a crash and a restart.
    const std::string log = target_.raft_events->log + ".log";
    write_file(directory / log, os::open_file(directory / set_aside / log).read_at(0, image.event_bytes));
  }
  cluster_.start_alone(image.node);
  const auto [known, is_first] = abilities_.try_emplace(image.node);
  Abilities& usual = known->second;
  const bool listens = await_recovery(image.node, usual.listens);
  NodeView status;
  if (usual.gives_status)
    status = cluster_.observer().query({image.node}, /*status=*/true, /*metrics=*/false).at(image.node);
  if (is_first) usual = {listens, reported_index(status, "term").has_value()};
  std::string symptom = observe(image, status);
  // A node that does not listen even at its first start may be waiting for its peers before it opens its files.
  if (symptom.empty() && (is_first || usual.listens) && !listens)
    symptom = "does not open the port of its readiness probe";
  cluster_.stop_all(0ms);
  remove_new_files(image.node);
  return symptom;
}

// A node has recovered its files when it waits for its peers. That takes 50 ms or 5 s, by its language and the load of
// the machine. One that is idle but does not listen yet may be sleeping or hanging, so it gets more time. In a
// simulation, the CPU time is hidden, and waiting is free.
bool LoneStarts::await_recovery(const nemesis::Node& node, bool should_listen) {
  const std::chrono::milliseconds interval = simulator::guest::is_active ? 500ms : 50ms, longest_sleep = 3s;
  const auto deadline = std::chrono::steady_clock::now() + target_.ready_within;
  const auto listens = [&] { return !ask_and_wait(cluster_.question(node, target_.ready.question), 10ms).refused; };
  std::chrono::nanoseconds busy{0};
  for (int idle_intervals = 0;
       idle_intervals * interval < longest_sleep && std::chrono::steady_clock::now() < deadline;) {
    if (cluster_.await_exit(node, interval)) return false;
    const std::chrono::nanoseconds before = std::exchange(busy, {});
    for (const pid_t process : cluster_.processes(node)) busy += os::runnable_time(process);
    idle_intervals = abs(busy - before) < interval / 4 ? idle_intervals + 1 : 0;
    if (idle_intervals >= 2 && (!should_listen || listens())) return should_listen;
  }
  return listens();
}

std::string LoneStarts::observe(const NodeImage& image, const NodeView& status) {
  const nemesis::Node& node = image.node;
  if (const auto end = cluster_.end_of(node))
    return fmt::format("ends with {}: {}", *end, crash_signature(cluster_.exits().back()));
  cluster_.outputs(node);  // completes the logs
  std::vector<std::string> alarms = target_.log_alarms;
  alarms.insert(alarms.end(), target_.halt_messages.begin(), target_.halt_messages.end());
  if (const std::vector<LogAlarm> found = scan_logs(run_directory_, alarms, 1, target_.log_alarm_patterns);
      !found.empty())
    return "logs an alarm: " + found.front().signature;
  if (const std::string lost = lost_state(image.reported, status); !lost.empty()) return "has lost " + lost;
  if (!target_.raft_events) return "";
  // The other rules need the events of all nodes.
  const checker::NamedViolations broken =
      check_raft_events(run_directory_, *target_.raft_events, {}, {}, target_.roles).anomalies;
  const bool has_forgotten =
      std::ranges::count(broken, rule_name(checker::RaftRule::persistent_state), &checker::NamedViolation::anomaly) > 0;
  return has_forgotten ? "has lost a term, vote or entry that its Raft events reported as stored" : "";
}

}  // namespace ordeal::harness
