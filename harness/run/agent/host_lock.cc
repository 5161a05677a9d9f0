#include "harness/run/agent/host_lock.h"

#include <sys/socket.h>
#include <sys/un.h>

#include <cerrno>
#include <cstddef>
#include <cstring>
#include <string>
#include <string_view>
#include <thread>

#include "harness/cluster/nodes/cluster_error.h"

namespace ordeal::harness {

os::Descriptor lock_host(std::chrono::milliseconds within) {
  // The name of a socket that nobody listens on: the kernel knows it only as long as a process has the socket.
  constexpr std::string_view name("\0ordeal-agent", 13);
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  std::memcpy(address.sun_path, name.data(), name.size());
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + name.size());
  os::Descriptor lock(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const auto deadline = std::chrono::steady_clock::now() + within;
  while (::bind(lock.get(), reinterpret_cast<const sockaddr*>(&address), size) != 0) {
    if (errno != EADDRINUSE) throw ClusterError(std::string("cannot lock the host: ") + std::strerror(errno));
    if (std::chrono::steady_clock::now() >= deadline) {
      throw ClusterError("another ordeal run is using this host; wait for it to finish, or use another host");
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
  return lock;
}

}  // namespace ordeal::harness
