// A position in a text that is being parsed, and error messages that name that position.  Not thread-safe.

#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "checker/formats/history_reader.h"
#include "checker/value.h"

namespace ordeal::checker {

class Cursor {
 public:
  // `lines_before`: the number of lines of the file that precede the text.
  Cursor(std::string_view text, std::string_view file_name, std::size_t lines_before = 0, ReadMemory memory = {})
      : text_(text),
        file_name_(file_name),
        lines_before_(lines_before),
        memory_(memory),
        most_elements_(memory.elements()) {}

  bool at_end() const { return at_ == text_.size(); }
  char peek() const { return at_end() ? '\0' : text_[at_]; }
  char peek(std::size_t ahead) const { return at_ + ahead < text_.size() ? text_[at_ + ahead] : '\0'; }
  char take() { return text_[at_++]; }  // must not be called at the end
  bool take_if(char expected) {
    if (at_end() || text_[at_] != expected) return false;
    ++at_;
    return true;
  }
  template <typename Wanted>
  std::string_view take_while(const Wanted& wanted) {
    const std::size_t begin = at_;
    while (at_ < text_.size() && wanted(text_[at_])) ++at_;
    return text_.substr(begin, at_ - begin);
  }
  std::string_view text() const { return text_; }
  std::size_t at() const { return at_; }
  void jump(std::size_t to) { at_ = to; }
  std::size_t line() const { return line_of(at_); }

  // Throws FormatError: "file:line:column: found ...; expected ...". fail() describes what it finds at the cursor.
  [[noreturn]] void fail(std::string_view expected) const { fail_at(at_, found_here(), expected); }
  [[noreturn]] void fail_at(std::size_t where, const std::string& found, std::string_view expected) const;
  std::string message_at(std::size_t where, const std::string& found, std::string_view expected) const;

  // Parsers call these to enforce input_limits.h: begin_value() before each outermost value, and count_element()
  // after it and after each value within it. count_element() throws InputTooLarge.
  void begin_value() {
    value_at_ = at_;
    elements_ = 0;
  }
  void count_element() {
    if (++elements_ > most_elements_ || at_ - value_at_ > largest_item) reject_value();
    if (holds_document_) value_at_ = at_;
  }
  // Whether the outermost value may be a whole history. Then the size limit applies only to each string in it.
  void expect_document(bool expected = true) { holds_document_ = expected; }

 private:
  [[noreturn]] void reject_value() const;
  std::size_t line_of(std::size_t where) const;
  std::string found_here() const;

  std::string_view text_;
  std::string_view file_name_;  // belongs to the caller
  std::size_t lines_before_;
  std::size_t at_ = 0;
  ReadMemory memory_;
  std::size_t most_elements_, elements_ = 0, value_at_ = 0;
  bool holds_document_ = false;
};

// Parses the number at the cursor, by JSON's grammar.
Value parse_number(Cursor& cursor);

// Parses the string at the cursor with its quotes and escapes, for JSON and EDN. Strings of EDN may span several lines.
std::string parse_string(Cursor& cursor, bool over_lines = false);

// Escapes control characters, for text from a file that goes into a message.
std::string printable(std::string_view text);

}  // namespace ordeal::checker
