// What a target requires of those who connect to it: TLS and HTTP headers. Plain values; any thread.

#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace ordeal::harness {

struct HeaderTemplate {
  std::string name;
  std::string value;
  std::string basic_credentials{};  // "user:password", which is appended to `value` in base64
  bool operator==(const HeaderTemplate&) const = default;
};

// Paths of PEM files; each may be empty.
struct TlsFiles {
  std::string ca{}, cert{}, key{};
  bool operator==(const TlsFiles&) const = default;
};

struct TlsSpec {
  bool endpoint = false;             // the target's endpoint speaks TLS
  bool generate = false;             // each run creates a CA, and certificates for the nodes and the clients
  std::vector<std::string> names{};  // additional DNS names in the generated certificates
  TlsFiles files{};                  // for the clients, unless they are generated
  bool verify = true;
  std::string server_name{};  // empty: a node's certificate must name its IP address
  bool operator==(const TlsSpec&) const = default;
};

// The generated files in the directory of a node, or for the clients in that of the run.
inline TlsFiles tls_files_in(const std::filesystem::path& directory) {
  return {directory / "tls/ca.pem", directory / "tls/cert.pem", directory / "tls/key.pem"};
}

inline TlsFiles client_tls_files(const TlsSpec& tls, const std::filesystem::path& run_directory) {
  return tls.generate ? tls_files_in(std::filesystem::absolute(run_directory)) : tls.files;
}

}  // namespace ordeal::harness
