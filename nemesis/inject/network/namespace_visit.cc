#include "nemesis/inject/network/namespace_visit.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sched.h>

#include <cassert>
#include <cerrno>
#include <cstring>
#include <stdexcept>

namespace ordeal::nemesis {

NamespaceVisit::NamespaceVisit(int network_namespace, const std::string& node)
    : home_(open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC)) {
  if (home_.get() >= 0 && setns(network_namespace, CLONE_NEWNET) == 0) return;
  throw std::runtime_error(fmt::format("cannot enter the network namespace of {}: {}", node, std::strerror(errno)));
}

NamespaceVisit::~NamespaceVisit() {
  const int returned = setns(home_.get(), CLONE_NEWNET);
  assert(returned == 0);  // in the wrong namespace, everything that follows would be wrong
}

}  // namespace ordeal::nemesis
