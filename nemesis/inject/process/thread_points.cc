#include "nemesis/inject/process/thread_points.h"

#include <fmt/format.h>
#include <poll.h>

#include <cassert>
#include <cstring>

#include "simulator/guest/guest.h"

namespace ordeal::nemesis {

std::jthread watch_thread_points(PointListener listener) {
  namespace guest = simulator::guest;
  assert(guest::is_active);
  auto opened = std::make_unique<guest::Channel>();
  guest::ask(guest::HoldTurns{opened->id()});
  return std::jthread([channel = std::move(opened), notify = std::move(listener)](const std::stop_token& stop) {
    os::Wakeup stopped;
    const std::stop_callback on_stop(stop, [&] { stopped.notify(); });
    while (!stop.stop_requested()) {
      pollfd polled[]{{channel->descriptor(), POLLIN, 0}, {stopped.descriptor(), POLLIN, 0}};
      ::poll(polled, std::size(polled), -1);
      while (const auto message = channel->receive()) {
        guest::Turn turn{};
        std::memcpy(&turn, message->bytes.data(), sizeof turn);
        const guest::ReleaseTurn release{channel->id(), turn.thread};
        notify({fmt::format("n{}", turn.host), fmt::format("{} after {}", turn.ordinal, turn.call)},
               hold_until_released([release] { guest::ask(release); }));
      }
    }
  });
}

}  // namespace ordeal::nemesis
