// The script of report.html, for the drawing of operation_explorer.h. It contains neither < nor &, so that the page is
// well-formed XML, too.

#pragma once

#include <string_view>

namespace ordeal::harness {

extern const std::string_view explorer_script;
// Base64 of the script's SHA-256. When the script has changed, a test fails and prints the new one.
extern const std::string_view explorer_script_sha256;

}  // namespace ordeal::harness
