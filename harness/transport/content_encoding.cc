#include "harness/transport/content_encoding.h"

#include <zlib.h>

#include <algorithm>
#include <array>
#include <memory>
#include <new>

#include "checker/formats/text/characters.h"
#include "harness/transport/http_message.h"

namespace ordeal::harness {

std::optional<std::string> decoded_body(std::string body, std::string_view encoding) {
  // Some servers put a character set into the header, so an unknown name does not imply compression.
  constexpr std::array compressions{"gzip", "deflate", "br", "zstd", "compress"};
  const std::string names = checker::in_lower_case(std::string(encoding));
  const auto is_used = [&](const char* name) { return names.find(name) != std::string::npos; };
  if (body.empty() || std::ranges::none_of(compressions, is_used)) return body;

  constexpr int detect_header = 32;
  z_stream stream{};
  if (inflateInit2(&stream, MAX_WBITS + detect_header) != Z_OK) throw std::bad_alloc();
  const std::unique_ptr<z_stream, int (*)(z_stream*)> cleanup(&stream, inflateEnd);
  stream.next_in = reinterpret_cast<Bytef*>(body.data());
  stream.avail_in = static_cast<uInt>(body.size());
  std::string decoded;
  std::array<char, 16384> block;
  for (int status = Z_OK; status == Z_OK && decoded.size() <= response_limit;) {
    stream.next_out = reinterpret_cast<Bytef*>(block.data());
    stream.avail_out = static_cast<uInt>(block.size());
    status = inflate(&stream, Z_NO_FLUSH);
    decoded.append(block.data(), block.size() - stream.avail_out);
    if (status == Z_STREAM_END && stream.avail_in == 0) return decoded;
    if (status == Z_STREAM_END) status = inflateReset(&stream);  // another gzip member follows
  }
  return std::nullopt;
}

}  // namespace ordeal::harness
