// Decompresses the body of an HTTP response. Pure; any thread.

#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace ordeal::harness {

// `encoding` is the Content-Encoding header. nullopt: the compression is neither gzip nor deflate, the data is damaged,
// or the result exceeds `response_limit`.
std::optional<std::string> decoded_body(std::string body, std::string_view encoding);

}  // namespace ordeal::harness
