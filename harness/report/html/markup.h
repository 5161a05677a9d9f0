// HTML, SVG and XML from the Mustache templates in templates/. Pure; any thread.
//
// Text is escaped when it becomes Markup, and templates accept only Markup. No caller can therefore forget to escape a
// value, or escape it twice. A file holds several templates, each of which extends from its `define` to the next:
//
//   page.html:  {{!define link}}<a href="{{url}}">{{text}}</a>
//   render("page.html#link", {{"url", "/runs"}, {"text", "a < b"}})   returns   <a href="/runs">a &lt; b</a>

#pragma once

#include <concepts>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::harness {

struct TemplateField;
using TemplateFields = std::vector<TemplateField>;
using TemplateList = std::vector<TemplateFields>;

class Markup {
 public:
  Markup() = default;
  // The result is safe as content and as a quoted attribute: & < > " ' become references. Invalid UTF-8 and what XML
  // forbids (control characters other than tab and newline, U+FFFE, U+FFFF) become U+FFFD.
  Markup(std::string_view text);
  Markup(const std::string& text) : Markup(std::string_view(text)) {}
  Markup(const char* text) : Markup(std::string_view(text)) {}
  Markup(std::integral auto number) : markup_(std::to_string(number)) {}

  static Markup asset(std::string_view file);        // a style sheet or script in templates/
  static Markup script_data(std::string_view json);  // JSON that cannot end the <script> element around it

  const std::string& str() const { return markup_; }
  bool empty() const { return markup_.empty(); }
  Markup& operator+=(const Markup& other);
  friend Markup operator+(Markup left, const Markup& right) { return left += right; }
  friend Markup render(std::string_view name, const TemplateFields& fields);

 private:
  std::string markup_;
};

// A section, {{#name}}...{{/name}}, is repeated for each item of a list, and skipped if the value is false or empty.
struct TemplateField {
  TemplateField(const char* key, Markup markup);
  TemplateField(const char* key, TemplateList list);
  TemplateField(const char* key, std::same_as<bool> auto flag) : TemplateField(key, flag ? "true" : "") {}

  const char* name;
  Markup value;
  TemplateList items;
};

// Throws std::logic_error if the template is missing or malformed, or uses a name that is not among the fields.
Markup render(std::string_view name, const TemplateFields& fields);

Markup hyperlink(const std::string& url, const Markup& text);

struct PageOptions {
  const char* script = "";  // the only script that the page may run: a file in templates/
  int refresh_s = 0;        // the browser reloads the page at this interval; 0: never
};

// A complete page with the style sheet. Its Content-Security-Policy forbids loading anything else.
std::string html_page(const std::string& title, const Markup& body, const PageOptions& options = {});

}  // namespace ordeal::harness
