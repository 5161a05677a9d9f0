// Memory that the supervisor shares with every simulated process, at the same address. It holds the replacements for
// the functions of the vDSO, so reading a clock needs no system call. Since only one thread runs at a time, one set of
// values serves all hosts. Only the supervisor's thread.

#pragma once

#include <linux/filter.h>

#include <span>

#include "simulator/model/network.h"
#include "simulator/supervisor/tracee.h"

namespace ordeal::simulator {

// The assembly code in shared_page.cc knows these offsets.
struct PageClock {
  std::int64_t now;
  std::int64_t step;        // each reading adds it, so that a loop that waits for the clock ends
  std::int64_t reads_left;  // at 0 the thread yields, so that such a loop cannot keep others from running
  struct {
    std::int64_t offset;
    std::uint64_t reads;
  } monotonic, wall;

  // The one-shot timerfd that the running thread has set last. Event loops set theirs in every round.
  struct {
    std::int64_t descriptor;  // -1: none
    std::int64_t due;         // 0: it is disarmed
    std::int64_t has_expired;
  } timer;
};

class SharedPage {
 public:
  // `filter` is what attach() installs. A forked process inherits the page. Throws std::system_error.
  explicit SharedPage(std::span<const sock_filter> filter);

  PageClock& clock() const;
  void attach(Tracee& program, bool with_filter) const;  // before its first instruction
  void redirect_vdso(const Tracee& process) const;

 private:
  int segment_;
  std::vector<sock_filter> filter_;
  std::vector<std::pair<Word, std::string>> vdso_patches_;  // by offset
};

// Memory for the arguments of Tracee::execute(), since nothing says how much of a thread's stack is free.
std::array<Word, 32>& shared_arguments();
void add_filter(Tracee& thread, std::span<const sock_filter> filter);  // to its whole process; throws std::system_error

Network::Counts& new_shared_counts();  // in the page, which has room for the links between 16 hosts

// For a thread that stands in timerfd_settime(). If that is the function of glibc, it uses the page from now on.
void redirect_timer_call(const Tracee& thread);

Word auxiliary_value(const Tracee& process, Word type);  // like getauxval()

}  // namespace ordeal::simulator
