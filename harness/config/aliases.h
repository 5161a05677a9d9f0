// The old names of keys, values, variables and flags. They are accepted forever, and replaced as soon as input is
// parsed, so that readers know only the current names. Pure; any thread.

#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "harness/config/document.h"

namespace ordeal::harness {

enum class AliasScope : std::uint8_t { plan, target, scenario, campaign, variable, scenario_name, flag };

struct Alias {
  AliasScope scope;
  // In a file: the path of the map that has the key, or of the key that has the value. It consists of current names and
  // omits list indexes; `*` is any key, `<request>` the name of an HTTP request. For a flag: its command.
  std::string_view path;
  std::string_view old_name, name;
  bool is_value = false;
};

std::span<const Alias> aliases();

// Where the name is used, for `ordeal list aliases`: "plan key in `nemesis`", "flag of `ordeal run`".
std::string where_used(const Alias& alias);

// The current name of a key, variable, scenario or flag; `name` itself if it is not an old one.
std::string_view current_name(AliasScope scope, std::string_view path, std::string_view name);

// All names of a flag as CLI11 takes them, the current one first: "--jobs,--at-once".
std::string flag_names(std::string_view command, std::string_view flag);

// Replaces the old names of variables in a target's template.
std::string with_current_variables(std::string_view text);

// The path of `key` in the map at `parent`, as in Alias::path. Nested steps of a scenario have the path `steps`, too.
std::string alias_path(const std::string& parent, const std::string& key);

// Replaces the old keys and values in `node`, which is at `path` in its file. Throws ConfigError if a map has a key
// under both of its names.
YamlNode with_current_names(YamlNode node, AliasScope scope, const std::string& path = "");

}  // namespace ordeal::harness
