// Keeps tokens and passwords out of everything that ordeal prints, stores or bundles.

#pragma once

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "harness/record/redaction/credentials.h"

namespace ordeal::harness {

// Overwrites the secrets that it was given. One thread at a time.
//
// A secret is overwritten wherever it occurs, also in base64, percent-encoded and escaped for JSON. An ambiguous secret
// would match unrelated text, so it is overwritten only where find_credentials() expects a credential. For "server":
//
//   http.server --password server  ->  http.server --password ******
class Redactor {
 public:
  // A letter as the mask leaves a usable credential, on which a server and its clients still agree.
  explicit Redactor(char mask = '*') : mask_(mask) {}

  // For a declared secret, which is ambiguous only if it has fewer than 6 bytes.
  void add_secret(const std::string& value);
  // For recognized credentials. A word, a number, and a part of `vocabulary` are ambiguous, too.
  void add_credentials(const Credentials& values, std::string_view vocabulary = {});

  // Without `keep_size`, an escaped secret becomes as long as the secret itself.
  std::string redact(std::string_view text, TextSyntax syntax = TextSyntax::settings, bool keep_size = true) const;
  // For Raft events, in which a secret may identify a server or a group. Each secret becomes another number
  // of its own length, such as 10000002, so that the events stay well formed and equal names stay equal.
  std::string with_numbered_secrets(std::string_view text) const;
  bool has_ambiguous_secret(std::string_view text) const;  // as a whole word
  std::size_t longest() const { return longest_; }         // of all forms; 0: there is no secret

 private:
  void add(const std::string& value, bool is_ambiguous);

  char mask_;
  std::map<std::string, std::size_t> forms_;  // with their sizes without escapes
  std::set<std::string> ambiguous_;
  std::size_t longest_ = 0;
};

// The following functions use the Redactor of the process, so that no path from a node's output to a report needs to
// carry it. They keep the size of a text; apply them before shortening it. Any thread.

void add_secret(const std::string& value);
void add_credentials(const Credentials& values);
bool has_secrets();

// At its end, this process learns the secrets of the processes that it has forked meanwhile, which must have ended. So
// it can redact what a killed child has left. At most one may exist.
class SecretsOfChildren {
 public:
  SecretsOfChildren();
  ~SecretsOfChildren();
  SecretsOfChildren(const SecretsOfChildren&) = delete;
  SecretsOfChildren& operator=(const SecretsOfChildren&) = delete;
};

std::string redacted(std::string_view text);

// Also overwrites what only this text reveals as a credential, such as a session token in a response.
std::string without_credentials(std::string_view text, TextSyntax syntax = TextSyntax::settings);

// Redacts a file in place, so that later commands, which do not know the secrets, can quote it. Ignores errors.
void redact_file(const std::filesystem::path& path, bool numbers_secrets = false);

}  // namespace ordeal::harness
