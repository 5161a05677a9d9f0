#include "checker/formats/text/text_format.h"

#include <algorithm>
#include <array>

#include "checker/formats/text/characters.h"
#include "checker/formats/text/cursor.h"

namespace ordeal::checker {
namespace {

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
    FileKind{"<", "a web page or XML",
             "a history; if you saved a page that displays one, download the raw file instead"},
    FileKind{"JEPSEN", "Jepsen's binary format", "the history.edn that Jepsen writes to the same directory"},
};

// At a '{': whether each line is an object of its own.
bool has_object_a_line(const Cursor& cursor) {
  const std::string_view text = cursor.text().substr(cursor.at());
  const std::string_view line = text.substr(0, text.find_first_of("\r\n"));
  if (line.find_first_not_of(" \t", 1) == line.find("\"ClientId\"", 1)) return false;  // the report of etcd's tests
  if (line.size() == text.size() || text[line.size()] == '\n' || text.substr(line.size()).starts_with("\r\n")) {
    const std::size_t last = line.find_last_not_of(" \t");
    const std::size_t next = text.find_first_not_of(" \t\r\n", line.size());
    return line[last] == '}' || next == text.npos || (text[next] == '{' && line[last] != ',');
  }
  return false;  // lines that end with a carriage return only
}

}  // namespace

void reject_other_file_kinds(std::string_view head, const std::string& file_name) {
  const Cursor cursor(head, file_name);
  for (const FileKind& kind : kinds) {
    if (head.starts_with(kind.begin)) cursor.fail_at(0, std::string(kind.found), kind.expected);
  }
  if (const std::size_t zero = head.find('\0'); zero != head.npos)
    cursor.fail_at(zero, "the byte 0x00, as in binary data or UTF-16 text", as_utf8);
}

TextFormat text_format(std::string_view head, const std::string& file_name) {
  reject_other_file_kinds(head, file_name);
  if (head.starts_with(byte_order_mark)) head.remove_prefix(byte_order_mark.size());
  Cursor cursor(head, file_name);
  cursor.take_while(is_space);
  if (cursor.at_end()) return TextFormat::blank;
  const char first = cursor.peek();
  if (first == '{' && head.find("\"logger_name\"") != head.npos && head.find("\"jepsen.") != head.npos)
    return TextFormat::jepsen_log;
  // The first name of JSON is in quotes, and that of EDN is a keyword.
  const std::size_t name = head.find_first_not_of("[{ \t\r\n");
  if ((first == '{' || first == '[') && (name == head.npos ? first == '{' : head[name] == '"'))
    return first == '{' && has_object_a_line(cursor) ? TextFormat::json_lines : TextFormat::json_document;
  if (std::string_view("{[(;#^").find(first) != std::string_view::npos) return TextFormat::edn;
  return TextFormat::jepsen_log;
}

}  // namespace ordeal::checker
