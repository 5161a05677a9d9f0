#include "nemesis/inject/network/packet_tap.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <net/if_arp.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <stdexcept>

#include "nemesis/inject/network/namespace_visit.h"
#include "nemesis/inject/network/relay.h"
#include "nemesis/inject/network/simulated_network.h"
#include "os/descriptor.h"

namespace ordeal::nemesis {
namespace {

class KernelTap final : public PacketTap {
 public:
  KernelTap(const std::string& node, TapOptions options)
      : copied_bytes_(options.headers_only ? 128 : buffer_.size()),
        socket_(::socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK,
                         htons(options.with_outgoing ? ETH_P_ALL : ETH_P_IP))) {
    if (!socket_.is_open()) {
      throw std::runtime_error(
          fmt::format("cannot capture the packets of {}: {}; {}", node, std::strerror(errno),
                      options.on_host ? "log in as root@HOST" : "run `ordeal doctor` to check this machine"));
    }
    const auto set = [&](int option, int value) {
      return setsockopt(socket_.get(), SOL_SOCKET, option, &value, sizeof value) == 0;
    };
    constexpr int kernel_buffer_bytes = 8 << 20;  // for when the reader has to wait for a CPU
    if (!set(SO_RCVBUFFORCE, kernel_buffer_bytes)) set(SO_RCVBUF, kernel_buffer_bytes);
    set(SO_TIMESTAMPNS, 1);
  }

  int descriptor() const override { return socket_.get(); }

  std::optional<TappedPacket> receive() override {
    while (true) {
      sockaddr_ll link{};
      iovec into{buffer_.data(), copied_bytes_};
      alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(timespec))> control{};
      msghdr message{&link, sizeof link, &into, 1, control.data(), control.size(), 0};
      const ssize_t length = recvmsg(descriptor(), &message, MSG_TRUNC);
      if (length < 0) return std::nullopt;
      const cmsghdr* stamp = CMSG_FIRSTHDR(&message);
      if (link.sll_protocol != htons(ETH_P_IP) || stamp == nullptr) continue;
      timespec time{};
      std::memcpy(&time, CMSG_DATA(stamp), sizeof time);
      return TappedPacket{{buffer_.data(), std::min(static_cast<std::size_t>(length), buffer_.size())},
                          std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec),
                          path_of(link)};
    }
  }

  bool has_overflowed() override {
    tpacket_stats counts{};
    socklen_t size = sizeof counts;
    getsockopt(descriptor(), SOL_PACKET, PACKET_STATISTICS, &counts, &size);
    return counts.tp_drops > 0;
  }

 private:
  static TappedPacket::Path path_of(const sockaddr_ll& link) {
    using enum TappedPacket::Path;
    if (link.sll_hatype == ARPHRD_LOOPBACK) return other;
    return link.sll_pkttype == PACKET_OUTGOING ? outgoing : link.sll_pkttype == PACKET_HOST ? incoming : other;
  }

  std::array<std::uint8_t, 65536> buffer_{};
  const std::size_t copied_bytes_;
  const os::Descriptor socket_;
};

}  // namespace

std::unique_ptr<PacketTap> open_packet_tap(int network_namespace, const std::string& node, TapOptions options) {
  if (simulator::guest::is_active) return simulated_tap(network_namespace, options);
  if (Relay* const relay = Relay::active()) return relay->tap(network_namespace, options);
  const NamespaceVisit visit(network_namespace, node);
  return std::make_unique<KernelTap>(node, options);
}

}  // namespace ordeal::nemesis
