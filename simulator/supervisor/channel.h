// The supervisor's end of a guest::Channel. Only the supervisor's thread.

#pragma once

#include <deque>
#include <optional>

#include "os/descriptor.h"
#include "simulator/guest/requests.h"
#include "simulator/model/network.h"

namespace ordeal::simulator {

class Channel {
 public:
  struct Message {
    guest::MessageHeader header;
    std::vector<std::uint8_t> bytes;
  };

  explicit Channel(os::Descriptor event) : event_(std::move(event)) {}

  // Returns the number of the message.
  std::uint64_t push(std::vector<std::uint8_t> bytes, Time now, bool is_outgoing = false) {
    if (messages_.empty()) ::eventfd_write(event_.get(), 1);
    const auto size = static_cast<std::uint32_t>(bytes.size());
    messages_.push_back({{++pushed_, (now + wall_clock_offset).count(), size, is_outgoing}, std::move(bytes)});
    // Only copies of packets pile up, and their readers want the latest.
    for (bytes_ += sizeof(Message) + size; bytes_ > max_bytes;) held.erase(pop()->header.number);
    return pushed_;
  }

  std::optional<Message> pop() {
    if (messages_.empty()) return std::nullopt;
    Message message = std::move(messages_.front());
    messages_.pop_front();
    bytes_ -= sizeof(Message) + message.bytes.size();
    message.header.is_last = messages_.empty();
    if (eventfd_t count = 0; messages_.empty()) ::eventfd_read(event_.get(), &count);
    return message;
  }

  std::map<std::uint64_t, std::pair<Segment, Network::Stage>> held;  // until their verdict, by message

 private:
  static constexpr std::size_t max_bytes = std::size_t{64} << 20;

  os::Descriptor event_;
  std::deque<Message> messages_;
  std::size_t bytes_ = 0;
  std::uint64_t pushed_ = 0;
};

}  // namespace ordeal::simulator
