#include "harness/cluster/launch.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <string>
#include <thread>
#include <vector>

namespace ordeal::harness {
namespace {

// Each number gives another call stack, which AddressSanitizer records under a lock.
[[gnu::noinline]] void allocate_by_way_of(unsigned number, std::vector<std::string>& texts) {
  if (number == 0) {
    texts.emplace_back(100, 'x');
  } else if (number % 2 == 0) {
    allocate_by_way_of(number / 2, texts);
    texts.clear();
  } else {
    allocate_by_way_of(number / 2, texts);
    texts.resize(1);
  }
}

// A child inherits the allocator's locks as another thread held them, and AddressSanitizer does not release them. So a
// child that allocates before its exec hangs there.
TEST(Launch, StartsProgramsWhileAnotherThreadAllocates) {
  const std::jthread allocating([](const std::stop_token& stop) {
    std::vector<std::string> texts;
    for (unsigned number = 0; !stop.stop_requested(); ++number) allocate_by_way_of(number, texts);
  });
  const int nowhere = ::open("/dev/null", O_WRONLY | O_CLOEXEC);
  const Launch program{.executable = "/bin/sh",
                       .arguments = {"-c", "exit 7"},
                       .working_folder = "/",
                       .output = {nowhere, nowhere},
                       .node = {.name = "n1", .address = "127.0.0.1", .network_namespace = -1}};
  for (int start = 0; start < 20; ++start) {
    int status = 0;
    ASSERT_GT(::waitpid(launch(program), &status, 0), 0);
    ASSERT_EQ(WEXITSTATUS(status), 7);
  }
  ::close(nowhere);
}

}  // namespace
}  // namespace ordeal::harness
