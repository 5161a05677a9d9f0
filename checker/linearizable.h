// Is a history linearizable? This is the entry point of checker/linearizability.  Pure; any thread.
//
// The history is split by key, since linearizability is local (Herlihy & Wing 1990, §3.2). Each part is judged by the
// cheapest engine that can decide it:
//
//   1. one pass over the events judges every register whose written values are unique (checker/streaming), in memory
//      that does not grow with the history;
//   2. the operations of the remaining keys are collected in a second pass, and each key is judged by zones, the order
//      of appends or the search, whichever can decide first;
//   3. a violation becomes a witness: the events that matter are fetched in full, and a second algorithm confirms it.
//
// The result does not depend on the order in which keys are judged: it is always the violation with the smallest event.

#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checker/event.h"
#include "checker/event_source.h"
#include "checker/verdict.h"

namespace ordeal::checker {

enum class ModelName : std::uint8_t {
  register_,
  cas_register,
  kv,
  mutex,
  owned_mutex,
  kv_append,
  list_append,
  multi_register,
  kv_revisions,
};
// "register", "cas-register", "kv", "mutex", ...: the texts of the table in models/model.cc
std::optional<ModelName> model_named(std::string_view name);
std::string to_string(ModelName model);

// What a cas that returned `fail` tells. `observes`: it was evaluated, and the value differed. `ignored`: nothing.
// `by_error`: it observes if its error is "mismatch", as in our own histories, and tells nothing otherwise.
enum class FailedCas : std::uint8_t { by_error, observes, ignored };

struct LinearizableOptions {
  ModelName model = ModelName::cas_register;
  Value initial = {};  // of every key; nil: a register that was never written
  FailedCas failed_cas = FailedCas::by_error;
  // Jepsen's models treat an ok read of nil as a read whose value is unknown. This flag does the same, unless the
  // initial value is nil, since then nil is a value like others. HistoryFile (checker/formats) tells when to set it.
  bool nil_reads_say_nothing = false;
  bool always_ignores_nil_reads = false;                          // whatever the initial value is
  std::chrono::nanoseconds time_limit = std::chrono::minutes(5);  // compared with `elapsed`
  std::size_t memory_limit = std::size_t{4} << 30;                // bytes that the check may hold at any time
  // Time since the check began. The checker reads no clock itself. Empty: there is no time limit.
  std::function<std::chrono::nanoseconds()> elapsed = {};
  // Bytes that the process has taken since the check began, as the system sees them. That is more than the checker
  // counts, since an allocator keeps a share. Empty: only the checker's own count is used. Called from several threads.
  std::function<std::size_t()> memory_in_use = {};
  // Whether to stop now with what is known so far, as after an interrupt. Called from several threads. Empty: never.
  std::function<bool()> cancelled = {};
  // Runs job(0) to job(jobs - 1) in any order and on any threads. Calls ended(i) after job(i), but never two of these
  // at once, and returns when all have ended. The checker starts no threads itself. Empty: one job after the other.
  using Job = std::function<void(std::size_t)>;
  std::function<void(std::size_t jobs, const Job& job, const Job& ended)> in_parallel = {};
  std::size_t parallelism = 1;  // how many jobs in_parallel runs at once; they share the memory limit
  // Called now and then with the number of operations decided so far, but never twice at once. May be empty.
  std::function<void(std::size_t decided, std::size_t total)> progress = {};
  // Called at the end with each key that is not linearizable; may be empty.
  std::function<void(const std::string& key)> refused = {};

  bool ignores_nil_reads() const { return always_ignores_nil_reads || (nil_reads_say_nothing && !initial.is_nil()); }
};

struct LinearizableResult {
  Finding finding;
  std::size_t operations = 0;
  std::size_t keys = 0;
  // How many keys each engine decided, in the order in which the engines are asked.
  std::vector<std::pair<std::string, std::size_t>> engines = {};
  // For `unknown`, finding.details says which bound was reached, and how far the search came.
};

// Throws MalformedHistory (checker/history.h) if the history breaks the rules of event.h, and what the source throws.
LinearizableResult check_linearizable(EventSource& source, const LinearizableOptions& options);
LinearizableResult check_linearizable(const History& history, const LinearizableOptions& options);

}  // namespace ordeal::checker
