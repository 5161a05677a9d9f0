// The web server of `ordeal serve`: HTTP/1.1, read-only.
//
// A single thread serves all connections in small steps. So pages are answered while an archive is being sent, and a
// campaign on the same machine is hardly slowed down.

#pragma once

#include <functional>
#include <string>

#include "harness/campaign/serve/admission.h"
#include "harness/campaign/serve/listen_address.h"
#include "harness/campaign/serve/site.h"

namespace ordeal::harness {

// Call it from the main thread; it serves until a signal ends the process. Calls `ready` once it listens, with the
// address, in which port 0 is replaced by the real port. Throws ConfigError when it cannot listen there.
[[noreturn]] void serve(Site& site, const ListenAddress& address, const std::string& token,
                        const std::function<void(const ListenAddress& address)>& ready);

}  // namespace ordeal::harness
