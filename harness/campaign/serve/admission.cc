#include "harness/campaign/serve/admission.h"

#include <algorithm>
#include <cctype>

namespace ordeal::harness {
namespace {

// "localhost:8600", "127.0.0.1", "[::1]:8600". Any port will do, since a tunnel may change it.
bool is_this_machine(std::string_view host) {
  const std::size_t port = host.rfind(':');
  if (port != host.npos && host.find(']', port) == host.npos) host = host.substr(0, port);
  std::string name(host);
  std::ranges::transform(name, name.begin(), [](unsigned char c) { return std::tolower(c); });
  return name == "localhost" || name == "127.0.0.1" || name == "[::1]";
}

std::string_view cookie_named(std::string_view name, std::string_view cookies) {
  while (!cookies.empty()) {
    std::string_view one = cookies.substr(0, cookies.find(';'));
    cookies.remove_prefix(std::min(cookies.size(), one.size() + 1));
    one.remove_prefix(std::min(one.size(), one.find_first_not_of(' ')));
    if (one.starts_with(name) && one.substr(name.size()).starts_with('=')) return one.substr(name.size() + 1);
  }
  return {};
}

}  // namespace

Admission admit(const Entrance& entrance, std::string_view host, std::string_view cookies,
                std::string_view token_in_address) {
  if (entrance.token.empty()) return is_this_machine(host) ? Admission::granted : Admission::foreign_host;
  if (is_same_secret(entrance.token, token_in_address)) return Admission::granted_by_address;
  const bool remembered = is_same_secret(entrance.token, cookie_named(entrance.cookie, cookies));
  return remembered ? Admission::granted : Admission::needs_token;
}

bool is_same_secret(std::string_view secret, std::string_view reported) {
  volatile unsigned difference = secret.size() == reported.size() ? 0 : 1;
  for (std::size_t at = 0; at < reported.size(); ++at) {
    const char right = secret.empty() ? '\0' : secret[at % secret.size()];
    difference = difference | static_cast<unsigned char>(right ^ reported[at]);
  }
  return difference == 0;
}

}  // namespace ordeal::harness
