// Are the watchers of a store told of every change exactly once, in order, with all changes of a revision together, and
// with the right previous values?  Pure; one thread at a time.
//
//   invoke change {"a": 1};  ok 813          a client sets a, which makes revision 813
//   invoke change {"a": 2};  ok 814
//   invoke watch {"from": 812};  ok [[814, "a", 2, 1]]
//
// The watch has missed revision 813; change_order.h explains how that is found. The history must contain all
// clients that write, since watches may only tell of changes in it, and no two changes should write the same value to a
// key. A watch may end at any revision, but the next one, which begins there, must miss nothing, whichever node it
// asks.
//
// A watch may ask for everything "until" some revision. If no watch that waited for a revision was told of it, no
// promise is broken, but the store makes no progress: the verdict is `unavailable`.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "checker/event_check.h"
#include "checker/watch/change_order.h"

namespace ordeal::checker {

// The error of a failed watch: the node answered, but did not tell of the revision that the watch waited for.
inline constexpr std::string_view not_reported = "not-told";

class WatchCheck final : public ObjectCheck {
 public:
  WatchCheck();
  WatchCheck(const WatchCheck&) = delete;
  WatchCheck& operator=(const WatchCheck&) = delete;

  void begin_with(const Value& initial) override;  // a map of what the keys hold before revision 1; nil: nothing
  void observe(const Event& event) override;
  const std::optional<std::string>& violation() const override { return violation_; }
  Finding finding(const History& history) const override;
  NamedViolations anomalies() const override {
    return order_->violation() ? NamedViolations{{order_->violation()->anomaly}} : NamedViolations();
  }
  std::size_t bytes() const override { return order_->bytes() + vocabulary_.bytes(); }
  std::string initially() const override;

 private:
  struct Call {
    std::uint64_t index = 0;
    bool is_change = false;
    std::size_t change = 0;    // its number in order_
    RevisionNumber from = 0;   // of a watch
    RevisionNumber until = 0;  // 0: it waits for no revision
  };

  void called(const Event& event);
  void returned(const Event& event, const Call& call);

  Vocabulary vocabulary_;
  std::optional<ChangeOrder> order_;
  Value initial_;
  std::unordered_map<Process, Call> open_;
  std::optional<std::string> violation_;              // the first
  std::uint64_t watches_ = 0;                         // that were answered
  std::map<RevisionNumber, OperationPlace> awaited_;  // revisions that watches have only waited for in vain
};

}  // namespace ordeal::checker
