#include "harness/study/bundle/target_files.h"

#include <fmt/format.h>
#include <glob.h>
#include <re2/re2.h>

#include <algorithm>
#include <cassert>
#include <set>

#include "harness/record/redaction/credentials.h"
#include "harness/spec/schema/document_yaml.h"
#include "harness/spec/target/target.h"
#include "os/descriptor.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;
using re2::RE2;

std::string head_of(const fs::path& file) {
  std::error_code ignored;
  return fs::is_regular_file(file, ignored) ? os::open_file(file).read_at(0, 1 << 20) : "";
}

bool is_within(const fs::path& path, const fs::path& directory) {
  return *path.lexically_relative(directory).begin() != "..";
}

bool is_script_file(const fs::path& file) {
  static const RE2 extension(R"(\.(py|sh|bash|[cm]?js|ts|rb|pl|pm|lua|php|exs|clj))");
  return RE2::FullMatch(file.extension().string(), extension) || head_of(file).starts_with("#!");
}

std::vector<std::string> all_matches(const std::string& text, const RE2& pattern) {
  std::vector<std::string> matches;
  re2::StringPiece rest(text);
  for (std::string match; RE2::FindAndConsume(&rest, pattern, &match);) matches.push_back(match);
  return matches;
}

// A variable in the path matches anything, as in n${id}.conf.
std::vector<fs::path> paths_matching(std::string pattern) {
  if (std::error_code ignored; fs::exists(pattern, ignored)) return {fs::path(pattern).lexically_normal()};
  RE2::GlobalReplace(&pattern, R"(\$?\{[^}]*\})", "*");
  glob_t found{};
  ::glob(pattern.c_str(), 0, nullptr, &found);
  std::vector<fs::path> paths;
  for (std::size_t at = 0; at < found.gl_pathc; ++at) paths.push_back(fs::path(found.gl_pathv[at]).lexically_normal());
  ::globfree(&found);
  return paths;
}

// The path with which the text begins. It includes spaces and punctuation only if such a file exists.
std::string leading_path(std::string_view text) {
  constexpr const char* ends = " \t\n:;,'\"`()<>|&=]";
  const std::string line = std::string(text.substr(0, std::min<std::size_t>(text.find('\n'), 1024))) + "\n";
  std::size_t end = line.size() - 1;
  while (end > line.find_first_of(ends) && paths_matching(line.substr(0, end)).empty())
    end = line.find_last_of(ends, end - 1);
  return line.substr(0, end);
}

// The modules that a script imports, and the files that it names, relative to its directory.
std::vector<fs::path> neighbors_used_by(const fs::path& script) {
  static const RE2 imports(R"((?m)((?:^\s*(?:import|from|use|source|\.)\s|\brequire(?:_relative)?\b)[^\n#]*))");
  static const RE2 module(R"(((?:\.\./)*\w[\w/-]*))"), file(R"((?:\$\w+/)?((?:\.\./)*\w[\w/.-]*\.\w+))");
  std::string text = head_of(script);
  RE2::GlobalReplace(&text, R"((?m)^\s*(#|//).*)", "");
  std::vector<std::string> names = all_matches(text, file);
  for (const std::string& line : all_matches(text, imports)) {
    for (const std::string& name : all_matches(line, module))
      names.insert(names.end(), {name, name + script.extension().string()});
  }
  std::vector<fs::path> paths;
  for (const std::string& name : names) {
    const fs::path path = (script.parent_path() / name).lexically_normal();
    if (std::error_code ignored; fs::exists(path, ignored)) paths.push_back(path);
  }
  return paths;
}

bool is_run_or_cache(const fs::path& path) {
  std::error_code ignored;
  const std::string name = path.filename();
  return name.starts_with('.') || name == "__pycache__" || fs::exists(path / "campaigns.sqlite", ignored) ||
         fs::exists(path / "ordeal.log", ignored) || fs::exists(path / "report.html", ignored);
}

// Returns false if the path exceeds a limit.
bool list_referenced(const fs::path& path, std::vector<fs::path>& files, std::uint64_t& bytes) {
  std::error_code ignored;
  if (fs::is_regular_file(path, ignored)) {
    files.push_back(path);
    bytes += fs::file_size(path);
  }
  for (const fs::directory_entry& entry : fs::directory_iterator(path, ignored)) {
    const bool may_loop = entry.is_symlink(ignored) && entry.is_directory(ignored);
    if (!may_loop && !is_run_or_cache(entry) && !list_referenced(entry, files, bytes)) return false;
  }
  return bytes <= max_referenced_bytes && files.size() <= max_referenced_files;
}

class TargetRelocation {
 public:
  explicit TargetRelocation(LocalPaths& paths) : paths_(paths) {}

  // `key` is that of the innermost map.
  void collect(YamlNode& node, const std::string& key, bool is_captured) {
    is_captured |= find(node, "capture") != nullptr;
    result_.captures |= is_captured;
    for (YamlNode& item : node.items) collect(item, key, is_captured);
    for (Entry& entry : node.entries) {
      result_.vocabulary +=
          entry.key + " " + (entry.key == "binary" || entry.key == "name" ? entry.value.text : "") + " ";
      collect(entry.value, entry.key, is_captured);
    }
    if (has_private_key(node.text)) {
      node.text = "removed";
      result_.notes.push_back(fmt::format("A private key was removed from target.yaml, at {}.", key));
    }
    std::error_code ignored;
    if ((key == "adapter" || key == "build") && node.text.find('.') != std::string::npos &&
        fs::exists(node.text, ignored))
      node.text = fs::absolute(node.text);
    replace_paths(node, [&](const std::string& path) {
      const std::vector<fs::path> matches = paths_matching(path);
      if (matches.empty()) leave_out(fs::path(path).lexically_normal(), "it did not exist when the bundle was written");
      const fs::path fixed = fs::path(path.substr(0, path.find_first_of("${*?["))).lexically_normal();
      if (!fs::exists(path, ignored)) widen_base(fixed.parent_path(), fs::path(path).lexically_normal());
      for (const fs::path& match : matches) add(match, is_captured);
      return path;
    });
  }

