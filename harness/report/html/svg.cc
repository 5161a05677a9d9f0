#include "harness/report/html/svg.h"

#include <fmt/format.h>

#include <cassert>
#include <cmath>

#include "harness/text/terminal_text.h"

namespace ordeal::harness {

std::string coordinate(double value) {
  assert(std::isfinite(value));
  std::string text = fmt::format("{:.1f}", value);
  if (text.ends_with(".0")) text.resize(text.size() - 2);
  return text == "-0" ? "0" : text;
}

double text_width(std::string_view words, double font_size) {
  return static_cast<double>(columns_of(words)) * font_size * 0.58;
}

void Svg::add(std::string_view element, std::string_view style, std::string_view content, TemplateFields fields) {
  fields.emplace_back("style", style);
  fields.emplace_back("text", rewritten(content));
  elements_ += render(element, fields) + "\n";
}

void Svg::rect(double x, double y, double width, double height, std::string_view style, std::string_view tooltip) {
  add("drawing.svg#rect", style, tooltip,
      {{"x", coordinate(x)}, {"y", coordinate(y)}, {"w", coordinate(width)}, {"h", coordinate(height)}});
}

void Svg::line(double x1, double y1, double x2, double y2, std::string_view style) {
  add("drawing.svg#line", style, "",
      {{"x1", coordinate(x1)}, {"y1", coordinate(y1)}, {"x2", coordinate(x2)}, {"y2", coordinate(y2)}});
}

void Svg::circle(double x, double y, double radius, std::string_view style, std::string_view tooltip) {
  add("drawing.svg#circle", style, tooltip, {{"x", coordinate(x)}, {"y", coordinate(y)}, {"r", coordinate(radius)}});
}

void Svg::path(const std::string& commands, std::string_view style, std::string_view tooltip) {
  add("drawing.svg#path", style, tooltip, {{"commands", commands}});
}

void Svg::text(double x, double y, std::string_view style, std::string_view words, Anchor anchor) {
  const char* place = anchor == Anchor::start ? "start" : anchor == Anchor::middle ? "middle" : "end";
  add("drawing.svg#text", style, words, {{"x", coordinate(x)}, {"y", coordinate(y)}, {"anchor", place}});
}

Markup Svg::finish(std::string_view id, double width, double height, std::string_view name,
                   std::string_view description) const {
  return render("drawing.svg#drawing", {{"id", id.empty() ? "drawing" : id},
                                        {"style", id.empty() ? Markup::asset("style.css") : ""},
                                        {"width", coordinate(width)},
                                        {"height", coordinate(height)},
                                        {"name", name},
                                        {"description", rewritten(description)},
                                        {"elements", elements_}});
}

}  // namespace ordeal::harness
