#include "harness/spec/schema/document.h"

#include <fmt/format.h>
#include <yaml-cpp/depthguard.h>
#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/mark.h>
#include <yaml-cpp/parser.h>

#include <algorithm>
#include <map>
#include <optional>
#include <sstream>
#include <utility>

#include "harness/spec/schema/config_error.h"
#include "harness/spec/schema/plain_text.h"

namespace ordeal::harness {
namespace {

// Replaces `<<: *a` or `<<: [*a, *b]` by the entries of these maps. The map's own keys win, then those of `a`.
void resolve_merge_key(YamlNode& map) {
  const auto found = std::ranges::find(map.entries, "<<", &Entry::key);
  if (found == map.entries.end()) return;
  const Entry merge = std::move(*found);
  map.entries.erase(found);
  const bool is_list = merge.value.kind == YamlNode::Kind::list;
  for (const YamlNode& source : is_list ? merge.value.items : std::vector{merge.value}) {
    if (source.kind != YamlNode::Kind::map)
      refuse(merge.place, "<<", "only maps can be merged; use the alias of a map");
    for (const Entry& entry : source.entries) {
      if (find(map, entry.key) == nullptr) map.entries.push_back(entry);
    }
  }
}

// Builds the tree from the parser's events, since yaml-cpp's own tree silently drops one of two equal keys.
class Builder : public YAML::EventHandler {
 public:
  explicit Builder(std::string origin) : origin_(std::move(origin)) {}

  YamlNode take() { return std::move(root_); }

  void OnDocumentStart(const YAML::Mark& mark) override {
    if (++documents_ == 2) refuse(place(mark), "", "found a second YAML document; use one document per file");
  }
  void OnDocumentEnd() override {}
  void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    add(start(mark, YamlNode::Kind::null, ""), anchor);
  }
  void OnAlias(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    const auto found = anchors_.find(anchor);
    if (found == anchors_.end())
      refuse(place(mark), "", "a YAML alias cannot appear inside its own anchor; move it outside");
    count_copy(found->second, place(mark));
    add(found->second, YAML::NullAnchor);
  }
  void OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                const std::string& value) override {
    YamlNode node = start(mark, YamlNode::Kind::scalar, tag);
    node.text = value;
    node.quoted = tag == "!";
    add(std::move(node), anchor);
  }
  void OnSequenceStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                       YAML::EmitterStyle::value) override {
    open_.push_back({start(mark, YamlNode::Kind::list, tag), anchor, std::nullopt});
  }
  void OnSequenceEnd() override { close(); }
  void OnMapStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                  YAML::EmitterStyle::value) override {
    open_.push_back({start(mark, YamlNode::Kind::map, tag), anchor, std::nullopt});
  }
  void OnMapEnd() override { close(); }

 private:
  struct Open {
    YamlNode node;
    YAML::anchor_t anchor;
    std::optional<Entry> entry;  // of a map: its key has been read, and its value comes next
  };

  Place place(const YAML::Mark& mark) const {
    if (is_override(origin_) || mark.is_null()) return {origin_, 0, 0};
    return {origin_, mark.line + 1, mark.column + 1};
  }

  YamlNode start(const YAML::Mark& mark, YamlNode::Kind kind, const std::string& tag) const {
    if (!tag.empty() && tag != "?" && tag != "!")
      refuse(place(mark), "", "YAML tags (!name) are not supported; remove the tag");
    return make_node(kind, place(mark));
  }

  // Nested aliases can make a tree grow exponentially.
  void count_copy(const YamlNode& node, const Place& where) {
    constexpr std::size_t limit = 4 << 20;
    copied_bytes_ += sizeof(Entry) + node.text.size();
    if (copied_bytes_ > limit) refuse(where, "", "YAML aliases expand to more than 4 MiB; use fewer nested aliases");
    for (const YamlNode& item : node.items) count_copy(item, where);
    for (const Entry& entry : node.entries) {
      copied_bytes_ += entry.key.size();
      count_copy(entry.value, where);
    }
  }

  void close() {
    Open closed = std::move(open_.back());
    open_.pop_back();
    resolve_merge_key(closed.node);
    add(std::move(closed.node), closed.anchor);
  }

  void add(YamlNode node, YAML::anchor_t anchor) {
    if (anchor != YAML::NullAnchor) {
      count_copy(node, node.place);
      anchors_[anchor] = node;
    }
    if (open_.empty()) {
      root_ = std::move(node);
    } else if (open_.back().node.kind == YamlNode::Kind::list) {
      open_.back().node.items.push_back(std::move(node));
    } else if (!open_.back().entry) {
      open_.back().entry = key(std::move(node));
    } else {
      // The parser's place for it is after the key.
      if (node.kind == YamlNode::Kind::null) node.place = open_.back().entry->place;
      open_.back().entry->value = std::move(node);
      open_.back().node.entries.push_back(*std::exchange(open_.back().entry, std::nullopt));
    }
  }

  Entry key(YamlNode node) const {
    if (node.kind != YamlNode::Kind::scalar)
      refuse(node.place, "", "a key must be a string, not a list, a map or null");
    for (const Entry& earlier : open_.back().node.entries) {
      if (earlier.key != node.text) continue;
      refuse(node.place, quotable(node.text),
             fmt::format("duplicate key, first defined on line {}; remove one of them", earlier.place.line));
    }
    return {node.text, node.place, {}};
  }

  std::string origin_;
  int documents_ = 0;
  YamlNode root_;
  std::vector<Open> open_;
  std::map<YAML::anchor_t, YamlNode> anchors_;
  std::size_t copied_bytes_ = 0;
};

