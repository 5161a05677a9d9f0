#include "simulator/supervisor/packets.h"

#include "nemesis/inject/network/ipv4_packet.h"

namespace ordeal::simulator {

std::vector<std::uint8_t> packet_of(const Segment& segment) {
  const nemesis::TcpHeader header{segment.from.ip,  segment.to.ip,        segment.from.port, segment.to.port,
                                  segment.sequence, segment.acknowledged, segment.service,   segment.flags};
  return (segment.is_datagram ? nemesis::udp_packet : nemesis::tcp_packet)(header, segment.data());
}

std::optional<Segment> segment_of(const std::vector<std::uint8_t>& packet) {
  const auto view = nemesis::view_of(packet);
  if (!view || nemesis::transport_checksum(packet, *view) != 0) return std::nullopt;
  const nemesis::TcpHeader tcp = view->tcp ? nemesis::tcp_header_of(packet, *view) : nemesis::TcpHeader{};
  return Segment{
      .from = {view->source, view->source_port},
      .to = {view->destination, view->destination_port},
      .sequence = tcp.sequence,
      .acknowledged = tcp.acknowledges,
      .flags = tcp.flags,
      .payload = std::make_shared<const std::string>(packet.data() + view->payload, packet.data() + view->end),
      .dialed = view->destination,
      .service = view->service,
      .is_datagram = !view->tcp};
}

}  // namespace ordeal::simulator
