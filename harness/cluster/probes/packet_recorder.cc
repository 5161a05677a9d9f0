#include "harness/cluster/probes/packet_recorder.h"

#include <arpa/inet.h>
#include <poll.h>

#include <algorithm>
#include <cstring>

#include "harness/record/redaction/secrets.h"
#include "simulator/guest/guest.h"

namespace ordeal::harness {
namespace {

constexpr std::uint32_t pcap_snapshot_length = 65536;

// In the byte order of this machine, which readers recognize by the magic number.
template <typename Field>
void put_pcap_fields(std::string& file, auto... numbers) {
  for (const Field field : {static_cast<Field>(numbers)...})
    file.append(reinterpret_cast<const char*>(&field), sizeof field);
}

}  // namespace

PacketRecorder::PacketRecorder(const std::vector<SandboxNode>& nodes, std::size_t most_bytes)
    : most_bytes_(most_bytes) {
  for (const SandboxNode& node : nodes)
    taps_.push_back(nemesis::open_packet_tap(node.network_namespace, node.name, {.with_outgoing = true}));
  // The simulator keeps the latest packets by itself. One more thread would change the run that is being replayed.
  if (!simulator::guest::is_active) thread_ = std::thread([this] { run(); });
}

void PacketRecorder::run() {
  std::vector<pollfd> polled{{.fd = stopping_.descriptor(), .events = POLLIN, .revents = 0}};
  for (const auto& tap : taps_) polled.push_back({.fd = tap->descriptor(), .events = POLLIN, .revents = 0});
  while (polled.front().revents == 0) {
    poll(polled.data(), polled.size(), -1);
    for (const auto& tap : taps_) {
      for (int left = 10'000; left > 0 && receive(*tap);) --left;  // a busy node must not hide the others
    }
  }
}

bool PacketRecorder::receive(nemesis::PacketTap& tap) {
  using enum nemesis::TappedPacket::Path;
  constexpr std::size_t source_offset = 12;
  static const in_addr_t clients = inet_addr(Network::harness_address().c_str());
  const auto packet = tap.receive();
  if (!packet) return false;
  const bool from_clients =
      packet->path == incoming && std::memcmp(packet->bytes.data() + source_offset, &clients, sizeof clients) == 0;
  if (packet->path != outgoing && !from_clients) return true;
  packets_.push_back({packet->time, {packet->bytes.begin(), packet->bytes.end()}});
  for (bytes_ += sizeof(Packet) + packets_.back().bytes.size(); bytes_ > most_bytes_; packets_.pop_front()) {
    bytes_ -= sizeof(Packet) + packets_.front().bytes.size();
    discarded_until_ = std::max(discarded_until_, packets_.front().time);
  }
  return true;
}

void PacketRecorder::stop() {
  stopping_.notify();
  if (thread_.joinable()) thread_.join();
}

PacketRecorder::Capture PacketRecorder::finish(std::chrono::nanoseconds from, std::chrono::nanoseconds to) {
  constexpr std::uint32_t nanosecond_magic = 0xa1b23c4d, raw_ip = 101;
  constexpr std::chrono::seconds second{1};
  stop();
  for (const auto& tap : taps_) {
    while (simulator::guest::is_active && receive(*tap)) continue;
  }
  Capture capture{
      .pcap = {},
      .complete = discarded_until_ < from && std::ranges::none_of(taps_, &nemesis::PacketTap::has_overflowed)};
  put_pcap_fields<std::uint32_t>(capture.pcap, nanosecond_magic);
  put_pcap_fields<std::uint16_t>(capture.pcap, 2, 4);  // the version
  put_pcap_fields<std::uint32_t>(capture.pcap, 0, 0, pcap_snapshot_length, raw_ip);
  std::erase_if(packets_, [&](const Packet& packet) { return packet.time < from || packet.time > to; });
  std::ranges::stable_sort(packets_, {}, &Packet::time);
  for (const auto& [time, bytes] : packets_) {
    put_pcap_fields<std::uint32_t>(capture.pcap, time / second, (time % second).count(), bytes.size(), bytes.size());
    capture.pcap += without_credentials(bytes, TextSyntax::prose);
  }
  return capture;
}

}  // namespace ordeal::harness
