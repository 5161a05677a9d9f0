#include "harness/run/process/failure.h"

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include <cstdio>
#include <exception>

#include <new>
#include "checker/formats/history_reader.h"
#include "checker/history.h"
#include "checker/pipeline/assumptions.h"
#include "harness/config/config_error.h"
#include "harness/report/model/exit_code.h"

namespace ordeal::harness {
namespace {

int fail(ExitCode code, const std::exception& error) {
  fmt::print(stderr, "ordeal: error: {}\n", error.what());
  return static_cast<int>(code);
}

}  // namespace

int report_failure(const std::function<int()>& body) {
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
    std::fputs(
        "ordeal: error: out of memory; give the process more memory (see ulimit -v), or lower --memory-limit so that a "
        "check stops in time\n",
        stderr);
    return static_cast<int>(ExitCode::harness_failure);
  } catch (const std::exception& error) {
    // There is a log only once there is a run folder.
    if (const auto log = spdlog::get("ordeal")) log->error("{}", error.what());
    return fail(ExitCode::harness_failure, error);
  }
}

}  // namespace ordeal::harness
