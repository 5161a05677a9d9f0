// Parses EDN, and what Clojure prints beyond EDN, into values.  Pure; any thread.
//
//   :a  a  "a"  \a          text; a string may go over several lines
//   1  1N  1.0  0x1  2r1    numbers, equal if their values are (checker/value.h); 3/2 is 1.5
//   ##Inf  ##NaN            text
//   [1 2]  (1 2)  #{2 1}    lists; the elements of a set are sorted, so that equal sets are equal lists
//   {:a 1}  #:n{:a 1}       maps; the second is {:n/a 1}
//   #inst "2026-03-01"      the value behind the tag: records, instants, #uuid, #error, #object
//   #_ 1  ^{:line 3} x      discarded forms and metadata are skipped
//   #<Timeout x>            the text in it: Clojure 1.6 printed objects like this

#pragma once

#include <functional>
#include <string>

#include "checker/formats/text/cursor.h"
#include "checker/value.h"

namespace ordeal::checker {

// Parses the value at the cursor.
Value parse_edn(Cursor& cursor);

// Parses the map whose '{' is next. Calls `field(name, name_at)` for each field; it must read the value.
void parse_edn_fields(Cursor& cursor, const std::function<void(const std::string& name, std::size_t name_at)>& field);

// Skips blanks, commas, comments, metadata, and forms that are discarded with #_.
void skip_edn(Cursor& cursor);

// Also skips tags in front of a map: #jepsen.history.Op{...}
void skip_edn_tags(Cursor& cursor);

// Parses the number at the cursor: [+-]12, 12N, 1.5e3M, 0x1f, 017, 36rZZ, 3/2.
Value parse_edn_number(Cursor& cursor);

// The text of a string, or any other value as it would be printed.
std::string name_of(const Value& value);

}  // namespace ordeal::checker
