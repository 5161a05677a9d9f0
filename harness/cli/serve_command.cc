// `ordeal serve`: shows the runs of a store in a browser.

#include <fmt/format.h>
#include <signal.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <boost/asio/ip/host_name.hpp>
#include <cstdio>
#include <memory>
#include <random>

#include "harness/campaign/serve/server.h"
#include "harness/cli/run_flags.h"
#include "harness/cli/subcommands.h"
#include "harness/record/results/exit_code.h"
#include "harness/spec/schema/config_error.h"

namespace ordeal::harness {
namespace {

struct ServeFlags {
  std::string store = "store";
  std::string listen = to_string(ListenAddress{});
  std::string token;
};

std::string drawn_token() {
  std::random_device device;
  std::string token;
  for (int at = 0; at < 4; ++at) token += fmt::format("{:08x}", device());
  return token;
}

void require_usable(const std::string& token) {
  constexpr std::size_t shortest = 16;
  const char* letters = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ-_";
  if (token.size() >= shortest && token.find_first_not_of(letters) == std::string::npos) return;
  throw ConfigError(
      fmt::format("--token: expected at least {} characters, using only letters, digits, - and _; without --token, "
                  "ordeal generates a token when one is needed",
                  shortest));
}

// Of what the server writes nothing is needed (remembered_runs.h), so a signal may end it at once.
void end_at_once() {
  struct sigaction action{};
  action.sa_handler = [](int) { ::_exit(static_cast<int>(ExitCode::valid)); };
  for (const int signal : {SIGINT, SIGTERM, SIGHUP}) ::sigaction(signal, &action, nullptr);
}

// The URL for a browser. If the server listens at all addresses, it contains the name of this machine.
std::string url_of(const ListenAddress& address, const std::string& token) {
  ListenAddress at = address;
  if (at.host == "0.0.0.0" || at.host == "::") at.host = boost::asio::ip::host_name();
  return fmt::format("http://{}/{}", to_string(at), token.empty() ? "" : "?token=" + token);
}

int serve_store(ServeFlags flags) {
  const ListenAddress address = parse_listen_address(flags.listen);
  if (flags.token.empty() && !address.is_loopback()) flags.token = drawn_token();
  if (!flags.token.empty()) require_usable(flags.token);
  Site site(flags.store);
  end_at_once();
  serve(site, address, flags.token, [&](const ListenAddress& at) {
    fmt::print("Serving {} at {}\n", flags.store, url_of(at, flags.token));
    std::fflush(stdout);
  });
}

}  // namespace

Action declare_serve(CLI::App& app) {
  auto flags = std::make_shared<ServeFlags>();
  add_store(app, flags->store, "the runs to show");
  app.add_option("--listen", flags->listen,
                 "Address to listen on. A non-loopback address requires a token, which is printed at startup")
      ->type_name("ADDRESS:PORT")
      ->capture_default_str();
  app.add_option(
         "--token", flags->token,
         "Require this access token, even on a loopback address (default: a random token for non-loopback addresses)")
      ->type_name("TOKEN")
      ->envname("ORDEAL_TOKEN");
  app.footer(
      "To browse a remote store, forward the port with `ssh -L 8610:localhost:8610 HOST`.\n\n"
      "Example: ordeal serve --store /srv/ordeal/store\n\n"
      "Exit codes:\n"
      "  0    Stopped by Ctrl-C or SIGTERM\n"
      "  254  Usage error\n"
      "  255  Harness failure");
  return [flags] { return serve_store(*flags); };
}

}  // namespace ordeal::harness
