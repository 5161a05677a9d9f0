#include "checker/formats/text/cut_text.h"

#include "checker/formats/jepsen/edn_forms.h"
#include "checker/formats/json/json_value.h"
#include "checker/formats/text/cursor.h"

namespace ordeal::checker {

bool is_cut_json(std::string_view text) {
  Cursor cursor(text, "");
  cursor.expect_document();
  try {
    skip_json_blanks(cursor);
    parse_json(cursor);
    return false;
  } catch (const FormatError&) {
    // An event that goes on to its closing brace was written in full.
    return cursor.at_end() || !text.substr(0, text.find_last_not_of(" \t\r\n") + 1).ends_with('}');
  }
}

bool is_cut_edn(std::string_view text) {
  const std::size_t type = text.find(":type");
  if (type != text.npos && text.find(":type", type + 1) != text.npos) return false;
  Cursor cursor(text, "");
  cursor.expect_document();
  try {
    parse_edn(cursor);
    return false;
  } catch (const FormatError&) {
    return cursor.at_end();
  }
}

}  // namespace ordeal::checker
