#include "nemesis/inject/process/signal_processes.h"

#include <fmt/format.h>
#include <signal.h>

#include <cerrno>
#include <cstring>
#include <stdexcept>

namespace ordeal::nemesis {

void signal_all(const Node& node, const std::vector<pid_t>& processes, int signal_number) {
  for (const pid_t process : processes)
    if (kill(process, signal_number) != 0 && errno != ESRCH)
      throw std::runtime_error(fmt::format("{}: cannot send {} to process {}: {}; a node must not change its user",
                                           node, strsignal(signal_number), process, std::strerror(errno)));
}

}  // namespace ordeal::nemesis
