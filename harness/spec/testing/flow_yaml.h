// For tests: writes a tree as one line of YAML, to compare it or to parse it again.

#pragma once

#include <boost/json.hpp>
#include <string>

#include "harness/spec/schema/document.h"

namespace ordeal::harness {

inline std::string flow_yaml(const YamlNode& node) {
  const auto quote = [](const std::string& text) { return boost::json::serialize(boost::json::string_view(text)); };
  if (node.kind == YamlNode::Kind::null) return "~";
  if (node.kind == YamlNode::Kind::scalar) return quote(node.text);
  const bool is_list = node.kind == YamlNode::Kind::list;
  std::string yaml = is_list ? "[" : "{";
  for (const YamlNode& item : node.items) yaml += flow_yaml(item) + ", ";
  for (const Entry& entry : node.entries) yaml += quote(entry.key) + ": " + flow_yaml(entry.value) + ", ";
  return yaml + (is_list ? "]" : "}");
}

}  // namespace ordeal::harness
