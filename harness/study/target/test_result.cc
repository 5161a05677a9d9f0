#include "harness/study/target/test_result.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/algorithm/string/replace.hpp>
#include <span>
#include <string_view>

#include "harness/record/redaction/printable.h"

namespace ordeal::harness {
namespace {

constexpr std::size_t max_shown_bytes = 1000;
constexpr std::size_t max_shown_requests = 5;

std::string on_one_line(std::string_view text) {
  std::string line = printable_answer(text, max_shown_bytes);
  boost::replace_all(line, "\\x0d", "\\r");
  boost::replace_all(line, "\\x0a", "\\n");
  return line;
}

std::string detail_line(std::string_view name, std::string_view text) {
  return fmt::format("{:22}{:<10}{}\n", "", name, on_one_line(text));
}

}  // namespace

std::string to_text(const TargetTestResult& result) {
  const bool failed = result.status == TestStatus::failed;
  const char* mark = failed ? "FAIL" : result.status == TestStatus::passed ? "ok" : "-";
  std::string text = fmt::format("  {:<5}  {:<12} {}\n", mark, result.label, on_one_line(result.text));
  if (!failed) return text;
  const std::span all(result.requests);
  const std::span shown = all.last(std::min(all.size(), max_shown_requests));
  if (shown.size() < all.size())
    text += detail_line("omitted:", fmt::format("{} of {} requests", all.size() - shown.size(), all.size()));
  for (const auto& [request, response] : shown)
    text += detail_line("request:", request) + detail_line("response:", response);
  return result.hint.empty() ? text : text + detail_line("hint:", result.hint);
}

}  // namespace ordeal::harness
