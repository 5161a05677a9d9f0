// Checks the rules of this project that a compiler does not know, at every build. Each finding names the place, the
// mistake and the cure. Usage: house-rules SOURCE_DIR
//
//   arrows   which folder may include which (the tables below)
//   layers   within checker/ and harness/, a directory includes only those below it
//   purity   a pure folder includes nothing that acts: no threads, clocks, sockets, files, logging, global randomness
//   names    no file or folder called util, common, misc, helpers or base: they attract everything
//   types    no two headers define types with the same namespace and name: the linker would mix up their vectors
//   lists    no List{List{...}} with nothing else in it, which GCC takes for a list in a list and clang 14 for a copy
//   loads    few files know that test commands exist, so that every load gets the same faults and obligations
//   listed   every source is named by the CMakeLists.txt of its folder, so that nothing rots unbuilt

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <iterator>
#include <map>
#include <optional>
#include <regex>
#include <set>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

namespace fs = std::filesystem;

namespace {

struct Folder {
  std::string path;
  std::vector<std::string> may_include;  // folders of this project, besides itself
  bool pure = false;
};

// A file belongs to the folder with the longest matching path.
const std::vector<Folder> folders = {
    {"checker", {}, true},
    {"checker/bench", {"checker"}},
    {"workloads", {"checker"}, true},
    {"nemesis/plan", {}, true},
    {"os", {}},
    {"simulator/guest", {"nemesis/plan", "os"}},
    {"nemesis/inject", {"nemesis/plan", "os", "simulator/guest"}},
    {"simulator/model", {}, true},
    {"simulator/supervisor", {"simulator/model", "simulator/guest", "nemesis/plan", "nemesis/inject", "os"}},
    {"harness",
     {"checker", "workloads", "nemesis/plan", "nemesis/inject", "os", "simulator/guest", "simulator/model",
      "simulator/supervisor"}},
    {"target-raftd/raft", {}, true},
    {"target-raftd/raft/simulation", {"target-raftd/raft", "target-raftd/kv"}, true},
    {"target-raftd/kv", {}, true},
    {"target-raftd/checksum", {}, true},
    {"target-raftd/storage", {"target-raftd/raft", "target-raftd/checksum"}},
    {"target-raftd/net", {"target-raftd/raft", "target-raftd/checksum"}},
    {"target-raftd/daemon",
     {"target-raftd/raft", "target-raftd/kv", "target-raftd/checksum", "target-raftd/storage", "target-raftd/net"}},
    {"target-raftd/fuzz",
     {"target-raftd/raft", "target-raftd/kv", "target-raftd/storage", "target-raftd/net", "target-raftd/daemon"}},
    {"target-raftd/bench", {}},
    {"cmake", {}},
    {"tools", {}},
};

// Layers: a directory may include only those before it, so that there are no cycles. "." stands for the files that are
// in no subdirectory.
const std::vector<std::string> checker_layers = {
    ".",          "models",  "streaming", "linearizability", "transactions", "sessions",
    "set",        "counter", "bank",      "causal_reverse",  "monotonic",    "unique",
    "queue",      "log",     "lock",      "watch",           "etcd",         "raft",
    "status",     "lease",   "audit",     "groups",          "availability", "coverage",
    "statistics", "formats", "pipeline",  "testing",         "fuzz",         "bench"};
const std::vector<std::string> linearizability_layers = {"problem",  "appends", "revisions", "zones",
                                                         "frontier", "search",  "witness",   "."};

const std::vector<std::string> harness_layers = {"text",   "transport", "spec",  "record", "cluster",  "verdict",
                                                 "report", "run",       "batch", "study",  "campaign", "cli"};

struct Layering {
  std::string path;
  std::vector<std::string> layers;
  bool binds_tests = false;  // the checker's tests compare its layers with each other
};
const std::vector<Layering> layerings = {{"checker", checker_layers},
                                         {"checker/linearizability", linearizability_layers},
                                         {"harness", harness_layers, true}};

// Only these files may ask whether a target has test commands. Others ask Capabilities, or call a RunLoad.
const std::vector<std::string> may_know_test_commands = {"harness/spec/target/test_section.cc",
                                                         "harness/spec/target/capabilities.cc",
                                                         "harness/spec/target/client_abilities.cc",
                                                         "harness/spec/target/roles.cc",
                                                         "harness/cluster/commands/test_template.cc",
                                                         "harness/run/load/client_load.cc",
                                                         "harness/verdict/obligations.cc",
                                                         "harness/verdict/check_run.cc"};

// Pure directories inside a folder that is not pure. They may hold a std::filesystem::path as a value.
const std::vector<std::string> pure_layers = {"harness/spec/script", "harness/spec/generate"};

// Standard headers that would let a pure folder act. <chrono> is allowed for its durations; its clocks are not.
const std::set<std::string> acting_headers = {
    "thread", "mutex",   "shared_mutex", "condition_variable", "future", "atomic",     "stop_token", "semaphore",
    "latch",  "barrier", "fstream",      "iostream",           "cstdio", "filesystem", "ctime",      "csignal"};
const std::vector<std::string> acting_words = {
    "steady_clock::now", "system_clock::now", "high_resolution_clock", "std::random_device", "std::rand(",
    "getenv(",           "std::this_thread",  "std::ifstream",         "std::ofstream",      "fmt::print("};
const std::set<std::string> banned_names = {"util", "utils", "common", "misc", "helper", "helpers", "base"};

int findings = 0;

void report(const std::string& where, const std::string& what, const std::string& instead) {
  std::cerr << where << ": " << what << "; " << instead << "\n";
  ++findings;
}

bool starts_with_path(const std::string& path, const std::string& folder) {
  return path.rfind(folder + "/", 0) == 0;
}

const Folder* folder_of(const std::string& path) {
  const Folder* best = nullptr;
  for (const Folder& folder : folders) {
    if (starts_with_path(path, folder.path) && (best == nullptr || folder.path.size() > best->path.size())) {
      best = &folder;
    }
  }
  return best;
}

std::string joined(const std::vector<std::string>& names) {
  std::string text;
  for (const std::string& name : names) text += (text.empty() ? "" : ", ") + name;
  return text.empty() ? "nothing of ours" : text;
}

auto layer_of(const Layering& layering, const std::string& path) {
  const std::size_t begin = layering.path.size() + 1, end = path.find('/', begin);
  return std::ranges::find(layering.layers, end == std::string::npos ? "." : path.substr(begin, end - begin));
}

void check_layers(const std::string& where, const std::string& path, const std::string& include) {
  for (const Layering& layering : layerings) {
    if (!starts_with_path(path, layering.path) || !starts_with_path(include, layering.path)) continue;
    const bool is_test_support = include.find("/testing/") != std::string::npos;
    if (path.ends_with("_test.cc") && (!layering.binds_tests || is_test_support)) continue;
    const auto from = layer_of(layering, path), to = layer_of(layering, include);
    if (from == layering.layers.end() || to == layering.layers.end()) {
      report(where, "a directory of " + layering.path + "/ is in no layer", "add it in tools/house_rules.cc");
    } else if (to > from) {
      report(where, "includes \"" + include + "\" from a higher layer", "move what both need to the lower layer");
    }
  }
}

void check_our_include(const std::string& where, const Folder& from, const std::string& include) {
  const Folder* to = folder_of(include);
  if (to == nullptr) {
    report(where, "includes \"" + include + "\", which is not below a known folder",
           "write the path from the repository's root");
    return;
  }
  if (to == &from) return;
  if (std::find(from.may_include.begin(), from.may_include.end(), to->path) != from.may_include.end()) return;
  report(where, "forbidden arrow " + from.path + " -> " + to->path,
         from.path + " may include " + joined(from.may_include));
}

bool is_in_pure_layer(const std::string& path) {
  return std::ranges::any_of(pure_layers, [&](const std::string& layer) { return starts_with_path(path, layer); });
}

// The tests and programs of a pure folder may act.
bool must_be_pure(const Folder& folder, const std::string& path) {
  return (folder.pure || is_in_pure_layer(path)) && !path.ends_with("_test.cc") && !path.ends_with("_main.cc") &&
         path.find("/testing/") == std::string::npos;
}

void check_library_include(const std::string& where, const Folder& from, const std::string& path,
                           const std::string& include) {
  if (!must_be_pure(from, path)) return;
  if (is_in_pure_layer(path) && (include == "filesystem" || include.starts_with("yaml-cpp/"))) return;
  const bool parser_in_formats = starts_with_path(path, "checker/formats") &&
                                 std::regex_search(include, std::regex("^boost/(json|spirit|fusion)"));
  const bool container = include.rfind("boost/container", 0) == 0 || include.rfind("boost/unordered", 0) == 0;
  const bool checksum = include == "boost/crc.hpp";
  const bool foreign = include.find('/') != std::string::npos && include.rfind("fmt/", 0) != 0 && !container &&
                       !checksum && !parser_in_formats;
  if (foreign || acting_headers.contains(include)) {
    report(where, "pure code must not include <" + include + ">", "let the caller act and pass values in");
  }
}

struct Include {
  bool ours = false;  // "..." rather than <...>
  std::string path;
};

// Reads the include from a line such as `#include <vector>`. The line must not have a comment before the #.
std::optional<Include> include_of(std::string_view line) {
  const auto skip_blanks = [&line] { line.remove_prefix(std::min(line.find_first_not_of(" \t"), line.size())); };
  skip_blanks();
  if (!line.starts_with('#')) return std::nullopt;
  line.remove_prefix(1);
  skip_blanks();
  if (!line.starts_with("include")) return std::nullopt;
  line.remove_prefix(std::string_view("include").size());
  skip_blanks();
  if (!line.starts_with('"') && !line.starts_with('<')) return std::nullopt;
  const bool ours = line.front() == '"';
  const std::size_t end = line.find(ours ? '"' : '>', 1);
  if (end == std::string_view::npos) return std::nullopt;
  return Include{.ours = ours, .path = std::string(line.substr(1, end - 1))};
}

bool uses_file_system(std::string_view line) {
  constexpr std::string_view library = "std::filesystem";
  for (auto at = line.find(library); at != line.npos; at = line.find(library, at + 1)) {
    if (!line.substr(at + library.size()).starts_with("::path")) return true;
  }
  return false;
}

void check_lines(const fs::path& file, const std::string& path, const Folder& folder) {
  std::ifstream in(file);
  std::string line;
  for (int number = 1; std::getline(in, line); ++number) {
    const std::string where = path + ":" + std::to_string(number);
    if (const std::optional<Include> include = include_of(line)) {
      if (include->ours) {
        check_our_include(where, folder, include->path);
        check_layers(where, path, include->path);
      } else {
        check_library_include(where, folder, path, include->path);
      }
      continue;
    }
    static const std::regex test_commands(R"(target_?(\(\))?(\.|->)test\b|if \(.*client\.is_disabled)");
    if (!path.ends_with("_test.cc") && std::regex_search(line, test_commands) &&
        std::ranges::count(may_know_test_commands, path) == 0)
      report(where, "this file must not branch on test commands", "ask Capabilities, or add a function to RunLoad");
    if (!must_be_pure(folder, path)) continue;
    if (uses_file_system(line)) report(where, "pure code must not use the file system", "only paths are values");
    for (const std::string& word : acting_words) {
      if (line.find(word) != std::string::npos) {
        report(where, "pure code must not use " + word, "take the value as an argument");
      }
    }
  }
}

// The name of the type whose definition begins in a line such as `struct alignas(64) Stage {`; empty: there is none.
std::string type_in(const std::string& line) {
  if (line.starts_with(" ") || line.find(" {") == std::string::npos) return "";  // nested types do not clash
  std::istringstream words(line);
  std::string word;
  words >> word;
  if (word != "struct" && word != "class" && word != "enum") return "";
  while (words >> word && (word == "class" || word.starts_with("alignas") || word.starts_with("[["))) {
  }
  return word;
}

void check_types(const fs::path& header, const std::string& path) {
  static std::map<std::string, std::string> first_places;
  std::ifstream in(header);
  std::string line, space;
  for (int number = 1; std::getline(in, line); ++number) {
    if (line.starts_with("namespace ")) space = line.substr(10, line.find(" {") - 10);
    const std::string type = type_in(line);
    if (type.empty()) continue;
    const std::string where = path + ":" + std::to_string(number);
    const auto [first, is_new] = first_places.emplace(space + "::" + type, where);
    if (!is_new) report(where, first->first + " stands in " + first->second + ", too", "give one of them another name");
  }
}

// The position behind the brace that closes the one at `open`.
std::size_t end_of_braces(const std::string& text, std::size_t open) {
  int depth = 0;
  for (std::size_t at = open; at < text.size(); ++at) {
    if (text[at] == '{') ++depth;
    if (text[at] == '}' && --depth == 0) return at + 1;
  }
  return text.size();
}

void check_lists(const fs::path& file, const std::string& path) {
  std::stringstream read;
  read << std::ifstream(file).rdbuf();
  const std::string text = read.str();
  for (const std::string_view nested : {"List{List{", "List{checker::List{"}) {
    for (auto at = text.find(nested); at != std::string::npos; at = text.find(nested, at + 1)) {
      if (text[end_of_braces(text, at + nested.size() - 1)] != '}') continue;
      const auto line = std::ranges::count(std::string_view(text).substr(0, at), '\n') + 1;
      report(path + ":" + std::to_string(line), "clang 14 drops one of these lists", "write List{Value(List{...})}");
    }
  }
}

void check_listed(const fs::path& root, const fs::path& file, const std::string& path) {
  for (fs::path folder = file.parent_path(); folder != root.parent_path(); folder = folder.parent_path()) {
    const fs::path lists = folder / "CMakeLists.txt";
    if (!fs::exists(lists)) continue;
    std::ifstream in(lists);
    std::stringstream text;
    text << in.rdbuf();
    const std::string name = fs::relative(file, folder).generic_string();
    if (text.str().find(name) != std::string::npos) return;
  }
  report(path, "no CMakeLists.txt names this source", "list it, or delete it");
}

void check_name(const std::string& path) {
  for (const fs::path& part : fs::path(path)) {
    if (banned_names.contains(part.stem().string())) {
      report(path, "\"" + part.stem().string() + "\" says nothing", "name the thing that it holds");
    }
  }
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 2) {
    std::cerr << "usage: house-rules SOURCE_DIR\n";
    return 2;
  }
  const fs::path root = fs::canonical(argv[1]);
  std::size_t files = 0;
  for (const Folder& top : folders) {
    if (!fs::exists(root / top.path)) continue;
    for (const fs::directory_entry& entry : fs::recursive_directory_iterator(root / top.path)) {
      const std::string extension = entry.path().extension().string();
      if (extension != ".cc" && extension != ".h") continue;
      const std::string path = fs::relative(entry.path(), root).generic_string();
      const Folder* folder = folder_of(path);
      if (folder != &top) continue;  // belongs to a deeper folder of the table
      ++files;
      check_name(path);
      check_lines(entry.path(), path, *folder);
      if (top.path != "tools") check_lists(entry.path(), path);
      if (extension == ".cc") check_listed(root, entry.path(), path);
      if (extension == ".h") check_types(entry.path(), path);
    }
  }
  if (files == 0) report(root.string(), "no sources found", "pass the repository's root");
  return findings == 0 ? 0 : 1;
}
