#include "harness/campaign/summary/dead_links.h"

#include <re2/re2.h>

#include <system_error>

namespace ordeal::harness {

std::string without_dead_links(const std::string& html, const std::filesystem::path& directory) {
  static const re2::RE2 relative_link(R"re((<a href="(\w[\w./-]*)">([^<]*)</a>))re");
  std::string result, file, text;
  re2::StringPiece rest(html), link;
  for (const char* from = rest.data(); re2::RE2::FindAndConsume(&rest, relative_link, &link, &file, &text);
       from = rest.data()) {
    if (std::error_code ignored; std::filesystem::exists(directory / file, ignored)) {
      result.append(from, rest.data());
    } else {
      result.append(from, link.data()).append(text);
    }
  }
  return result.append(rest.data(), rest.size());
}

}  // namespace ordeal::harness
