#include "harness/transport/tls.h"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <array>
#include <new>
#include <stdexcept>
#include <system_error>

namespace ordeal::harness {

std::string openssl_error() {
  const auto code = ERR_get_error();
  ERR_clear_error();
  if (ERR_GET_LIB(code) == ERR_LIB_SYS) return std::generic_category().message(ERR_GET_REASON(code));
  const char* reason = ERR_reason_error_string(code);
  return reason == nullptr ? "unknown error" : reason;
}

TlsContext::TlsContext(const TlsOptions& options)
    : context_(SSL_CTX_new(TLS_client_method()), SSL_CTX_free), options_(options) {
  SSL_CTX* const context = context_.get();
  if (context == nullptr) throw std::runtime_error("cannot initialize OpenSSL: " + openssl_error());
  const auto require = [](int result, const std::string& what) {
    if (result != 1) throw std::runtime_error("cannot load " + what + ": " + openssl_error());
  };
  SSL_CTX_set_options(context, SSL_OP_NO_RENEGOTIATION);  // so that reading never has to send
  SSL_CTX_set_default_passwd_cb(context, [](char*, int, int, void*) { return 0; });  // never prompt
  SSL_CTX_set_verify(context, options.verify ? SSL_VERIFY_PEER : SSL_VERIFY_NONE, nullptr);
  if (!options.ca_file.empty()) {
    require(SSL_CTX_load_verify_locations(context, options.ca_file.c_str(), nullptr), "the CA " + options.ca_file);
  } else if (options.verify) {
    require(SSL_CTX_set_default_verify_paths(context), "the system's CAs");
  }
  if (options.cert_file.empty()) return;
  require(SSL_CTX_use_certificate_chain_file(context, options.cert_file.c_str()),
          "the certificate " + options.cert_file);
  require(SSL_CTX_use_PrivateKey_file(context, options.key_file.c_str(), SSL_FILETYPE_PEM),
          "the key " + options.key_file);
  require(SSL_CTX_check_private_key(context), "the key " + options.key_file);
}

TlsSession::TlsSession(const TlsContext& context, const std::string& server_ip)
    : session_(SSL_new(context.context_.get()), SSL_free) {
  SSL* const session = session_.get();
  if (session == nullptr) throw std::bad_alloc();
  SSL_set_bio(session, BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
  ERR_clear_error();
  std::string name = context.options_.server_name;
  const bool is_named =
      name.empty() ? X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(session), server_ip.c_str()) == 1
                   : SSL_set1_host(session, name.c_str()) == 1 &&
                         SSL_ctrl(session, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, name.data()) == 1;
  if (is_named) {
    note_failure(SSL_connect(session));
  } else {
    error_ = "tls: invalid server name";
  }
}

void TlsSession::decrypt(std::string_view received, std::string& plaintext) {
  ERR_clear_error();
  BIO_write(SSL_get_rbio(session_.get()), received.data(), static_cast<int>(received.size()));
  std::array<char, 4096> block;
  while (true) {
    const int size = SSL_read(session_.get(), block.data(), static_cast<int>(block.size()));
    if (size <= 0) return note_failure(size);
    plaintext.append(block.data(), static_cast<std::size_t>(size));
  }
}

std::string TlsSession::encrypt(std::string_view plaintext) {
  ERR_clear_error();
  if (!plaintext.empty()) note_failure(SSL_write(session_.get(), plaintext.data(), static_cast<int>(plaintext.size())));
  BIO* const output = SSL_get_wbio(session_.get());
  std::string bytes(BIO_ctrl_pending(output), '\0');
  BIO_read(output, bytes.data(), static_cast<int>(bytes.size()));
  return bytes;
}

bool TlsSession::is_established() const {
  return SSL_is_init_finished(session_.get()) == 1;
}

void TlsSession::note_failure(int result) {
  const int kind = SSL_get_error(session_.get(), result);
  if (kind == SSL_ERROR_NONE || kind == SSL_ERROR_WANT_READ) return;
  const bool is_untrusted = ERR_GET_REASON(ERR_peek_last_error()) == SSL_R_CERTIFICATE_VERIFY_FAILED;
  error_ = kind == SSL_ERROR_ZERO_RETURN ? "closed" : "tls: " + openssl_error();
  if (is_untrusted) error_.append(": ").append(X509_verify_cert_error_string(SSL_get_verify_result(session_.get())));
}

}  // namespace ordeal::harness
