// A kernel queue (NFQUEUE) in one network namespace. Each packet in it can be let through, changed or not, or dropped
// at any later time. One thread at a time.
//
// If the queue is full, the kernel lets packets through. When the queue is closed, the kernel drops those that still
// wait for a verdict, and later ones pass (queue_rules.h).

#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "nemesis/inject/descriptor.h"

struct mnl_socket;

namespace ordeal::nemesis {

class PacketQueue {
 public:
  using Packet = std::span<const std::uint8_t>;

  // Throws std::runtime_error, naming the node and the cure, if the kernel does not support such queues.
  PacketQueue(int network_namespace, const std::string& node, std::uint16_t queue);

  int descriptor() const;  // becomes readable when packets wait

  // Calls `take` with the number and the bytes of each waiting packet.
  void receive(const std::function<void(std::uint32_t number, Packet packet)>& take);

  void accept(std::uint32_t number, Packet changed = {});  // sends `changed` instead, unless that is empty
  void drop(std::uint32_t number);
  bool send(Packet packet);  // from this namespace, with any source address; false: the kernel refused

 private:
  void configure();
  void ask(std::vector<char>& message, const char* what);
  void send_verdict(std::uint32_t number, int verdict, Packet changed);

  std::string node_;
  std::uint16_t queue_;
  std::unique_ptr<mnl_socket, int (*)(mnl_socket*)> socket_;
  Descriptor raw_;  // a raw socket for send()
  std::vector<char> buffer_;
};

}  // namespace ordeal::nemesis