  void add(const fs::path& path, bool is_captured) {
    if (paths_.root_of(path.string()).empty()) return;
    if (!visited_.emplace(path, is_captured).second) return;
    const bool is_script = is_script_file(path);
    std::vector<fs::path> files;
    if (std::uint64_t bytes = 0; !list_referenced(path, files, bytes)) return leave_out(path, "it is too large");
    widen_base(fs::is_directory(path) ? path : path.parent_path(), path);
    for (const fs::path& file : files) {
      files_.insert(file);
      const std::string head = head_of(file);
      if (head.starts_with("\177ELF")) continue;
      if (has_private_key(head)) leave_out(file, "it contains a private key");
      if (is_captured && !is_script_file(file)) leave_out(file, "a setup step may read a secret from it");
    }
    if (!is_script) return;
    for (const fs::path& neighbor : neighbors_used_by(path)) {
      const std::string head = head_of(neighbor);
      const bool is_text_data = !is_script_file(neighbor) && head.find('\0') == std::string::npos;
      if (is_text_data && !credentials_of_file(neighbor, head).empty()) {
        doubtful_.insert(neighbor);
      } else {
        add(neighbor, is_captured);
      }
    }
  }

  PortableTarget finish(YamlNode& root) {
    for (const fs::path& file : doubtful_) {
      if (!files_.contains(file) && !paths_.root_of(file.string()).empty())
        leave_out(file, "it may contain a credential; add it with --include");
    }
    rewrite(root);
    result_.yaml = document_yaml(root);
    for (const fs::path& file : files_) {
      result_.vocabulary += member_name(file) + " ";
      if (!left_out_.contains(file)) result_.files[member_name(file)] = file;
    }
    for (const auto& [path, reason] : left_out_)
      result_.notes.push_back(fmt::format("{} is not included, because {}.", member_name(path), reason));
    for (const auto& [local_root, base] : bases_) {
      if (base.string().starts_with(local_root)) paths_.add_root(base, member_name(base));
    }
    return result_;
  }

 private:
  void replace_paths(YamlNode& node, const std::function<std::string(const std::string&)>& replacement) const {
    for (std::size_t at = next_path(node.text, 0); at != std::string::npos; at = next_path(node.text, at + 1)) {
      const std::string_view rest = std::string_view(node.text).substr(at);
      if (paths_.root_of(rest).empty()) continue;
      const std::string path = leading_path(rest);
      if (paths_.root_of(fs::path(path).lexically_normal().string()).empty()) continue;
      const std::string text = replacement(path);
      node.text.replace(at, path.size(), text);
      at += text.size() - 1;
    }
  }

  void rewrite(YamlNode& node) const {
    for (YamlNode& item : node.items) rewrite(item);
    for (Entry& entry : node.entries) rewrite(entry.value);
    replace_paths(node, [&](const fs::path& path) { return "${here}/" + member_name(path.lexically_normal()); });
  }

  void leave_out(const fs::path& path, const char* reason) {
    left_out_[path] = reason;
    widen_base(path.parent_path(), path);
  }

  void widen_base(const fs::path& directory, const fs::path& path) {
    fs::path& base = bases_.try_emplace(paths_.root_of(path.string()), directory).first->second;
    while (!is_within(directory, base)) base = base.parent_path();
  }

  std::string member_name(const fs::path& path) const {
    // A directory may contain another local root, which then has no base of its own.
    const auto base = std::ranges::find_if(bases_, [&](const auto& one) { return is_within(path, one.second); });
    assert(base != bases_.end());
    const fs::path relative = path.lexically_relative(base->second);
    return fmt::format("files/{}{}", std::distance(bases_.begin(), base) + 1,
                       relative == "." ? "" : "/" + relative.string());
  }

  LocalPaths& paths_;
  PortableTarget result_;
  std::set<std::pair<fs::path, bool>> visited_;
  std::set<fs::path> files_;
  std::set<fs::path> doubtful_;  // only mentioned by a script
  std::map<fs::path, const char*> left_out_;
  std::map<std::string, fs::path> bases_;  // by local root: the deepest directory that contains all of its files
};

// The run may have tested another program than the target names (--binary).
void name_program(YamlNode& root, const fs::path& program, const LocalPaths& paths) {
  const char* key = find(root, "image") != nullptr ? "image" : "binary";
  const auto entry = std::ranges::find(root.entries, key, &Entry::key);
  if (program.empty() || entry == root.entries.end()) return;
  const auto path = std::ranges::find(entry->value.entries, "path", &Entry::key);
  std::string& text = path == entry->value.entries.end() ? entry->value.text : path->value.text;
  const bool by_name =
      paths.root_of(program.string()).empty() ? text == program.filename().string() : !is_script_file(program);
  text = by_name ? program.filename() : program;
}

}  // namespace

PortableTarget portable_target(const std::string& yaml, const fs::path& program, const std::vector<fs::path>& extra,
                               LocalPaths& paths) {
  YamlNode root = parse_document(yaml, "target.yaml");
  for (const fs::path& path : extra) {
    if (paths.root_of(path.string()).empty()) paths.add_root(path);
  }
  name_program(root, program, paths);
  TargetRelocation relocation(paths);
  relocation.collect(root, "", false);
  for (const fs::path& path : extra) relocation.add(path, false);
  return relocation.finish(root);
}

}  // namespace ordeal::harness
