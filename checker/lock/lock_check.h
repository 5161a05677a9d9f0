// Does at most one client hold a lock at a time, and do its fencing tokens rise?  Pure; one thread at a time.
//
// A fencing token is a number that the lock returns with each acquire. The holder passes it to the resource that the
// lock protects, which refuses tokens smaller than the highest it has seen. That protects the resource from a client
// that has lost the lock without knowing it. The key names the lock; the operations are:
//
//   acquire -> 17   (or {"token":17}, {"fence":17})   by a process that does not hold the lock
//   release                                           by the holder
//   read -> 17      the token that was given last; nil: none yet
//
// A process certainly *holds* the lock from the return of its acquire to the call of its release. What is checked:
//
//   overlap    a process got the lock while another one certainly held it
//   token      a token is not higher than one that had been given before
//   no-holder  a process released the lock without holding it
//   lost       a read saw a smaller token than one that had been given before it began
//
//   1 invoke acquire   1 ok acquire 5   2 invoke acquire   2 ok acquire 6      overlap: 1 has not called release
//
// This is exact. The tokens give the order of the acquires that were answered. Acquires that were not answered need not
// have taken effect, since nobody else may release for a process that is never heard of again. Each holder must have
// released the lock before the next one got it, and it releases only after its acquire has returned. So acquires return
// in the order of their tokens, and none returns while another process certainly holds the lock. If that holds at each
// return, there is an order that explains all of them: an acquire takes effect just before its return, a release at its
// call. A read may see a higher token than any that was returned: that of an acquire without an answer.
//
// Leases. An acquire whose call says {"lease":1000} may replace a holder that has kept the lock for longer than that,
// and that may not know it yet. For such a lock overlaps are counted but are no violation, since only tokens protect.
// These must differ, and if one acquire began after another had returned, its token must be higher.

#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "checker/event_check.h"

namespace ordeal::checker {

// The token in the result of an acquire; nullopt: there is none.
std::optional<std::int64_t> fencing_token(const Value& value);

class LockCheck final : public ObjectCheck {
 public:
  LockCheck();
  ~LockCheck() override;
  LockCheck(const LockCheck&) = delete;
  LockCheck& operator=(const LockCheck&) = delete;

  // Accepts nil or "free". Without this call, whoever first releases a lock that nobody was seen to acquire held it
  // from the start.
  void begin_with(const Value& initial) override;
  void observe(const Event& event) override;

  const std::optional<std::string>& violation() const override;

  Finding finding(const History& history) const override;  // not_exercised: no acquire succeeded
  NamedViolations anomalies() const override;
  std::size_t bytes() const override;
  std::string initially() const override;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace ordeal::checker
