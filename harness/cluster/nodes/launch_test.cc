#include "harness/cluster/nodes/launch.h"

#include <gtest/gtest.h>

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
  for (int start = 0; start < 20; ++start) {
    os::Process process = launch({.arguments = {"/bin/sh", "-c", "exit 7"}}, {.name = "n1", .address = "127.0.0.1"});
    ASSERT_EQ(os::describe_status(process.wait()), "exit status 7");
  }
}

}  // namespace
}  // namespace ordeal::harness
