#include "harness/record/logs/sdk_assertions.h"

#include <fmt/format.h>

#include <re2/re2.h>
#include <unistd.h>
#include <algorithm>
#include <atomic>
#include <boost/json/parse.hpp>
#include <cstring>
#include <set>
#include <utility>

#include <boost/algorithm/string/case_conv.hpp>
#include "harness/record/redaction/printable.h"
#include "harness/spec/target/target_variables.h"
#include "harness/text/json_field.h"
#include "os/descriptor.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

class SdkFileReader {
 public:
  SdkFileReader(const fs::path& file, SdkAssertions& found) : file_(file), found_(found) {}

  void read(std::uint64_t& bytes_left) {
    constexpr std::uint64_t piece_bytes = 1 << 20, max_line_bytes = 16 << 20;
    const os::Descriptor in = os::open_file(file_);
    std::string rest;
    for (std::uint64_t at = 0; at < in.size();) {
      const std::string piece = in.read_at(at, std::min(piece_bytes, bytes_left));
      if (piece.empty() || rest.size() > max_line_bytes) return found_.unread.push_back(name_);
      at += piece.size();
      bytes_left -= piece.size();
      rest += piece;
      std::size_t begin = 0;
      for (std::size_t end = 0; (end = rest.find('\n', begin)) != std::string::npos; begin = end + 1) {
        if (!take_line(std::string_view(rest).substr(begin, end - begin))) ++found_.malformed_lines;
      }
      rest.erase(0, begin);
    }
    const bool is_torn = !take_line(rest, /*may_be_torn=*/true);
    const bool lacks_buffer = in.size() == 0 || (is_torn && in.size() >= 4096);
    if (lacks_buffer && name_.ends_with(truncated_sdk_suffix) && found_.buffered.empty()) found_.buffered = name_;
    found_.is_used |= !found_.buffered.empty();
  }

 private:
  // False: the line is a malformed assertion.
  bool take_line(std::string_view line, bool may_be_torn = false) {
    ++line_;
    if (line.find("antithesis_assert") == std::string_view::npos) return true;
    found_.is_used = true;
    line.remove_prefix(line.rfind('\0') + 1);  // a child process that truncates the file leaves a hole
    if (line.starts_with("\xEF\xBB\xBF")) line.remove_prefix(3);
    boost::json::parse_options options;
    options.max_depth = 200;
    options.allow_invalid_utf8 = true;
    boost::system::error_code error;
    boost::json::value parsed = boost::json::parse(line, error, {}, options);
    static const RE2 not_finite(R"(([:,\[]\s*)(-?Infinity|NaN)\b)");  // as Python writes such numbers
    if (std::string quoted(error ? line : ""); RE2::GlobalReplace(&quoted, not_finite, R"(\1"\2")") > 0)
      parsed = boost::json::parse(quoted, error, {}, options);
    const boost::json::value* assertion = field_of(parsed, "antithesis_assert");
    static const RE2 is_false(R"((?i)condition['"]\s*:\s*(false|0))"),
        is_harmless(R"re("hit"\s*:\s*false|"sometimes")re");
    // Scripts write these lines by hand, and may spread an object over several of them.
    const bool is_by_hand = node_ == commands_directory || file_.filename().native().starts_with("sdk");
    const bool may_be_failure = assertion != nullptr
                                    ? !take_assertion(*assertion)
                                    : is_by_hand || (error && !may_be_torn && RE2::PartialMatch(line, is_false) &&
                                                     !RE2::PartialMatch(line, is_harmless));
    if (may_be_failure && found_.unreadable_failure.empty())
      found_.unreadable_failure = fmt::format("{}:{}", name_, line_);
    return !error;
  }

  // False: it may have failed, but its fields do not tell.
  bool take_assertion(const boost::json::value& assertion) {
    constexpr std::size_t max_goals = 2000;
    constexpr int max_failures = 20;
    const auto field = [&](std::string_view name) { return printable(as_text(field_of(assertion, name))); };
    const auto word = [&](std::string_view name) { return boost::to_lower_copy(field(name)); };
    const auto is = [&](std::string_view name, bool value) {
      return word(name) == (value ? "true" : "false") || word(name) == (value ? "1" : "0");
    };
    const std::string message = field("message"), type = word("assert_type");
    // The Go SDK reports how it was built as a failed assertion, although it works without cgo.
    if (message == "Go application under test compiled with CGO enabled") return true;
    const bool is_hit = is("hit", true), is_always = type.starts_with("always"),
               is_sometimes = type.starts_with("sometimes");
    const bool is_unreachable =
        type == "unreachable" ||
        (type == "reachability" && (is("must_hit", false) || word("display_type") == "unreachable"));
    if (is("must_hit", true) && !is_unreachable && (found_.goals.size() < max_goals || found_.goals.contains(message)))
      found_.goals[message] += is_hit && (!is_sometimes || is("condition", true)) ? 1U : 0U;
    found_.checks += is_hit && is_always && node_ == commands_directory ? 1U : 0U;
    if (!is_hit || !(is_unreachable || (is_always && is("condition", false))))
      return is("hit", false) || is_sometimes || type == "reachable" || (!is_unreachable && is("condition", true)) ||
             (type == "reachability" && is("must_hit", true));
    // The repetitions of one assertion must not crowd out another.
    const bool is_new = std::ranges::count(found_.failures, message, &FailedSdkAssertion::message) == 0;
    if (std::ranges::count(found_.failures, node_, &FailedSdkAssertion::node) >= max_failures * (is_new ? 10 : 1))
      return true;
    const std::string source = field("/location/file"), details = field("details");
    found_.failures.push_back({.node = node_,
                               .message = message,
                               .is_unreachable = is_unreachable,
                               .source = source.empty() ? "" : source + ":" + field("/location/begin_line"),
                               .details = details == "null" || details == "{}" ? "" : details,
                               .place = fmt::format("{}:{}", name_, line_)});
    return true;
  }

  const fs::path& file_;
  SdkAssertions& found_;
  const std::string node_ = file_.parent_path().filename();
  const std::string name_ = fs::path("nodes") / node_ / file_.filename();
  std::uint64_t line_ = 0;
};

}  // namespace

