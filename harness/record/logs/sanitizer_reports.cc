#include "harness/record/logs/sanitizer_reports.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>
#include <cstdlib>
#include <optional>
#include <set>

#include "harness/record/logs/log_marks.h"
#include "harness/record/logs/log_tail.h"
#include "harness/record/redaction/printable.h"
#include "harness/spec/target/target_variables.h"

namespace ordeal::harness {
namespace {

class SanitizerLogReader {
 public:
  SanitizerLogReader(std::string node, std::string file, std::vector<SanitizerReport>& reports)
      : node_(std::move(node)), file_(std::move(file)), reports_(reports) {}

  void read(std::string_view bytes) {
    static const std::vector<std::string> headers = sanitizer_headers();
    static const RE2 color("\x1b\\[[\\d;]*m");
    ++number_;
    if (bytes.starts_with(harness_mark)) {
      // A race does not end a program, unless halt_on_error ends it at once.
      if (open_)
        open_->ended_node = bytes.ends_with(unexpected_mark) && (!is_race() || bytes.find("status 66") != bytes.npos);
      return finish();
    }
    const bool may_begin =
        std::ranges::any_of(headers, [&](const std::string& one) { return bytes.find(one) != bytes.npos; });
    if (!may_begin && !open_) return;
    std::string line(bytes);
    RE2::GlobalReplace(&line, color, "");
    if (may_begin) begin(line);
    if (open_) extend(line);
  }

  void finish() {
    if (!open_) return;
    std::ranges::sort(open_->sites);
    if (reports_.size() < 100 && std::ranges::count(reports_, open_->name(), &SanitizerReport::name) == 0)
      reports_.push_back(*open_);
    open_.reset();
  }

 private:
  bool is_race() const { return open_->kind.starts_with("data race"); }

  void begin(const std::string& line) {
    static const RE2 go(R"(WARNING: DATA RACE\b)"),
        llvm(
            R"((?:WARNING|ERROR): (?:Thread|\w*Address|Memory|UndefinedBehavior)Sanitizer: ([A-Za-z_ -]+?)(?: on | at |:| ?\(| 0x|\s*$))"),
        undefined(R"((?:([^\s/]+?:\d+|[^\s/(]+\+0x\w+)(?::\d+|\))?|<unknown>): runtime error: ([^:']*))"),
        number(R"(-?\b\d[\w.+]* ?)"), padding(R"(\s+$)"), of_machine("out.of.memory"),
        of_go("^(invalid memory address|index out of range|slice bounds|integer divide)");
    std::string kind = "data race", site;
    if (!RE2::PartialMatch(line, go) && !RE2::PartialMatch(line, llvm, &kind) &&
        !RE2::PartialMatch(line, undefined, &site, &kind))
      return;
    if (RE2::PartialMatch(kind, of_machine) || site.find(".go:") != site.npos || RE2::PartialMatch(kind, of_go))
      return;  // the last two are recovered panics
    finish();
    for (const RE2* variable : {&number, &padding}) RE2::GlobalReplace(&kind, *variable, "");
    open_ = {node_, fmt::format("{}:{}", file_, number_), printable(kind, 100)};
    if (!site.empty()) open_->sites = {printable(site, 100)};
    began_ = number_;
    wants_site_ = site.empty();
    has_ended_ = !site.empty();
  }

  void extend(const std::string& line) {
    constexpr std::size_t max_quoted = 30, max_length = 500;
    static const RE2 go_frame(R"(  (?:\S*/)?(\S+)\(\)\s*$)"),
        frame(
            R"(#\d+ (?:0x\w+ +)?(?:in )?(?:<null> <null> )?(?:\((?:\S*/)?(\S+\+0x\w+)\)|(.+?) (?:\S+:\d+|\([^ ]*\+0x|<null>|/)))"),
        runtime(
            R"(^(\w+ )?(runtime\.|sync\.|atomic\.|reflect\.|maps\.|__|std::|core::|operator (new|delete))|lib[atm]san|sanitizer_common|compiler-rt)"),
        second_access(R"(Previous (atomic )?(read|write) )"), other_stack(R"((created|allocated|freed) (at|by))"),
        end("SUMMARY: |={18}");
    if (number_ - began_ > max_length) return finish();
    if (has_ended_ && number_ > began_) return;
    if (open_->lines.size() < max_quoted) open_->lines.push_back(printable(line));
    has_ended_ |= RE2::PartialMatch(line, end);
    wants_site_ = (wants_site_ || RE2::PartialMatch(line, second_access)) && !RE2::PartialMatch(line, other_stack);
    std::string address, function;
    if (!wants_site_ ||
        (!RE2::PartialMatch(line, frame, &address, &function) && !RE2::PartialMatch(line, go_frame, &function)))
      return;
    if (RE2::PartialMatch(function + " " + line, runtime)) return;
    open_->sites.push_back(printable(address + function, 100));
    wants_site_ = false;
  }

  const std::string node_, file_;
  std::vector<SanitizerReport>& reports_;
  std::optional<SanitizerReport> open_;
  std::size_t number_ = 0, began_ = 0;  // lines
  bool wants_site_ = false, has_ended_ = false;
};

}  // namespace

std::string SanitizerReport::name() const {
  return sites.empty() ? kind : fmt::format("{} in {}", kind, fmt::join(sites, " and "));
}

std::vector<SanitizerReport> read_sanitizer_reports(const std::filesystem::path& run) {
  std::error_code no_nodes;
  const std::set<std::filesystem::path> nodes(std::filesystem::directory_iterator(run / "nodes", no_nodes),
                                              std::filesystem::directory_iterator{});
  std::vector<SanitizerReport> reports;
  for (const std::filesystem::path& node : nodes) {
    if (node.filename() == commands_directory) continue;
    for (const char* log : {standard_error, standard_output}) {
      SanitizerLogReader reader(node.filename(), (node / log).lexically_relative(run), reports);
      for_each_log_line(node / log, [&](std::string_view line) { reader.read(line); });
      reader.finish();
    }
  }
  return reports;
}

std::vector<std::string> sanitizer_headers() {
  return {"DATA RACE", "Sanitizer: ", " runtime error: "};
}

void send_sanitizer_reports_to_log(std::map<std::string, std::string>& environment) {
  for (const char* name : {"GORACE", "TSAN_OPTIONS", "ASAN_OPTIONS", "MSAN_OPTIONS", "UBSAN_OPTIONS"}) {
    const char* inherited = std::getenv(name);
    const std::string options = environment.contains(name) ? environment[name] : inherited != nullptr ? inherited : "";
    if (options.find("log_path") != std::string::npos) environment[name] = options + " log_path=stderr";
  }
}

}  // namespace ordeal::harness
