// Pretends on the loopback device to be a node of the target, for testing adapters.

#pragma once

#include <cstdint>
#include <string>
#include <thread>

#include "os/descriptor.h"

namespace ordeal::harness {

enum class Oddity : std::uint8_t {
  refuses,  // nobody listens there
  silent,   // accepts connections and data, but never answers
  closes,   // accepts a connection, receives something, and closes it
  babbles,  // accepts a connection, sends nonsense, and closes it
};

class OddNode {
 public:
  explicit OddNode(Oddity oddity);  // throws std::system_error
  ~OddNode();
  OddNode(const OddNode&) = delete;
  OddNode& operator=(const OddNode&) = delete;
  std::string address() const;  // "127.0.0.1:41234"

 private:
  void serve();

  const Oddity oddity_;
  os::Descriptor socket_, stop_;
  std::thread thread_;  // not used by a node that refuses
};

}  // namespace ordeal::harness
