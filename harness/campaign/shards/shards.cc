#include "harness/campaign/shards/shards.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>

#include "harness/spec/schema/config_error.h"

namespace ordeal::harness {
namespace {

// The states of a job that has ended, apart from CANCELLED. Every other state means that it runs or will run.
constexpr std::array<std::string_view, 9> ended_states{"BOOT_FAIL",     "COMPLETED", "DEADLINE", "FAILED", "NODE_FAIL",
                                                       "OUT_OF_MEMORY", "PREEMPTED", "REVOKED",  "TIMEOUT"};

ElementState state_of(std::string_view word) {
  if (word == "CANCELLED") return ElementState::cancelled;
  if (std::ranges::find(ended_states, word) != ended_states.end()) return ElementState::over;
  return word == "PENDING" ? ElementState::waits : ElementState::runs;
}

std::string_view cut_until(char end, std::string_view& rest) {
  const std::size_t at = rest.find(end);
  const std::string_view part = rest.substr(0, at);
  rest.remove_prefix(at == std::string_view::npos ? rest.size() : at + 1);
  return part;
}

// sbatch accepts "--name=value", "--name value", "-n value" and "-nvalue".
bool has_option(const std::vector<std::string>& words, std::initializer_list<std::string_view> names) {
  return std::ranges::any_of(words, [&](std::string_view word) {
    const std::string_view name = word.starts_with("--") ? word.substr(0, word.find('=')) : word.substr(0, 2);
    return std::ranges::find(names, name) != names.end();
  });
}

}  // namespace

std::map<std::pair<std::string, int>, Element> parse_queue(std::string_view text) {
  std::map<std::pair<std::string, int>, Element> all;
  while (!text.empty()) {
    std::string_view line = cut_until('\n', text);
    const std::string_view job = cut_until('|', line), number_text = cut_until('|', line);
    int number = 0;
    const auto parsed = std::from_chars(number_text.data(), number_text.data() + number_text.size(), number);
    if (parsed.ec != std::errc() || parsed.ptr != number_text.data() + number_text.size()) continue;
    const ElementState state = state_of(cut_until('|', line));
    all[{std::string(job), number}] = {.state = state, .reason = state == ElementState::waits ? std::string(line) : ""};
  }
  return all;
}

Fate fate_of(const Element& element, bool done, int fruitless) {
  if (done) return Fate::done;
  return element.state == ElementState::cancelled || fruitless >= most_fruitless ? Fate::given_up : Fate::again;
}

std::string ranges_text(const std::vector<int>& numbers) {
  std::string text;
  for (std::size_t at = 0; at < numbers.size();) {
    std::size_t last = at;
    while (last + 1 < numbers.size() && numbers[last + 1] == numbers[last] + 1) ++last;
    text += fmt::format("{}{}", text.empty() ? "" : ",", numbers[at]);
    if (last > at) text += fmt::format("-{}", numbers[last]);
    at = last + 1;
  }
  return text;
}

std::vector<std::string> array_words(const ArrayJob& job) {
  std::string log_folder;
  for (const char c : job.folder) log_folder += c == '%' ? "%%" : std::string(1, c);
  std::vector<std::string> words{"--job-name=" + job.name,
                                 "--array=" + ranges_text(job.numbers),
                                 "--nodes=1",
                                 fmt::format("--time={}", std::chrono::ceil<std::chrono::minutes>(job.time).count()),
                                 "--signal=B:TERM@60",  // a minute before the time limit
                                 "--no-requeue",        // ordeal itself submits again, with a limit
                                 "--output=/dev/null",
                                 "--error=" + log_folder + "/%a.log",
                                 "--open-mode=append"};
  // With --nodes=1 alone, a job gets a single CPU and the default memory.
  if (!has_option(job.sbatch, {"-c", "--cpus-per-task", "-n", "--ntasks", "--ntasks-per-node", "--mincpus", "-s",
                               "--oversubscribe"})) {
    words.emplace_back("--exclusive");
    if (!job.memory_is_set && !has_option(job.sbatch, {"--mem", "--mem-per-cpu", "--mem-per-gpu"}))
      words.emplace_back("--mem=0");
  }
  words.insert(words.end(), job.sbatch.begin(), job.sbatch.end());
  words.insert(words.end(), {job.script, std::to_string(job.of), job.folder});
  words.insert(words.end(), job.command.begin(), job.command.end());
  return words;
}

std::string clusters_in(const std::vector<std::string>& sbatch) {
  std::string clusters;
  for (auto word = sbatch.begin(); word != sbatch.end(); ++word) {
    if (!has_option({*word}, {"-M", "--cluster", "--clusters"})) continue;
    const std::size_t equals = word->find('=');
    clusters = !word->starts_with("--") ? word->substr(2) : equals != std::string::npos ? word->substr(equals + 1) : "";
    if (clusters.empty() && word + 1 != sbatch.end()) clusters = *(word + 1);
  }
  return clusters;
}

std::vector<std::string> split_words(std::string_view text) {
  std::vector<std::string> words;
  std::optional<char> quote;
  bool within = false;
  for (const char c : text) {
    const bool is_quote = c == '\'' || c == '"';
    if (!quote && (c == ' ' || c == '\t' || c == '\n')) {
      within = false;
      continue;
    }
    if (!within) words.emplace_back();
    within = true;
    if (quote == c) {
      quote.reset();
    } else if (!quote && is_quote) {
      quote = c;
    } else {
      words.back() += c;
    }
  }
  if (quote) throw ConfigError(fmt::format("--sbatch {}: unterminated quote; add the closing {}", text, *quote));
  return words;
}

}  // namespace ordeal::harness