// If the parser stopped, finds the first line whose indentation contains a tab or a no-break space. People see these as
// blanks, but YAML does not.
void refuse_odd_blanks(std::string_view yaml, const std::string& origin) {
  constexpr std::string_view no_break_space = "\xc2\xa0";
  int line = 1;
  for (std::size_t begin = 0; begin < yaml.size(); ++line) {
    const std::size_t end = std::min(yaml.find('\n', begin), yaml.size());
    const std::string_view text = yaml.substr(begin, end - begin);
    begin = end + 1;
    const std::size_t tab = text.substr(0, text.find_first_not_of(" \t")).find('\t');
    if (tab != std::string_view::npos) {
      refuse({origin, line, static_cast<int>(tab) + 1}, "", "YAML does not allow tabs for indentation; use spaces");
    }
    const std::size_t at = text.substr(0, text.find('#')).find(no_break_space);
    if (at != std::string_view::npos) {
      refuse({origin, line, static_cast<int>(at) + 1}, "",
             "found a no-break space (U+00A0), probably pasted from a web page; replace it with a regular space");
    }
  }
}

// In YAML a carriage return alone ends a line as well, but the parser used here needs line feeds.
std::string with_line_feeds(std::string_view yaml) {
  std::string text(yaml);
  for (std::size_t at = text.find('\r'); at != std::string::npos; at = text.find('\r', at + 1)) {
    if (at + 1 == text.size() || text[at + 1] != '\n') text[at] = '\n';
  }
  return text;
}

}  // namespace

YamlNode make_node(YamlNode::Kind kind, Place place) {
  YamlNode node;
  node.kind = kind;
  node.place = std::move(place);
  return node;
}

const YamlNode* find(const YamlNode& map, std::string_view key) {
  for (const Entry& entry : map.entries) {
    if (entry.key == key) return &entry.value;
  }
  return nullptr;
}

YamlNode parse_document(std::string_view yaml, const std::string& origin) {
  refuse_binary(yaml, origin);
  if (yaml.starts_with("```")) {
    refuse({origin, 1, 1}, "", "the file starts with a Markdown code fence; remove the ``` lines around the YAML");
  }
  const std::string text = with_line_feeds(yaml);
  std::istringstream stream{text};
  Builder builder(origin);
  try {
    YAML::Parser parser(stream);
    if (!parser.HandleNextDocument(builder)) return make_node(YamlNode::Kind::null, {origin, 0, 0});
    YamlNode root = builder.take();
    parser.HandleNextDocument(builder);
    if (!is_override(origin))
      std::erase_if(root.entries, [](const Entry& entry) { return entry.key.starts_with("x-"); });
    return root;
  } catch (const YAML::DeepRecursion& error) {
    refuse({origin, 0, 0}, "", "the YAML is nested too deeply; check for unbalanced brackets");
  } catch (const YAML::Exception& error) {
    const bool placed = !is_override(origin) && !error.mark.is_null();
    if (placed) refuse_odd_blanks(text, origin);
    refuse(placed ? Place{origin, error.mark.line + 1, error.mark.column + 1} : Place{origin, 0, 0}, "",
           fmt::format("invalid YAML: {}; check quotes, brackets and indentation", error.msg));
  }
}

void refuse(const Place& place, const std::string& key, const std::string& what) {
  const std::string where =
      place.line == 0 ? place.origin : fmt::format("{}:{}:{}", place.origin, place.line, place.column);
  throw ConfigError(key.empty() ? fmt::format("{}: {}", where, what) : fmt::format("{}: {}: {}", where, key, what));
}

}  // namespace ordeal::harness
