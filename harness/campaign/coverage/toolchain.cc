#include "harness/campaign/coverage/toolchain.h"

#include <fmt/format.h>
#include <re2/re2.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <set>
#include <sstream>
#include <stdexcept>
#include <utility>

#include "harness/cluster/builds/find_binary.h"
#include "harness/record/directory/run_directory.h"
#include "harness/text/terminal_text.h"
#include "os/process.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;
using Paths = CoverageToolchain::Paths;

constexpr const char* only_normal_exits = "Only processes that exited normally are counted";

// A program of the toolchain. An environment variable can select another version.
class CoverageTool {
 public:
  CoverageTool(const char* name, const char* variable) : variable_(variable) {
    const char* selected = std::getenv(variable);
    const std::string wanted = selected != nullptr && *selected != '\0' ? selected : name;
    const auto found = wanted.find('/') == std::string::npos ? find_on_path(wanted) : find_binary(wanted, {});
    if (!found)
      throw std::runtime_error(fmt::format("{} was not found; install it, or set {} to its path", wanted, variable));
    path_ = *found;
  }

  // Returns the standard output.
  std::string run(os::Command command) const {
    const os::Descriptor output = os::memory_file(), errors = os::memory_file();
    command.arguments.insert(command.arguments.begin(), path_);
    command.output = output.get();
    command.errors = errors.get();
    command.dies_with_thread = true;
    os::Process process(command);
    if (!process.await_exit(std::chrono::minutes(10))) process.kill();
    if (process.wait() != 0) {
      std::string message = errors.read_at(0, 4096);
      std::ranges::replace(message, '\n', ' ');
      throw std::runtime_error(fmt::format("{} failed with {}: {}(if its version differs from the compiler's, set {})",
                                           path_, os::describe_status(process.wait()), elided(message, 500),
                                           variable_));
    }
    ::lseek(output.get(), 0, SEEK_SET);
    return output.read_rest();
  }

 private:
  std::string path_;
  const char* variable_;
};

class LlvmToolchain : public CoverageToolchain {
 public:
  explicit LlvmToolchain(Paths objects)
      : objects_(std::move(objects)), continuous_(std::ranges::all_of(objects_, relocates_counters)) {}

  // %m: each start adds to one file per program. %c: the counters are mapped to that file, and so survive SIGKILL.
  std::string request() const override {
    return fmt::format("LLVM_PROFILE_FILE=%m{}.profraw", continuous_ ? "%c" : "");
  }
  std::string limitation() const override {
    if (continuous_) return "";
    return fmt::format("{}; to include killed nodes, compile with -mllvm -runtime-counter-relocation and do not strip",
                       only_normal_exits);
  }

  void merge(const Paths& inputs, const fs::path& output) const override {
    // A node that is killed while it creates its profile leaves an invalid file.
    os::Command command{
        .arguments = {"merge", "-sparse", "-failure-mode=all", "-num-threads=1", "-o", output / profile}};
    command.arguments.insert(command.arguments.end(), inputs.begin(), inputs.end());
    profdata_.run(command);
  }

  CodeCoverage read(const fs::path& merged) const override {
    os::Command command{.arguments = {"export", "-format=lcov", "-skip-functions", "-instr-profile", merged / profile}};
    for (const fs::path& object : objects_) command.arguments.push_back("-object=" + object.string());
    CodeCoverage coverage;
    add_lcov(cov_.run(command), coverage);
    return coverage;
  }

 private:
  static constexpr const char* profile = "merged.profdata";

  // Without relocation, %c makes the runtime write nothing at all. This is the runtime's own test: the compiler has
  // defined the bias, which is otherwise an alias of its default.
  static bool relocates_counters(const fs::path& object) {
    const std::string symbols = CoverageTool("nm", "NM").run({.arguments = {"--portability", "--no-sort", object}});
    std::string bias, fallback;
    return re2::RE2::PartialMatch(symbols, R"(__llvm_profile_counter_bias \w (\w+))", &bias) &&
           re2::RE2::PartialMatch(symbols, R"(__llvm_profile_counter_bias_default \w (\w+))", &fallback) &&
           bias != fallback;
  }

  CoverageTool profdata_{"llvm-profdata", "LLVM_PROFDATA"}, cov_{"llvm-cov", "LLVM_COV"};
  Paths objects_;
  bool continuous_;
};

class GcovToolchain : public CoverageToolchain {
 public:
  std::string request() const override { return "GCOV_PREFIX="; }
  std::string limitation() const override { return only_normal_exits; }

  // gcov-tool takes exactly two directories, and can replace one of them.
  void merge(const Paths& inputs, const fs::path& output) const override {
    for (const fs::path& input : inputs) {
      if (input == inputs.front()) {
        tool_.run({.arguments = {"rewrite", "--output", output, input}});
      } else {
        tool_.run({.arguments = {"merge", "--output", output, output, input}});
      }
    }
  }

