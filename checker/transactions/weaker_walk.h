// Proves promises that are weaker than strict serializability, for histories of any length. The history is rewritten
// into one that is strictly serializable only if the first keeps the promise, and serial_walk.h judges that.  Pure; any
// thread.
//
// Snapshots: a transaction becomes two, of which the first reads and the second writes. Writers of the same object must
// not overlap, so each object gets a lock, which is a register: the first half writes it, and the second must still
// find that value (Biswas and Enea 2019).
//
//   T1: rx- wy1      becomes      rx- w(lock of y)T1      and      r(lock of y)T1 wy1
//
// Without real time, whatever only reads may take effect before it was called, as at a replica that lags. Writes stay
// between call and return, which guides the walk. To keep a session in order, each of its transactions reads a register
// that the one before it wrote.

#pragma once

#include "checker/transactions/possible_orders.h"

namespace ordeal::checker {

// The history must have no oddities (oddities.h). The order keeps `claims`, too. False: none was found, which proves
// nothing.
bool arrives_as_asked(const TransactionLog& log, const Versions& versions, const TransactionOrderQuestion& question,
                      const OrderSources& claims);

}  // namespace ordeal::checker
