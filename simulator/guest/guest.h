// The harness's side of the simulator. Any thread; one thread at a time per Channel.

#pragma once

#include <unistd.h>

#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "os/descriptor.h"
#include "simulator/guest/requests.h"

namespace ordeal::simulator::guest {

// Whether this process runs in a simulation. Only simulate() sets it, before the process has a second thread.
inline bool is_active = false;

// Does nothing outside of a simulation. Async-signal-safe.
inline std::int64_t ask(const Request& request) {
  return is_active ? ::syscall(request_call, &request) : 0;
}

// A queue of messages from the simulator.
class Channel {
 public:
  Channel() = default;
  ~Channel() { ask(CloseChannel{id_}); }
  Channel(const Channel&) = delete;
  Channel& operator=(const Channel&) = delete;

  ChannelId id() const { return id_; }
  int descriptor() const { return event_.descriptor(); }  // readable while messages wait

  struct Message : MessageHeader {
    std::span<const std::uint8_t> bytes;  // valid until the next call
  };
  // Never blocks. Call it until it returns nullopt, which it does without a request after the last message.
  std::optional<Message> receive() {
    if (std::exchange(header_.is_last, false) || ask(Receive{id_, &header_, buffer_.data()}) == 0) return std::nullopt;
    return Message{header_, {buffer_.data(), header_.size}};
  }

 private:
  os::Wakeup event_;
  const ChannelId id_ = ask(OpenChannel{descriptor()});
  MessageHeader header_;
  std::vector<std::uint8_t> buffer_ = std::vector<std::uint8_t>(max_message_bytes);
};

}  // namespace ordeal::simulator::guest