  CodeCoverage read(const fs::path& merged) const override {
    CodeCoverage coverage;
    for (const fs::path& counters : Paths(fs::recursive_directory_iterator(merged), {})) {
      if (counters.extension() != ".gcda") continue;
      // The counters of /build/a.o are in PREFIX/build/a.gcda, and gcov expects the compiler's notes beside them.
      const fs::path link = fs::path(counters).replace_extension(".gcno"),
                     notes = "/" / link.lexically_relative(merged);
      if (!fs::exists(notes))
        throw std::runtime_error(fmt::format("{} is missing; gcov needs the build directory", notes.string()));
      fs::remove(link);
      fs::create_symlink(notes, link);
      add_gcov_json(gcov_.run({.arguments = {"--branch-probabilities", "--json-format", "--stdout", counters}}),
                    coverage);
    }
    return coverage;
  }

 private:
  CoverageTool tool_{"gcov-tool", "GCOV_TOOL"}, gcov_{"gcov", "GCOV"};
};

class GoToolchain : public CoverageToolchain {
 public:
  explicit GoToolchain(fs::path program) : program_(std::move(program)) {}

  std::string request() const override { return "GOCOVERDIR="; }
  std::string limitation() const override { return only_normal_exits; }

  void merge(const Paths& inputs, const fs::path& output) const override {
    std::string list;
    for (const fs::path& input : inputs) list += (list.empty() ? "" : ",") + input.string();
    go({"tool", "covdata", "merge", "-pcombine", "-i", list, "-o", output});
  }

  CodeCoverage read(const fs::path& merged) const override {
    go({"tool", "covdata", "textfmt", "-i", merged, "-o", merged / "profile.txt"});
    CodeCoverage by_import_path, by_file;
    add_go_profile(read_file(merged / "profile.txt"), by_import_path);
    const std::map<std::string, std::string> directories = package_directories(by_import_path);
    for (auto& [name, file] : by_import_path) {
      const auto found = directories.find(fs::path(name).parent_path());
      by_file[found == directories.end() ? name : (found->second / fs::path(name).filename()).string()] =
          std::move(file);
    }
    return by_file;
  }

 private:
  // Downloads nothing. Outside of a module, no go.mod can demand another version of Go.
  std::string go(std::vector<std::string> arguments, const fs::path& directory = "/") const {
    return go_.run({.arguments = std::move(arguments),
                    .environment = {{"GOPROXY", "off"}, {"GONOPROXY", "none"}, {"GOTOOLCHAIN", "local"}},
                    .directory = directory});
  }

  // Finds them only if the program is within its module. Otherwise the page has line numbers without source text.
  std::map<std::string, std::string> package_directories(const CodeCoverage& coverage) const try {
    std::set<std::string> packages;
    for (const auto& [name, file] : coverage) packages.insert(fs::path(name).parent_path());
    std::vector<std::string> arguments{"list", "-e", "-find", "-f", "{{if .Dir}}{{.ImportPath}} {{.Dir}}{{end}}", "--"};
    arguments.insert(arguments.end(), packages.begin(), packages.end());
    std::istringstream lines(go(arguments, program_.parent_path()));
    std::map<std::string, std::string> directories;
    for (std::string package; lines >> package;) std::getline(lines.ignore(), directories[package]);
    return directories;
  } catch (const std::runtime_error&) {
    return {};
  }

  CoverageTool go_{"go", "GO"};
  fs::path program_;
};

Paths elf_files_containing(Paths files, std::string_view text) {
  std::erase_if(files, [&](const fs::path& path) {
    constexpr std::uint64_t step = 1 << 20;
    const os::Descriptor file = os::open_file(path);
    if (file.read_at(0, 4) != "\177ELF") return true;
    for (std::uint64_t offset = 0;; offset += step) {
      const std::string part = file.read_at(offset, step + text.size());
      if (part.empty() || ::memmem(part.data(), part.size(), text.data(), text.size()) != nullptr) return part.empty();
    }
  });
  return files;
}

}  // namespace

// A section name, a variable and a warning of the runtimes, all of which remain in a stripped file.
std::unique_ptr<CoverageToolchain> detect_coverage(const Paths& files) {
  if (Paths found = elf_files_containing(files, "__llvm_covmap"); !found.empty())
    return std::make_unique<LlvmToolchain>(std::move(found));
  if (!elf_files_containing(files, "GCOV_PREFIX_STRIP").empty()) return std::make_unique<GcovToolchain>();
  if (const Paths found = elf_files_containing(files, "GOCOVERDIR not set"); !found.empty())
    return std::make_unique<GoToolchain>(found.front());
  return nullptr;
}

}  // namespace ordeal::harness
