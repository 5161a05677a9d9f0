#include "harness/run/evidence/behaviors.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <sstream>

#include "harness/record/directory/coverage_environment.h"
#include "harness/record/directory/run_directory.h"
#include "harness/record/events/fault_spans.h"
#include "harness/record/logs/log_marks.h"
#include "harness/record/logs/log_template.h"
#include "harness/record/redaction/secrets.h"
#include "os/descriptor.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

constexpr const char* behaviors_file = "behaviors.txt";

// "fsync 1", "fsync 2-4", "fsync 5-16", ...
std::string interruption_point(const FaultSpan& fault) {
  constexpr std::int64_t base = 4;
  if (fault.event.empty()) return "time";
  if (fault.event_count <= 1) return fault.event + " 1";
  std::int64_t last = base;
  while (last < fault.event_count && last <= INT64_MAX / base) last *= base;
  return fmt::format("{} {}-{}", fault.event, last / base + 1, last);
}

// The complete lines in the first and the last MiB, which bounds the cost of a verbose target.
std::string both_ends_of(const fs::path& log) {
  constexpr std::uint64_t end_bytes = 1 << 20;
  const os::Descriptor file = os::open_file(log);
  if (!file.is_open()) return "";
  const auto read_lines = [&](std::uint64_t offset, std::uint64_t length) {
    const std::string text = file.read_at(offset, length);
    return text.substr(0, text.rfind('\n') + 1);
  };
  const std::uint64_t size = fs::file_size(log);
  if (size <= 2 * end_bytes) return read_lines(0, size);
  const std::string tail = read_lines(size - end_bytes, end_bytes);
  return read_lines(0, end_bytes) + tail.substr(tail.find('\n') + 1);
}

void add_log_templates(const fs::path& log, Behaviors& behaviors) {
  std::istringstream lines(redacted(both_ends_of(log)));
  for (std::string line; std::getline(lines, line);) {
    if (line.find(harness_mark) != std::string::npos) continue;
    if (std::string text = log_template(line); !text.empty()) behaviors.insert({.text = std::move(text)});
  }
}

}  // namespace

void save_behaviors(const fs::path& run, const std::vector<FaultSpan>& faults) {
  Behaviors behaviors;
  std::error_code no_nodes;
  for (const fs::directory_entry& node : fs::directory_iterator(run / "nodes", no_nodes)) {
    for (const char* log : {standard_output, standard_error}) add_log_templates(node.path() / log, behaviors);
  }
  for (const FaultSpan& fault : faults) {
    if (!fault.effect) continue;
    const std::string activity = fault.during.empty() ? "any" : fault.during;
    behaviors.insert(
        {BehaviorKind::interruption, fmt::format("{} / {} / {}", activity, interruption_point(fault), fault.kind)});
  }
  std::string lines;
  for (const auto& [kind, text] : behaviors) lines += fmt::format("{} {}\n", static_cast<int>(kind), text);
  fs::create_directories(run / coverage_directory);
  write_file(run / coverage_directory / behaviors_file, lines);
}

Behaviors load_behaviors(const fs::path& run) {
  Behaviors behaviors;
  std::ifstream file(run / coverage_directory / behaviors_file);
  int kind = 0;
  for (std::string text; std::getline((file >> kind).ignore(), text);)
    behaviors.insert({static_cast<BehaviorKind>(kind), text});
  return behaviors;
}

}  // namespace ordeal::harness
