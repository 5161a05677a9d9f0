// Whether this machine offers everything that the tests on clusters use. For tests; main thread only.

#pragma once

#include <gtest/gtest.h>

#include <string>

#include "harness/record/testing/ended_program.h"
#include "harness/record/testing/temporary_directory.h"
#include "nemesis/inject/testing/machine_needs.h"

namespace ordeal::harness {

// The reason for ORDEAL_SKIP_UNLESS_POSSIBLE; empty: nothing is missing. Fails the test if `ordeal doctor` is broken.
inline std::string why_no_clusters() {
  const TemporaryDirectory folder;
  const EndedProgram doctor = run_to_its_end({ORDEAL_PROGRAM, "doctor"}, folder.path() / "output");
  if (doctor.exit_code == 0) return "";
  const std::size_t missing = doctor.output.find("MISSING");
  if (doctor.exit_code == 255 && missing != std::string::npos && doctor.output.find("CRASHED") == std::string::npos)
    return "ordeal doctor: " + doctor.output.substr(missing);
  ADD_FAILURE() << "`ordeal doctor` itself failed, with exit code " << doctor.exit_code << ":\n" << doctor.output;
  return "`ordeal doctor` failed";
}

}  // namespace ordeal::harness
