// For tests: the anomaly of a check's finding.

#pragma once

#include <string>

#include "checker/event_check.h"

namespace ordeal::checker {

inline std::string first_anomaly(const EventCheck& check) {
  const NamedViolations anomalies = check.anomalies();
  return anomalies.empty() ? "" : anomalies.front().anomaly;
}

}  // namespace ordeal::checker
