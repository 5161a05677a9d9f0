#include "harness/campaign/serve/listen_address.h"

#include <fmt/format.h>

#include <boost/asio/ip/address.hpp>

#include "harness/spec/schema/config_error.h"
#include "harness/spec/schema/units.h"

namespace ordeal::harness {

bool ListenAddress::is_loopback() const {
  return boost::asio::ip::make_address(host).is_loopback();
}

ListenAddress parse_listen_address(const std::string& text) {
  const std::size_t colon = text.rfind(':');
  const auto port = parse_decimal<std::uint16_t>(colon == text.npos ? "" : text.substr(colon + 1));
  std::string host = text.substr(0, colon);
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  if (host == "localhost") host = "127.0.0.1";
  boost::system::error_code no_address;
  const auto parsed = boost::asio::ip::make_address(host, no_address);
  if (!port || no_address) {
    throw ConfigError(fmt::format(
        "--listen {}: expected an IP address and a port, such as 127.0.0.1:8610, or 0.0.0.0:8610 for all interfaces",
        text));
  }
  return {.host = parsed.to_string(), .port = *port};
}

std::string to_string(const ListenAddress& address) {
  const bool is_v6 = address.host.find(':') != std::string::npos;
  return fmt::format(fmt::runtime(is_v6 ? "[{}]:{}" : "{}:{}"), address.host, address.port);
}

}  // namespace ordeal::harness
