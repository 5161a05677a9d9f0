// Parses and changes IPv4 packets, as far as faults need it. Pure; any thread.

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

namespace ordeal::nemesis {

using Bytes = std::span<std::uint8_t>;

struct PacketView {
  std::uint32_t source = 0, destination = 0;  // 10.77.0.1 is 0x0a4d0001
  std::uint8_t service = 0;                   // the type-of-service byte
  std::uint8_t protocol = 0;
  std::uint16_t source_port = 0, destination_port = 0;  // for TCP and UDP; otherwise 0
  std::uint32_t sequence = 0;                           // for TCP
  std::size_t transport = 0;                            // offset of the TCP or UDP header
  std::size_t payload = 0, end = 0;                     // the range of the data for programs
  bool tcp = false, opens = false;  // tcp: with a complete TCP header; opens: it opens a connection (SYN)
  bool has_payload() const { return payload < end; }
};

// nullopt: it is no complete IPv4 packet.
std::optional<PacketView> view_of(std::span<const std::uint8_t> packet);

// "10.77.0.1" as a number; 0 if it is invalid.
std::uint32_t ipv4_number(const char* address);

// Flips one bit of the payload; `bit` counts modulo its length. `mend` corrects the checksum. The packet must be TCP or
// UDP and have a payload.
void flip_payload_bit(Bytes packet, const PacketView& view, std::uint64_t bit, bool mend);

// A copy of a TCP or UDP packet with another destination. Its checksums are correct if those of the packet were.
std::vector<std::uint8_t> with_destination(std::span<const std::uint8_t> packet, const PacketView& view,
                                           std::uint32_t destination);

struct TcpHeader {
  std::uint32_t from, to;
  std::uint16_t from_port, to_port;
  std::uint32_t sequence, acknowledges;
  std::uint8_t service, flags;
};
// Without options, and with correct checksums.
std::vector<std::uint8_t> tcp_packet(const TcpHeader& header, std::string_view payload = {});
std::vector<std::uint8_t> udp_packet(const TcpHeader& header, std::string_view payload);  // ignores the fields of TCP
TcpHeader tcp_header_of(std::span<const std::uint8_t> packet, const PacketView& view);

// Packets that reset the connection of a TCP packet, for its receiver and for its sender. The first one takes the
// packet's place in the stream. Checksums are correct.
std::vector<std::uint8_t> reset_for_receiver(std::span<const std::uint8_t> packet, const PacketView& view);
std::vector<std::uint8_t> reset_for_sender(std::span<const std::uint8_t> packet, const PacketView& view);

// The type-of-service byte of reset_for_sender(). Faults recognise the packet by it and leave it alone.
inline constexpr std::uint8_t service_of_resets = 0x48;

// The checksum over the pseudo header and the whole TCP or UDP segment; 0 if the packet's own checksum is correct.
std::uint16_t transport_checksum(std::span<const std::uint8_t> packet, const PacketView& view);

}  // namespace ordeal::nemesis
