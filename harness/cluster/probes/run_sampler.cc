#include "harness/cluster/probes/run_sampler.h"

#include <poll.h>

#include <system_error>

#include "harness/record/logs/log_marks.h"
#include "os/log.h"

namespace ordeal::harness {

RunSampler::RunSampler(const std::vector<SandboxNode>& nodes, const std::filesystem::path& run_directory,
                       std::function<std::chrono::nanoseconds()> clock, std::chrono::milliseconds interval)
    : clock_(std::move(clock)) {
  constexpr std::size_t most_nodes = 12;  // the number of links grows with the square
  std::vector<std::string> columns;
  for (const SandboxNode& node : nodes) {
    for (const char* file : {standard_output, standard_error}) {
      logs_.push_back(run_directory / "nodes" / node.name / file);
      columns.push_back(log_column(node.name, file));
    }
  }
  try {
    for (const SandboxNode& to : nodes) {
      if (nodes.size() > most_nodes) break;
      std::vector<std::string> sources;
      for (const SandboxNode& from : nodes) {
        if (&from == &to) continue;
        sources.push_back(from.address);
        columns.insert(columns.end(), {sent_column(from.name, to.name), delivered_column(from.name, to.name)});
      }
      receivers_.push_back(nemesis::count_packets(to.network_namespace, sources));
    }
  } catch (const std::system_error& error) {
    os::log_to_file(os::LogLevel::info, fmt::format("the report will not show packets: {}", error.what()));
    receivers_.clear();
    columns.resize(logs_.size());
  }
  samples_ = RunSamples(std::move(columns));
  sample();
  thread_ = std::thread([this, interval] {
    for (bool is_last = false; !is_last; sample()) {
      const auto next = std::chrono::steady_clock::now() + interval;
      is_last = os::await_ready(finishing_.descriptor(), POLLIN, next);
    }
  });
}

void RunSampler::sample() {
  std::vector<std::uint64_t> values;
  for (const std::filesystem::path& log : logs_) {
    std::error_code missing;
    const std::uintmax_t size = std::filesystem::file_size(log, missing);
    values.push_back(missing ? 0 : size);
  }
  try {
    for (const nemesis::LinkCounters& receiver : receivers_) {
      for (const nemesis::LinkCount& link : receiver()) values.insert(values.end(), {link.sent, link.delivered});
    }
  } catch (const std::system_error&) {
    return;  // the next sample includes what this one missed
  }
  samples_.add(clock_(), std::move(values));
}

const RunSamples& RunSampler::finish() {
  finishing_.notify();
  if (thread_.joinable()) thread_.join();
  return samples_;
}

}  // namespace ordeal::harness
