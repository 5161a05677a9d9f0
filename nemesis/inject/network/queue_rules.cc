#include "nemesis/inject/network/queue_rules.h"

#include <fmt/format.h>

#include "nemesis/inject/network/iptables_rules.h"

namespace ordeal::nemesis {
namespace {

std::string queue_chain(std::uint64_t fault) {
  return fmt::format("ordeal-{}-queue", fault);
}

}  // namespace

std::string rules_to_queue(std::uint64_t fault, const std::vector<std::string>& sources,
                           std::optional<std::uint16_t> port, const std::string& hook) {
  std::string text = fmt::format("*mangle\n:{} - [0:0]\n", queue_chain(fault));
  for (const std::string& source : sources) {
    for (const std::string& one : port_conditions(port)) {
      text += fmt::format("-A {} -s {}/32{} -j NFQUEUE --queue-num {} --queue-bypass\n", queue_chain(fault), source,
                          one, queue_number);
    }
  }
  return text + fmt::format("-A {} ! -i lo -j {}\nCOMMIT\n", hook, queue_chain(fault));
}

std::string rules_to_unqueue(std::uint64_t fault, const std::string& hook) {
  return fmt::format("*mangle\n-D {0} ! -i lo -j {1}\n-F {1}\n-X {1}\nCOMMIT\n", hook, queue_chain(fault));
}

std::string rules_to_watch(std::uint16_t port) {
  return fmt::format(
      "*mangle\n:ordeal-watch - [0:0]\n-A ordeal-watch -p tcp --dport {} -j NFQUEUE --queue-num {} --queue-bypass\n"
      "-A PREROUTING ! -i lo -j ordeal-watch\nCOMMIT\n",
      port, watch_queue_number);
}

std::string rules_to_unwatch() {
  return "*mangle\n-D PREROUTING ! -i lo -j ordeal-watch\n-F ordeal-watch\n-X ordeal-watch\nCOMMIT\n";
}

}  // namespace ordeal::nemesis
