#include "harness/cluster/nodes/cluster_access.h"

#include <fcntl.h>
#include <fmt/format.h>

#include <cerrno>
#include <cstring>

#include "harness/cluster/nodes/cluster_error.h"
#include "harness/record/redaction/secrets.h"
#include "harness/transport/base64.h"
#include "harness/transport/tls.h"
#include "os/descriptor.h"

namespace ordeal::harness {

ClusterAccess::ClusterAccess(const Target& target, const std::vector<NodeDescription>& nodes,
                             const std::filesystem::path& run_directory)
    : tls_(target.tls), headers_(target.headers) {
  if (tls_.generate) {
    CertificateAuthority authority;
    tls_.files = write_identity(authority.issue({"ordeal"}), std::filesystem::absolute(run_directory));
    for (const NodeDescription& node : nodes) {
      std::vector<std::string> names{node.sandbox.name, node.sandbox.address, "localhost", "127.0.0.1"};
      names.insert(names.end(), tls_.names.begin(), tls_.names.end());
      if (!tls_.server_name.empty()) names.push_back(tls_.server_name);
      write_identity(authority.issue(names), node.folder);
    }
  }
  if (tls_.files != TlsFiles()) tls_context();
  // A node's command line may contain these credentials, too.
  for (const auto& [name, value] : encoded_headers(headers(""))) add_credentials(credentials_of_setting(name, value));
}

std::shared_ptr<const TlsContext> ClusterAccess::tls_context() const {
  const std::lock_guard lock(mutex_);
  if (context_) return context_;
  try {
    context_ = std::make_shared<TlsContext>(
        TlsOptions{tls_.files.ca, tls_.files.cert, tls_.files.key, tls_.verify, tls_.server_name});
  } catch (const std::runtime_error& error) {
    throw ClusterError(fmt::format("{}; `tls` in the target file needs unencrypted PEM files", error.what()));
  }
  return context_;
}

void ClusterAccess::store(const CapturedValue& value) {
  if (value.secret) add_secret(value.value);
  const std::lock_guard lock(mutex_);
  captured_[{value.node, value.name}] = value.value;
}

std::optional<std::string> ClusterAccess::captured(const std::string& node, const std::string& name) const {
  const std::lock_guard lock(mutex_);
  auto found = captured_.find({node, name});
  if (found == captured_.end()) found = captured_.find({"", name});
  return found == captured_.end() ? std::nullopt : std::optional(found->second);
}

std::vector<HeaderTemplate> ClusterAccess::headers(const std::string& node) const {
  NodeVariables variables;
  variables.captured = [&](const std::string& name) { return captured(node, name); };
  return substitute_headers(headers_, variables);
}

HttpHeaders encoded_headers(const std::vector<HeaderTemplate>& headers) {
  HttpHeaders result;
  for (const auto& [name, prefix, credentials] : headers) {
    const std::string value = prefix + to_base64(credentials);
    add_secret(credentials.substr(credentials.find(':') + 1));
    if (name == "Authorization") add_secret(value.substr(value.find(' ') + 1));
    result.emplace_back(name, value);
  }
  return result;
}

TlsFiles write_identity(const TlsIdentity& identity, const std::filesystem::path& directory) {
  const auto write = [](const std::filesystem::path& path, const std::string& pem) -> std::string {
    if (pem.empty()) return "";
    std::error_code ignored;
    std::filesystem::create_directories(path.parent_path(), ignored);
    // Several servers reject a key that other users can read.
    const os::Descriptor file(::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
    if (file.is_open() && file.write_all(pem)) return path;
    throw ClusterError(fmt::format("{}: cannot be written: {}", path.native(), std::strerror(errno)));
  };
  const TlsFiles files = tls_files_in(directory);
  return {write(files.ca, identity.ca), write(files.cert, identity.cert), write(files.key, identity.key)};
}

TlsIdentity read_identity(const TlsFiles& files) {
  const auto read = [](const std::string& path) {
    const os::Descriptor file = os::open_file(path);
    return file.read_at(0, file.size());
  };
  return {read(files.ca), read(files.cert), read(files.key)};
}

}  // namespace ordeal::harness
