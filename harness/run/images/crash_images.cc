#include "harness/run/images/crash_images.h"

#include <algorithm>
#include <map>
#include <set>

#include "harness/record/directory/scratch_directory.h"
#include "os/log.h"

namespace ordeal::harness {
namespace {

constexpr std::uint64_t large_image_bytes = 16 << 20, max_stored_bytes = 256 << 20;

bool is_write_or_sync(const std::string& point) {
  return point.starts_with("write") || point.starts_with("sync");
}

}  // namespace

void CrashImages::take(const nemesis::Node& node, const nemesis::Point& point, const nemesis::UndoLog& disk) {
  const generate::ClassifiedPoint classified = classes_.add(point.node, point.name);
  ++results_.points;
  sample_status();
  if (classified.round > 1) return;
  ++results_.new_points;
  if (store_.bytes() > max_stored_bytes || (!large_node_.empty() && node != large_node_)) return;
  try {
    points_.push_back({crashes_at(classified, reports_of(node), disk),
                       is_write_or_sync(point.name) && is_write_or_sync(classified.previous)});
    if (data_bytes(*points_.back().crashes.front().image.files) > large_image_bytes) large_node_ = node;
  } catch (const std::runtime_error& error) {  // such as a rename by another thread that was already under way
    os::log_to_file(os::LogLevel::warning, error.what());
  }
}

// A node may report a term or a snapshot while it is still storing it, so only an older status binds it.
void CrashImages::sample_status() {
  using namespace std::chrono_literals;
  const auto now = std::chrono::steady_clock::now();
  if (recent_status_.empty() || recent_status_.back().first < now - status_interval)
    recent_status_.emplace_back(now, cluster_.observer().latest(/*metrics=*/false));
  for (; recent_status_.front().first < now - 1s; recent_status_.pop_front())
    settled_status_ = std::move(recent_status_.front().second);
}

NodeImage CrashImages::reports_of(const nemesis::Node& node) const {
  NodeImage image{.node = node, .reported = settled_status_.contains(node) ? settled_status_.at(node) : NodeView()};
  if (!target_.raft_events) return image;
  for (const std::filesystem::path& log : cluster_.outputs(node)) {
    if (log.stem() == target_.raft_events->log) image.event_bytes = file_size(log);
  }
  return image;
}

std::vector<CrashImages::Crash> CrashImages::crashes_at(const generate::ClassifiedPoint& point, NodeImage image,
                                                        const nemesis::UndoLog& disk) {
  using enum generate::Disturbance::Kind;
  image.files = &store_.add(disk.folder());
  std::vector<Crash> crashes{{{restart, point.event, point.landmark}, image}};
  for (const auto kind : {power_failure, torn_restart}) {
    const generate::Disturbance disturbance{kind, point.event, point.landmark};
    const ScratchDirectory scratch(disk.folder().parent_path() / "image-");
    const std::filesystem::path copy = scratch.path() / "data";
    nemesis::PowerFailureChoices choices(disturbance.seed());
    if (!disk.lose_in_copy(copy, kind == torn_restart, choices.for_next_node())) break;
    create_directory(copy);  // a node that has created it anew may lose it
    image.files = &store_.add(copy);
    crashes.push_back({disturbance, image});
  }
  return crashes;
}

ImageResults CrashImages::start_nodes(const std::function<bool()>& must_stop) {
  std::map<nemesis::Node, NodeImage> controls;
  for (const nemesis::Node& node : cluster_.nodes()) {
    controls[node] = {.node = node, .event_bytes = reports_of(node).event_bytes};
    if (exists(cluster_.data_folder(node))) controls[node].files = &store_.add(cluster_.data_folder(node));
  }
  LoneStarts starts(cluster_, target_, run_directory_);
  std::map<nemesis::Node, std::string> control_symptoms;
  std::set<std::pair<nemesis::Node, const DirectoryImage*>> started;
  std::ranges::stable_sort(points_, {}, &CrashPoint::is_routine);
  for (const CrashPoint& point : points_) {
    const nemesis::Node& node = point.crashes.front().image.node;
    if (must_stop()) break;
    if (controls[node].files == nullptr) continue;  // it was removed
    const auto [control, is_first] = control_symptoms.try_emplace(node);
    if (is_first && !(control->second = starts.start(controls[node])).empty())
      results_.control_symptoms.push_back(control->second);
    for (const auto& [disturbance, image] : point.crashes) {
      if (!started.emplace(node, image.files).second) continue;
      const std::string symptom = starts.start(image);
      if (!symptom.empty() && symptom != control->second)
        results_.candidates.push_back({to_string(disturbance), symptom});
    }
    if (control->second.empty()) ++results_.tried_points;  // otherwise that symptom may hide any other
  }
  results_.started = started.size();
  results_.ran_out_of_time = must_stop();
  return results_;
}

}  // namespace ordeal::harness
