#include "harness/spec/schema/aliases.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <span>

#include "harness/spec/schema/plain_text.h"
#include "harness/spec/schema/shape.h"

namespace ordeal::harness {
namespace {

// Never remove a row: users' files and stored runs depend on it.
constexpr Alias alias_table[] = {
    {AliasScope::variable, "", "folder", "node-dir"},         {AliasScope::variable, "", "nodes words", "nodes args"},
    {AliasScope::variable, "", "peers words", "peers args"},  {AliasScope::scenario_name, "", "drawn", "random"},
    {AliasScope::flag, "run", "--folder", "--run-dir"},       {AliasScope::flag, "scenario", "--folder", "--run-dir"},
    {AliasScope::flag, "replay", "--as-drawn", "--retarget"}, {AliasScope::flag, "campaign", "--at-once", "--jobs"},
    {AliasScope::flag, "init", "--program", "--binary"},
};

struct RenamedInFile {
  std::vector<std::string_view> path;
  std::string_view old_name, name;
  std::string_view help;  // identifies the description of a key; empty for a value
};

// A description that several maps share gives one row, with * where their paths differ.
void collect_renamed(const Shape& shape, std::vector<std::string_view> path, std::vector<RenamedInFile>& rows) {
  const auto add = [&](std::string_view old_name, std::string_view name, std::string_view help) {
    if (old_name.empty()) return;
    for (RenamedInFile& row : rows) {
      if (row.old_name != old_name || row.help != help || row.path.size() != path.size()) continue;
      for (std::size_t i = 0; i < path.size(); ++i) row.path[i] = row.path[i] == path[i] ? path[i] : "*";
      return;
    }
    rows.push_back({path, old_name, name, help});
  };
  for (const Keyword& word : shape.keywords) add(word.former, word.name, "");
  for (const KeyInfo& key : shape.keys) add(key.options.former, key.name, key.help);
  for (const Shape& part : shape.parts) collect_renamed(part, path, rows);
  path.emplace_back();
  for (const KeyInfo& key : shape.keys) {
    path.back() = key.name;
    collect_renamed(key.shape, path, rows);
  }
}

}  // namespace

std::span<const Alias> aliases() {
  return alias_table;
}

std::string_view current_name(AliasScope scope, std::string_view path, std::string_view name) {
  for (const Alias& alias : alias_table) {
    if (alias.scope == scope && alias.old_name == name && alias.path == path) return alias.name;
  }
  return name;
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

YamlNode with_current_names(YamlNode node, const Shape& file) {
  ShapeCursor(file).rename(node);
  return node;
}

void ShapeCursor::add(const Shape& shape) {
  if (shape.kind == Shape::Kind::root_key) return add(file_->key(shape.name).shape);
  shapes_.push_back(&shape);
  if (shape.kind == Shape::Kind::map) return;
  for (const Shape& part : shape.parts) add(part);
}

ShapeCursor ShapeCursor::enter(std::string& key) const {
  ShapeCursor inside(*file_);
  inside.shapes_.clear();
  for (const Shape* shape : shapes_) {
    if (shape->has_template_keys) key = with_current_variables(key);  // or `extends` would not merge them
    if (shape->kind == Shape::Kind::map) inside.add(shape->parts.front());
    for (const KeyInfo& known : shape->keys) {
      if (!key.empty() && key == known.options.former) key = known.name;
      if (key == known.name) inside.add(known.shape);
    }
  }
  return inside;
}

void ShapeCursor::rename(YamlNode& value) const {
  for (const Shape* shape : shapes_) {
    for (const Keyword& word : shape->keywords) {
      if (!word.former.empty() && value.text == word.former) value.text = word.name;
    }
  }
  for (YamlNode& item : value.items) rename(item);
  for (Entry& entry : value.entries) {
    std::string name = entry.key;
    enter(name).rename(entry.value);
    if (name != entry.key && find(value, name) != nullptr) {
      refuse(entry.place, quotable(entry.key),
             fmt::format("this is the old name of {0}, which is also set; keep only {0}", quotable(name)));
    }
    entry.key = std::move(name);
  }
}

std::vector<OldName> old_names(std::span<const FileKind> files) {
  std::vector<OldName> all;
  for (const FileKind& file : files) {
    std::vector<RenamedInFile> rows;
    collect_renamed(file.shape(), {}, rows);
    for (const auto& [path, old_name, name, help] : rows) {
      const std::string inside = fmt::format("{} `{}`", help.empty() ? "value of" : "key in", fmt::join(path, "."));
      all.push_back({fmt::format("{} {}", file.name, path.empty() ? "key" : inside), old_name, name});
    }
  }
  for (const auto& [scope, command, old_name, name] : alias_table) {
    const std::string what = scope == AliasScope::variable ? "target variable" : "scenario name";
    all.push_back({scope == AliasScope::flag ? fmt::format("flag of `ordeal {}`", command) : what, old_name, name});
  }
  return all;
}

}  // namespace ordeal::harness
