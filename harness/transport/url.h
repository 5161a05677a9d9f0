// Parses and encodes URLs. Only url.cc includes Boost.URL, whose headers are slow to compile. Pure; any thread.

#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::harness {

// Encodes everything except letters, digits and - . _ ~
std::string percent_encoded(std::string_view text);
// One segment of a link. The dots of "." and ".." are encoded, too.
std::string url_segment(std::string_view name);
// Keeps the slashes: "a b/n1" becomes "a%20b/n1".
std::string url_path(std::string_view path);

// The decoded target of a request: "/store/a%20b/?page=2" has the path {"store", "a b"} and the query {"page": "2"}.
struct WebAddress {
  std::vector<std::string> path{};  // never "", ".", "..", nor one with a slash or a NUL
  bool is_folder = true;            // it ends with a slash
  std::map<std::string, std::string> query{};

  bool operator==(const WebAddress&) const = default;
  std::string asked(const std::string& name) const { return query.contains(name) ? query.at(name) : ""; }
};

// nullopt: the target is malformed, or a segment is not a file name.
std::optional<WebAddress> parse_address(std::string_view target);

// Begins with exactly one slash: two would lead a browser to another server.
std::string to_string(const WebAddress& address);

}  // namespace ordeal::harness
