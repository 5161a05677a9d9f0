#include "harness/children/crew.h"

#include <poll.h>

#include <optional>

#include "harness/children/child.h"

namespace ordeal::harness {

using Clock = std::chrono::steady_clock;

struct ChildCrew::Worker {
  std::size_t id;
  Child child;
  Clock::time_point give_up_at;
  bool hung = false;
};

ChildCrew::ChildCrew() = default;
ChildCrew::~ChildCrew() = default;

void ChildCrew::start(const Task& task) {
  workers_.push_back(std::unique_ptr<Worker>(
      new Worker{.id = task.id, .child = Child(task.words, task.output), .give_up_at = Clock::now() + task.patience}));
}

std::size_t ChildCrew::size() const {
  return workers_.size();
}

std::vector<ChildCrew::Ended> ChildCrew::wait() {
  constexpr int longest_ms = 250;
  std::vector<pollfd> pollable;
  for (const auto& worker : workers_) {
    pollable.push_back({.fd = worker->child.pollable(), .events = POLLIN, .revents = 0});
  }
  ::poll(pollable.data(), pollable.size(), longest_ms);
  std::vector<Ended> ended;
  std::erase_if(workers_, [&](const std::unique_ptr<Worker>& worker) {
    const std::optional<int> status = worker->child.wait_status();
    if (status) {
      ended.push_back({.id = worker->id, .wait_status = *status, .hung = worker->hung});
    } else if (Clock::now() > worker->give_up_at) {
      worker->hung = true;
      worker->child.kill();
    }
    return status.has_value();
  });
  return ended;
}

void ChildCrew::ask_to_end() {
  for (const auto& worker : workers_) worker->child.ask_to_end();
}

void ChildCrew::kill() {
  for (const auto& worker : workers_) worker->child.kill();
}

}  // namespace ordeal::harness
