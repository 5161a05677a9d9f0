// Receives copies of the IPv4 packets of one network namespace, before any fault drops them. One thread at a time.

#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>

namespace ordeal::nemesis {

struct TappedPacket {
  enum class Path : std::uint8_t { incoming, outgoing, other };  // other: on the loopback device, or for another host
  std::span<const std::uint8_t> bytes;                           // valid until the next call of receive()
  std::chrono::nanoseconds time;                                 // since 1970
  Path path;
};

class PacketTap {
 public:
  virtual ~PacketTap() = default;
  virtual int descriptor() const = 0;                 // readable while packets wait
  virtual std::optional<TappedPacket> receive() = 0;  // never blocks
  virtual bool has_overflowed() = 0;
};

struct TapOptions {
  bool with_outgoing = false;
  bool headers_only = false;  // a packet keeps its length, but its payload is unspecified
  bool on_host = false;       // for the hint in an error
};

// Throws std::runtime_error, naming the node.
std::unique_ptr<PacketTap> open_packet_tap(int network_namespace, const std::string& node, TapOptions options);

}  // namespace ordeal::nemesis
