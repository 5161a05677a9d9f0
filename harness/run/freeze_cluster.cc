#include "harness/run/freeze_cluster.h"

#include <fmt/format.h>

#include <chrono>
#include <vector>

#include "harness/record/events/run_events.h"
#include "harness/run/evidence/frozen_copies.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {
namespace {

constexpr std::chrono::milliseconds status_within{300};

// A paused node cannot respond, so the status is fetched just before.
std::vector<StatusResponse> last_status_of_all(ClusterSession& session) {
  std::vector<StatusResponse> answers = session.observer().fetch_status(status_within);
  for (StatusResponse& answer : answers) {
    if (session.target().status_path.empty()) {
      answer.how = "the target file does not define `status`";
    } else if (answer.how.empty()) {
      answer.how = "fetched just before the node was paused";
    } else {
      answer.how = fmt::format("no response just before the node was paused ({})", answer.how);
      if (!answer.body.empty()) answer.how += "; using the last response, from " + duration_text(answer.time);
    }
  }
  return answers;
}

}  // namespace

void freeze_cluster(ClusterSession& session, FaultDriver& faults, const RunDirectory& folder) {
  Recorder& recorder = session.recorder();
  const std::vector<StatusResponse> answers = last_status_of_all(session);
  FrozenCopies copies(folder.path());
  std::vector<FrozenNode> frozen;
  faults.while_frozen([&](const nemesis::Evidence& stopped) {
    recorder.record(stage_event(stage::frozen));
    if (!stopped.note.empty()) session.say("pausing all nodes to copy their data: " + stopped.note);
    for (const StatusResponse& answer : answers) {
      session.cluster().fetch_data(answer.node);
      frozen.push_back(copies.copy(answer.node, session.cluster().data_folder(answer.node), answer));
    }
  });
  recorder.record(stage_event(stage::thawed));
  std::uint64_t bytes = 0;
  for (const FrozenNode& node : frozen) {
    recorder.record(frozen_event(node));
    bytes += node.bytes;
    for (const std::string& skipped : node.skipped)
      session.say(fmt::format("not copied from {}: {}", node.node, skipped));
  }
  session.say(fmt::format("paused all nodes and copied {} of data and logs to nodes/*/frozen in the run directory",
                          bytes_text(bytes)));
}

}  // namespace ordeal::harness
