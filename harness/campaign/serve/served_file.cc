#include "harness/campaign/serve/served_file.h"

namespace ordeal::harness {
namespace {

constexpr std::uint64_t longest_text = std::uint64_t{16} << 20;

// The sandbox lacks allow-same-origin, so that a report can read no other page of the server.
constexpr const char* report_policy =
    "default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'; img-src data:; base-uri 'none'; "
    "form-action 'none'; frame-ancestors 'none'; sandbox allow-scripts allow-popups allow-popups-to-escape-sandbox "
    "allow-downloads allow-top-navigation-by-user-activation";
constexpr const char* nothing_runs = "default-src 'none'; sandbox";

}  // namespace

ServedFile served_as(bool is_report, std::uint64_t size, std::string_view begin) {
  if (is_report) return {.type = "text/html; charset=utf-8", .policy = report_policy};
  const bool is_text = begin.find('\0') == begin.npos && !begin.starts_with("\x28\xB5\x2F\xFD") &&  // zstd
                       !begin.starts_with("\x1F\x8B");                                              // gzip
  if (!is_text) return {.type = "application/octet-stream", .policy = nothing_runs, .is_saved = true};
  return {.type = "text/plain; charset=utf-8", .policy = nothing_runs, .is_saved = size > longest_text};
}

}  // namespace ordeal::harness
