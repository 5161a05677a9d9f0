#include "harness/record/directory/simulation_file.h"

#include <fmt/format.h>

#include <fstream>

#include "harness/record/history/open_bytes.h"
#include "harness/record/logs/log_marks.h"
#include "harness/record/redaction/printable.h"
#include "harness/record/results/stored_json.h"
#include "harness/spec/schema/config_error.h"
#include "harness/text/sha256.h"
#include "simulator/supervisor/simulate.h"

namespace ordeal::harness {

BOOST_DESCRIBE_STRUCT(SimulationRecord, (), (input, ordeal_version, is_complete, events, trace_digest, files))

namespace {

namespace fs = std::filesystem;

constexpr std::string_view hashed_history = "history.jsonl";

// Reads a file that may be compressed.
class UnpackedFile : private std::streambuf, public std::istream {
 public:
  explicit UnpackedFile(const fs::path& file) : std::istream(this), source_(open_bytes(file)) {}

 private:
  int underflow() override {
    setg(buffer_.data(), buffer_.data(), buffer_.data() + source_->read(buffer_));
    return gptr() == egptr() ? EOF : static_cast<unsigned char>(*gptr());
  }

  std::unique_ptr<checker::ByteSource> source_;
  std::array<char, 1 << 16> buffer_;
};

// The command of a start names the program by a path that differs between machines. So the size of the logs differs
// too, which the history records when it copies them at a violation.
std::string_view portable_part(std::string_view line) {
  if (line.find(R"("f":"frozen")") != std::string_view::npos) return line.substr(0, line.find(R"("bytes":)"));
  const bool is_start = line.starts_with(harness_mark) && line.substr(harness_mark.size()).starts_with(starting_mark);
  return is_start ? line.substr(0, line.find('/')) : line;
}

// Hashes in pieces, so that a long log takes little memory.
std::string hash_lines(std::ifstream log) {
  std::string text;
  for (std::string line; std::getline(log, line);) {
    text.append(portable_part(line)) += '\n';
    if (text.size() > 1 << 20) text = sha256_of_text(text);
  }
  return sha256_of_text(text);
}

std::string first_differing_event(const fs::path& one, const fs::path& other) {
  if (!exists(one) || !exists(other)) return "the system calls or messages differ, and trace.zst was not kept";
  UnpackedFile first(one), second(other);
  const auto next = [](std::istream& trace) {
    simulator::TraceEvent event;
    return trace.read(reinterpret_cast<char*>(&event), sizeof event) ? std::optional(event) : std::nullopt;
  };
  const auto text = [](const auto& event) { return event ? to_string(*event) : "the trace ends"; };
  for (std::uint64_t number = 1;; ++number) {
    const auto was = next(first), is = next(second);
    if (was != is) return fmt::format("event {}: in the first run, {}; in the second, {}", number, text(was), text(is));
    if (!was) return fmt::format("the system calls or messages differ after the {} events in trace.zst", number - 1);
  }
}

std::string first_differing_line(const std::string& name, const RunDirectory& one, const RunDirectory& other) {
  const auto path = [&](const RunDirectory& run) { return name == hashed_history ? run.history() : run.path() / name; };
  if (!exists(path(one)) || !exists(path(other))) return name + " differs";
  UnpackedFile first(path(one)), second(path(other));
  for (std::uint64_t number = 1; first || second; ++number) {
    std::string was, is;
    std::getline(first, was);
    std::getline(second, is);
    if (portable_part(was) == portable_part(is) || (number == 1 && name == hashed_history)) continue;
    const auto same = static_cast<std::size_t>(std::ranges::mismatch(was, is).in1 - was.begin());
    const std::size_t from = same - std::min<std::size_t>(same, 60);
    return fmt::format("{}:{}: the first run has \"{}\"; the second has \"{}\"", name, number,
                       printable(was.substr(from), 160), printable(is.substr(from), 160));
  }
  return name + " differs";
}

}  // namespace

std::string SimulationRecord::digest() const {
  std::string all = trace_digest;
  for (const auto& [name, hash] : files) all += name + hash;
  return sha256_of_text(all).substr(0, 16);
}

bool is_simulated(const RunDirectory& folder) {
  return exists(folder.path() / simulation_file);
}

std::string to_json(const SimulationRecord& record) {
  return to_json_line(record, {.keeps_bytes = true});
}

SimulationRecord read_simulation(const fs::path& file) {
  return from_json<SimulationRecord>(read_file(file), {file, "repeat the run with the command in its report"});
}

std::map<std::string, std::string> hash_run_files(const RunDirectory& folder) {
  std::string first_line;  // it holds the real date and the command line
  std::ifstream history(folder.history());
  std::getline(history, first_line);
  std::map<std::string, std::string> hashes{{std::string(hashed_history), hash_lines(std::move(history))}};
  const auto add = [&](const fs::path& name) {
    if (exists(folder.path() / name)) hashes[name] = hash_lines(std::ifstream(folder.path() / name));
  };
  add("adapter.log");
  for (const fs::path& node : fs::directory_iterator(folder.path() / "nodes")) {
    for (const char* log : {standard_output, standard_error}) add("nodes" / node.filename() / log);
  }
  return hashes;
}

std::string first_divergence(const RunDirectory& first, const RunDirectory& second) {
  SimulationRecord was = read_simulation(first.path() / simulation_file);
  const SimulationRecord is = read_simulation(second.path() / simulation_file);
  if (was.digest() == is.digest()) return "";
  if (was.trace_digest != is.trace_digest)
    return first_differing_event(first.path() / trace_file, second.path() / trace_file);
  for (const auto& [name, hash] : is.files) {
    if (was.files[name] != hash) return first_differing_line(name, first, second);
  }
  return "a log of the first run is missing in the second";
}

}  // namespace ordeal::harness
