#include "checker/lock/lock_check.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <stdexcept>
#include <unordered_map>
#include <utility>
#include <vector>

#include "checker/evidence.h"
#include "checker/history.h"
#include "checker/models/mutex.h"
#include "checker/phrases.h"

namespace ordeal::checker {
namespace {

using Key = std::optional<std::string>;

enum class Action : std::uint8_t { acquire, release, read };

std::optional<Action> action_of(const std::string& f) {
  if (f == "read") return Action::read;
  const std::optional<bool> acquires = acquires_lock(f);
  if (!acquires) return std::nullopt;
  return *acquires ? Action::acquire : Action::release;
}

std::string lock_name(const Key& key) {
  return key && !key->empty() ? "lock " + *key : "the lock";
}

// An acquire that returned ok.
struct Grant {
  Process process = 0;
  std::int64_t token = 0;
  OperationPlace acquire;
};

struct Lock {
  std::optional<Grant> last;                     // the one with the highest token
  bool is_held = false;                          // `last` certainly holds it ...
  std::optional<OperationPlace> failed_release;  // ... although this release of it failed
  bool is_leased = false;                        // some acquire asked for a lease
  // All grants by token, kept for a lock with leases, as they may return out of order.
  std::map<std::int64_t, Grant> leased;
  bool had_holder = false;  // a release showed that it was held when the history began
  bool is_broken = false;   // judged only up to its first violation, after which nobody knows who holds it
};

struct LockCall {
  Action action = Action::read;
  Key key;
  std::uint64_t call = 0;
  std::optional<Grant> last;  // Lock::last when it was called
  bool held = false;          // the process held the lock then, by `last`
};

struct LockViolation {
  Key key;
  std::string anomaly;
  std::string sentence;
  std::string reason;  // follows where the operations are named
  OperationPlace culprit;
  std::vector<OperationPlace> others;
};

}  // namespace

std::optional<std::int64_t> fencing_token(const Value& value) {
  const Value* said = &value;
  for (const char* field : {"token", "fence", "fencing_token", "fencing-token"}) {
    if (const Value* inner = value.find(field)) said = inner;
  }
  const auto* token = said->get_if<std::int64_t>();
  return token == nullptr ? std::nullopt : std::optional(*token);
}

struct LockCheck::State {
  std::map<Key, Lock> locks;
  std::unordered_map<Process, LockCall> open;
  std::vector<LockViolation> violations;  // at most one for each lock
  std::optional<std::string> first;
  std::uint64_t acquires = 0, overlaps = 0;
  bool began_free = false;  // the caller said so
  std::string began_with;   // empty: every lock was free
  std::size_t tokens = 0;   // how many are kept in memory

  void complain(Lock& lock, LockViolation violation) {
    lock.is_broken = true;
    if (!first) first = violation.sentence;
    violations.push_back(std::move(violation));
  }

  void called(const Event& event, Action action) {
    Lock& lock = locks[event.key];
    if (action == Action::acquire && event.value.find("lease") != nullptr) lock.is_leased = true;
    const bool holds = lock.is_held && lock.last->process == event.process;
    open[event.process] = {.action = action, .key = event.key, .call = event.index, .last = lock.last, .held = holds};
    if (action == Action::release && holds) lock.is_held = false;
  }

  void returned(const LockCall& call, const Event& completion) {
    Lock& lock = locks[call.key];
    const OperationPlace place{.call = call.call, .completion = completion.index};
    if (call.action == Action::release && completion.type == EventType::fail)
      return not_released(lock, call, place, completion);
    if (completion.type != EventType::ok) return;
    if (call.action == Action::acquire) {
      const std::optional<std::int64_t> token = fencing_token(completion.value);
      if (!token) refuse_acquire(completion);
      ++acquires;
      acquired(lock, call, {.process = completion.process, .token = *token, .acquire = place});
    } else if (call.action == Action::release) {
      released(lock, call, place, completion);
    } else {
      was_read(lock, call, place, completion);
    }
  }

  [[noreturn]] static void refuse_acquire(const Event& acquire) {
    throw MalformedHistory(acquire.index, fmt::format("{} returned {}; it must return an integer fencing token. For "
                                                      "locks without tokens, use --model mutex or --model owned-mutex",
                                                      acquire.f, in_words(acquire.value)));
  }

