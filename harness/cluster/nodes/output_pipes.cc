#include "harness/cluster/nodes/output_pipes.h"

#include <fcntl.h>
#include <poll.h>

#include <cerrno>
#include <utility>

namespace ordeal::harness {
namespace {

constexpr int output_pipe_bytes = 256 << 10;  // the pipes of all parallel runs share a limit of 64 MiB by default

}  // namespace

OutputPipes::OutputPipes(std::array<os::Descriptor, 2> files) : files_(std::move(files)), buffer_(output_pipe_bytes) {
  for (const os::Pipe& pipe : pipes_) {
    ::fcntl(pipe.read_end.get(), F_SETPIPE_SZ, output_pipe_bytes);
    ::fcntl(pipe.read_end.get(), F_SETFL, O_NONBLOCK);
  }
  thread_ = std::thread([this] { copy_until_stopped(); });
}

OutputPipes::~OutputPipes() {
  stop_.notify();
  thread_.join();
  flush();
}

std::array<os::Descriptor, 2> OutputPipes::take_write_ends() {
  return {std::move(pipes_[0].write_end), std::move(pipes_[1].write_end)};
}

// One read empties a pipe, so a node that floods its output cannot hold up the caller.
void OutputPipes::flush() {
  const std::lock_guard lock(mutex_);
  for (std::size_t i = 0; i < pipes_.size(); ++i) {
    const ssize_t count = pipes_[i].read_end.read_some(buffer_);
    if (count > 0) files_[i].write_all({buffer_.data(), static_cast<std::size_t>(count)});
  }
}

void OutputPipes::copy_until_stopped() {
  std::array polled{pollfd{stop_.descriptor(), POLLIN, 0}, pollfd{pipes_[0].read_end.get(), POLLIN, 0},
                    pollfd{pipes_[1].read_end.get(), POLLIN, 0}};
  while (polled[0].revents == 0) {
    TEMP_FAILURE_RETRY(::poll(polled.data(), polled.size(), -1));
    flush();
    for (pollfd& pipe : polled)
      if (pipe.revents == POLLHUP) pipe.fd = -1;  // it is empty, and all writers have closed it
  }
}

}  // namespace ordeal::harness
