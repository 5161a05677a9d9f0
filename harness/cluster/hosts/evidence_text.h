// What an injector observed, as fields of a frame, and back. Pure; any thread.

#pragma once

#include "harness/cluster/hosts/frames.h"
#include "nemesis/inject/injector.h"

namespace ordeal::harness {

boost::json::object to_fields(const nemesis::Evidence& evidence);
nemesis::Evidence evidence_of(const Frame& frame);

}  // namespace ordeal::harness