  [[noreturn]] static void refuse_read(const Event& read) {
    throw MalformedHistory(read.index,
                           fmt::format("a read of a lock returned {}; it must return the most recently granted token",
                                       in_words(read.value)));
  }

  void acquired(Lock& lock, const LockCall& call, const Grant& grant) {
    if (lock.is_broken) return;
    if (lock.is_leased) return acquired_for_a_lease(lock, call, grant);
    if (lock.is_held) {
      complain(lock, overlap(call.key, *lock.last, grant, lock.failed_release));
    } else if (lock.last && grant.token <= lock.last->token) {
      complain(lock, low_token(call.key, *lock.last, grant));
    }
    lock.last = grant;
    lock.is_held = true;
    lock.failed_release.reset();
  }

  void acquired_for_a_lease(Lock& lock, const LockCall& call, const Grant& grant) {
    const auto [same, is_new] = lock.leased.emplace(grant.token, grant);
    if (is_new) ++tokens;
    if (call.last && grant.token <= call.last->token) {
      complain(lock, low_token(call.key, *call.last, grant));
    } else if (!is_new) {
      complain(lock, low_token(call.key, same->second, grant));
    }
    if (lock.is_held) ++overlaps;
    if (lock.last && lock.last->token > grant.token) return;
    lock.last = grant;
    lock.is_held = true;
  }

  static LockViolation overlap(const Key& key, const Grant& holder, const Grant& other,
                               const std::optional<OperationPlace>& failed_release) {
    LockViolation violation{
        .key = key,
        .anomaly = "overlap",
        .sentence = fmt::format("mutual exclusion violated: {} was held {} at the same time: by process {} with token "
                                "{}, and by process {} with token {}",
                                lock_name(key), holder.process == other.process ? "twice" : "by two processes",
                                holder.process, holder.token, other.process, other.token),
        .reason = fmt::format("acquired the lock while process {} still held it: {}", holder.process,
                              failed_release ? "the holder's release failed" : "the holder had not invoked release"),
        .culprit = other.acquire,
        .others = {holder.acquire}};
    if (failed_release) violation.others.push_back(*failed_release);
    return violation;
  }

  static LockViolation low_token(const Key& key, const Grant& before, const Grant& grant) {
    const bool overtook = grant.acquire.call < before.acquire.completion;
    return {
        .key = key,
        .anomaly = "token",
        .sentence = fmt::format(
            "fencing token did not increase: {} granted token {} to process {} after granting token {} to process {}",
            lock_name(key), grant.token, grant.process, before.token, before.process),
        .reason = !overtook || grant.token == before.token
                      ? "returned a token that is not higher"
                      : "returned a lower token, so it must have held the lock first, but it cannot have released the "
                        "lock before its acquire completed",
        .culprit = grant.acquire,
        .others = {before.acquire}};
  }

  // A release failed, so the process held the lock all the time, and nobody else may have got it. After a lease it may
  // instead learn that it was replaced ("mismatch").
  void not_released(Lock& lock, const LockCall& call, OperationPlace place, const Event& release) {
    if (!call.held || lock.is_broken) return;
    if (lock.last->acquire == call.last->acquire) {
      lock.is_held = !lock.is_leased || release.error != "mismatch";
      lock.failed_release = place;
    } else if (!lock.is_leased) {
      complain(lock, overlap(call.key, *call.last, *lock.last, place));
    }
  }

  void released(Lock& lock, const LockCall& call, OperationPlace place, const Event& release) {
    if (call.held || lock.is_broken || lock.is_leased) return;
    if (!call.last && !lock.had_holder && !began_free) {
      lock.had_holder = true;
      if (began_with.empty()) began_with = fmt::format("held, inferred from the release at event {}", release.index);
      return;
    }
    LockViolation violation{
        .key = call.key,
        .anomaly = "no-holder",
        .sentence = fmt::format("invalid release: {} was released by process {}, which did not hold it",
                                lock_name(call.key), release.process),
        .reason = "succeeded anyway",
        .culprit = place,
        .others = {}};
    if (call.last) {
      violation.sentence +=
          fmt::format("; the last holder was process {}, with token {}", call.last->process, call.last->token);
      violation.others.push_back(call.last->acquire);
    }
    complain(lock, std::move(violation));
  }

