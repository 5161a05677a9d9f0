// Tries the crash points of a run without crashing it. An image is what a crash at a point would leave in a node's data
// directory. After the run, the node starts alone on each image, which costs far less than a run of the whole cluster.
//
//   point               kill        power failure   torn power failure
//   write snap.tmp      image 1     image 2         as image 1
//   rename snap         image 3     as image 2      image 4              the node exits on image 4: a candidate
//   write wal           (its class was tried before)
//
// A candidate proves nothing, because a cluster may repair the node. A sweep confirms it with an ordinary run.
// One thread at a time.

#pragma once

#include <chrono>
#include <deque>
#include <filesystem>
#include <functional>
#include <map>
#include <vector>

#include "harness/record/directory/images_file.h"
#include "harness/run/images/lone_starts.h"
#include "harness/spec/generate/disturbance.h"
#include "harness/spec/generate/point_classes.h"
#include "nemesis/inject/disk/undo_log.h"
#include "nemesis/inject/point.h"

namespace ordeal::harness {

class CrashImages {
 public:
  // The arguments must outlive it.
  CrashImages(NodeProcesses& cluster, const Target& target, std::filesystem::path run_directory)
      : cluster_(cluster), target_(target), run_directory_(std::move(run_directory)) {}

  // Call it for each listed file operation, while it waits. `point` has the node's name in the script.
  void take(const nemesis::Node& node, const nemesis::Point& point, const nemesis::UndoLog& disk);
  // Call it after the nodes have stopped cleanly. It starts the images of rare operations first, until `must_stop`.
  ImageResults start_nodes(const std::function<bool()>& must_stop);

 private:
  struct Crash {
    generate::Disturbance disturbance;
    NodeImage image;
  };
  struct CrashPoint {
    std::vector<Crash> crashes{};
    bool is_routine = false;  // it lies between writes and syncs
  };

  std::vector<Crash> crashes_at(const generate::ClassifiedPoint& point, NodeImage image, const nemesis::UndoLog& disk);
  void sample_status();
  NodeImage reports_of(const nemesis::Node& node) const;

  NodeProcesses& cluster_;
  const Target& target_;
  const std::filesystem::path run_directory_;
  generate::PointClassifier classes_{nemesis::EventKind::file_operation};
  std::deque<std::pair<std::chrono::steady_clock::time_point, std::map<std::string, NodeView>>> recent_status_;
  std::map<std::string, NodeView> settled_status_;
  ImageStore store_;
  std::vector<CrashPoint> points_;
  nemesis::Node large_node_;  // the first whose files became large; from then on, only it gets images
  ImageResults results_;
};

}  // namespace ordeal::harness
