// Finds the files of targets, and resolves `extends`.

#include <algorithm>

#include <boost/algorithm/string/replace.hpp>
#include "harness/spec/schema/document_yaml.h"
#include "harness/spec/schema/input_file.h"
#include "harness/spec/target/limits_section.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness {

namespace fs = std::filesystem;

namespace {

constexpr std::string_view here = "${here}";
constexpr int most_bases = 10;  // in a chain of `extends`; more must be a circle

void replace_here(YamlNode& node, const std::string& folder) {
  boost::replace_all(node.text, here, folder);
  for (YamlNode& item : node.items) replace_here(item, folder);
  for (Entry& entry : node.entries) replace_here(entry.value, folder);
}

// Merges `over` into `base` like JSON Merge Patch (RFC 7386).
void merge(YamlNode& base, const YamlNode& over) {
  if (over.kind != YamlNode::Kind::map || base.kind != YamlNode::Kind::map) {
    base = over;
    return;
  }
  base.place = over.place;  // so that an error about a missing key cites the user's file
  for (const Entry& entry : over.entries) {
    const auto same_key = [&](const Entry& other) { return other.key == entry.key; };
    const auto found = std::ranges::find_if(base.entries, same_key);
    if (entry.value.kind == YamlNode::Kind::null) {
      std::erase_if(base.entries, same_key);
    } else if (found != base.entries.end()) {
      merge(found->value, entry.value);
    } else {
      base.entries.push_back(entry);
    }
  }
}

std::optional<YamlNode> taken(YamlNode& map, std::string_view key) {
  const auto found = std::ranges::find(map.entries, key, &Entry::key);
  if (found == map.entries.end()) return std::nullopt;
  std::optional<YamlNode> value(std::move(found->value));
  map.entries.erase(found);
  return value;
}

// "nats@S1" -> "nats", "S1". A file whose name contains @ is still found.
std::pair<std::string, std::string> target_and_group(const std::string& name, const fs::path& config_directory) {
  const std::size_t at = name.find_last_of("@/");
  const auto exists = [](const fs::path& path) {
    std::error_code ignored;
    return fs::exists(path, ignored);
  };
  if (at == std::string::npos || name[at] != '@' || name.ends_with('@') || exists(name) ||
      exists("configs/targets/" + name + ".yaml") || exists(config_directory / "targets" / (name + ".yaml")))
    return {name, ""};
  return {name.substr(0, at), name.substr(at + 1)};
}

struct Document {
  YamlNode root;
  std::string text;       // of the file itself
  bool composed = false;  // `text` lacks parts that come from other files
  std::string source{};   // as in TargetFile
};

// A stored run may have `since` without `version`. It had no effect on that run.
void drop_unused_since(Document& document) {
  const auto knobs = std::ranges::find(document.root.entries, "knobs", &Entry::key);
  if (knobs == document.root.entries.end() || find(document.root, "version") != nullptr) return;
  for (Entry& knob : knobs->value.entries) {
    for (Entry& choice : knob.value.entries) document.composed |= taken(choice.value, "since").has_value();
  }
}

Document read_document(const std::string& name, const fs::path& config_directory, int bases);

void extend(Document& document, const YamlNode& base_name, const fs::path& file, const fs::path& config_directory,
            int bases) {
  const Setting setting{base_name, "extends"};
  std::string name = text_of(setting);
  if (bases == most_bases)
    refuse(setting, "circular or too deeply nested inheritance; remove extends from one of the files");
  // The name may belong to a file in the same folder.
  const fs::path beside = file.parent_path() / (name + ".yaml");
  if (name.find('/') == std::string::npos && fs::is_regular_file(beside) && !fs::equivalent(beside, file)) {
    name = beside.filename().string();
  }
  const bool is_path = name.find('/') != std::string::npos || name.ends_with(".yaml");
  if (is_path && fs::path(name).is_relative()) name = (file.parent_path() / name).string();
  if (is_path && name.find('/') == std::string::npos) name = "./" + name;
  Document inherited = read_document(name, config_directory, bases + 1);
  document.source += inherited.source;
  YamlNode& base = inherited.root;
  const std::optional<YamlNode> words = taken(document.root, "extra-args");
  // A calibration describes one program with its arguments.
  if (words || find(document.root, "command") != nullptr || find(document.root, "binary") != nullptr)
    taken(base, "calibration");
  if (const YamlNode* ties = find(base, "tied-to"); ties != nullptr && find(document.root, "tied-to") == nullptr) {
    for (const Entry& tie : std::vector(ties->entries)) {
      if (tie.key == "extra-args" ? !words : find(document.root, tie.key) == nullptr) continue;
      for (const YamlNode& key : tie.value.items) taken(base, key.text);
    }
  }
  merge(base, document.root);
  if (words) {
    const auto command = std::ranges::find(base.entries, "command", &Entry::key);
    for (const Setting& word : items_of({*words, "extra-args"}, "[--verbose]")) {
      if (command == base.entries.end()) refuse(word, "there is no command to append to; put the arguments in command");
      command->value.items.push_back(word.node);
    }
  }
  document.root = std::move(base);
  document.composed = true;
}

Document read_document(const std::string& name, const fs::path& config_directory, int bases) {
  const fs::path file = find_target(name, config_directory);
  Document document{.root = {}, .text = read_input_file(file, "target")};
  document.root = parse_document(document.text, file.string());
  document.source = document_yaml(document.root) + target_and_group(name, config_directory).second;
  if (document.text.find(here) != std::string::npos) {
    replace_here(document.root, fs::absolute(file).lexically_normal().parent_path());
    document.composed = true;
  }
  if (const auto base = taken(document.root, "extends")) extend(document, *base, file, config_directory, bases);
  if (is_in_run_directory(file)) drop_unused_since(document);
  if (const std::string group = target_and_group(name, config_directory).second; !group.empty()) {
    taken(document.root, "group");
    document.root.entries.push_back(
        {"group",
         {name},
         {.kind = YamlNode::Kind::scalar, .place = {name}, .text = group, .quoted = true, .items = {}, .entries = {}}});
    document.composed = true;
  }
  return document;
}

}  // namespace

fs::path find_target(const std::string& name, const fs::path& config_directory) {
  return find_named_file(target_and_group(name, config_directory).first,
                         {fs::path("configs") / "targets", config_directory / "targets"}, "target");
}

TargetFile load_target_file(const std::string& name, const fs::path& config_directory) {
  Document document = read_document(name, config_directory, 0);
  TargetFile file{.target = parse_target(document.root),
                  .yaml = std::move(document.text),
                  .source = std::move(document.source),
                  .directory = fs::absolute(find_target(name, config_directory)).lexically_normal().parent_path()};
  const std::string written = target_and_group(name, config_directory).first;
  file.origin = find_target(name, config_directory) == written ? fs::absolute(name).lexically_normal().string() : name;
  if (document.composed) file.yaml = document_yaml(document.root);
  return file;
}

TargetFile with_calibration(TargetFile file, const Calibration& calibration) {
  if (file.target.calibration) return file;
  YamlNode root = parse_document(file.yaml, file.target.name);
  root.entries.push_back({"calibration", root.place, parse_document(to_yaml(calibration), "calibration")});
  read_timing(root, file.target);
  file.yaml = document_yaml(root);
  return file;
}

Target load_target(const std::string& name, const fs::path& config_directory) {
  return load_target_file(name, config_directory).target;
}

}  // namespace ordeal::harness