  void was_read(Lock& lock, const LockCall& call, OperationPlace place, const Event& read) {
    if (lock.is_broken || !call.last) return;
    const std::optional<std::int64_t> token = fencing_token(read.value);
    if (token && *token >= call.last->token) return;
    if (read.value.get_if<Map>() != nullptr || read.value.get_if<List>() != nullptr) refuse_read(read);
    complain(lock,
             {.key = call.key,
              .anomaly = "lost",
              .sentence = fmt::format(
                  "stale read or lost acquire: process {} read {} from {} after process {} had been granted token {}",
                  read.process, token ? fmt::format("token {}", *token) : "no token", lock_name(call.key),
                  call.last->process, call.last->token),
              .reason = "began, and did not observe that token",
              .culprit = place,
              .others = {call.last->acquire}});
  }

  static std::string explanation(const LockViolation& violation, const History& history) {
    std::string why = sentence_case(violation.sentence);
    for (const OperationPlace& other : violation.others) {
      why += fmt::format("{} {}", &other == &violation.others.front() ? ". First came" : ", then",
                         named_with_events(history, other));
    }
    const std::string culprit = named_with_events(history, violation.culprit);
    if (violation.others.empty()) return fmt::format("{}: {} {}.", why, culprit, violation.reason);
    return fmt::format("{}. Then {} {}.", why, culprit, violation.reason);
  }

  Finding judged(const History& history) const {
    Finding finding{.check = "lock", .verdict = Verdict::valid};
    if (violations.empty() && acquires == 0) {
      finding.verdict = Verdict::not_exercised;
      finding.summary = "no acquire succeeded";
    } else if (violations.empty()) {
      finding.summary = fmt::format("fencing tokens increased over {} of {}", quantity(acquires, "acquire"),
                                    quantity(locks.size(), "lock"));
      finding.summary +=
          overlaps == 0
              ? ", and each lock had one holder at a time"
              : fmt::format("; {} took over an expired lease before its holder released the lock, which leases allow",
                            quantity(overlaps, "acquire"));
    } else {
      finding.verdict = Verdict::invalid;
      finding.summary = violations.front().sentence;
      if (violations.size() > 1)
        finding.summary += fmt::format(" (and {})", quantity(violations.size() - 1, "more lock"));
      for (std::size_t at = 1; at < std::min(violations.size(), most_details + 1); ++at) {
        finding.details.push_back(violations[at].sentence);
      }
      const LockViolation& worst = violations.front();
      finding.witness = witness_of(history, worst.key, worst.culprit, worst.others, explanation(worst, history));
      if (worst.anomaly == std::string_view("lost")) finding.witness->anomaly = WitnessAnomaly::stale_read;
    }
    return finding;
  }
};

LockCheck::LockCheck() : state_(std::make_unique<State>()) {}
LockCheck::~LockCheck() = default;

void LockCheck::begin_with(const Value& initial) {
  if (!initial.is_nil() && initial != Value("free")) {
    throw std::invalid_argument(fmt::format("the initial value of a lock is {}; it must be free", to_string(initial)));
  }
  state_->began_free = true;
}

void LockCheck::observe(const Event& event) {
  const std::optional<Action> action = action_of(event.f);
  if (event.process == nemesis_process || !action) return;
  if (event.type == EventType::invoke) return state_->called(event, *action);
  const auto found = state_->open.find(event.process);
  if (found == state_->open.end() || found->second.action != *action) return;
  const LockCall call = std::move(found->second);
  state_->open.erase(found);
  state_->returned(call, event);
}

const std::optional<std::string>& LockCheck::violation() const {
  return state_->first;
}

NamedViolations LockCheck::anomalies() const {
  NamedViolations found;
  for (const LockViolation& one : state_->violations) add_if_new(found, {one.anomaly, one.sentence});
  return found;
}

Finding LockCheck::finding(const History& history) const {
  return state_->judged(history);
}

std::size_t LockCheck::bytes() const {
  return state_->locks.size() * (sizeof(Lock) + 80) + state_->tokens * (sizeof(Grant) + 48);
}

std::string LockCheck::initially() const {
  return state_->began_with.empty() ? "free" : state_->began_with;
}

}  // namespace ordeal::checker
