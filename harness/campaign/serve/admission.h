// Who may read what the server shows. Pure; any thread.
//
// Without a token, only requests whose Host header names this machine are answered. A web page from elsewhere can make
// its own name resolve to 127.0.0.1, so that its script may read the answers (DNS rebinding), but such requests still
// carry that name. A server that other machines reach demands a token. It is in the address that the user opens first,
// and stays in a cookie.

#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace ordeal::harness {

struct Entrance {
  std::string token{};   // empty: no token is needed
  std::string cookie{};  // its name: cookies are shared by all ports of a machine
};

enum class Admission : std::uint8_t {
  granted,
  granted_by_address,  // the token is in the address: redirect to the same address without it
  needs_token,
  foreign_host,  // the Host header does not name this machine
};

// Judges a request by its headers Host and Cookie, and by the token in its address.
Admission admit(const Entrance& entrance, std::string_view host, std::string_view cookies,
                std::string_view token_in_address);

// Takes a time that does not reveal how much of `reported` was right.
bool is_same_secret(std::string_view secret, std::string_view reported);

}  // namespace ordeal::harness
