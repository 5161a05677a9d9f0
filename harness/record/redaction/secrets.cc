#include "harness/record/redaction/secrets.h"

#include <fcntl.h>
#include <re2/re2.h>
#include <unistd.h>

#include <fmt/format.h>
#include <sys/mman.h>

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <cctype>
#include <cstring>
#include <mutex>
#include <system_error>
#include <utility>

#include "harness/transport/base64.h"
#include "harness/transport/url.h"
#include "os/descriptor.h"

namespace ordeal::harness {
namespace {

struct RedactorAccess {
  std::unique_lock<std::mutex> lock;
  Redactor& locked;
};

RedactorAccess process_redactor() {
  static std::mutex mutex;
  static Redactor redactor;
  return {std::unique_lock(mutex), redactor};
}

// Secrets in memory that forked processes share. Each is a letter for its kind, its text, and a zero byte.
constexpr std::size_t shared_size = 4 << 20;  // only touched pages take memory
char* shared_secrets = nullptr;
constexpr char declared_kind = 'd', recognized_kind = 'r';

// The caller must hold the lock of the redactor.
void share_secret(char kind, const std::string& value) {
  if (shared_secrets == nullptr) return;
  const std::string entry = kind + value;
  char* next = shared_secrets;
  for (; *next != '\0'; next += std::strlen(next) + 1) {
    if (entry == next) return;
  }
  if (entry.size() + 2 < shared_size - static_cast<std::size_t>(next - shared_secrets))
    entry.copy(next, std::strlen(entry.c_str()));
}

bool is_whole_word_at(std::string_view text, std::size_t at, std::string_view word) {
  const auto is_alphanumeric = [&](std::size_t index) {
    return index < text.size() && std::isalnum(static_cast<unsigned char>(text[index])) != 0;
  };
  return text.substr(at).starts_with(word) && (at == 0 || !is_alphanumeric(at - 1)) &&
         !is_alphanumeric(at + word.size());
}

}  // namespace

void Redactor::add(const std::string& value, bool is_ambiguous) {
  constexpr std::size_t shortest_unambiguous = 6;
  if (value.find_first_not_of(mask_) == value.npos) return;
  const std::string quoted = boost::json::serialize(boost::json::string_view(value));
  const std::string escaped = quoted.substr(1, quoted.size() - 2), base64 = to_base64(value),
                    percent = percent_encoded(value);
  longest_ = std::max({longest_, escaped.size(), base64.size(), percent.size()});
  if (is_ambiguous || value.size() < shortest_unambiguous) {
    ambiguous_.insert({value, escaped, percent});
    return;
  }
  forms_.emplace(value, value.size());
  forms_.emplace(base64, base64.size());
  forms_[escaped] = forms_[percent] = value.size();
}

void Redactor::add_secret(const std::string& value) {
  add(value, /*is_ambiguous=*/false);
}

void Redactor::add_credentials(const Credentials& values, std::string_view vocabulary) {
  static const re2::RE2 word_or_number(R"([A-Za-z][a-z]{0,11}|[A-Z]{1,12}|[\d.:]{1,21})");
  for (const std::string& value : values)
    add(value, re2::RE2::FullMatch(value, word_or_number) || vocabulary.find(value) != vocabulary.npos);
}

bool Redactor::has_ambiguous_secret(std::string_view text) const {
  for (const std::string& secret : ambiguous_) {
    for (std::size_t at = text.find(secret); at != text.npos; at = text.find(secret, at + 1)) {
      if (is_whole_word_at(text, at, secret)) return true;
    }
  }
  return false;
}

std::string Redactor::redact(std::string_view text, TextSyntax syntax, bool keep_size) const {
  std::string result(text);
  if (has_ambiguous_secret(text)) {
    for (const std::string_view credential : find_credentials(text, syntax)) {
      const auto at = static_cast<std::size_t>(credential.data() - text.data());
      for (const std::string& secret : ambiguous_) {
        if (!is_whole_word_at(text, at, secret)) continue;
        // A number may lack quotes, as in JSON, so it stays usable only as a number.
        const bool stays_number = mask_ != '*' && secret.find_first_not_of("0123456789") == secret.npos;
        result.replace(at, secret.size(), secret.size(), stays_number ? '9' : mask_);
      }
    }
  }
  std::set<std::size_t> surplus;  // positions of the bytes that escapes have added
  for (const auto& [form, size] : forms_) {
    for (std::size_t at = text.find(form); at != text.npos; at = text.find(form, at + 1)) {
      result.replace(at, form.size(), form.size(), mask_);
      for (std::size_t offset = size; !keep_size && offset < form.size(); ++offset) surplus.insert(at + offset);
    }
  }
  for (auto at = surplus.rbegin(); at != surplus.rend(); ++at) result.erase(*at, 1);
  return result;
}

std::string Redactor::with_numbered_secrets(std::string_view text) const {
  static const re2::RE2 within_counter(R"re((index|term|count)"?[:= ]+"?\d*$)re");
  std::multimap<std::size_t, std::string> by_size;  // a secret may contain a shorter one
  for (const auto& [form, size] : forms_) by_size.emplace(form.size(), form);
  for (const std::string& secret : ambiguous_) by_size.emplace(secret.size(), secret);
  const std::string masked = redact(text);
  std::string result = masked;
  int number = 0;
  for (const auto& [size, form] : by_size) {
    std::string mask = fmt::format("1{:0{}}", ++number, size - 1);
    mask.erase(0, mask.size() - size);
    for (std::size_t at = text.find(form); at != text.npos; at = text.find(form, at + 1)) {
      if (masked.compare(at, size, std::string(size, mask_)) != 0) continue;
      const std::string before(text.substr(0, at).substr(at - std::min<std::size_t>(at, 32)));
      const bool is_coincidence =
          form.find_first_not_of("0123456789") == form.npos && re2::RE2::PartialMatch(before, within_counter);
      result.replace(at, size, is_coincidence ? form : mask);
    }
  }
  return result;
}

void add_secret(const std::string& value) {
  const RedactorAccess redactor = process_redactor();
  redactor.locked.add_secret(value);
  share_secret(declared_kind, value);
}

void add_credentials(const Credentials& values) {
  const RedactorAccess redactor = process_redactor();
  redactor.locked.add_credentials(values);
  for (const std::string& value : values) share_secret(recognized_kind, value);
}

SecretsOfChildren::SecretsOfChildren() {
  void* const memory =
      ::mmap(nullptr, shared_size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
  if (memory == MAP_FAILED) throw std::system_error(errno, std::generic_category(), "cannot map memory for secrets");
  shared_secrets = static_cast<char*>(memory);
}

SecretsOfChildren::~SecretsOfChildren() {
  const RedactorAccess redactor = process_redactor();
  for (const char* next = shared_secrets; *next != '\0'; next += std::strlen(next) + 1)
    *next == declared_kind ? redactor.locked.add_secret(next + 1) : redactor.locked.add_credentials({next + 1});
  ::munmap(std::exchange(shared_secrets, nullptr), shared_size);
}

bool has_secrets() {
  return process_redactor().locked.longest() > 0;
}

std::string redacted(std::string_view text) {
  return process_redactor().locked.redact(text);
}

std::string without_credentials(std::string_view text, TextSyntax syntax) {
  std::string result = redacted(text);
  for (const std::string_view credential : find_credentials(text, syntax))
    std::fill_n(result.begin() + (credential.data() - text.data()), credential.size(), '*');
  return result;
}

void redact_file(const std::filesystem::path& path, bool numbers_secrets) {
  constexpr std::size_t step = 1 << 20, longest_name = 256;
  const std::size_t longest = process_redactor().locked.longest();
  if (longest == 0) return;
  const os::Descriptor file = os::open_file(path, O_RDWR | O_NOFOLLOW);
  for (std::uint64_t at = 0; at < file.size(); at += step) {
    const std::string bytes = file.read_at(at, step + longest_name + longest);
    const std::string clean =
        numbers_secrets ? process_redactor().locked.with_numbered_secrets(bytes) : redacted(bytes);
    if (clean != bytes && ::pwrite(file.get(), clean.data(), clean.size(), static_cast<off_t>(at)) < 0) return;
  }
}

}  // namespace ordeal::harness
