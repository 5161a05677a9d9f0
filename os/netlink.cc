#include "os/netlink.h"

#include <cerrno>
#include <system_error>

namespace ordeal::os {
namespace {

constexpr std::size_t longest_message = 0xFFFF + 4096;  // a queued IP packet with its attributes

const nlattr* find_between(const void* begin, const void* end, int type) {
  const auto left = [&](const void* at) { return static_cast<const char*>(end) - static_cast<const char*>(at); };
  const nlattr* found = nullptr;
  for (auto* at = static_cast<const nlattr*>(begin); mnl_attr_ok(at, static_cast<int>(left(at)));
       at = mnl_attr_next(at))
    if (mnl_attr_get_type(at) == type) found = at;
  return found;
}

}  // namespace

Netlink::Netlink(int protocol) : socket_(::socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, protocol)) {
  if (!socket_.is_open()) throw std::system_error(errno, std::generic_category(), "cannot open a netlink socket");
}

void Netlink::finish_request() {
  if (requests_.empty()) return;
  requests_.resize(last_request_ + reinterpret_cast<const nlmsghdr*>(&requests_[last_request_])->nlmsg_len);
}

nlmsghdr* Netlink::append(int type, int flags, std::size_t room) {
  finish_request();
  last_request_ = requests_.size();
  requests_.resize(last_request_ + sizeof(nlmsghdr) + room);
  nlmsghdr* request = mnl_nlmsg_put_header(&requests_[last_request_]);
  request->nlmsg_type = static_cast<std::uint16_t>(type);
  request->nlmsg_flags = static_cast<std::uint16_t>(NLM_F_REQUEST | flags);
  return request;
}

int Netlink::send() {
  finish_request();
  const int error = socket_.write_all({requests_.data(), requests_.size()}) ? 0 : errno;
  requests_.clear();
  return error;
}

int Netlink::receive(const Handler& handle) {
  alignas(nlmsghdr) char buffer[longest_message];
  int error = 0;
  for (int left = 0; (left = static_cast<int>(socket_.read_some(buffer))) > 0;) {
    for (auto* at = reinterpret_cast<nlmsghdr*>(buffer); mnl_nlmsg_ok(at, left); at = mnl_nlmsg_next(at, &left)) {
      if (at->nlmsg_type == NLMSG_ERROR && error == 0)
        error = -static_cast<nlmsgerr*>(mnl_nlmsg_get_payload(at))->error;
      if (at->nlmsg_type >= NLMSG_MIN_TYPE && handle) handle(at);
    }
  }
  return error == 0 && errno != EAGAIN ? errno : error;
}

// The kernel executes requests while they are sent, so all errors have arrived afterwards.
void Netlink::commit(const std::string& failure, const Handler& handle) {
  int error = send();
  if (error == 0) error = receive(handle);
  if (error != 0) throw std::system_error(error, std::generic_category(), failure);
}

const nlattr* find_attribute(const nlmsghdr* message, std::size_t header_bytes, int type) {
  return find_between(mnl_nlmsg_get_payload_offset(message, header_bytes), mnl_nlmsg_get_payload_tail(message), type);
}

const nlattr* find_attribute(const nlattr* nest, int type) {
  return find_between(mnl_attr_get_payload(nest), mnl_attr_next(nest), type);
}

}  // namespace ordeal::os
