// Decides how many runs the machine can bear at the same time. Pure; one thread.
//
// A run mostly waits: for elections, timeouts, the end of a fault. How much it needs of a processor differs by a factor
// of ten between plans, so the number follows the processors: it rises while they have time to spare, and falls when
// they have none, since more runs would only make each other late.
//
// A run also reports when its nodes waited too long (harness/record/events/machine_strain.h), which lowers the number
// by a quarter. One bad second is reported by all runs that saw it, so those that began before the last lowering are
// not heard. If the processors had time to spare during the whole run, the cause is one that they do not show, such as
// a quota or the disk. Then the number stays down: only three rounds of quiet runs allow one more.
//
// A heavy run slows all others while it lasts, however few they are. Their reports never take the number below half of
// the usual one, and do not keep it down.
//
// A system that needs several seconds to start may need whole CPUs. It begins with fewer runs, and the idle time is
// averaged over a whole start, so that a quiet moment does not admit more. A system that only waits gets them soon. One
// that fills the CPUs for a whole start will do so again at its next restart, however idle they are in between. So its
// number stays down as well.

#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>

namespace ordeal::harness {

class Throttle {
 public:
  // It begins with `usual`, and busy processors alone do not bring it below that.
  Throttle(int usual, int most) : usual_(std::clamp(usual, 1, most)), most_(most), limit_(usual_), ceiling_(most) {}

  int limit() const { return limit_; }
  std::chrono::nanoseconds idle_window() const { return idle_window_; }  // the time between calls of observe_idle()

  // A run begins whose cluster needs this long to start.
  void expect_startup(std::chrono::nanoseconds startup) {
    if (startup <= std::max(light_startup, idle_window_)) return;
    idle_window_ = startup;
    limit_ = std::clamp(static_cast<int>(usual_ * light_startup / startup), 1, limit_);
    fewest_for_starts_ = limit_;
  }

  // Counts the observations; a run is known by the moment at which it began.
  using Moment = std::uint64_t;
  Moment now() const { return now_; }

  // For a while `running` runs went on, and the processors were idle for this share of it.
  void observe_idle(double share, int running) {
    ++now_;
    if (share <= spare) last_busy_ = now_;
    if (share < none && limit_ > fewest_for_starts_.value_or(usual_)) --limit_;
    if (share < none && fewest_for_starts_) ceiling_ = limit_;
    if (share > spare && running >= limit_) limit_ = std::min(share > plenty ? 2 * limit_ : limit_ + 1, ceiling_);
  }

  // A run has ended.
  void observe(Moment began, bool overloaded, bool beside_heavy_run = false) {
    ++now_;
    quiet_ = overloaded ? 0 : quiet_ + 1;
    if (overloaded && began >= last_lowered_) {
      last_lowered_ = now_;
      limit_ = std::max({1, limit_ * 3 / 4, beside_heavy_run ? std::min(limit_, usual_ / 2) : 0});
      if ((last_busy_ <= began || fewest_for_starts_) && !beside_heavy_run) ceiling_ = limit_;
    }
    if (quiet_ < 3 * limit_) return;
    quiet_ = 0;
    ceiling_ = std::min(ceiling_ + 1, most_);
    if (limit_ < usual_) ++limit_;
  }

 private:
  static constexpr double none = 0.03, spare = 0.12, plenty = 0.6;  // shares of idle time
  static constexpr std::chrono::nanoseconds light_startup = std::chrono::seconds(2);

  const int usual_, most_;
  int limit_, ceiling_;
  std::optional<int> fewest_for_starts_;  // to which busy CPUs lower the number; nullopt: the system starts quickly
  std::chrono::nanoseconds idle_window_ = std::chrono::milliseconds(750);
  Moment now_ = 0, last_busy_ = 0, last_lowered_ = 0;
  int quiet_ = 0;  // runs since the last overload, or since more were allowed
};

}  // namespace ordeal::harness
