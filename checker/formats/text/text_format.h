// Recognises the format of a history by its first bytes, or what a file is if it is no history.  Pure; any thread.

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace ordeal::checker {

enum class TextFormat : std::uint8_t { blank, json_lines, json_document, edn, jepsen_log };

// This much of a file is enough to recognise it.
inline constexpr std::size_t judged_bytes = 16384;

// `head` is the start of the text, or all of it. Throws FormatError if it is no history; the message says what it is
// (UTF-16, a web page, a table, an archive...) and what to do.
TextFormat text_format(std::string_view head, const std::string& file_name);

// A warning if the head was saved in another encoding than UTF-8. The history can be read nevertheless: equal texts are
// equal bytes.
std::optional<std::string> code_page_warning(std::string_view head, const std::string& file_name);

inline constexpr std::string_view byte_order_mark = "\xef\xbb\xbf";

}  // namespace ordeal::checker
