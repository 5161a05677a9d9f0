// Would a green verdict about this history say anything?  Pure; one thread.

#pragma once

#include <string>

#include "checker/event_source.h"

namespace ordeal::checker {

// Why it would say nothing, as a sentence without a full stop: there was no operation, or none was answered. Empty: it
// would say something. A history of writes alone counts as soon as one of them may have taken effect. Rewinds the
// source before and after, and reads no further than it must.
std::string why_nothing_is_proven(EventSource& source);

}  // namespace ordeal::checker
