// Makes bytes that a node wrote safe for a terminal, a JSON string or a page.

#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace ordeal::harness {

// Keeps printable ASCII, tabs and well-formed UTF-8, and writes every other byte as \x1b. Cuts the text after the first
// `at_most` bytes and adds "...". Redacts secrets (secrets.h).
std::string printable(std::string_view bytes, std::size_t at_most = 400);

// The same without the line ends with which most answers of servers and programs close.
std::string printable_answer(std::string_view answer, std::size_t at_most);

// Replaces the middle of a text of more than `limit` bytes with a note. The end is kept, because a padded value has its
// digits there. No part of a known secret survives the cut.
std::string without_middle(std::string text, std::size_t limit);

// Like printable(), but keeps line breaks and does not cut.
std::string printable_lines(std::string_view text);

}  // namespace ordeal::harness
