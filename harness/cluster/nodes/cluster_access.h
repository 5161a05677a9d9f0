// What probes and clients need to be admitted by the nodes of a run: certificates, headers, and the values that setup
// steps have captured. Any thread.

#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/cluster/nodes/node_description.h"
#include "harness/transport/certificate_authority.h"
#include "harness/transport/http_connection.h"

namespace ordeal::harness {

struct CapturedValue {
  std::string node;  // empty: it applies to all nodes
  std::string name;
  std::string value;
  bool secret = true;
};

class ClusterAccess {
 public:
  // Generates the certificates if the target asks for them. Throws ClusterError if a PEM file is unusable.
  ClusterAccess(const Target& target, const std::vector<NodeDescription>& nodes,
                const std::filesystem::path& run_directory);

  const TlsSpec& tls() const { return tls_; }  // its `files` are those of the clients, even if they were generated
  std::shared_ptr<const TlsContext> tls_context() const;

  void store(const CapturedValue& value);
  std::optional<std::string> captured(const std::string& node, const std::string& name) const;

  // The headers of every HTTP request to this node, with the present values filled in.
  std::vector<HeaderTemplate> headers(const std::string& node) const;

 private:
  TlsSpec tls_;
  const std::vector<HeaderTemplate> headers_;
  mutable std::mutex mutex_;                           // guards everything below
  mutable std::shared_ptr<const TlsContext> context_;  // created on first use: loading the system's CAs is slow
  std::map<std::pair<std::string, std::string>, std::string> captured_;  // by node and name
};

// Encodes headers whose variables are filled in, and registers their credentials as secrets.
HttpHeaders encoded_headers(const std::vector<HeaderTemplate>& headers);

// Writes the parts that are not empty to tls_files_in(directory), and returns their paths. Throws ClusterError.
TlsFiles write_identity(const TlsIdentity& identity, const std::filesystem::path& directory);
TlsIdentity read_identity(const TlsFiles& files);

}  // namespace ordeal::harness
