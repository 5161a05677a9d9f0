#include "harness/run/process/failure.h"

#include <exception>

#include <new>
#include "checker/formats/history_reader.h"
#include "checker/history.h"
#include "checker/pipeline/assumptions.h"
#include "harness/config/config_error.h"
#include "harness/report/model/exit_code.h"
#include "os/log.h"

namespace ordeal::harness {
namespace {

int fail(ExitCode code, const std::exception& error) {
  os::log_error("{}", error.what());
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
    os::log_message(os::LogLevel::error,  // does not allocate
                    "out of memory; give the process more memory (see ulimit -v), or lower --memory-limit so that a "
                    "check stops in time");
    return static_cast<int>(ExitCode::harness_failure);
  } catch (const std::exception& error) {
    return fail(ExitCode::harness_failure, error);
  }
}

}  // namespace ordeal::harness
