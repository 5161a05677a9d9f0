// Judges a run while it goes on, so that a violation ends the load early. It uses the checks that take events one by
// one (run_checks.h), and judges registers event by event. A key that cannot be judged like that (a value was written
// twice, or it is no register) is searched once it has retired. If it had too many events to keep them, it is left to
// the judge at the end. Owns one thread with low priority. Its functions may be called from any thread.
//
// It reads the history from the file, behind the recorder, as fast as it can. However far it falls behind, its memory
// does not grow: it holds a piece of the file, the events of keys that are still in use (except keys with too many
// events), and what the checks remember.
//
// Some violations can only be seen by judging all events so far: those of transactions and of weaker promises. That is
// done again whenever the history has grown by half.
//
// It never needs to know the future: a history that is not linearizable stays so, whatever follows. But the verdict
// that counts is the one at the end, over the whole history (judge.h). If the two disagree, ordeal has a bug.

#pragma once

#include <chrono>
#include <cstddef>
#include <exception>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "checker/linearizable.h"
#include "harness/config/plan.h"
#include "harness/config/promise_section.h"
#include "harness/config/target.h"
#include "harness/run/record/recorder.h"

namespace ordeal::harness {

struct OnlineOptions {
  std::vector<std::string> checks;  // the checks of a plan; those that need the end of the run are ignored
  // The model follows from the checks. The time limit applies to each key separately; a key that reaches it is left to
  // the judge at the end.
  checker::LinearizableOptions linearizable;
  Promised promised = {};
  std::size_t most_events = 1'000'000;  // held at the same time, for keys that are still in use
};

// For a run of this plan.
OnlineOptions online_options(const Plan& plan, const Target& target);

inline constexpr std::chrono::milliseconds online_look_interval{250};  // between calls of look()

class OnlineCheck {
 public:
  OnlineCheck(const Recorder& recorder, OnlineOptions options);
  ~OnlineCheck();  // drops whatever is not judged yet
  OnlineCheck(const OnlineCheck&) = delete;
  OnlineCheck& operator=(const OnlineCheck&) = delete;

  // Judges what was recorded since the last call. `retired_keys` have no open operation and will get no new ones.
  void look(std::vector<std::string> retired_keys);

  bool judges_operations() const;  // false: it only judges what the nodes say of themselves
  std::size_t checked() const;     // how many operations were judged so far
  std::optional<checker::Finding> violation() const;
  // Why it stopped judging, for example because the file cannot be read; nullptr: it did not.
  std::exception_ptr failure() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace ordeal::harness
