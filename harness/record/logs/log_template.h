// Reduces a log line to its constant text, so that the lines of one log statement become equal. Pure; any thread.
//
//   12:00:01 info term 7: led by n2 [10.0.0.2, 10.0.0.3] key=abc   becomes   info term * led by * key=*

#pragma once

#include <string>
#include <string_view>

namespace ordeal::harness {

// Only plain words outside of quotes and brackets remain, and of a structured line only those of its message. Empty:
// the line has no such word, or is indented like a stack trace.
std::string log_template(std::string_view line);

// Whether `text` contains `pattern`, in which `*` stands for any text. A template contains itself.
bool contains_pattern(std::string_view text, std::string_view pattern);

}  // namespace ordeal::harness
