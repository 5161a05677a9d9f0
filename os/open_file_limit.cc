#include "os/open_file_limit.h"

#include <sys/resource.h>

#include <algorithm>

namespace ordeal::os {

std::uint64_t raise_open_file_limit(std::uint64_t wanted) {
  rlimit limit{};
  ::getrlimit(RLIMIT_NOFILE, &limit);
  const rlimit raised{std::clamp<rlim_t>(wanted, limit.rlim_cur, limit.rlim_max), limit.rlim_max};
  return ::setrlimit(RLIMIT_NOFILE, &raised) == 0 ? raised.rlim_cur : limit.rlim_cur;
}

bool is_within_open_file_limit(int descriptor, double share) {
  rlimit limit{};
  ::getrlimit(RLIMIT_NOFILE, &limit);
  return descriptor < share * static_cast<double>(limit.rlim_cur);
}

}  // namespace ordeal::os
