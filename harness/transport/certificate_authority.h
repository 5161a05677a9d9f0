// A throwaway certificate authority, whose private key never leaves memory. Keys are ECDSA P-256. Certificates are
// valid from 1970 to 9999, so that no clock fault invalidates them. One thread at a time; throws std::runtime_error.

#pragma once

#include <memory>
#include <string>
#include <vector>

struct evp_pkey_st;
struct x509_st;

namespace ordeal::harness {

// The contents of PEM files.
struct TlsIdentity {
  std::string ca, cert, key;
};

class CertificateAuthority {
 public:
  CertificateAuthority();

  // A certificate for both servers and clients. `names` are DNS names and IP addresses; the first is the common name.
  TlsIdentity issue(const std::vector<std::string>& names);

 private:
  std::shared_ptr<x509_st> make_certificate(const std::string& name, evp_pkey_st* key);

  int serial_ = 0;
  std::shared_ptr<evp_pkey_st> key_;
  std::shared_ptr<x509_st> certificate_;
};

}  // namespace ordeal::harness
