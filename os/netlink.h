// A netlink socket that sends many requests in one system call. It stays in the network namespace in which it was
// created. One thread at a time.
//
//   Netlink netlink(NETLINK_ROUTE);
//   mnl_attr_put_strz(netlink.add(RTM_DELLINK, 0, ifinfomsg{}), IFLA_IFNAME, "eth0");
//   netlink.commit("cannot delete eth0");

#pragma once

#include <libmnl/libmnl.h>

#include <cstring>
#include <functional>
#include <string>
#include <vector>

#include "os/descriptor.h"

namespace ordeal::os {

class Netlink {
 public:
  explicit Netlink(int protocol);  // throws std::system_error
  int descriptor() const { return socket_.get(); }

  // Appends a request with room for `attribute_bytes`. The pointer is valid until the next call.
  nlmsghdr* add(int type, int flags, const auto& header, std::size_t attribute_bytes = 1024) {
    nlmsghdr* request = append(type, flags, sizeof header + attribute_bytes);
    std::memcpy(mnl_nlmsg_put_extra_header(request, sizeof header), &header, sizeof header);
    return request;
  }

  using Handler = std::function<void(const nlmsghdr* message)>;
  // Sends the requests and handles the responses. Throws std::system_error with `failure` if the kernel rejects one.
  void commit(const std::string& failure, const Handler& handle = {});

  // The two halves of commit(). Both return 0 or the first errno. receive() never blocks.
  int send();
  int receive(const Handler& handle);

 private:
  nlmsghdr* append(int type, int flags, std::size_t room);
  void finish_request();

  Descriptor socket_;
  std::vector<char> requests_;
  std::size_t last_request_ = 0;  // its offset
};

// Appends an attribute that contains whatever `fill` appends.
void nest(nlmsghdr* request, std::uint16_t type, const auto& fill) {
  nlattr* start = mnl_attr_nest_start(request, type);
  fill();
  mnl_attr_nest_end(request, start);
}

// The last attribute of that type in a message with a header of `header_bytes`, or in a nest; nullptr: there is none.
const nlattr* find_attribute(const nlmsghdr* message, std::size_t header_bytes, int type);
const nlattr* find_attribute(const nlattr* nest, int type);

}  // namespace ordeal::os
