// The client side of TLS, without I/O: the caller moves the encrypted bytes. OpenSSL's headers stay in the source.

#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <string_view>

struct ssl_ctx_st;
struct ssl_st;

namespace ordeal::harness {

struct TlsOptions {
  std::string ca_file{};                // empty: trusts the system's CAs
  std::string cert_file{}, key_file{};  // empty: no client certificate
  bool verify = true;
  std::string server_name{};  // empty: the server's certificate must name its IP address
};

// Any thread.
class TlsContext {
 public:
  explicit TlsContext(const TlsOptions& options);  // throws std::runtime_error, naming the unusable file

  const TlsOptions& options() const { return options_; }

  // Whether a server has ever ended a connection of this context with TLS's close_notify alert.
  bool has_seen_close_notify() const { return has_seen_close_notify_; }
  void note_close_notify() const { has_seen_close_notify_ = true; }

 private:
  friend class TlsSession;
  std::shared_ptr<ssl_ctx_st> context_;
  TlsOptions options_;
  mutable std::atomic<bool> has_seen_close_notify_ = false;
};

// One connection. One thread at a time.
class TlsSession {
 public:
  TlsSession(const TlsContext& context, const std::string& server_ip);  // begins the handshake

  // Takes bytes from the server: continues the handshake, and appends what it can decrypt to `plaintext`.
  void decrypt(std::string_view received, std::string& plaintext);
  // Returns the bytes to send: those that the handshake needs, and then `plaintext`, which requires is_established().
  std::string encrypt(std::string_view plaintext);

  bool is_established() const;
  // "closed" after an orderly shutdown, or "tls: " and a reason. Empty: the session is usable.
  const std::string& error() const { return error_; }

 private:
  void note_failure(int result);

  std::unique_ptr<ssl_st, void (*)(ssl_st*)> session_;
  std::string error_;
};

// The reason for this thread's last failed call of OpenSSL.
std::string openssl_error();

}  // namespace ordeal::harness
