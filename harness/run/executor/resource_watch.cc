#include "harness/run/executor/resource_watch.h"

#include <algorithm>

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;

// The history does not show the padding of values, so every request counts as the largest one after the first sample.
std::int64_t max_request_bytes(const script::Script& script) {
  constexpr std::uint64_t overhead = 512;  // the key, the headers of a log entry, index entries
  std::uint64_t bytes = script.settings.value_bytes;
  bool is_sampling = false;
  for (const script::Step& step : script.steps) {
    is_sampling = is_sampling || std::holds_alternative<script::Resources>(step.action);
    if (!is_sampling) continue;
    if (const script::Call* call = script::call_in(step)) bytes = std::max(bytes, call->bytes);
    if (const auto* bulk = std::get_if<script::Bulk>(&step.action)) bytes = std::max(bytes, bulk->bytes);
  }
  return static_cast<std::int64_t>(bytes + overhead);
}

}  // namespace

ResourceWatch::ResourceWatch(const script::Script& script, const GrowthAllowance& allowance,
                             const Environment& environment)
    : environment_(environment),
      released_within_(allowance.released_within),
      bytes_per_request_(max_request_bytes(script)),
      check_(allowance) {
  // Reads count too, because some systems put them into the log.
  environment_.recorder.listen(this, [this](const checker::Event& event) {
    if (event.type == checker::EventType::invoke) ++requests_;
  });
}

ResourceWatch::~ResourceWatch() {
  environment_.recorder.unlisten(this);
}

StepOutcome ResourceWatch::execute(const script::Resources& step, const std::function<bool()>& must_end) {
  using Kind = script::Resources::Kind;
  if (step.kind == Kind::sample) {
    record(measure(/*after_idle=*/false));
    return passed("");
  }
  if (check_.samples() < GrowthCheck::samples_for_trend) return passed("too few samples");
  if (step.kind == Kind::check) await_release(must_end);
  if (const std::string suspect = check_.suspect(); !suspect.empty()) return passed(suspect + " grows");
  return {step.kind == Kind::end_if_stable ? StepEnd::finished : StepEnd::passed, "nothing grows"};
}

checker::History ResourceWatch::measure(bool after_idle) {
  checker::History samples;
  for (const nemesis::Node& node : environment_.cluster.nodes()) {
    samples.push_back(
        resources_event(node, {environment_.resources(node), requests_ * bytes_per_request_, after_idle}));
    check_.observe(samples.back());
  }
  return samples;
}

void ResourceWatch::record(const checker::History& samples) const {
  for (const checker::Event& sample : samples) environment_.recorder.record(sample);
}

// Records only the last samples, so that an interrupted wait confirms nothing.
void ResourceWatch::await_release(const std::function<bool()>& must_end) {
  Scheduler& time = environment_.scheduler;
  const Scheduler::Time deadline = time.now() + released_within_;
  checker::History samples;
  while (!check_.suspect().empty() && (samples.empty() || time.now() < deadline)) {
    for (const Scheduler::Time next = std::min(deadline, time.now() + 1s); time.now() < next; time.sleep(50ms)) {
      if (must_end()) return;
    }
    samples = measure(/*after_idle=*/true);
  }
  record(samples);
}

}  // namespace ordeal::harness
