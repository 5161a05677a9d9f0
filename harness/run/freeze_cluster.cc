#include "harness/run/freeze_cluster.h"

#include <fmt/format.h>

#include <chrono>
#include <vector>

#include "harness/report/text/quantities.h"
#include "harness/run/directory/frozen_copies.h"
#include "harness/run/record/run_events.h"

namespace ordeal::harness {
namespace {

constexpr std::chrono::milliseconds status_within{300};

// A stopped node answers nothing, so all are asked just before. For a node that is silent because it is paused or cut
// off, the last status that it told the poller is used.
std::vector<StatusAnswer> last_status_of_all(ClusterSession& session) {
  const std::vector<Endpoint> nodes = session.endpoints();
  const std::string& path = session.target().status_path;
  std::vector<StatusAnswer> answers;
  if (path.empty()) {
    for (const Endpoint& node : nodes) {
      answers.push_back({.node = node.node, .time = {}, .body = {}, .how = "the target file does not define `status`"});
    }
    return answers;
  }
  const StatusRequest request = status_request(path, session.target().status_reading);
  answers = ask_status(nodes, request, status_within, session.recorder());
  for (StatusAnswer& answer : answers) {
    if (!answer.body.empty()) {
      answer.how = "fetched just before the node was paused";
      continue;
    }
    const std::string silent = fmt::format("no response just before the node was paused ({})", answer.how);
    const auto last = session.status().last_answer(answer.node);
    if (last) answer = *last;
    answer.how = last ? fmt::format("{}; using the last response, from {}", silent, duration_text(last->time)) : silent;
  }
  return answers;
}

}  // namespace

void freeze_cluster(ClusterSession& session, NemesisPlayer& nemesis, const RunFolder& folder) {
  Recorder& recorder = session.recorder();
  const std::vector<StatusAnswer> answers = last_status_of_all(session);
  FrozenCopies copies(folder.path());
  std::vector<FrozenNode> frozen;
  nemesis.freeze_all([&](const nemesis::Evidence& stopped) {
    recorder.record(stage_event(stage::frozen));
    if (!stopped.note.empty()) session.say("pausing all nodes to copy their data: " + stopped.note);
    for (const StatusAnswer& answer : answers) {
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
  session.say(fmt::format("paused all nodes and copied {} of data and logs to {}", bytes_text(bytes),
                          as_typed(folder.path() / "nodes" / "*" / "frozen")));
}

}  // namespace ordeal::harness
