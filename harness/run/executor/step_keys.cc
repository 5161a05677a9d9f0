#include "harness/run/executor/step_keys.h"

#include <algorithm>

namespace ordeal::harness {

void StepKeys::observe(const checker::Event& event) {
  using enum checker::EventType;
  const std::lock_guard lock(mutex_);
  StepKey& key = keys_[event.key.value()];
  key.name = *event.key;
  if (event.f == "read" || event.type == info) return;
  if (event.type == invoke) {
    ++key.unsettled;
    key.last_write = ++writes_;
    if (key.first_write == 0) key.first_write = writes_;
    return;
  }
  --key.unsettled;
  if (event.type == fail) return;
  key.was_changed = true;
  key.is_deleted = event.value.is_nil();
}

std::vector<StepKey> StepKeys::all() const {
  std::vector<StepKey> keys;
  {
    const std::lock_guard lock(mutex_);
    for (const auto& [name, key] : keys_) keys.push_back(key);
  }
  std::ranges::stable_sort(keys, {}, &StepKey::last_write);
  return keys;
}

StepKey StepKeys::at(const std::string& name) const {
  const std::lock_guard lock(mutex_);
  return keys_.at(name);
}

std::uint64_t StepKeys::writes() const {
  const std::lock_guard lock(mutex_);
  return writes_;
}

std::vector<std::string> sample_keys(const std::vector<StepKey>& keys, std::size_t count) {
  std::vector<std::string> live, deleted, sample;
  for (const StepKey& key : keys) {
    if (key.was_changed) (key.is_deleted ? deleted : live).push_back(key.name);
  }
  const auto take = [&](const std::vector<std::string>& names, std::size_t most) {
    const std::size_t taken = std::min(most, names.size()), last = names.size() - 1;
    for (std::size_t i = 0; i < taken; ++i) sample.push_back(names[last - (i == 0 ? 0 : i * last / (taken - 1))]);
  };
  take(live, count - std::min(count / 3, deleted.size()));
  take(deleted, count - sample.size());
  return sample;
}

}  // namespace ordeal::harness
