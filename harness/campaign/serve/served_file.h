// How a file of the store is sent. Pure; any thread.
//
// Only reports, which ordeal wrote itself, are sent as HTML. Their scripts run, but isolated: they can load nothing and
// read no other page of the server. Every other file may come from a target, so it is never interpreted: text is sent
// as plain text, whatever it contains. Binary files, and texts too long for a browser, are saved as downloads.

#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace ordeal::harness {

struct ServedFile {
  std::string type;
  std::string policy;  // for the header Content-Security-Policy
  bool is_saved = false;
};

// `is_report`: the file is the report of a run or a campaign. `begin`: its first bytes.
ServedFile served_as(bool is_report, std::uint64_t size, std::string_view begin);

}  // namespace ordeal::harness
