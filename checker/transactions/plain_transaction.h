// An event of a transaction as atoms, so that the fast path of a reader need not create any Value.  Plain values; any
// thread.

#pragma once

#include <cstdint>
#include <span>

#include "checker/atom.h"
#include "checker/event.h"
#include "checker/transactions/transaction_log.h"

namespace ordeal::checker {

struct PlainAccess {
  Access::Kind kind = Access::Kind::read;  // read_list: the value that was read is a list
  Atom object = {};
  Atom value = {};                  // what was appended, written or read; nil for a read without a value
  std::span<const Atom> list = {};  // what was read, for read_list
};

struct PlainTransaction {
  std::uint64_t index = 0;
  Process process = 0;  // never the nemesis
  EventType type = EventType::invoke;
  std::span<const PlainAccess> accesses = {};
  bool has_value = true;  // false: the event says nothing about accesses, which does not mean that there were none
};

}  // namespace ordeal::checker
