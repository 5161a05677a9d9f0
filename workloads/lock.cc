// The lock workload
//
// It tests the first thing that people build on a consistent store: a lock. The lock is a single key that is changed
// only by compare-and-set. It says who holds the lock, and contains a fencing token that grows with each acquire. If a
// change is lost or applied twice, or a deposed leader still believes that it leads, two clients soon get the lock, or
// a token is given twice.
//
// A client without a lock tries to get one; a client with a lock reads or releases it. An acquire reads the key, and
// enters the client as owner if the lock is free and the key has not changed meanwhile. A release needs no read, since
// the client knows what it wrote.
//
// The value is a whole number, which every client and adapter can write: 17000004 means token 17, held by process 3;
// 17000000 means token 17, released. Above a million, process numbers begin again at 0. That is harmless, since no two
// of them share a token.
//
// Some locks are never released: an unanswered acquire may have got the lock, or its holder may be cut off. So a lock
// that was found taken many times in a row is replaced by a new one.

#include "workloads/lock.h"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <unordered_map>
#include <utility>

#include "workloads/argument.h"
#include "workloads/draw.h"
#include "workloads/newest.h"

namespace ordeal::workloads {
namespace {

using checker::EventType;
using checker::List;
using checker::Map;
using checker::Nil;
using checker::Process;
using checker::Value;

constexpr std::int64_t owners = 1'000'000;  // including 0, which means nobody
constexpr int most_taken_in_a_row = 50;

std::int64_t held_by(Process owner, std::int64_t token) {
  return token * owners + 1 + owner % (owners - 1);
}

Step step_of_acquire(const Operation& acquire, const std::vector<Outcome>& answers) {
  if (answers.empty()) return Operation{"read", acquire.key, Nil{}};
  const Outcome& last = answers.back();
  const bool has_read = answers.size() == 1;
  if (has_read && last.type != EventType::ok) return Outcome{EventType::fail, acquire.value, last.error};
  const std::int64_t* kept = answers.front().value.get_if<std::int64_t>();
  if (kept == nullptr && !answers.front().value.is_nil()) return Outcome{EventType::fail, acquire.value, "no-lock"};
  const std::int64_t token = kept == nullptr ? 0 : *kept / owners;
  if (!has_read) {
    if (last.type == EventType::ok) return Outcome{EventType::ok, token + 1, ""};
    return Outcome{last.type, acquire.value, last.error == "mismatch" ? std::string(lock_is_taken) : last.error};
  }
  const Value* replaced = acquire.value.find("instead-of");
  const bool is_free = kept == nullptr || *kept % owners == 0 || (replaced != nullptr && *replaced == Value(token));
  if (!is_free) return Outcome{EventType::fail, acquire.value, std::string(lock_is_taken)};
  return Operation{"cas", acquire.key, List{last.value, held_by(number_in(acquire.value, "owner"), token + 1)}};
}

Step step_of_release(const Operation& release, const std::vector<Outcome>& answers) {
  if (!answers.empty()) return Outcome{answers.back().type, release.value, answers.back().error};
  const std::int64_t token = number_in(release.value, "token");
  return Operation{"cas", release.key, List{held_by(number_in(release.value, "owner"), token), token * owners}};
}

// If the key holds something that no client wrote, returns it unchanged.
Step step_of_lock_read(const Operation& read, const std::vector<Outcome>& answers) {
  if (answers.empty()) return Operation{"read", read.key, Nil{}};
  Outcome outcome = answers.back();
  const std::int64_t* kept = outcome.value.get_if<std::int64_t>();
  if (outcome.type == EventType::ok && kept != nullptr) outcome.value = *kept / owners;
  return outcome;
}

class LockGenerator : public Generator {
 public:
  LockGenerator(const LockSpec& spec, std::uint64_t seed)
      : spec_(spec), engine_(seed), active_(static_cast<std::size_t>(spec.keys)) {
    assert(spec.keys >= 1 && spec.acquires_per_lock >= 1 && spec.release_share >= 1 && spec.read_share >= 0);
    for (Active& lock : active_) lock.name = std::to_string(locks_++);
  }

