// The lease workload
//
// Locks and elections rest on a key that vanishes when its owner stops renewing a lease. Each lease here has one key,
// which all clients share, so that renewals and reads reach different nodes:
//
//   grant    renew and read for up to three TTLs    revoke, or only read until the key is gone    renew and read again
//
// The last phase looks for a lease that comes back. After a restart or an election, a lease may come back much later,
// and for only one TTL. So a quarter of all operations read the most recent keys in turn.

#include "workloads/lease.h"

#include <algorithm>
#include <chrono>

#include "checker/lease/lease_check.h"
#include "workloads/draw.h"
#include "workloads/newest.h"

namespace ordeal::workloads {
namespace {

// A lease without a key changes nothing that clients can see, so only the attachment can be indeterminate.
Step step_of_grant(const Operation& grant, const std::vector<Outcome>& answers) {
  using enum checker::EventType;
  if (answers.empty()) return Operation{"grant", grant.key, grant.value};
  const Outcome& last = answers.back();
  if (last.type != ok) return Outcome{answers.size() == 1 ? fail : last.type, grant.value, last.error};
  const auto* stated = answers.front().value.get_if<checker::List>();  // the ID, and the TTL that was granted
  checker::Map lease{{"lease", stated ? stated->front() : answers.front().value}};
  if (answers.size() == 1) return Operation{"attach", grant.key, lease};
  lease.emplace_back("ttl", stated ? stated->back() : *grant.value.find("ttl"));
  return Outcome{ok, lease, ""};
}

Operation grant_of(const std::string& key, std::int64_t ttl) {
  return {"grant", key, checker::Map{{"ttl", ttl}}, step_of_grant, /*adapter_f=*/"grant-and-attach"};
}

Operation read_of_leased_key(const std::string& key) {
  return {"read", key, checker::Nil{}};
}

class LeaseGenerator : public Generator {
 public:
  LeaseGenerator(const LeaseSpec& spec, std::uint64_t seed)
      : spec_(spec), engine_(seed), slots_(static_cast<std::size_t>(spec.keys)) {}

  Operation next(checker::Process) override {
    if (keys_ > slots_.size() && below(engine_, 4) == 0)
      return read_of_leased_key(
          std::to_string(keys_ - 1 - rereads_++ % std::min<std::uint64_t>(keys_, 4 * slots_.size())));
    Slot& slot = slots_[below(engine_, slots_.size())];
    if (slot.key.empty() || slot.tries_after_end >= 4) {
      slot = {.key = std::to_string(keys_++)};
      return grant_of(slot.key, spec_.ttl);
    }
    const bool is_held = !slot.has_ended && now_ < slot.held_until;
    if (slot.lease.is_nil()) return read_of_leased_key(slot.key);  // its grant is still open
    if (slot.has_ended ? ++slot.tries_after_end % 2 == 1
                       : is_held && is_drawn(engine_, spec_.renew_share, spec_.read_share))
      return {"renew", slot.key, slot.lease};
    if (!slot.has_ended && !is_held && slot.is_to_be_revoked) return {"revoke", slot.key, slot.lease};
    return read_of_leased_key(slot.key);
  }

  void returned(const checker::Event& completion) override {
    now_ = completion.time;
    const auto slot = std::ranges::find(slots_, completion.key.value_or(""), &Slot::key);
    if (slot == slots_.end()) return;
    const bool is_ok = completion.type == checker::EventType::ok;
    if (completion.f == "grant" && !is_ok) *slot = {};
    if (completion.f == "grant" && is_ok) {
      slot->lease = checker::Map{{"lease", *completion.value.find("lease")}};
      slot->ttl = checker::lease_ttl(completion.value);
      slot->held_until = now_ + std::chrono::milliseconds(below(engine_, 3000)) * spec_.ttl;
      slot->is_to_be_revoked = grants_++ % 3 == 1;  // by chance, a short run could revoke none
    }
    if (completion.f == "revoke") slot->is_to_be_revoked = false;  // if it had no effect, the lease expires
    const bool is_absent = completion.f == "read" && completion.value.is_nil() && !slot->lease.is_nil();
    if (is_ok && completion.f == "revoke") slot->has_ended = true;
    // A read that began during the grant may find nothing.
    if (is_ok && completion.f == "read") slot->absences = is_absent ? slot->absences + 1 : 0;
    slot->has_ended |= slot->absences >= 2;
  }

  // The check needs a long time without faults to prove that a lease never expires, and a plan may have none.
  std::vector<Operation> final_reads() const override {
    using namespace std::chrono_literals;
    constexpr auto margin = 2s, longest_ttl = 40s;
    std::vector<Operation> reads = newest(keys_, read_of_leased_key);
    for (const Slot& slot : slots_) {
      if (slot.lease.is_nil() || slot.has_ended || slot.ttl > longest_ttl) continue;
      std::ranges::find(reads, slot.key, &Operation::key)->expires_within =
          2 * slot.ttl + checker::LeaseCheck::grace + margin;
    }
    return reads;
  }
  Operation probe() const override { return read_of_leased_key("0"); }

 private:
  struct Slot {
    std::string key{};       // empty: it needs a new lease
    checker::Value lease{};  // the argument of a renewal or revocation
    std::chrono::nanoseconds ttl{0}, held_until{0};
    bool is_to_be_revoked = false, has_ended = false;
    int absences = 0, tries_after_end = 0;
  };

  const LeaseSpec spec_;
  std::mt19937_64 engine_;
  std::vector<Slot> slots_;
  std::uint64_t keys_ = 0, grants_ = 0, rereads_ = 0;
  std::chrono::nanoseconds now_{0};  // the time of the last completion
};

}  // namespace

std::unique_ptr<Generator> LeaseSpec::generator(std::uint64_t seed) const {
  return std::make_unique<LeaseGenerator>(*this, seed);
}

std::vector<Example> LeaseSpec::examples() {
  return {{.operation = grant_of("90", LeaseSpec().ttl)}, {.operation = read_of_leased_key("90"), .seen = 1}};
}

}  // namespace ordeal::workloads
