#include "harness/campaign/serve/admission.h"

#include <gtest/gtest.h>

#include <tuple>

#include "harness/campaign/serve/listen_address.h"
#include "harness/spec/schema/config_error.h"

namespace ordeal::harness {
namespace {

TEST(Admission, WithoutATokenIsForWhoeverAsksThisMachineByItsOwnName) {
  for (const char* host : {"localhost", "localhost:8610", "LocalHost:1", "127.0.0.1:8610", "[::1]", "[::1]:8610"}) {
    EXPECT_EQ(admit({}, host, "", ""), Admission::granted) << host;
  }
  for (const char* host :
       {"", "example.org", "example.org:8610", "localhost.example.org", "127.0.0.1.example.org", "::1"}) {
    EXPECT_EQ(admit({}, host, "", ""), Admission::foreign_host) << host;
  }
}

TEST(Admission, WithATokenIsForWhoeverHasIt) {
  const Entrance entrance{.token = "right-one", .cookie = "ordeal-8610"};
  const struct {
    const char *cookies, *in_address;
    Admission expected;
  } cases[] = {
      {"", "", Admission::needs_token},
      {"", "wrong-one", Admission::needs_token},
      {"", "right-one-and-more", Admission::needs_token},
      {"", "right-one", Admission::granted_by_address},
      {"ordeal-8610=right-one", "", Admission::granted},
      {"a=b; ordeal-8610=right-one; c=d", "", Admission::granted},
      {"ordeal-8610=wrong-one", "", Admission::needs_token},
      {"ordeal-8611=right-one", "", Admission::needs_token},
      {"x-ordeal-8610=right-one", "", Admission::needs_token},
      {"ordeal-8610=", "", Admission::needs_token},
      {";;=;", "", Admission::needs_token},
  };
  for (const auto& one : cases) {
    EXPECT_EQ(admit(entrance, "example.org", one.cookies, one.in_address), one.expected)
        << one.cookies << one.in_address;
  }
}

TEST(ListenAddresses, AreAnAddressOfThisMachineAndAPort) {
  const std::tuple<const char*, const char*, bool> cases[] = {
      {"127.0.0.1:8610", "127.0.0.1:8610", true}, {"localhost:0", "127.0.0.1:0", true}, {"[::1]:80", "[::1]:80", true},
      {"0.0.0.0:8610", "0.0.0.0:8610", false},    {"[::]:8610", "[::]:8610", false},
  };
  for (const auto& [text, written, is_loopback] : cases) {
    const ListenAddress address = parse_listen_address(text);
    EXPECT_EQ(to_string(address), written);
    EXPECT_EQ(address.is_loopback(), is_loopback) << text;
  }
  for (const char* text :
       {"", "8610", ":8610", "127.0.0.1", "127.0.0.1:", "127.0.0.1:x", "127.0.0.1:65536", "host:80"}) {
    EXPECT_THROW(parse_listen_address(text), ConfigError) << text;
  }
}

}  // namespace
}  // namespace ordeal::harness
