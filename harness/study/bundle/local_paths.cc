#include "harness/study/bundle/local_paths.h"

#include <re2/re2.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <filesystem>

namespace ordeal::harness {
namespace {

bool continues_name(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '-';
}

bool is_system_path(const std::string& path) {
  static const re2::RE2 system("^/(usr|s?bin|lib[^/]*|etc|proc|sys|run|dev|var|nix|snap)/");
  static const re2::RE2 writable("^/(dev/shm|var/tmp|var/home)/");
  return re2::RE2::PartialMatch(path, system) && !re2::RE2::PartialMatch(path, writable);
}

}  // namespace

std::size_t next_path(std::string_view text, std::size_t from) {
  std::size_t at = text.find('/', from);
  for (; at != text.npos && at > 0; at = text.find('/', at + 1)) {
    const char before = text[at - 1];
    if (!continues_name(before) && before != '.' && before != '}') break;
    if (at > 1 && text[at - 2] == '\\') break;                                               // \n/home/ann in JSON
    if (at > 1 && text[at - 2] == '-' && (at == 2 || !continues_name(text[at - 3]))) break;  // -I/home/ann
  }
  return at;
}

LocalPaths::LocalPaths() {
  const char* home = std::getenv("HOME");
  if (home != nullptr) add_root(home);
  const std::string here = std::filesystem::current_path();
  if (root_of(here).empty() && std::ranges::count(here, '/') > 2) add_root(here);  // such as /usr/src/app
}

void LocalPaths::add_root(const std::string& path, const std::string& replacement) {
  if (path.size() > 1 && path.starts_with('/')) roots_[path.substr(0, path.find_last_not_of('/') + 1)] = replacement;
}

std::string LocalPaths::root_of(std::string_view text) const {
  for (const auto& [root, replacement] : roots_) {
    if (text.starts_with(root) && (text.size() == root.size() || !continues_name(text[root.size()]))) return root;
  }
  static const re2::RE2 top(R"(^(/(?:dev/shm|var/tmp|var/home|\w[\w.-]*)/[\pL\w.@+-]*[\pL\w]))");
  std::string root;
  if (!re2::RE2::PartialMatch(std::string(text.substr(0, 512)), top, &root) || is_system_path(root)) return "";
  std::error_code ignored;
  return std::filesystem::exists(root, ignored) ? root : "";
}

std::string LocalPaths::scrubbed(std::string_view text, bool keep_size) const {
  std::string result;
  std::size_t copied = 0;
  // In a binary file, any byte may precede a path.
  const auto next = [&](std::size_t from) { return keep_size ? text.find('/', from) : next_path(text, from); };
  for (std::size_t at = next(0); at != text.npos; at = next(std::max(at + 1, copied))) {
    const std::string root = root_of(text.substr(at));
    if (root.empty() || (keep_size && root.rfind('/') == 0 && next_path(text, at) != at)) continue;
    result += text.substr(copied, at - copied);
    result += keep_size ? std::string(root.size(), '_') : roots_.contains(root) ? roots_.at(root) : "LOCAL";
    copied = at + root.size();
  }
  return result.append(text.substr(copied));
}

}  // namespace ordeal::harness
