// junit.xml: one <testsuite> for the run, one <testcase> for each finding, in the dialect that CI servers read. Pure;
// any thread.
//
//   valid                  passes; its sentence is in <system-out>
//   invalid, unavailable   <failure>: the target broke a promise
//   unknown                <error>: the check found no answer, which is not the target's fault, but no success either
//   not-exercised          <error> too. CI servers show <skipped> as harmless, yet `ordeal` exits with 2 and the run
//                          proves nothing: a green build must not be made of it
//
// So the suite is green exactly when the exit code is 0. If no finding has the verdict of the run, which may be
// not-exercised as a whole, there is an additional test case named `verdict`.

#pragma once

#include <string>
#include <utility>
#include <vector>

#include "harness/record/results/results.h"

namespace ordeal::harness {

std::string to_junit(const Results& results);

struct JunitCase {
  std::string name;
  std::string element = "system-out";  // for a case that passed; otherwise "failure", "error" or "skipped"
  std::string type{}, message{}, text{};
  double time_s = 0;
};

// The document for a run or a campaign. `started` is in ISO 8601.
std::string junit_suite(const std::string& name, const std::string& started, const std::vector<JunitCase>& cases,
                        const std::vector<std::pair<const char*, std::string>>& properties = {});

}  // namespace ordeal::harness
