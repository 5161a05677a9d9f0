// A target's endpoint, TLS settings, headers and authentication.

#include <fmt/format.h>
#include <re2/re2.h>

#include "harness/spec/target/target_sections.h"

namespace ordeal::harness {
namespace {

void describe_auth(Keys& keys, std::vector<HeaderTemplate>& headers, const Allowed& allowed) {
  std::string user, password, token;
  keys.add("user", user, a_template(allowed), "User for `Authorization: Basic`",
           {.hint = "specify user and password, or bearer", .needed = !keys.has("bearer")});
  keys.add("password", password, a_template(allowed), "Password for `Authorization: Basic`");
  keys.add("bearer", token, a_template(allowed), "Token for `Authorization: Bearer`, such as `${token}`");
  keys.reject_key_if(!user.empty() || !password.empty(),
                     "cannot be combined with user and password; remove one kind of authentication");
  if (!user.empty()) headers.push_back({"Authorization", "Basic ", user + ":" + password});
  if (!token.empty()) headers.push_back({"Authorization", "Bearer " + token});
}

std::string dns_name_of(const Setting& setting) {
  std::string name = text_of(setting);
  if (!re2::RE2::FullMatch(name, R"([\w*.-]{1,253})")) {
    refuse(setting, fmt::format("invalid DNS name {}; use a name such as server.example", described(setting)));
  }
  return name;
}

void describe_tls(Keys& keys, TlsSpec& tls) {
  keys.add("generate", tls.generate, a_boolean(),
           "Create a CA and certificates for each run. Clients and probes trust this CA, and present a certificate "
           "with the common name `ordeal`");
  keys.add("names", tls.names, a_list(a_string(dns_name_of), "[server.example]", Items::one_or_list),
           "Additional DNS names for the nodes' generated certificates");
  keys.reject_key_if(!tls.generate, "applies only to generated certificates; add generate: true, or use server-name");
  const auto add_file = [&](std::string_view name, std::string& path, std::string_view help) {
    const Given given = keys.add(name, path, a_template(of_no_node), help);
    keys.reject_key_if(tls.generate,
                       "cannot be combined with generate, which also creates the clients' files; remove it");
    // A replay reads the copy of the target file in the run directory, where a relative path would mean another file.
    if (!given || path.starts_with('/')) return;
    refuse(*given,
           fmt::format("{} is not an absolute path; use a path such as ${{here}}/{}.pem", described(*given), name));
  };
  add_file("ca", tls.files.ca, "Without `generate`: absolute path of a PEM file that replaces the system's CAs");
  add_file("cert", tls.files.cert, "Without `generate`: absolute path of a client certificate");
  add_file("key", tls.files.key, "Absolute path of the unencrypted private key of `cert`");
  keys.reject_map_if(tls.files.cert.empty() != tls.files.key.empty(),
                     "a client certificate needs both cert and key; add the missing file");
  keys.add("verify", tls.verify, a_boolean(), "`false` accepts any server certificate");
  keys.add("server-name", tls.server_name, a_string(dns_name_of),
           "Name that the server's certificate must contain; also sent as SNI",
           {.by_default = "the node's IP address"});
}

void read_endpoint(const Setting& setting, Target& target) {
  Allowed before_setup = of_node;
  before_setup.captured = false;
  target.endpoint = template_of(setting, before_setup);
  const std::size_t end = target.endpoint.find("://");
  if (end == std::string::npos) return;
  const std::string scheme = target.endpoint.substr(0, end);
  target.tls.endpoint = scheme == "https" || scheme == "tls";
  // An adapter receives the endpoint as text, and may expect a URL.
  const bool is_url = target.client.kind == ClientKind::adapter && scheme != "tls";
  if (!is_url && (target.tls.endpoint || scheme == "http")) target.endpoint.erase(0, end + 3);
}

}  // namespace

void describe_headers(Keys& keys, std::vector<HeaderTemplate>& headers, const Allowed& allowed) {
  if (const Given map = keys.add("headers", map_shape(a_string()), "[Headers](#authentication) for HTTP and gRPC")) {
    for (const Entry& entry : entries_of(*map, "specify names and values, such as Accept: text/plain")) {
      const Setting value = setting_of(*map, entry);
      if (!re2::RE2::FullMatch(entry.key, R"([\w.-]+)"))
        refuse(value, "invalid header name; use a name such as X-Token");
      headers.push_back({entry.key, template_of(value, allowed)});
    }
  }
  const auto auth = [&](Keys& inner) { describe_auth(inner, headers, allowed); };
  keys.add_section("auth", auth, "[Credentials](#authentication) for HTTP and gRPC");
}

void describe_access(Keys& keys, Target& target) {
  keys.add("tls", target.tls, a_section<TlsSpec>(describe_tls), "[Certificates](#tls) for clients and probes");
  const Given endpoint =
      keys.add("endpoint", a_string(),
               "Address that clients connect to, such as `${ip}:8100`; `https://` or `tls://` selects [TLS](#tls)",
               {.required = true});
  if (endpoint) read_endpoint(*endpoint, target);
  describe_headers(keys, target.headers, {.names = {}, .captured = true});
  keys.add("peers-encrypted", target.peers_encrypted, a_boolean(),
           "Whether the nodes [encrypt their own traffic](#tls)");
}

void reject_tls_variables(const YamlNode& node) {
  if (node.text.find("${tls.") != std::string::npos) {
    refuse(node.place, "", "${tls.ca}, ${tls.cert} and ${tls.key} name generated files; add tls: {generate: true}");
  }
  for (const YamlNode& item : node.items) reject_tls_variables(item);
  for (const Entry& entry : node.entries) reject_tls_variables(entry.value);
}

}  // namespace ordeal::harness
