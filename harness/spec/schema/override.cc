#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <span>

#include "harness/spec/schema/document.h"
#include "harness/spec/schema/plain_text.h"
#include "harness/spec/schema/units.h"

namespace ordeal::harness {
namespace {

constexpr std::size_t deepest = 20;  // no path of a plan is nearly as long

struct Path {
  std::vector<std::string> segments;

  std::string first(std::size_t count) const {
    return quotable(fmt::to_string(fmt::join(std::span(segments).first(count), ".")));
  }
};

Path split(std::string_view text, const Place& place) {
  Path path;
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t end = std::min(text.find('.', begin), text.size());
    if (end == begin) refuse(place, "", "the path has an empty component; use --set path=value, such as nodes=3");
    path.segments.emplace_back(text.substr(begin, end - begin));
    begin = end + 1;
  }
  if (path.segments.size() > deepest) refuse(place, "", "the path is too deep; use a path such as workload.mix.read");
  return path;
}

YamlNode& item(YamlNode& list, const Path& path, std::size_t depth, const Place& place) {
  const std::string& segment = path.segments[depth];
  const std::optional<std::size_t> index = parse_decimal<std::size_t>(segment);
  if (!index || *index >= list.items.size()) {
    const std::string right = list.items.empty() ? "the list is empty, so set the whole list"
                                                 : fmt::format("use an index from 0 to {}", list.items.size() - 1);
    refuse(place, path.first(depth), fmt::format("the list has no index \"{}\"; {}", quotable(segment), right));
  }
  return list.items[*index];
}

// The value at the next segment of the path; created if it does not exist.
YamlNode& child(YamlNode& parent, const Path& path, std::size_t depth, const Place& place) {
  const std::string& key = path.segments[depth];
  if (parent.kind == YamlNode::Kind::list) return item(parent, path, depth, place);
  if (parent.kind == YamlNode::Kind::scalar) {
    refuse(place, path.first(depth),
           fmt::format("the value \"{}\" is not a map or a list; set the whole value instead", quotable(parent.text)));
  }
  parent.kind = YamlNode::Kind::map;
  for (Entry& entry : parent.entries) {
    if (entry.key == key) return entry.value;
  }
  parent.entries.push_back({key, place, make_node(YamlNode::Kind::null, place)});
  return parent.entries.back().value;
}

}  // namespace

void apply_override(YamlNode& root, const std::string& path_and_value) {
  const Place place{"--set " + quotable(path_and_value), 0, 0};
  const std::size_t equals = path_and_value.find('=');
  if (equals == std::string::npos) refuse(place, "", "missing \"=\"; use --set path=value, such as nodes=3");
  refuse_binary(path_and_value, place.origin);
  Path path = split(std::string_view(path_and_value).substr(0, equals), place);
  YamlNode value = parse_document(std::string_view(path_and_value).substr(equals + 1), place.origin);
  YamlNode* node = &root;
  for (std::size_t depth = 0; depth < path.segments.size(); ++depth) node = &child(*node, path, depth, place);
  *node = std::move(value);
}

}  // namespace ordeal::harness
