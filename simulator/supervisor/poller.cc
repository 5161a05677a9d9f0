#include "simulator/supervisor/poller.h"

#include <array>
#include <system_error>

namespace ordeal::simulator {

Poller::Watch::Watch(Poller& poller, os::Descriptor file, std::uint32_t events, Handler handler)
    : poller_(poller), file_(std::move(file)), events_(events) {
  update(EPOLL_CTL_ADD);
  poller_.handlers_.emplace(id_, std::move(handler));
}

// Closing is not enough, since the program may have the same file open.
Poller::Watch::~Watch() {
  ::epoll_ctl(poller_.epoll_.get(), EPOLL_CTL_DEL, descriptor(), nullptr);
  poller_.handlers_.erase(id_);
}

void Poller::Watch::select(std::uint32_t events) {
  if (std::exchange(events_, events) != events) update(EPOLL_CTL_MOD);
}

void Poller::Watch::update(int operation) const {
  epoll_event event{.events = events_ | EPOLLET, .data = {.u64 = id_}};
  // EPERM: a regular file, whose readiness never changes.
  if (::epoll_ctl(poller_.epoll_.get(), operation, descriptor(), &event) != 0 && errno != EPERM)
    throw std::system_error(errno, std::generic_category(), "the simulator cannot watch a descriptor");
}

void Poller::dispatch() {
  std::array<epoll_event, 64> events;
  for (look_again(); must_look_;) {
    reports_echoes_ = !has_news_;
    const int count = std::max(0, ::epoll_wait(epoll_.get(), events.data(), events.size(), 0));
    must_look_ = has_news_ = count == std::ssize(events);
    for (const epoll_event& event : std::span(events).first(static_cast<std::size_t>(count))) {
      const auto found = handlers_.find(std::uint64_t{event.data.u64});
      if (found != handlers_.end()) Handler{found->second}(event.events);
    }
  }
}

}  // namespace ordeal::simulator
