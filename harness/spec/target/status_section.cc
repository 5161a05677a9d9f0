#include "harness/spec/target/status_section.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/spec/target/target_sections.h"

namespace ordeal::harness {
namespace {

void describe_status_request(Keys& keys, std::string& path, StatusReading& reading) {
  const bool is_probe = keys.has("resp") || keys.has("grpc") || keys.has("http") || keys.has("adapter");
  reading.by_tcp = !is_probe && keys.has("send");
  if (!is_probe) keys.reject({"call", "proto"}, "requires grpc; add the server's address as grpc");
  if (reading.by_tcp)
    keys.reject({"path", "method", "body", "headers", "auth"},
                "applies only to HTTP, but send selects TCP; remove one of them");
  keys.add("path", path, a_url_path(),
           "URL path of the status page, such as `/status`, or use `send` for a TCP request",
           {.needed = !is_probe && !reading.by_tcp, .shorthand = true});
  keys.reject_key_if(is_probe, "applies only to HTTP at `endpoint`; remove it");
  keys.add("method", reading.method, a_word("method", {"GET", "POST"}), "HTTP method");
  keys.add("body", reading.body, a_template(), "Request body");
  describe_headers(keys, reading.headers, of_node);
  static const Shape probe = Keys::expand(a_section<ChangeRequest>(describe_change));
  for (const char* name : {"http", "adapter", "send", "resp", "grpc", "call", "proto"})
    keys.add(name, probe.key(name).shape, probe.key(name).help);
  if (reading.by_tcp) path = template_of(*keys.find("send"), of_node);
  if (!is_probe) return;
  describe_probe(keys, reading.probe.emplace(), "", keys.has("http") ? "GET" : "");
  path = reading.probe->address.empty() ? "/" : reading.probe->address;
}

void describe_status_field(Keys& keys, StatusField& field) {
  keys.add(bare_value, field.field, a_string(), "");
  keys.add("matches", field.matches, a_pattern_with_group(), "Regular expression whose first group captures the value",
           {.required = true});
}

}  // namespace

bool is_per_peer_field(std::string_view name) {
  return name == "match_index" || name == "next_index";
}

ValueType<std::string> a_url_path() {
  return a_string([](const Setting& setting) {
    if (std::string path = template_of(setting, {.names = {}, .captured = true}); path.starts_with('/')) return path;
    refuse(setting, fmt::format("{} must start with a slash; use a URL path such as /status", described(setting)));
  });
}

void describe_status(Keys& keys, Target& target) {
  StatusReading reading;
  describe_status_request(keys, target.status_path, reading);
  if (keys.is_bare()) return;
  if (!keys.has("role")) reading.leader = target.leader;
  // Rejects a declaration that lacks the fields to check it, because it would silently pass.
  const auto require = [&](const std::string& field) {
    keys.reject_key_if(!keys.has(field) && !(field == "role" && reading.leader),
                       "requires status." + field + "; add that field, or remove this key");
  };
  const auto location = a_section<StatusField>(describe_status_field);
  const auto add = [&](const char* name, std::string_view help, std::initializer_list<const char*> needs = {}) {
    const Given given = keys.add(name, is_per_peer_field(name) ? Shape(a_string()) : Shape(location), help);
    if (!given) return;
    keys.reject_key_if(is_per_peer_field(name) && given->node.kind == YamlNode::Kind::map,
                       "expected a JSON field or pointer; specify the object that maps each peer to its index");
    reading.fields[name] = location.read(*given);
    std::ranges::for_each(needs, require);
  };
  add("role", "Field with `leader`, `follower`, `candidate` or `learner`");
  add("term", "Field with the current term");
  add("commit_index", "Field with the last committed entry");
  add("applied_index", "Field with the last entry applied to the state machine");
  add("last_log_index", "Field with the last log entry, including entries that are not synced yet");
  add("log_base", "Field with the last entry that a snapshot has replaced");
  add("state_hash", "Field with a hash of the state machine, read atomically with `applied_index`");
  add("commit_term", "Field with the term of the entry at `commit_index`; absent or 0 if unknown",
      {"role", "term", "commit_index"});
  add("match_index", R"(Field with a leader's object from peer name to index, such as `{"b": 41}`)", {"role", "term"});
  add("next_index", "Field with an object that has the peer names of `match_index`", {"match_index"});
  keys.reject_map_if(reading.fields.empty(),
                     "no status fields are defined; add one, such as term: raftTerm, or use status: PATH if the "
                     "response has raftd's field names");
  bool is_monotonic = false;
  keys.add("monotonic-commit", is_monotonic, a_boolean(),
           "Whether the commit index [never decreases](#optional-invariants)");
  if (is_monotonic) {
    require("commit_index");
    reading.fields[monotonic_commit_field] = reading.fields.at("commit_index");
  }
  if (keys.is_reading()) target.status_reading = reading;
}

}  // namespace ordeal::harness
