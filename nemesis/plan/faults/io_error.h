// System calls on files that fail. Plain values; any thread.

#pragma once

#include "nemesis/plan/faults/struck.h"

namespace ordeal::nemesis {

enum class DiskCall : std::uint8_t { write, fsync, rename, read, unlink };
const Words<DiskCall>& words(DiskCall);

enum class DiskError : std::uint8_t { eio, enospc };
const Words<DiskError>& words(DiskError);

// System calls of that kind fail.
struct IoError {
  using Spec = struct IoErrorSpec;
  static constexpr std::string_view name = "io-error";
  static constexpr std::string_view description = "Fail a node's writes, syncs, renames or reads with EIO or ENOSPC";
  static constexpr std::string_view colour = "amber";
  static constexpr Effect effect = Effect::degraded;
  static constexpr std::string_view area = "disks";
  static constexpr Mechanism needs = Mechanism::disks;

  Selector selector;
  DiskCall call = DiskCall::fsync;
  DiskError error = DiskError::eio;
  bool once = false;
  bool operator==(const IoError&) const = default;

  std::vector<Mistake> required() const {
    return {{"call", {}, "specify the failing call: write, fsync, rename or read"}};
  }
};

struct IoErrorSpec {
  using Fault = IoError;

  std::vector<Selector> targets{{NodeChoice::one}, {NodeChoice::leader}};
  std::vector<DiskCall> calls{DiskCall::write, DiskCall::fsync, DiskCall::rename};
  std::vector<DiskError> errors{DiskError::eio, DiskError::enospc};
  bool once = false;
  bool operator==(const IoErrorSpec&) const = default;

  std::vector<IoError> choices() const;  // a read needs no space, so it always fails with EIO

  static void describe(auto& settings) {
    settings.choice(struck_nodes, &IoErrorSpec::targets, &IoError::selector);
    settings.choice({.name = "calls",
                     .in_schedule = "call",
                     .noun = "kind of call",
                     .example = "[write]",
                     .help = "System calls to fail"},
                    &IoErrorSpec::calls, &IoError::call);
    settings.choice(
        {.name = "errors", .in_schedule = "error", .noun = "error", .example = "[EIO]", .help = "Errors to return"},
        &IoErrorSpec::errors, &IoError::error);
    settings.same(
        {.name = "once", .help = "Fail only the first such call, so that a retry succeeds", .often_unsaid = true},
        &IoErrorSpec::once, &IoError::once);
  }
};

}  // namespace ordeal::nemesis
