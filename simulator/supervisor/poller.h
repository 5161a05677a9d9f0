// Reports which descriptors the last step has made ready. The kernel lists them in the order in which that happened,
// which is deterministic because only one thread runs at a time. Only the supervisor's thread.

#pragma once

#include <sys/epoll.h>

#include <functional>
#include <unordered_map>

#include "os/descriptor.h"

namespace ordeal::simulator {

class Poller {
 public:
  using Handler = std::function<void(std::uint32_t events)>;

  // Owns a descriptor, and reports its events, edge-triggered. The handler may destroy the watch.
  class Watch {
   public:
    Watch(Poller& poller, os::Descriptor file, std::uint32_t events, Handler handler);
    ~Watch();
    Watch(const Watch&) = delete;
    Watch& operator=(const Watch&) = delete;

    int descriptor() const { return file_.get(); }
    void select(std::uint32_t events);

   private:
    void update(int operation) const;

    Poller& poller_;
    const os::Descriptor file_;
    const std::uint64_t id_ = ++poller_.watches_;
    std::uint32_t events_;
  };

  void dispatch();  // until no event is left; never blocks
  // A handler that reads, writes or closes a descriptor must call this, since it may have caused more events.
  void look_again() { must_look_ = has_news_ = true; }
  // Reading from a Unix socket reports EPOLLOUT to its peer, even if that was writable before. TCP does not. A handler
  // that causes only such an echo calls this instead. The echo need not wake a thread; its next event brings it along.
  void expect_echo() { must_look_ = true; }
  bool reports_echoes() const { return reports_echoes_; }  // and nothing else

 private:
  const os::Descriptor epoll_{::epoll_create1(EPOLL_CLOEXEC)};
  bool must_look_ = false, has_news_ = false, reports_echoes_ = false;
  std::uint64_t watches_ = 0;
  std::unordered_map<std::uint64_t, Handler> handlers_;
};

}  // namespace ordeal::simulator
