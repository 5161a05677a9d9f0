// What `ordeal --version` prints. The build generates the definition (cmake/version.cmake). Any thread.

#pragma once

namespace ordeal::harness {

// "ordeal 0.1.0 (commit abc1234)". The commit is "unknown" in a build without Git.
const char* version_text();

}  // namespace ordeal::harness
