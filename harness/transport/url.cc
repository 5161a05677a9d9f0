#include "harness/transport/url.h"

#include <boost/url/encode.hpp>
#include <boost/url/parse.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>

namespace ordeal::harness {

namespace urls = boost::urls;

std::string percent_encoded(std::string_view text) {
  return urls::encode(text, urls::unreserved_chars);
}

std::string url_segment(std::string_view name) {
  return name == "." || name == ".." ? urls::encode(name, urls::unreserved_chars - '.') : percent_encoded(name);
}

std::string url_path(std::string_view path) {
  return urls::encode(path, urls::unreserved_chars + '/');
}

std::optional<WebAddress> parse_address(std::string_view target) {
  constexpr std::string_view tolerated = "[]{}|^`\\";  // RFC 3986 forbids them, but browsers send them as typed
  std::string strict;
  for (const char c : target)
    strict += tolerated.find(c) == tolerated.npos ? std::string(1, c) : percent_encoded({&c, 1});
  const auto url = urls::parse_origin_form(strict);
  if (!url) return std::nullopt;
  WebAddress address{.is_folder = url->encoded_path().ends_with('/')};
  for (const auto segment : url->encoded_segments()) address.path.push_back(segment.decode());
  if (address.is_folder && !address.path.empty()) address.path.pop_back();  // the empty segment after the last slash
  for (const std::string& name : address.path) {
    const bool has_separator = name.find_first_of(std::string_view("/\0", 2)) != name.npos;
    if (name.empty() || name == "." || name == ".." || has_separator) return std::nullopt;
  }
  urls::encoding_opts form;
  form.space_as_plus = true;
  for (const auto param : url->encoded_params()) address.query[param.key.decode(form)] = param.value.decode(form);
  return address;
}

std::string to_string(const WebAddress& address) {
  std::string text;
  for (const std::string& part : address.path) text += "/" + url_segment(part);
  if (address.is_folder || text.empty()) text += '/';
  char mark = '?';
  for (const auto& [name, value] : address.query) {
    if (value.empty()) continue;
    text += mark + url_segment(name) + "=" + url_segment(value);
    mark = '&';
  }
  return text;
}

}  // namespace ordeal::harness
