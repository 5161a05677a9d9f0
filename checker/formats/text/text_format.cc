#include "checker/formats/text/text_format.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "checker/formats/jepsen/jepsen_log.h"
#include "checker/formats/json/json_value.h"
#include "checker/formats/text/characters.h"
#include "checker/formats/text/cursor.h"
#include "checker/formats/text/utf8.h"

namespace ordeal::checker {
namespace {

constexpr std::string_view histories =
    "a history: JSON Lines ({\"index\":0,...), a JSON array, EDN ({:process 0,... or [{...), or Jepsen's log (INFO "
    "...)";

// Common files that are no text, recognised by their first bytes.
struct FileKind {
  std::string_view begin, found, expected;
};
constexpr std::string_view as_utf8 = "UTF-8; convert the file with iconv -f UTF-16 -t UTF-8 FILE > NEW-FILE";
constexpr std::array kinds = {
    FileKind{"\xff\xfe", "UTF-16 text", as_utf8},
    FileKind{"\xfe\xff", "UTF-16 text", as_utf8},
    FileKind{"PK\x03\x04", "a zip archive or a spreadsheet",
             "a history; unpack the archive, or export the spreadsheet as CSV"},
    FileKind{"\xfd"
             "7zXZ",
             "data compressed by xz", "a plain, gzip or zstd history; decompress it with unxz FILE"},
    FileKind{"BZh", "data compressed by bzip2", "a plain, gzip or zstd history; decompress it with bunzip2 FILE"},
    FileKind{"JEPSEN", "Jepsen's binary format", "the history.edn that Jepsen writes to the same directory"},
};

void refuse_what_is_no_text(const Cursor& cursor) {
  const std::string_view head = cursor.text();
  for (const FileKind& kind : kinds) {
    if (head.starts_with(kind.begin)) cursor.fail_at(0, std::string(kind.found), kind.expected);
  }
  const std::size_t zero = head.find('\0');
  if (zero == head.npos) return;
  // In UTF-16, every other byte of an English text is zero.
  const auto zeros = static_cast<std::size_t>(std::count(head.begin(), head.end(), '\0'));
  if (zeros >= head.size() / 3) cursor.fail_at(0, "UTF-16 text", as_utf8);
  cursor.fail_at(zero, "binary data (the byte 0x00)", histories);
}

std::string_view first_line(std::string_view text) {
  return text.substr(0, std::min(text.find_first_of("\r\n"), text.size()));
}

// A table is recognised by a separator that occurs several times in its first line.
[[noreturn]] void refuse_text(const Cursor& cursor) {
  const std::string_view line = first_line(cursor.text().substr(cursor.at()));
  if (cursor.peek() == '<') {
    cursor.fail_at(cursor.at(), "a web page or XML",
                   "a history; if you saved a page that displays one, download the raw file instead");
  }
  const auto control = std::find_if(line.begin(), line.end(),
                                    [](char c) { return static_cast<unsigned char>(c) < 0x20 && !is_space(c); });
  if (control != line.end()) {
    cursor.fail_at(cursor.at() + static_cast<std::size_t>(control - line.begin()),
                   fmt::format("binary data (the byte 0x{:02x})", static_cast<unsigned>(*control)), histories);
  }
  for (const char separator : {',', ';', '\t'}) {
    if (std::count(line.begin(), line.end(), separator) < 2) continue;
    cursor.fail_at(cursor.at(), "a table (CSV)",
                   "columns named process, type, f and value, or one JSON object per line, such as "
                   "{\"process\":0,\"type\":\"invoke\",\"f\":\"write\",\"value\":3}");
  }
  cursor.fail(histories);
}

// At the first field of a '{': whether it is "name" : ... as in JSON. In EDN only a keyword could follow like that:
// "name" :keyword.
bool is_json_field(Cursor cursor) {
  skip_json_blanks(cursor);
  if (cursor.at_end()) return true;
  if (!cursor.take_if('"')) return false;
  cursor.take_while([](char c) { return c != '"'; });
  cursor.take_if('"');
  skip_json_blanks(cursor);
  if (cursor.at_end()) return true;
  if (!cursor.take_if(':')) return false;
  const char c = static_cast<char>(cursor.peek() | 0x20);
  return c < 'a' || c > 'z' || c == 't' || c == 'f' || c == 'n';
}

// At a '{': whether each line is an object of its own.
bool has_object_a_line(const Cursor& cursor) {
  const std::string_view text = cursor.text().substr(cursor.at());
  const std::string_view line = first_line(text);
  if (line.find_first_not_of(" \t", 1) == line.find("\"ClientId\"", 1)) return false;  // the report of etcd's tests
  if (line.size() == text.size() || text[line.size()] == '\n' || text.substr(line.size()).starts_with("\r\n")) {
    const std::size_t last = line.find_last_not_of(" \t");
    const std::size_t next = text.find_first_not_of(" \t\r\n", line.size());
    return line[last] == '}' || next == text.npos || (text[next] == '{' && line[last] != ',');
  }
  return false;  // lines that end with a carriage return only
}

bool begins_log_line(std::string_view text) {
  for (const std::string_view level : {"INFO", "WARN", "ERROR", "DEBUG", "TRACE", "FATAL"}) {
    if (text.starts_with(level) && text.size() > level.size() && is_space(text[level.size()])) return true;
  }
  // 2026-03-01 10:00:00,100
  constexpr std::string_view date = "0000-00-00 00:00:00";
  return text.size() >= date.size() && std::equal(date.begin(), date.end(), text.begin(), [](char wanted, char c) {
           return wanted == '0' ? is_digit(c) : c == wanted;
         });
}

}  // namespace

TextFormat text_format(std::string_view head, const std::string& file_name) {
  if (head.starts_with(byte_order_mark)) head.remove_prefix(byte_order_mark.size());
  Cursor cursor(head, file_name);
  refuse_what_is_no_text(cursor);
  cursor.take_while(is_space);
  if (cursor.at_end()) return TextFormat::blank;
  const char first = cursor.peek();
  Cursor inside = cursor;
  inside.take();
  if (first == '{' && is_json_field(inside)) {
    return has_object_a_line(cursor) ? TextFormat::json_lines : TextFormat::json_document;
  }
  if (first == '[') {
    inside.take_while(is_space);
    if (inside.take_if('{') && is_json_field(inside)) return TextFormat::json_document;
  }
  if (std::string_view("{[(;#^").find(first) != std::string_view::npos) return TextFormat::edn;
  if (begins_log_line(head.substr(cursor.at())) || holds_jepsen_events(head)) return TextFormat::jepsen_log;
  refuse_text(cursor);
}

std::optional<std::string> code_page_warning(std::string_view head, const std::string& file_name) {
  head = head.substr(0, judged_bytes);
  for (std::size_t at = 0; at + 4 <= head.size();) {
    const std::size_t length = utf8_length(head.substr(at));
    if (length == 0) {
      return fmt::format(
          "{}: byte {} is not valid UTF-8, so names may be garbled; if the file uses a Windows code page, convert it "
          "with iconv -f CP1252 -t UTF-8",
          file_name, at);
    }
    at += length;
  }
  return std::nullopt;
}

}  // namespace ordeal::checker
