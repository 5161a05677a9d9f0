// Was the last event of a history cut short, as after a writer that was killed, or is something wrong with it?  Pure;
// any thread.

#pragma once

#include <string_view>

namespace ordeal::checker {

// Whether the text ends in the middle of its first value.
bool is_cut_json(std::string_view text);
// The same; false if further events follow, since a quote that is missing swallows them.
bool is_cut_edn(std::string_view text);

}  // namespace ordeal::checker
