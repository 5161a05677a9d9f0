// The files in templates/ and the gRPC gateway, which the build compiles into the program (tools/embed.py). Any thread.

#pragma once

#include <string_view>

namespace ordeal::harness {

struct EmbeddedFile {
  std::string_view text;    // empty: there is no such file
  std::string_view sha256;  // in base64, for a Content-Security-Policy
};

EmbeddedFile embedded_file(std::string_view name);

}  // namespace ordeal::harness