void add_sdk_environment(const fs::path& file, std::map<std::string, std::string>& environment) {
  if (environment.emplace("ANTITHESIS_SDK_LOCAL_OUTPUT", file).second)
    environment.emplace("ANTITHESIS_OUTPUT_DIR", file.parent_path());
}

fs::path sdk_output_file(const fs::path& node_folder, int start) {
  return node_folder / fmt::format("antithesis-{}.jsonl", start);
}

std::vector<fs::path> sdk_output_files(const fs::path& node_folder) {
  std::vector<fs::path> files;
  std::error_code missing;
  for (const fs::directory_entry& entry : fs::directory_iterator(node_folder, missing)) {
    const std::string name = entry.path().filename();
    if ((name.starts_with("sdk") || name.starts_with("antithesis-")) && name.ends_with(".jsonl") &&
        fs::is_regular_file(entry.symlink_status(missing)))
      files.push_back(entry.path());
  }
  std::ranges::sort(files, [](const fs::path& a, const fs::path& b) { return ::strverscmp(a.c_str(), b.c_str()) < 0; });
  return files;
}

fs::path new_sdk_command_file(const fs::path& node_folder) {
  static std::atomic<int> commands = 0;
  return node_folder / fmt::format("antithesis-0-{}-{}.jsonl", ::getpid(), ++commands);
}

void finish_sdk_command(const fs::path& file, std::string& output) {
  static const RE2 banner("(?m)^Assertion output will be sent to: .*\n");
  std::error_code ignored;
  if (fs::is_symlink(file, ignored)) fs::remove(file, ignored);
  for (const fs::path& of_process : sdk_output_files(file.parent_path())) {
    if (of_process != file && !of_process.stem().native().starts_with(file.stem().native() + "-")) continue;
    RE2::GlobalReplace(&output, banner, "");
    SdkAssertions found;
    std::uint64_t max_bytes = 16 << 20;
    SdkFileReader(of_process, found).read(max_bytes);
    if (found.failures.empty() && found.unread.empty() && found.unreadable_failure.empty())
      fs::remove(of_process, ignored);
  }
}

SdkAssertions read_sdk_assertions(const fs::path& run, std::uint64_t max_bytes) {
  std::error_code no_nodes;
  const std::set<fs::path> nodes(fs::directory_iterator(run / "nodes", no_nodes), fs::directory_iterator{});
  SdkAssertions found;
  for (const fs::path& node : nodes) {
    for (const fs::path& file : sdk_output_files(node)) SdkFileReader(file, found).read(max_bytes);
  }
  return found;
}

}  // namespace ordeal::harness
