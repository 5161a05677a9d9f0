// All faults that the nemesis can inject, and schedules of them. Plain values; any thread.
//
// To add a kind of fault, write a header in faults/ (description.h says what it contains), a line in the table below,
// and an injector (nemesis/inject/injector.h).

#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <variant>
#include <vector>

#include "nemesis/plan/aim.h"
#include "nemesis/plan/event.h"
#include "nemesis/plan/faults/action.h"
#include "nemesis/plan/faults/clock.h"
#include "nemesis/plan/faults/corrupt_file.h"
#include "nemesis/plan/faults/crash_loop.h"
#include "nemesis/plan/faults/disk_full.h"
#include "nemesis/plan/faults/dns_failure.h"
#include "nemesis/plan/faults/io_error.h"
#include "nemesis/plan/faults/kill.h"
#include "nemesis/plan/faults/membership.h"
#include "nemesis/plan/faults/packets.h"
#include "nemesis/plan/faults/partition.h"
#include "nemesis/plan/faults/pause.h"
#include "nemesis/plan/faults/power_failure.h"
#include "nemesis/plan/faults/slow_disk.h"
#include "nemesis/plan/faults/starve.h"
#include "nemesis/plan/faults/stop.h"
#include "nemesis/plan/faults/transfer.h"
#include "nemesis/plan/faults/upgrade.h"

namespace ordeal::nemesis {

template <typename... Specs>
struct Kinds {
  using Fault = std::variant<typename Specs::Fault...>;
  using Spec = std::variant<Specs...>;

  // Calls visit(std::type_identity<KillSpec>()), and so on.
  template <typename Visit>
  static void for_each(Visit visit) {
    (visit(std::type_identity<Specs>()), ...);
  }
};

// The table of all kinds, in the order in which users see them.
using FaultKinds = Kinds<KillSpec,          //
                         StopSpec,          //
                         PauseSpec,         //
                         PartitionSpec,     //
                         TransferSpec,      //
                         MembershipSpec,    //
                         PowerFailureSpec,  //
                         IoErrorSpec,       //
                         SlowDiskSpec,      //
                         DiskFullSpec,      //
                         PacketsSpec,       //
                         ClockSpec,         //
                         CorruptFileSpec,   //
                         CrashLoopSpec,     //
                         StarveSpec,        //
                         UpgradeSpec,       //
                         DnsFailureSpec,    //
                         NamedActionSpec>;
using Fault = FaultKinds::Fault;

struct ScheduledFault {
  std::uint64_t id = 0;                 // from 1, in the order of injection
  std::chrono::nanoseconds at{0};       // since the load began
  std::chrono::nanoseconds lasting{0};  // it is healed at `at + lasting`
  Fault fault;
  std::uint64_t draw = 0;  // seeds every choice that is made only when it is injected (which node, which side)
  // If set, the fault waits for this event from `at` on, is injected when it comes, and is healed `lasting` later. If
  // the event does not come, neither does the fault.
  std::optional<Trigger> when = std::nullopt;
  // Strikes exactly these nodes or links, as in the run that is replayed; nullopt: they are chosen when it is injected.
  std::optional<Aim> aim = std::nullopt;
  bool operator==(const ScheduledFault&) const = default;
};

// Sorted by `at`. Every fault is healed within the schedule's duration.
using Schedule = std::vector<ScheduledFault>;

std::vector<std::string_view> kinds_of_faults();  // "kill", "stop", ...
std::string kind_of(const Fault& fault);          // "kill", "partition", "membership"
// The colour of its bars in charts: "red"; empty: there is no such kind.
std::string_view colour_of(std::string_view kind);
std::string to_string(const Fault& fault);  // "kill leader", "partition majorities-ring", "packets loss leader"

Effect effect_of(const Fault& fault);
Effect effect_of(std::string_view kind);          // `request` if no fault has this name, as for an operation
std::string_view area_of(std::string_view kind);  // "nodes", "links", "disks", or else the kind itself
Hurts hurts(const Fault& fault);
bool heals_last(const Fault& fault);
bool strikes_frozen(const Fault& fault);

// What the machine must offer for this fault.
Mechanism mechanism_of(const Fault& fault);
template <typename One>
constexpr Mechanism mechanism_of() {
  if constexpr (requires { One::needs; }) {
    return One::needs;
  } else {
    return Mechanism::none;
  }
}

}  // namespace ordeal::nemesis
