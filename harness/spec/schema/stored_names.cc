#include "harness/spec/schema/stored_names.h"

#include <re2/re2.h>

#include <boost/algorithm/string/replace.hpp>
#include <map>
#include <vector>

#include "harness/spec/schema/document.h"

namespace ordeal::harness {
namespace {

// A path consists of the kind of file and the current keys, without list indexes: "plan nemesis faults kill".
struct Renaming {
  const char* path;                                    // a pattern
  std::map<std::string_view, std::string_view> names;  // of the keys in the map at that path, or of its values
};

const Renaming renamings[] = {
    {"plan|scenario load", {{"promises", "consistency"}}},
    {"(plan|scenario load) bursts", {{"lasting", "duration"}, {"apart", "gap"}}},
    {"(plan|scenario load) workload", {{"again-percent", "resend-percent"}}},
    {"plan nemesis", {{"lasting", "duration"}, {"at-once", "max-concurrent"}}},
    {"plan nemesis episodes", {{"apart", "spacing"}, {"calm", "cooldown"}}},
    {R"(plan nemesis faults \S+|scenario .*steps pause)", {{"lasting", "duration"}, {"least-voters", "min-voters"}}},
    {".* (faults|steps) power-failure torn", {{"draw", "random"}}},
    {".* (faults|steps) io-error errors?", {{"eio", "EIO"}, {"enospc", "ENOSPC"}}},
    {"target( upgrade)?", {{"words", "extra-args"}}},
    {"target",
     {{"words_of_first", "first-node-args"},
      {"words_of_others", "other-node-args"},
      {"stop_signal", "stop-signal"},
      {"peer_port", "peer-port"},
      {"elects_within", "elects-within"},
      {"election_timeout", "election-timeout"},
      {"promises", "consistency"},
      {"log_alarms", "log-alarms"}}},
    {R"(target http( \S+)?)", {{"answers", "responses"}}},
    {R"(target http( \S+)? responses)", {{"there", "exists"}}},
    {"target( groups)? members removed", {{"ends", "exits"}}},
    {"target disk", {{"names", "directory-sync"}, {"refusals", "corruption-messages"}}},
    {"target disk corruptible", {{"spare-end", "skip-tail"}}},
    {"scenario",
     {{"teaches", "description"},
      {"explores", "exploratory"},
      {"demands", "strict"},
      {"arguments", "extra-args"},
      {"joining", "join-args"},
      {"otherwise", "fallback"}}},
    {"scenario .*steps",
     {{"answer", "receive"},
      {"power_failure", "power-failure"},
      {"io_error", "io-error"},
      {"slow_disk", "slow-disk"},
      {"disk_full", "disk-full"},
      {"corrupt", "corrupt-file"}}},
    {"scenario .*steps await", {{"same_members", "same-members"}}},
    {"scenario .*steps (invoke|send)", {{"retry_at", "retry-at"}}},
    {"scenario .*steps delay", {{"overtaken", "reorder"}}},
    {"scenario .*steps member", {{"ask", "at"}}},
    {"scenario .*steps member expect", {{"refused", "rejected"}, {"unanswered", "no-response"}}},
    {"scenario .*steps only", {{"but", "except"}}},
};

// By line and column. An anchor's content is visited once for each alias, and must be changed only once.
using NameEdits = std::map<std::pair<int, int>, std::pair<std::string_view, std::string_view>, std::greater<>>;

std::string current_name(const std::string& path, const std::string& name, const Place& place, NameEdits& edits) {
  for (const Renaming& renaming : renamings) {
    const auto found = renaming.names.find(name);
    if (found == renaming.names.end() || !RE2::FullMatch(path, renaming.path)) continue;
    edits[{place.line, place.column}] = *found;
    return std::string(found->second);
  }
  return name;
}

void find_old_names(const YamlNode& node, const std::string& path, NameEdits& edits) {
  if (path == "target http headers") return;  // the user chooses their names
  if (node.kind == YamlNode::Kind::scalar) current_name(path, node.text, node.place, edits);
  for (const YamlNode& item : node.items) find_old_names(item, path, edits);
  for (const Entry& entry : node.entries)
    find_old_names(entry.value, path + " " + current_name(path, entry.key, entry.place, edits), edits);
}

}  // namespace

std::string with_current_names(std::string yaml, std::string_view kind, const std::string& file) {
  NameEdits edits;
  find_old_names(parse_document(yaml, file), std::string(kind), edits);
  std::vector<std::size_t> line_starts{0};
  for (std::size_t end = yaml.find('\n'); end != std::string::npos; end = yaml.find('\n', end + 1))
    line_starts.push_back(end + 1);
  for (const auto& [place, names] : edits) {  // from the end, so that the earlier places stay valid
    const std::size_t from =
        line_starts.at(static_cast<std::size_t>(place.first - 1)) + static_cast<std::size_t>(place.second - 1);
    if (const std::size_t at = yaml.find(names.first, from); at != std::string::npos)
      yaml.replace(at, names.first.size(), names.second);
  }
  if (kind != "target") return yaml;
  boost::replace_all(yaml, "${folder}", "${node-dir}");
  boost::replace_all(yaml, "${nodes words:", "${nodes args:");
  boost::replace_all(yaml, "${peers words:", "${peers args:");
  return yaml;
}

}  // namespace ordeal::harness
