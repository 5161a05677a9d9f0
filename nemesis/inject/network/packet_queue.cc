#include "nemesis/inject/network/packet_queue.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nfnetlink_queue.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <cerrno>
#include <cstring>
#include <stdexcept>

#include <system_error>
#include "nemesis/inject/network/namespace_visit.h"
#include "nemesis/inject/network/relay.h"
#include "nemesis/inject/network/simulated_network.h"
#include "os/netlink.h"

namespace ordeal::nemesis {
namespace {

// In packets; with a delay of 50 ms that allows more than a million a second.
constexpr std::uint32_t longest_queue = 65536;
constexpr int whole_packet = 0xFFFF;        // copies the complete packet to user space
constexpr std::uint32_t sent_by_us = 0x6f;  // the firewall mark of packets from send()
constexpr int receive_bytes = 8 << 20;

class KernelQueue final : public PacketQueue {
 public:
  KernelQueue(int network_namespace, const std::string& node, std::uint16_t queue);

  int descriptor() const override { return socket_.descriptor(); }
  void receive(const std::function<void(std::uint32_t, Packet)>& take) override;
  void accept(std::uint32_t number, Packet changed) override;
  void drop(std::uint32_t number) override;
  bool send(Packet packet) override;
  bool deliver(Packet packet) override;

 private:
  nlmsghdr* add_request(int type, std::size_t payload_bytes = 0);
  void send_verdict(std::uint32_t number, unsigned verdict, Packet changed);

  std::uint16_t queue_;
  os::Netlink socket_;
  os::Descriptor raw_;   // a raw socket for send()
  os::Descriptor link_;  // a packet socket for deliver()
};

KernelQueue::KernelQueue(int network_namespace, const std::string& node, std::uint16_t queue) try
    : queue_(queue),
      socket_(in_namespace(network_namespace, node, [] { return os::Netlink(NETLINK_NETFILTER); })),
      raw_(in_namespace(network_namespace, node, [] { return socket(AF_INET, SOCK_RAW | SOCK_CLOEXEC, IPPROTO_RAW); })),
      link_(in_namespace(network_namespace, node, [] { return socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC, 0); })) {
  if (!raw_.is_open()) throw std::system_error(errno, std::generic_category(), "cannot open a raw socket");
  if (setsockopt(descriptor(), SOL_SOCKET, SO_RCVBUFFORCE, &receive_bytes, sizeof receive_bytes) != 0)
    setsockopt(descriptor(), SOL_SOCKET, SO_RCVBUF, &receive_bytes, sizeof receive_bytes);
  setsockopt(raw_.get(), SOL_SOCKET, SO_MARK, &sent_by_us, sizeof sent_by_us);
  const int yes = 1;
  setsockopt(descriptor(), SOL_NETLINK, NETLINK_NO_ENOBUFS, &yes, sizeof yes);
  const nfqnl_msg_config_cmd bind{NFQNL_CFG_CMD_BIND, 0, htons(AF_INET)};
  const nfqnl_msg_config_params copy{htonl(whole_packet), NFQNL_COPY_PACKET};
  nlmsghdr* request = add_request(NFQNL_MSG_CONFIG);
  mnl_attr_put(request, NFQA_CFG_CMD, sizeof bind, &bind);
  mnl_attr_put(request, NFQA_CFG_PARAMS, sizeof copy, &copy);
  mnl_attr_put_u32(request, NFQA_CFG_QUEUE_MAXLEN, htonl(longest_queue));
  mnl_attr_put_u32(request, NFQA_CFG_FLAGS, htonl(NFQA_CFG_F_FAIL_OPEN));
  mnl_attr_put_u32(request, NFQA_CFG_MASK, htonl(NFQA_CFG_F_FAIL_OPEN));
  socket_.commit("cannot bind a packet queue (NFQUEUE)");
} catch (const std::system_error& error) {
  throw std::runtime_error(
      fmt::format("{}: {}; load the kernel modules: sudo modprobe -a nfnetlink_queue xt_NFQUEUE", node, error.what()));
}

nlmsghdr* KernelQueue::add_request(int type, std::size_t payload_bytes) {
  return socket_.add(NFNL_SUBSYS_QUEUE << 8 | type, 0, nfgenmsg{AF_UNSPEC, NFNETLINK_V0, htons(queue_)},
                     128 + payload_bytes);
}

void KernelQueue::receive(const std::function<void(std::uint32_t, Packet)>& take) {
  socket_.receive([&](const nlmsghdr* message) {
    const auto attribute = [&](int type) { return os::find_attribute(message, sizeof(nfgenmsg), type); };
    const nlattr *header = attribute(NFQA_PACKET_HDR), *payload = attribute(NFQA_PAYLOAD), *mark = attribute(NFQA_MARK);
    if (header == nullptr) return;
    const std::uint32_t number =
        ntohl(static_cast<const nfqnl_msg_packet_hdr*>(mnl_attr_get_payload(header))->packet_id);
    if (payload == nullptr || (mark != nullptr && ntohl(mnl_attr_get_u32(mark)) == sent_by_us))
      return accept(number, {});
    take(number, {static_cast<const std::uint8_t*>(mnl_attr_get_payload(payload)), mnl_attr_get_payload_len(payload)});
  });
}

void KernelQueue::accept(std::uint32_t number, Packet changed) {
  send_verdict(number, NF_ACCEPT, changed);
}

void KernelQueue::drop(std::uint32_t number) {
  send_verdict(number, NF_DROP, {});
}

void KernelQueue::send_verdict(std::uint32_t number, unsigned verdict, Packet changed) {
  const nfqnl_msg_verdict_hdr header{htonl(verdict), htonl(number)};
  nlmsghdr* request = add_request(NFQNL_MSG_VERDICT, changed.size());
  mnl_attr_put(request, NFQA_VERDICT_HDR, sizeof header, &header);
  if (!changed.empty()) mnl_attr_put(request, NFQA_PAYLOAD, changed.size(), changed.data());
  socket_.send();
}

// The kernel writes the checksum of the IP header.
bool KernelQueue::send(Packet packet) {
  sockaddr_in to{};
  to.sin_family = AF_INET;
  std::memcpy(&to.sin_addr, packet.data() + 16, sizeof to.sin_addr);
  const ssize_t sent =
      sendto(raw_.get(), packet.data(), packet.size(), MSG_DONTWAIT, reinterpret_cast<const sockaddr*>(&to), sizeof to);
  return sent == static_cast<ssize_t>(packet.size());
}

bool KernelQueue::deliver(Packet packet) {
  sockaddr_ll to{};
  to.sll_family = AF_PACKET;
  to.sll_protocol = htons(ETH_P_IP);
  to.sll_ifindex = 1;  // the loopback device, which the queues ignore
  return sendto(link_.get(), packet.data(), packet.size(), MSG_DONTWAIT, reinterpret_cast<const sockaddr*>(&to),
                sizeof to) > 0;
}

}  // namespace

std::unique_ptr<PacketQueue> open_packet_queue(int network_namespace, const std::string& node, std::uint16_t queue) {
  if (simulator::guest::is_active) return simulated_queue(network_namespace, queue);
  if (Relay* const relay = Relay::active()) return relay->queue(network_namespace, queue);
  return std::make_unique<KernelQueue>(network_namespace, node, queue);
}

}  // namespace ordeal::nemesis
