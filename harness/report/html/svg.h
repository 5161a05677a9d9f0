// A drawing for an HTML page, element by element. Classes, not colours: the page's style sheet knows the light and the
// dark scheme. One thread.

#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "harness/report/html/markup.h"

namespace ordeal::harness {

class Svg {
 public:
  enum class Anchor { start, middle, end };
  using Rewrite = std::function<std::string(std::string_view)>;

  // `rewrite`, if set, is applied to every text.
  explicit Svg(Rewrite rewrite = {}) : rewrite_(std::move(rewrite)) {}

  // A tooltip is what a browser shows under the pointer; empty: none.
  void rect(double x, double y, double width, double height, std::string_view style, std::string_view tooltip = "");
  void line(double x1, double y1, double x2, double y2, std::string_view style);
  void circle(double x, double y, double radius, std::string_view style, std::string_view tooltip = "");
  void path(const std::string& commands, std::string_view style, std::string_view tooltip = "");
  void text(double x, double y, std::string_view style, std::string_view words, Anchor anchor = Anchor::start);

  // The whole element. Screen readers read `name` and `description`. `id` is unique on the page. Without an `id`, the
  // result is a document of its own, with the style sheet.
  Markup finish(std::string_view id, double width, double height, std::string_view name,
                std::string_view description) const;

 private:
  void add(std::string_view element, std::string_view style, std::string_view content, TemplateFields fields);
  Markup rewritten(std::string_view content) const { return rewrite_ ? Markup(rewrite_(content)) : content; }

  Rewrite rewrite_;
  Markup elements_;
};

// A coordinate: one decimal, without trailing zeros. Asserts that it is finite.
std::string coordinate(double value);

// About how wide a text is drawn, for placing labels; the page's fonts are the reader's own.
double text_width(std::string_view words, double font_size);

}  // namespace ordeal::harness
