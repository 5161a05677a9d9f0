#include "harness/report/html/markup.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <mustache.hpp>
#include <stdexcept>
#include <utility>

#include "checker/formats/text/utf8.h"
#include "harness/text/embedded_file.h"

namespace ordeal::harness {
namespace {

namespace mustache = kainjow::mustache;

// `character` is empty for a byte that is not valid UTF-8.
std::string_view escaped(std::string_view character) {
  constexpr std::string_view replacement = "\uFFFD";
  if (character.empty() || character == "\xEF\xBF\xBE" || character == "\xEF\xBF\xBF") return replacement;
  const auto byte = static_cast<unsigned char>(character[0]);
  if (byte == '&') return "&amp;";
  if (byte == '<') return "&lt;";
  if (byte == '>') return "&gt;";
  if (byte == '"') return "&quot;";
  if (byte == '\'') return "&#39;";
  return (byte < 0x20 && byte != '\t' && byte != '\n') || byte == 0x7F ? replacement : character;
}

mustache::mustache parse_template(std::string_view name) {
  const std::size_t hash = name.find('#');
  std::string_view text = embedded_file(name.substr(0, hash)).text;
  const std::string define = "{{!define " + std::string(name.substr(hash + 1)) + "}}";
  const std::size_t begin = text.find(define);
  if (begin == text.npos) throw std::logic_error(fmt::format("template {} does not exist", name));
  text.remove_prefix(text.find_first_not_of('\n', begin + define.size()));
  text = text.substr(0, text.find("{{!define "));
  mustache::mustache parsed(std::string(text.substr(0, text.find_last_not_of('\n') + 1)));
  if (!parsed.is_valid()) throw std::logic_error(fmt::format("template {}: {}", name, parsed.error_message()));
  parsed.set_custom_escape(std::identity());  // all values are Markup
  return parsed;
}

mustache::data template_data(const TemplateFields& fields) {
  mustache::data object;
  for (const TemplateField& field : fields) {
    // Mustache treats an empty string as true, but an empty list as false.
    mustache::data value = field.value.empty() ? mustache::data(mustache::list()) : mustache::data(field.value.str());
    for (const TemplateFields& item : field.items) value.push_back(template_data(item));
    object[field.name] = std::move(value);
  }
  return object;
}

// Mustache itself ignores a misspelled name.
struct StrictContext : mustache::context<std::string> {
  using context::context;
  const mustache::data* get(const std::string& name) const override {
    if (const mustache::data* value = context::get(name)) return value;
    throw std::logic_error(fmt::format("the template field `{}` has no value", name));
  }
};

}  // namespace

Markup::Markup(std::string_view text) {
  while (!text.empty()) {
    const std::size_t length = checker::utf8_length(text);
    markup_ += escaped(text.substr(0, length));
    text.remove_prefix(std::max<std::size_t>(length, 1));
  }
}

Markup Markup::asset(std::string_view file) {
  Markup result;
  result.markup_ = embedded_file(file).text;
  return result;
}

Markup Markup::script_data(std::string_view json) {
  Markup result;
  for (const char& c : json) {
    result.markup_ += c == '<' ? "\\u003c" : c == '>' ? "\\u003e" : c == '&' ? "\\u0026" : std::string_view(&c, 1);
  }
  return result;
}

Markup& Markup::operator+=(const Markup& other) {
  markup_ += other.markup_;
  return *this;
}

TemplateField::TemplateField(const char* key, Markup markup) : name(key), value(std::move(markup)) {}
TemplateField::TemplateField(const char* key, TemplateList list) : name(key), items(std::move(list)) {}

Markup render(std::string_view name, const TemplateFields& fields) {
  thread_local std::map<std::string, mustache::mustache, std::less<>> parsed;  // rendering is not a const operation
  auto found = parsed.find(name);
  if (found == parsed.end()) found = parsed.emplace(name, parse_template(name)).first;
  const mustache::data data = template_data(fields);
  StrictContext context(&data);
  Markup result;
  result.markup_ = found->second.render(context);
  return result;
}

Markup hyperlink(const std::string& url, const Markup& text) {
  return render("page.html#link", {{"url", url}, {"text", text}});
}

std::string html_page(const std::string& title, const Markup& body, const PageOptions& options) {
  const TemplateFields fields{{"title", title},
                              {"style", Markup::asset("style.css")},
                              {"body", body},
                              {"script_sha256", embedded_file(options.script).sha256},
                              {"refresh_s", options.refresh_s > 0 ? options.refresh_s : Markup()}};
  return render("page.html#page", fields).str() + "\n";
}

}  // namespace ordeal::harness
