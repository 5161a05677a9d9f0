#include "harness/config/aliases.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "harness/config/plain_text.h"

namespace ordeal::harness {
namespace {

constexpr bool of_value = true;

// Never remove a row: users' files and stored runs depend on it.
constexpr Alias alias_table[] = {
    {AliasScope::plan, "", "promises", "consistency"},
    {AliasScope::plan, "bursts", "lasting", "duration"},
    {AliasScope::plan, "bursts", "apart", "gap"},
    {AliasScope::plan, "workload", "again-percent", "resend-percent"},
    {AliasScope::plan, "nemesis", "lasting", "duration"},
    {AliasScope::plan, "nemesis", "at-once", "max-concurrent"},
    {AliasScope::plan, "nemesis.episodes", "apart", "spacing"},
    {AliasScope::plan, "nemesis.episodes", "calm", "cooldown"},
    {AliasScope::plan, "nemesis.faults.*", "lasting", "duration"},
    {AliasScope::plan, "nemesis.faults.membership", "least-voters", "min-voters"},
    {AliasScope::plan, "nemesis.faults.power-failure.torn", "draw", "random", of_value},
    {AliasScope::target, "", "words", "extra-args"},
    {AliasScope::target, "", "words_of_first", "first-node-args"},
    {AliasScope::target, "", "words_of_others", "other-node-args"},
    {AliasScope::target, "", "stop_signal", "stop-signal"},
    {AliasScope::target, "", "peer_port", "peer-port"},
    {AliasScope::target, "", "elects_within", "elects-within"},
    {AliasScope::target, "", "election_timeout", "election-timeout"},
    {AliasScope::target, "", "log_alarms", "log-alarms"},
    {AliasScope::target, "", "promises", "consistency"},
    {AliasScope::target, "upgrade", "words", "extra-args"},
    {AliasScope::target, "members.removed", "ends", "exits", of_value},
    {AliasScope::target, "disk", "names", "directory-sync"},
    {AliasScope::target, "disk", "refusals", "corruption-messages"},
    {AliasScope::target, "disk.corruptible", "spare-end", "skip-tail"},
    {AliasScope::target, "http", "answers", "responses"},
    {AliasScope::target, "http.responses", "there", "exists"},
    {AliasScope::target, "http.<request>", "answers", "responses"},
    {AliasScope::target, "http.<request>.responses", "there", "exists"},
    {AliasScope::scenario, "", "teaches", "description"},
    {AliasScope::scenario, "", "explores", "exploratory"},
    {AliasScope::scenario, "", "demands", "strict"},
    {AliasScope::scenario, "", "arguments", "extra-args"},
    {AliasScope::scenario, "", "joining", "join-args"},
    {AliasScope::scenario, "", "otherwise", "fallback"},
    {AliasScope::scenario, "steps", "answer", "receive"},
    {AliasScope::scenario, "steps", "power_failure", "power-failure"},
    {AliasScope::scenario, "steps", "io_error", "io-error"},
    {AliasScope::scenario, "steps", "slow_disk", "slow-disk"},
    {AliasScope::scenario, "steps", "disk_full", "disk-full"},
    {AliasScope::scenario, "steps", "corrupt", "corrupt-file"},
    {AliasScope::scenario, "steps.await", "same_members", "same-members"},
    {AliasScope::scenario, "steps.invoke", "retry_at", "retry-at"},
    {AliasScope::scenario, "steps.send", "retry_at", "retry-at"},
    {AliasScope::scenario, "steps.pause", "lasting", "duration"},
    {AliasScope::scenario, "steps.delay", "overtaken", "reorder"},
    {AliasScope::scenario, "steps.only", "but", "except"},
    {AliasScope::scenario, "steps.member", "ask", "at"},
    {AliasScope::scenario, "steps.member.expect", "refused", "rejected", of_value},
    {AliasScope::scenario, "steps.member.expect", "unanswered", "no-response", of_value},
    {AliasScope::scenario, "steps.io-error.error", "eio", "EIO", of_value},
    {AliasScope::scenario, "steps.io-error.error", "enospc", "ENOSPC", of_value},
    {AliasScope::campaign, "", "at-once", "jobs"},
    {AliasScope::variable, "", "folder", "node-dir"},
    {AliasScope::variable, "", "nodes words", "nodes args"},
    {AliasScope::variable, "", "peers words", "peers args"},
    {AliasScope::scenario_name, "", "drawn", "random"},
    {AliasScope::flag, "run", "--folder", "--run-dir"},
    {AliasScope::flag, "scenario", "--folder", "--run-dir"},
    {AliasScope::flag, "replay", "--as-drawn", "--retarget"},
    {AliasScope::flag, "campaign", "--at-once", "--jobs"},
    {AliasScope::flag, "init", "--program", "--binary"},
};

// Removes the first key from `path` and returns it.
std::string_view take_first_key(std::string_view& path) {
  const std::string_view key = path.substr(0, path.find('.'));
  path.remove_prefix(std::min(key.size() + 1, path.size()));
  return key;
}

bool path_matches(std::string_view pattern, std::string_view path) {
  while (!pattern.empty() && !path.empty()) {
    const std::string_view wanted = take_first_key(pattern), key = take_first_key(path);
    const bool is_request = key != "headers" && key != "responses";
    if (wanted != key && wanted != "*" && !(wanted == "<request>" && is_request)) return false;
  }
  return pattern.empty() && path.empty();
}

std::string_view resolve_alias(AliasScope scope, std::string_view path, std::string_view name, bool is_value) {
  for (const Alias& alias : alias_table) {
    if (alias.scope == scope && alias.is_value == is_value && alias.old_name == name &&
        path_matches(alias.path, path)) {
      return alias.name;
    }
  }
  return name;
}

void rename_old_keys(YamlNode& map, AliasScope scope, const std::string& path) {
  // The keys of `files` are templates. They must be spelled alike, or `extends` would not merge them.
  const bool are_templates = scope == AliasScope::target && path == "files";
  for (Entry& entry : map.entries) {
    std::string name =
        are_templates ? with_current_variables(entry.key) : std::string(current_name(scope, path, entry.key));
    if (name == entry.key) continue;
    if (find(map, name) != nullptr) {
      refuse(entry.place, quotable(entry.key),
             fmt::format("this is the old name of {0}, which is also set; keep only {0}", quotable(name)));
    }
    entry.key = std::move(name);
  }
}

}  // namespace

std::span<const Alias> aliases() {
  return alias_table;
}

std::string where_used(const Alias& alias) {
  const auto in_file = [&](std::string_view file) {
    if (alias.path.empty()) return fmt::format("{} key", file);
    return fmt::format("{} {} `{}`", file, alias.is_value ? "value of" : "key in", alias.path);
  };
  switch (alias.scope) {
    case AliasScope::plan:
      return in_file("plan");
    case AliasScope::target:
      return in_file("target");
    case AliasScope::scenario:
      return in_file("scenario");
    case AliasScope::campaign:
      return in_file("campaign");
    case AliasScope::variable:
      return "target variable";
    case AliasScope::scenario_name:
      return "scenario name";
    case AliasScope::flag:
      return fmt::format("flag of `ordeal {}`", alias.path);
  }
  return "";
}

std::string_view current_name(AliasScope scope, std::string_view path, std::string_view name) {
  return resolve_alias(scope, path, name, !of_value);
}

std::string flag_names(std::string_view command, std::string_view flag) {
  std::string names(flag);
  for (const Alias& alias : alias_table) {
    if (alias.scope == AliasScope::flag && alias.path == command && alias.name == flag) {
      names.append(",").append(alias.old_name);
    }
  }
  return names;
}

std::string with_current_variables(std::string_view text) {
  std::string result;
  for (std::size_t at = text.find("${"); at != std::string_view::npos; at = text.find("${")) {
    result += text.substr(0, at + 2);
    text.remove_prefix(at + 2);
    const std::string_view name = text.substr(0, text.find_first_of(":}"));
    result += current_name(AliasScope::variable, "", name);
    text.remove_prefix(name.size());
  }
  return result.append(text);
}

std::string alias_path(const std::string& parent, const std::string& key) {
  const bool nests_steps = parent == "fallback" || parent == "steps.repeat" || parent == "steps.only";
  return parent.empty() || (nests_steps && key == "steps") ? key : fmt::format("{}.{}", parent, key);
}

YamlNode with_current_names(YamlNode node, AliasScope scope, const std::string& path) {
  node.text = std::string(resolve_alias(scope, path, node.text, of_value));
  for (YamlNode& item : node.items) item = with_current_names(std::move(item), scope, path);
  rename_old_keys(node, scope, path);
  for (Entry& entry : node.entries) {
    entry.value = with_current_names(std::move(entry.value), scope, alias_path(path, entry.key));
  }
  return node;
}

}  // namespace ordeal::harness
