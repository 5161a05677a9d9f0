// The table of workloads. Plain values; any thread.
//
// To add a workload: a header with its description (description.h), its generator beside it, its line in the table.

#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <type_traits>
#include <variant>
#include <vector>

#include "workloads/append.h"
#include "workloads/bank.h"
#include "workloads/causal_reverse.h"
#include "workloads/counter.h"
#include "workloads/lease.h"
#include "workloads/list_append.h"
#include "workloads/lock.h"
#include "workloads/log.h"
#include "workloads/long_fork.h"
#include "workloads/mixed.h"
#include "workloads/monotonic.h"
#include "workloads/queue.h"
#include "workloads/register.h"
#include "workloads/set.h"
#include "workloads/txn.h"
#include "workloads/watch.h"

namespace ordeal::workloads {

template <typename... Specs>
struct Kinds {
  using Spec = std::variant<Specs...>;

  // Calls visit(std::type_identity<RegisterSpec>()), and so on.
  template <typename Visit>
  static void for_each(Visit visit) {
    (visit(std::type_identity<Specs>()), ...);
  }
};

// The table, in the order in which users see it. The first workload is the default of a plan.
using Workloads = Kinds<RegisterSpec,       //
                        SetSpec,            //
                        CounterSpec,        //
                        AppendSpec,         //
                        QueueSpec,          //
                        MixedSpec,          //
                        TxnSpec,            //
                        ListAppendSpec,     //
                        LockSpec,           //
                        BankSpec,           //
                        WatchSpec,          //
                        LongForkSpec,       //
                        CausalReverseSpec,  //
                        MonotonicSpec,      //
                        LogSpec,            //
                        LeaseSpec>;
using WorkloadSpec = Workloads::Spec;

std::string_view name_of(const WorkloadSpec& spec);
const std::string& read_mode_of(const WorkloadSpec& spec);
std::vector<std::string> requests_of(const WorkloadSpec& spec);
bool writes(const WorkloadSpec& spec);                             // whether any client ever changes anything
std::vector<std::string> own_checks_of(const WorkloadSpec& spec);  // the checks that judge its answers
// Its own checks and all others, as a plan's `checks` names them.
std::vector<std::string> checks_of(const WorkloadSpec& spec);
std::unique_ptr<Generator> make_generator(const WorkloadSpec& spec, std::uint64_t seed);

// The ways to ask for a read: "linearizable", "lease", "follower", "local". The last one promises nothing: the node
// answers what it has applied, however old that is.
const std::vector<std::string>& read_modes();

}  // namespace ordeal::workloads
