#include "harness/cluster/packet_recorder.h"

#include <arpa/inet.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <linux/sockios.h>
#include <net/if_arp.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <algorithm>
#include <cstring>

#include "harness/cluster/secrets.h"
#include "harness/cluster/traffic_capture.h"

namespace ordeal::harness {
namespace {

constexpr std::uint32_t pcap_snapshot_length = 65536;

// In the byte order of this machine, which readers recognize by the magic number.
template <typename Field>
void put_pcap_fields(std::string& file, auto... numbers) {
  for (const Field field : {static_cast<Field>(numbers)...})
    file.append(reinterpret_cast<const char*>(&field), sizeof field);
}

// Of the last packet that was received. The first call turns timestamps on.
std::chrono::nanoseconds kernel_timestamp(int socket) {
  timespec time{};
  ioctl(socket, SIOCGSTAMPNS, &time);
  return std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
}

}  // namespace

PacketRecorder::PacketRecorder(const std::vector<SandboxNode>& nodes, std::size_t most_bytes)
    : most_bytes_(most_bytes), buffer_(pcap_snapshot_length, '\0') {
  for (const SandboxNode& node : nodes) {
    sockets_.push_back(
        open_packet_socket(node.network_namespace, node.name, /*on_host=*/false, /*with_outgoing=*/true));
    kernel_timestamp(sockets_.back().get());
  }
  thread_ = std::thread([this] { run(); });
}

void PacketRecorder::run() {
  std::vector<pollfd> polled{{.fd = stopping_.descriptor(), .events = POLLIN, .revents = 0}};
  for (const os::Descriptor& socket : sockets_) polled.push_back({.fd = socket.get(), .events = POLLIN, .revents = 0});
  while (polled.front().revents == 0) {
    poll(polled.data(), polled.size(), -1);
    for (const os::Descriptor& socket : sockets_) {
      for (int left = 10'000; left > 0 && receive(socket.get());) --left;  // a busy node must not hide the others
    }
  }
}

bool PacketRecorder::receive(int socket) {
  constexpr std::size_t source_offset = 12;
  static const in_addr_t clients = inet_addr(Network::harness_address().c_str());
  sockaddr_ll link{};
  socklen_t size = sizeof link;
  const ssize_t length = recvfrom(socket, buffer_.data(), buffer_.size(), 0, reinterpret_cast<sockaddr*>(&link), &size);
  if (length < 0) return false;
  if (link.sll_protocol != htons(ETH_P_IP) || link.sll_hatype == ARPHRD_LOOPBACK) return true;
  const bool from_clients =
      link.sll_pkttype == PACKET_HOST && std::memcmp(&buffer_[source_offset], &clients, sizeof clients) == 0;
  if (link.sll_pkttype != PACKET_OUTGOING && !from_clients) return true;
  packets_.push_back({kernel_timestamp(socket), buffer_.substr(0, static_cast<std::size_t>(length))});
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
  Capture capture{.pcap = {}, .complete = discarded_until_ < from};
  for (const os::Descriptor& socket : sockets_) {
    tpacket_stats counts{};
    socklen_t size = sizeof counts;
    getsockopt(socket.get(), SOL_PACKET, PACKET_STATISTICS, &counts, &size);
    if (counts.tp_drops > 0) capture.complete = false;
  }
  put_pcap_fields<std::uint32_t>(capture.pcap, nanosecond_magic);
  put_pcap_fields<std::uint16_t>(capture.pcap, 2, 4);  // the version
  put_pcap_fields<std::uint32_t>(capture.pcap, 0, 0, pcap_snapshot_length, raw_ip);
  std::erase_if(packets_, [&](const Packet& packet) { return packet.time < from || packet.time > to; });
  std::ranges::stable_sort(packets_, {}, &Packet::time);
  for (const auto& [time, bytes] : packets_) {
    put_pcap_fields<std::uint32_t>(capture.pcap, time / second, (time % second).count(), bytes.size(), bytes.size());
    capture.pcap += redacted(bytes);
  }
  return capture;
}

}  // namespace ordeal::harness
