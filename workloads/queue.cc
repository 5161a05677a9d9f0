// The queue workload
//
// It looks for changes that take effect twice or are forgotten. A register may hold the same value again without
// anybody noticing. In a queue each value goes in once and must come out once, in its turn. So a compare-and-set that
// is applied twice, an old state that returns after a failover, or a stale answer returns a value that was taken
// already, or skips one that was there.
//
// A queue is stored as a number that consists of its values: [12, 10, 31] is 121031. Every client and adapter can write
// whole numbers. A value has two digits, and a queue holds at most seven, so that any JSON reader handles the number
// exactly. Further values are refused; to avoid that, dequeues are drawn a little more often. An empty queue is absent
// or 0. After ninety values a queue is replaced by a new one. The newest of the finished queues are still drained now
// and then, and all of them at the end, since a lost value shows when the queue is empty.

#include "workloads/queue.h"

#include <algorithm>
#include <cassert>
#include <optional>
#include <utility>

#include "workloads/compare_and_set.h"
#include "workloads/draw.h"
#include "workloads/newest.h"

namespace ordeal::workloads {
namespace {

using checker::List;
using checker::Nil;
using checker::Value;

constexpr std::uint64_t still_drained = 50;  // how many of the newest queues
constexpr std::int64_t first_value = 10, base = 100;
constexpr std::int64_t full = 1'000'000'000'000;  // a queue with seven values is larger

// nullopt: the value is no queue.
std::optional<std::int64_t> contents_of(const Value& kept) {
  if (kept.is_nil()) return 0;
  const std::int64_t* number = kept.get_if<std::int64_t>();
  return number == nullptr || *number < 0 ? std::nullopt : std::optional(*number);
}

Change changed(const Operation& operation, const Value& seen) {
  const std::optional<std::int64_t> contents = contents_of(seen);
  if (!contents) return {.kept = seen, .answer = {}, .refusal = "no-queue"};
  if (operation.f == "enqueue") {
    if (*contents > full) return {.kept = seen, .answer = {}, .refusal = "full"};
    return {.kept = *contents * base + *operation.value.get_if<std::int64_t>(), .answer = operation.value};
  }
  if (*contents == 0) return {.kept = seen, .answer = operation.f == "drain" ? Value(List()) : Value()};
  List values;
  std::int64_t behind_first = 1;
  for (; *contents / behind_first >= base; behind_first *= base) values.emplace_back(*contents / behind_first % base);
  values.emplace_back(*contents / behind_first);
  std::reverse(values.begin(), values.end());
  if (operation.f == "drain") return {.kept = 0, .answer = std::move(values)};
  return {.kept = *contents % behind_first, .answer = std::move(values.front())};
}

Step step_of_queue(const Operation& operation, const std::vector<Outcome>& answers) {
  return step_of_change(operation, answers, changed);
}

class QueueGenerator : public Generator {
 public:
  QueueGenerator(const QueueSpec& spec, std::uint64_t seed)
      : spec_(spec), engine_(seed), growing_(static_cast<std::size_t>(spec.keys)) {
    assert(spec.keys >= 1 && spec.enqueues_per_key >= 1 && spec.enqueues_per_key <= base - first_value);
    assert(spec.enqueue_share >= 1 && spec.dequeue_share >= 0 && spec.drain_share >= 0);
  }

  Operation next(checker::Process) override {
    const auto enqueues = static_cast<std::uint64_t>(spec_.enqueue_share);
    const auto dequeues = static_cast<std::uint64_t>(spec_.dequeue_share);
    const std::uint64_t drawn = below(engine_, enqueues + dequeues + static_cast<std::uint64_t>(spec_.drain_share));
    if (drawn >= enqueues + dequeues && queues_ > 0) {
      return drain(std::to_string(among_newest(engine_, queues_, still_drained)));
    }
    Growing& queue = growing_[drawn_key(engine_, growing_.size(), spec_.hot_percent)];
    if (!queue.begun) queue = {.begun = true, .name = queues_++};
    const std::string name = std::to_string(queue.name);
    if (drawn >= enqueues) return dequeue(name);
    const std::int64_t value = first_value + queue.enqueues++;
    if (queue.enqueues == spec_.enqueues_per_key) queue.begun = false;
    return enqueue(name, value);
  }

  std::vector<Operation> final_reads() const override { return newest(queues_, drain); }

  // Nobody enqueues into this queue, so the operation never changes anything.
  Operation probe() const override { return dequeue("probe"); }

 private:
  struct Growing {
    bool begun = false;
    std::uint64_t name = 0;
    int enqueues = 0;  // drawn for this queue so far
  };

  const QueueSpec spec_;
  std::mt19937_64 engine_;
  std::vector<Growing> growing_;
  std::uint64_t queues_ = 0;  // how many queues were begun so far
};

}  // namespace

Operation enqueue(const std::string& queue, std::int64_t value) {
  return {"enqueue", queue, value, step_of_queue};
}

Operation dequeue(const std::string& queue) {
  return {"dequeue", queue, Nil{}, step_of_queue};
}

Operation drain(const std::string& queue) {
  return {"drain", queue, Nil{}, step_of_queue};
}

std::unique_ptr<Generator> QueueSpec::generator(std::uint64_t seed) const {
  return std::make_unique<QueueGenerator>(*this, seed);
}

std::vector<Example> QueueSpec::examples() {
  return {{.operation = enqueue("6", 12)},
          {.operation = enqueue("6", 11)},
          {.operation = dequeue("6"), .seen = 12},
          {.operation = drain("6"), .seen = List{11}}};
}

}  // namespace ordeal::workloads
