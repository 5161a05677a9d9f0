// Reads the section that describes a client's requests: `http`, `resp`, `lines`, `grpc` or `cli`. Throws ConfigError.
// Any thread.

#pragma once

#include <string>

#include "harness/spec/schema/reader.h"
#include "harness/spec/target/client_templates.h"

namespace ordeal::harness {

ClientTemplates client_templates_of(const Setting& setting, Protocol protocol = Protocol::http);

}  // namespace ordeal::harness
