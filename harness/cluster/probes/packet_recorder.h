// Keeps the latest IPv4 packets between the nodes, and between nodes and clients, in memory for a pcap file. A packet
// is recorded once, even if a fault drops it afterwards. Has a thread of its own; one other thread at a time may call
// it.

#pragma once

#include <chrono>
#include <deque>
#include <string>
#include <thread>
#include <vector>

#include "harness/cluster/sandbox/sandbox.h"
#include "nemesis/inject/network/packet_tap.h"
#include "os/descriptor.h"

namespace ordeal::harness {

// --pcap sets this variable, so that it reaches every run that a command starts.
inline constexpr const char* pcap_variable = "ORDEAL_PCAP";
inline constexpr const char* pcap_file = "failure.pcap";

class PacketRecorder {
 public:
  // Throws std::runtime_error if the kernel refuses.
  explicit PacketRecorder(const std::vector<SandboxNode>& nodes, std::size_t most_bytes = std::size_t{256} << 20);
  ~PacketRecorder() { stop(); }

  struct Capture {
    std::string pcap;      // with secrets redacted, unless they span packets
    bool complete = true;  // false: the interval begins before the oldest packet, or the kernel's buffer overflowed
  };
  // Ends the recording. The times count from 1970.
  Capture finish(std::chrono::nanoseconds from, std::chrono::nanoseconds to);

 private:
  struct Packet {
    std::chrono::nanoseconds time;
    std::string bytes;
  };
  void run();
  bool receive(nemesis::PacketTap& tap);
  void stop();

  std::size_t most_bytes_, bytes_ = 0;
  std::vector<std::unique_ptr<nemesis::PacketTap>> taps_;
  std::deque<Packet> packets_;
  std::chrono::nanoseconds discarded_until_{-1};
  os::Wakeup stopping_;
  std::thread thread_;
};

}  // namespace ordeal::harness
