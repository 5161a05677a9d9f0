#include "harness/run/process/outlive_readers.h"

#include <signal.h>
#include <sys/types.h>
#include <unistd.h>

#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <cstdio>

namespace ordeal::harness {
namespace {

// The write function of a stream; `cookie` holds the file descriptor.
ssize_t write_or_drop(void* cookie, const char* data, std::size_t size) {
  const int file = static_cast<int>(reinterpret_cast<std::intptr_t>(cookie));
  for (std::size_t done = 0; done < size;) {
    const ssize_t written = ::write(file, data + done, size - done);
    if (written < 0 && errno == EINTR) continue;
    if (written < 0 && errno == EPIPE) return static_cast<ssize_t>(size);
    if (written < 0) return static_cast<ssize_t>(done);
    done += static_cast<std::size_t>(written);
  }
  return static_cast<ssize_t>(size);
}

// A stream that never reports an error, so that printing needs no error handling.
std::FILE* lasting_stream(int file, int buffering) {
  std::FILE* stream = ::fopencookie(reinterpret_cast<void*>(static_cast<std::intptr_t>(file)), "w",
                                    {.read = nullptr, .write = write_or_drop, .seek = nullptr, .close = nullptr});
  if (stream != nullptr) std::setvbuf(stream, nullptr, buffering, BUFSIZ);
  return stream;
}

}  // namespace

void outlive_readers() {
  struct sigaction action = {};
  action.sa_handler = [](int) {};  // SIG_IGN would be inherited by the nodes
  action.sa_flags = SA_RESTART;
  ::sigaction(SIGPIPE, &action, nullptr);
  std::fflush(nullptr);
  if (std::FILE* out = lasting_stream(STDOUT_FILENO, ::isatty(STDOUT_FILENO) != 0 ? _IOLBF : _IOFBF)) stdout = out;
  if (std::FILE* err = lasting_stream(STDERR_FILENO, _IONBF)) stderr = err;
}

}  // namespace ordeal::harness
