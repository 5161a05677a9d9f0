// Suggests a known word for a mistyped one: "did you mean nodes?" Pure; any thread.

#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace ordeal::harness {

// The fewest insertions, deletions, replacements and swaps of neighbours that turn one word into the other.
std::size_t edit_distance(std::string_view a, std::string_view b);

// The one of `known` that is most similar to `word`; empty if none is similar enough.
std::string_view similar_word(std::string_view word, const std::vector<std::string_view>& known);

// Ends a message `unknown key; ...`: "did you mean nodes?" if one of `known` is similar, otherwise "choose from ...".
std::string suggestion(std::string_view word, const std::vector<std::string_view>& known);

}  // namespace ordeal::harness
