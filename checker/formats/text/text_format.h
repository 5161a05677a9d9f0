// Recognises the format of a history by its first bytes, or what a file is if it is no history.  Pure; any thread.

#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace ordeal::checker {

enum class TextFormat : std::uint8_t { blank, json_lines, json_document, edn, jepsen_log };

// This much of a file is enough to recognise it.
inline constexpr std::size_t judged_bytes = 16384;

// `head` is the start of the text, or all of it. Any other text may be Jepsen's log. Throws FormatError for a file that
// is certainly not a history; the message says what it is (UTF-16, a web page, an archive...) and what to do.
TextFormat text_format(std::string_view head, const std::string& file_name);

// Only throws that error.
void reject_other_file_kinds(std::string_view head, const std::string& file_name);

inline constexpr std::string_view byte_order_mark = "\xef\xbb\xbf";

}  // namespace ordeal::checker