  Operation next(Process process) override {
    if (const auto held = held_.find(process); held != held_.end()) {
      const bool reads = !is_drawn(engine_, spec_.release_share, spec_.read_share);
      return reads ? read_of_lock(held->second.lock) : release_lock(held->second.lock, process, held->second.token);
    }
    Active& lock = active_[drawn_key(engine_, active_.size(), spec_.hot_percent)];
    if (lock.acquires == spec_.acquires_per_lock || lock.taken_in_a_row >= most_taken_in_a_row) {
      lock = {.name = std::to_string(locks_++)};
    }
    ++lock.acquires;
    if (spec_.lease == 0) return acquire_lock(lock.name, process);
    Lease lease{.ms = spec_.lease};
    if (lock.given && now_ - lock.given_at > std::chrono::milliseconds(spec_.lease)) lease.instead_of = lock.given;
    return acquire_lock(lock.name, process, lease);
  }

  // If a release failed, its process still holds the lock, unless the key had another value.
  void returned(const checker::Event& completion) override {
    now_ = completion.time;
    if (completion.f == "acquire") {
      acquire_returned(completion);
    } else if (completion.f == "release" && (completion.type != EventType::fail || completion.error == "mismatch")) {
      held_.erase(completion.process);
    }
  }

  std::vector<Operation> final_reads() const override { return newest(locks_, read_of_lock); }

  Operation probe() const override { return read_of_lock(std::to_string(locks_ - 1)); }

 private:
  struct Active {
    std::string name;
    int acquires = 0;  // drawn for this lock so far
    int taken_in_a_row = 0;
    std::optional<std::int64_t> given = {};  // the highest token that any client has received
    std::chrono::nanoseconds given_at{0};
  };
  struct Held {
    std::string lock;
    std::int64_t token = 0;
  };

  void acquire_returned(const checker::Event& acquire) {
    const bool succeeded = acquire.type == EventType::ok;
    const std::int64_t token = succeeded ? *acquire.value.get_if<std::int64_t>() : 0;
    if (succeeded) held_[acquire.process] = {.lock = *acquire.key, .token = token};
    const auto lock = std::ranges::find(active_, *acquire.key, &Active::name);
    if (lock == active_.end()) return;
    if (succeeded) {
      lock->taken_in_a_row = 0;
      if (lock->given && *lock->given > token) return;
      lock->given = token;
      lock->given_at = acquire.time;
    } else if (acquire.error == lock_is_taken) {
      ++lock->taken_in_a_row;
    }
  }

  const LockSpec spec_;
  std::mt19937_64 engine_;
  std::vector<Active> active_;
  std::unordered_map<Process, Held> held_;  // each process holds at most one lock
  std::uint64_t locks_ = 0;                 // how many locks were begun so far
  std::chrono::nanoseconds now_{0};         // the time of the last return
};

}  // namespace

Operation acquire_lock(const std::string& lock, Process owner, const std::optional<Lease>& lease) {
  Map value{{"owner", owner}};
  if (lease) value.emplace_back("lease", lease->ms);
  if (lease && lease->instead_of) value.emplace_back("instead-of", *lease->instead_of);
  return {"acquire", lock, std::move(value), step_of_acquire};
}

Operation release_lock(const std::string& lock, Process owner, std::int64_t token) {
  return {"release", lock, Map{{"owner", owner}, {"token", token}}, step_of_release};
}

Operation read_of_lock(const std::string& lock) {
  return {"read", lock, Nil{}, step_of_lock_read};
}

std::unique_ptr<Generator> LockSpec::generator(std::uint64_t seed) const {
  return std::make_unique<LockGenerator>(*this, seed);
}

std::vector<Example> LockSpec::examples() {
  return {{.operation = acquire_lock("6", 1), .seen = 1},
          {.operation = acquire_lock("6", 2), .type = EventType::fail},
          {.operation = release_lock("6", 1, 1)},
          {.operation = acquire_lock("6", 2), .seen = 2},
          {.operation = read_of_lock("6"), .seen = 2}};
}

}  // namespace ordeal::workloads
