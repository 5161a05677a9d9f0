#include "nemesis/inject/process/thread_points.h"

#include <fmt/format.h>
#include <poll.h>

#include <algorithm>
#include <cassert>
#include <cctype>
#include <cstring>

#include "simulator/guest/guest.h"

namespace ordeal::nemesis {

std::string name_of_output(std::string_view output) {
  constexpr int max_words = 10;
  const auto is_in_word = [](unsigned char c) { return std::isalnum(c) != 0; };
  const auto is_letter = [](unsigned char c) { return std::isalpha(c) != 0; };
  output = output.substr(0, output.find('\n'));
  std::string name = "prints";
  for (int words = 0; words < max_words && !output.empty();) {
    const std::string_view word(output.begin(), std::ranges::find_if_not(output, is_in_word));
    output.remove_prefix(std::max<std::size_t>(word.size(), 1));
    if (word.empty() || !std::ranges::all_of(word, is_letter)) continue;
    name += fmt::format(" {}", word);
    ++words;
  }
  return name;
}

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
        const std::string name =
            turn.output[0] != '\0' ? name_of_output(turn.output) : fmt::format("{} after {}", turn.ordinal, turn.call);
        notify({fmt::format("n{}", turn.host), name}, hold_until_released([release] { guest::ask(release); }));
      }
    }
  });
}

}  // namespace ordeal::nemesis
