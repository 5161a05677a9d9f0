#include "checker/formats/history_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include "checker/formats/foreign/etcd_report.h"
#include "checker/formats/jepsen/edn.h"
#include "checker/formats/jepsen/edn_forms.h"
#include "checker/formats/jepsen/jepsen_log.h"
#include "checker/formats/jepsen/maelstrom_errors.h"
#include "checker/formats/json/json_document.h"
#include "checker/formats/json/json_lines_stream.h"
#include "checker/formats/text/characters.h"
#include "checker/formats/text/cursor.h"
#include "checker/formats/text/text_format.h"
#include "checker/phrases.h"

namespace ordeal::checker {

std::string to_string(const Omission& omission) {
  return fmt::format("{}: {}", quantity(omission.count, omission.item.c_str()), omission.reason);
}

void HistoryNotes::omit(const std::string& item, const std::string& reason, std::size_t count) {
  if (count == 0) return;
  auto found = std::ranges::find(omissions, reason, &Omission::reason);
  if (found == omissions.end()) found = omissions.insert(found, {item, reason});
  found->count += count;
}

HistoryFile read_history(std::string_view text, const std::string& file_name, ReadMemory memory,
                         const IgnoredFields& ignored) {
  const TextFormat format = text_format(text.substr(0, judged_bytes), file_name);
  if (format == TextFormat::blank) return {{}, "JSON Lines", false, {fmt::format("{}: the file is empty", file_name)}};
  if (text.starts_with(byte_order_mark)) text.remove_prefix(byte_order_mark.size());
  if (format == TextFormat::json_lines) {
    TextBytes bytes(text);
    JsonLinesStream lines(bytes, file_name, PieceReader::default_size, memory, ignored);
    return read_in_full(lines);
  }
  HistoryFile file = format == TextFormat::edn          ? read_edn(text, file_name, memory, ignored)
                     : format == TextFormat::jepsen_log ? read_jepsen_log(text, file_name, memory)
                     : is_etcd_report(text, file_name, memory)
                         ? read_etcd_report({{file_name, text}}, file_name, memory)
                         : read_json_document(text, file_name, memory, ignored);
  interpret_maelstrom_errors(file);
  return file;
}

Value parse_value(std::string_view text) {
  Cursor cursor(text, "value");
  cursor.take_while(is_space);
  Value value = parse_edn(cursor);
  cursor.take_while(is_space);
  if (!cursor.at_end()) cursor.fail("nothing after the value; quote a string that contains spaces");
  return value;
}

}  // namespace ordeal::checker
