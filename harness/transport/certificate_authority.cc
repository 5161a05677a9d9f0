#include "harness/transport/certificate_authority.h"

#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <stdexcept>

#include "harness/transport/tls.h"

namespace ordeal::harness {
namespace {

void require_openssl(bool succeeded) {
  if (!succeeded) throw std::runtime_error("cannot generate a certificate: " + openssl_error());
}

template <typename T>
std::shared_ptr<T> openssl_object(T* object, void (*release)(T*)) {
  require_openssl(object != nullptr);
  return {object, release};
}

std::shared_ptr<EVP_PKEY> make_private_key() {
  return openssl_object(EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256"), EVP_PKEY_free);
}

// `value` has the syntax of openssl.cnf.
void add_extension(X509* certificate, X509* issuer, const char* name, const std::string& value) {
  X509V3_CTX context{};
  X509V3_set_ctx(&context, issuer, certificate, nullptr, nullptr, 0);
  const auto extension = openssl_object(X509V3_EXT_nconf(nullptr, &context, name, value.c_str()), X509_EXTENSION_free);
  require_openssl(X509_add_ext(certificate, extension.get(), -1) == 1);
}

std::string to_pem(auto write, auto... arguments) {
  const auto memory = openssl_object(BIO_new(BIO_s_mem()), BIO_vfree);
  require_openssl(write(memory.get(), arguments...) == 1);
  std::string text(BIO_ctrl_pending(memory.get()), '\0');
  BIO_read(memory.get(), text.data(), static_cast<int>(text.size()));
  return text;
}

}  // namespace

CertificateAuthority::CertificateAuthority() : key_(make_private_key()) {
  certificate_ = make_certificate("ordeal test CA", key_.get());
  X509* const own = certificate_.get();
  add_extension(own, own, "basicConstraints", "critical,CA:TRUE");
  add_extension(own, own, "keyUsage", "critical,keyCertSign");
  require_openssl(X509_sign(own, key_.get(), EVP_sha256()) > 0);
}

TlsIdentity CertificateAuthority::issue(const std::vector<std::string>& names) {
  std::string alternatives;
  for (const std::string& name : names) {
    const bool is_ip = name.find(':') != name.npos || name.find_first_not_of("0123456789.") == name.npos;
    alternatives.append(alternatives.empty() ? "" : ",").append(is_ip ? "IP:" : "DNS:").append(name);
  }
  const auto key = make_private_key();
  const auto issued = make_certificate(names.at(0), key.get());
  add_extension(issued.get(), certificate_.get(), "subjectAltName", alternatives);
  add_extension(issued.get(), certificate_.get(), "authorityKeyIdentifier", "keyid");
  add_extension(issued.get(), certificate_.get(), "keyUsage", "critical,digitalSignature");
  add_extension(issued.get(), certificate_.get(), "extendedKeyUsage", "serverAuth,clientAuth");
  require_openssl(X509_sign(issued.get(), key_.get(), EVP_sha256()) > 0);
  return {.ca = to_pem(PEM_write_bio_X509, certificate_.get()),
          .cert = to_pem(PEM_write_bio_X509, issued.get()),
          .key = to_pem(PEM_write_bio_PrivateKey, key.get(), nullptr, nullptr, 0, nullptr, nullptr)};
}

// Not signed yet. The first certificate is its own issuer.
std::shared_ptr<X509> CertificateAuthority::make_certificate(const std::string& name, EVP_PKEY* key) {
  auto certificate = openssl_object(X509_new(), X509_free);
  X509* const made = certificate.get();
  X509* const issuer = certificate_ ? certificate_.get() : made;
  const auto subject = openssl_object(X509_NAME_new(), X509_NAME_free);
  const auto* const text = reinterpret_cast<const unsigned char*>(name.c_str());
  require_openssl(X509_NAME_add_entry_by_txt(subject.get(), "CN", MBSTRING_ASC, text, -1, -1, 0) == 1);
  require_openssl(X509_set_subject_name(made, subject.get()) == 1);
  require_openssl(X509_set_issuer_name(made, X509_get_subject_name(issuer)) == 1);
  require_openssl(X509_set_version(made, X509_VERSION_3) == 1);
  require_openssl(ASN1_INTEGER_set(X509_get_serialNumber(made), ++serial_) == 1);
  require_openssl(ASN1_TIME_set_string_X509(X509_getm_notBefore(made), "19700101000000Z") == 1);
  require_openssl(ASN1_TIME_set_string_X509(X509_getm_notAfter(made), "99991231235959Z") == 1);
  require_openssl(X509_set_pubkey(made, key) == 1);
  add_extension(made, issuer, "subjectKeyIdentifier", "hash");
  return certificate;
}

}  // namespace ordeal::harness
