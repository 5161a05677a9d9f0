#include "harness/run/process/failure.h"

#include <sys/mman.h>

#include <array>
#include <cassert>
#include <exception>

#include <new>
#include "checker/formats/history_reader.h"
#include "checker/history.h"
#include "checker/pipeline/assumptions.h"
#include "harness/record/results/exit_code.h"
#include "harness/spec/schema/config_error.h"
#include "os/log.h"

namespace ordeal::harness {
namespace {

struct SharedFailure {
  std::array<char, 4000> message;
  std::size_t length;
  bool is_crash;
};

// Forked processes inherit the mapping, so the first call must come before any fork.
SharedFailure& shared_failure() {
  static void* const memory =
      ::mmap(nullptr, sizeof(SharedFailure), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  assert(memory != MAP_FAILED);
  return *static_cast<SharedFailure*>(memory);
}

int fail(ExitCode code, const std::exception& error) {
  set_failure(error.what());
  os::log_error("{}", error.what());
  return static_cast<int>(code);
}

}  // namespace

Failure last_failure() {
  const SharedFailure& shared = shared_failure();
  return {{shared.message.data(), shared.length}, shared.is_crash};
}

void set_failure(std::string_view message, bool is_crash) {
  SharedFailure& shared = shared_failure();
  shared.length = message.copy(shared.message.data(), shared.message.size());
  shared.is_crash = is_crash;
}

int report_failure(const std::function<int()>& body) {
  set_failure("");
  try {
    return body();
  } catch (const ConfigError& error) {
    return fail(ExitCode::usage, error);
  } catch (const checker::BadRequest& error) {
    return fail(ExitCode::usage, error);
  } catch (const checker::FormatError& error) {
    return fail(ExitCode::usage, error);
  } catch (const checker::InputTooLarge& error) {
    return fail(ExitCode::usage, error);
  } catch (const checker::MalformedHistory& error) {
    return fail(ExitCode::usage, error);
  } catch (const std::bad_alloc&) {
    set_failure("out of memory");
    os::log_message(os::LogLevel::error,  // does not allocate
                    "out of memory; give the process more memory (see ulimit -v), or lower --memory-limit so that a "
                    "check stops in time");
    return static_cast<int>(ExitCode::harness_failure);
  } catch (const std::exception& error) {
    return fail(ExitCode::harness_failure, error);
  }
}

}  // namespace ordeal::harness
