// The old names of keys, values, variables and flags. They are accepted forever, and replaced as soon as input is
// parsed, so that readers know only the current names. Those of keys and values come from the shape of the file. Pure;
// any thread.

#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/spec/schema/document.h"

namespace ordeal::harness {

struct Shape;

enum class AliasScope : std::uint8_t { variable, scenario_name, flag };

struct Alias {
  AliasScope scope;
  std::string_view path;  // for a flag: its command
  std::string_view old_name, name;
};

std::span<const Alias> aliases();

// The current name of a variable, scenario or flag; `name` itself if it is not an old one.
std::string_view current_name(AliasScope scope, std::string_view path, std::string_view name);

// All names of a flag as CLI11 takes them, the current one first: "--jobs,--at-once".
std::string flag_names(std::string_view command, std::string_view flag);

// Replaces the old names of variables in a target's template.
std::string with_current_variables(std::string_view text);

// Replaces the old keys and values in a file. Throws ConfigError if a map has a key under both of its names.
YamlNode with_current_names(YamlNode node, const Shape& file);

// A position in a file, with the shapes that its value may have. Lists are transparent.
class ShapeCursor {
 public:
  explicit ShapeCursor(const Shape& file) : file_(&file), shapes_{&file} {}
  ShapeCursor enter(std::string& key) const;  // also gives the key its current name
  void rename(YamlNode& value) const;

 private:
  void add(const Shape& shape);

  const Shape* file_;
  std::vector<const Shape*> shapes_;
};

struct FileKind {
  std::string_view name;
  const Shape& (*shape)();
};

struct OldName {
  std::string where;  // "plan key in `nemesis`", "flag of `ordeal run`"
  std::string_view old_name, name;
};
std::vector<OldName> old_names(std::span<const FileKind> files);  // followed by aliases()

}  // namespace ordeal::harness
