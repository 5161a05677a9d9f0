// A YAML text as a tree that remembers where each value was written. Plain values; any thread.
//
// Supports only what plans and targets need: maps with plain keys, lists, scalars. Refuses, naming the place: invalid
// YAML, duplicate keys, tags, several documents in one text, and binary or invalid UTF-8. Aliases and merge keys (<<)
// are expanded. Top-level keys that begin with x- only hold anchors, and are dropped.

#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace ordeal::harness {

// Where something was written: file:line:column, or the argument `--set path=value` (then the line is 0).
struct Place {
  std::string origin;
  int line = 0;
  int column = 0;
};

struct Entry;

struct YamlNode {
  enum class Kind { null, scalar, list, map };
  Kind kind = Kind::null;
  Place place;
  std::string text;             // only for a scalar
  bool quoted = false;          // text in quotes is never taken for a number
  std::vector<YamlNode> items;  // of a list
  std::vector<Entry> entries;   // of a map, in the order of the text
};

struct Entry {
  std::string key;
  Place place;
  YamlNode value;
};

YamlNode make_node(YamlNode::Kind kind, Place place);             // an empty one
const YamlNode* find(const YamlNode& map, std::string_view key);  // nullptr: no such key, or no map

// Throws ConfigError. An empty text gives a null node.
YamlNode parse_document(std::string_view yaml, const std::string& origin);

// Applies the argument of `--set`: "nodes=3", "workload.mix.read=9", "nemesis.faults.0.kill.targets=[leader]". Creates
// missing maps on the way. Whether the path makes sense is checked when the tree is read. `root` must be the map of a
// file. Throws ConfigError.
void apply_override(YamlNode& root, const std::string& path_and_value);

// The message is `place: key: what`, or `place: what` if there is no key. `what` says what is wrong and, after a
// semicolon, what would be right.
[[noreturn]] void refuse(const Place& place, const std::string& key, const std::string& what);

}  // namespace ordeal::harness
