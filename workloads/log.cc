// Most polls continue where the last poll of their log ended, and some start again at offset 0. No poll starts beyond
// the polled part of a log, so the check can tell a lost record from one that nobody asked for.

#include "workloads/log.h"

#include <algorithm>
#include <random>

#include "workloads/draw.h"
#include "workloads/newest.h"

namespace ordeal::workloads {
namespace {

Operation poll_from(const std::string& key, std::int64_t offset) {
  return {"poll", key, checker::Map{{"from", offset}}, nullptr, "poll"};
}

Operation poll_whole_log(const std::string& key) {
  return poll_from(key, 0);
}

Operation send_record(const std::string& key, std::int64_t value) {
  return {"send", key, value, nullptr, "send"};
}

class LogGenerator final : public Generator {
 public:
  LogGenerator(const LogSpec& spec, std::uint64_t seed) : spec_(spec), engine_(seed) {
    while (std::ssize(active_) < spec.keys) active_.push_back({std::to_string(logs_++)});
  }

  Operation next(checker::Process) override {
    ActiveLog& log = active_[below(engine_, active_.size())];
    if (log.sends == spec_.sends_per_key) log = {std::to_string(logs_++)};
    const auto sends = static_cast<std::uint64_t>(spec_.send_share);
    if (below(engine_, sends + static_cast<std::uint64_t>(spec_.poll_share)) >= sends)
      return poll_from(log.key, below(engine_, 8) == 0 ? 0 : log.last_polled);
    ++log.sends;
    return send_record(log.key, ++last_value_);
  }

  void returned(const checker::Event& completion) override {
    const auto* records = completion.value.get_if<checker::List>();
    if (completion.f != "poll" || records == nullptr || records->empty()) return;
    const auto log = std::ranges::find(active_, completion.key.value(), &ActiveLog::key);
    if (log != active_.end())
      log->last_polled = *records->back().get_if<checker::List>()->front().get_if<std::int64_t>();
  }

  std::vector<Operation> final_reads() const override { return newest(logs_, poll_whole_log); }
  Operation probe() const override { return poll_whole_log("probe"); }

 private:
  struct ActiveLog {
    std::string key;
    int sends = 0;
    std::int64_t last_polled = 0;  // is polled again, which shows if it was overwritten
  };

  const LogSpec spec_;
  std::mt19937_64 engine_;
  std::vector<ActiveLog> active_;
  std::uint64_t logs_ = 0;
  std::int64_t last_value_ = 0;
};

}  // namespace

std::unique_ptr<Generator> LogSpec::generator(std::uint64_t seed) const {
  return std::make_unique<LogGenerator>(*this, seed);
}

std::vector<Example> LogSpec::examples() {
  return {{.operation = poll_whole_log("log"), .seen = checker::List()},
          {.operation = send_record("log", 1)},
          {.operation = poll_whole_log("log")}};
}

}  // namespace ordeal::workloads
