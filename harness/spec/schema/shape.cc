#include "harness/spec/schema/shape.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <map>

namespace ordeal::harness {
namespace {

std::string schema_string(std::string_view text) {
  return boost::json::serialize(boost::json::string_view(text.data(), text.size()));
}

// Its functions return the members of a JSON object, without the braces.
struct SchemaWriter {
  using Members = std::vector<std::string>;

  std::map<std::string, std::string> names{};  // of the definitions, by their content; equal sections share one
  Members definitions{};

  static std::string any_of(const Members& forms) {
    return forms.size() == 1 ? forms.front() : fmt::format(R"("anyOf":[{{{}}}])", fmt::join(forms, "},{"));
  }

  static std::string keywords(const Shape& shape) {
    Members current, others;
    for (const Keyword& word : shape.keywords) {
      current.push_back(schema_string(word.name));
      // YAML parsers turn these words into booleans.
      if (word.name == "true" || word.name == "yes") others.emplace_back("true");
      if (word.name == "false" || word.name == "no" || word.name == "off") others.emplace_back("false");
    }
    Members forms{fmt::format(R"("enum":[{}])", fmt::join(current, ","))};
    if (!others.empty()) forms.push_back(fmt::format(R"("enum":[{}],"deprecated":true)", fmt::join(others, ",")));
    return any_of(forms);
  }

  std::string value(const Shape& shape, bool is_patch, bool nullable) {
    const std::string members = write(shape, is_patch);
    return is_patch || nullable ? any_of({members, R"("type":"null")"}) : members;
  }

  std::string section(const Shape& shape, bool is_patch) {
    Members forms, properties, required;
    for (const KeyInfo& key : shape.keys) {
      if (key.options.shorthand) forms.push_back(write(key.shape, is_patch));
      if (key.name.empty()) continue;
      const std::string members = value(key.shape, is_patch, key.options.nullable), text = key.description();
      // Editors show the description, and tools/docs.py puts the comment into the manual.
      properties.push_back(fmt::format(R"("{}":{{"description":{},"$comment":{},{}}})", key.name,
                                       schema_string(without_links(text)), schema_string(text), members));
      if (key.options.required && !is_patch) required.push_back(schema_string(key.name));
    }
    if (properties.empty()) return any_of(forms);
    Members members{R"("type":"object","additionalProperties":false)"};
    if (!shape.constraints.empty()) members.emplace_back(shape.constraints);
    if (!required.empty()) members.push_back(fmt::format(R"("required":[{}])", fmt::join(required, ",")));
    forms.push_back(
        fmt::format("{},\"properties\":{{\n  {}}}", fmt::join(members, ","), fmt::join(properties, ",\n  ")));
    return any_of(forms);
  }

  std::string write(const Shape& shape, bool is_patch) {
    const std::string constraints = shape.constraints.empty() ? "" : fmt::format(",{}", shape.constraints);
    switch (shape.kind) {
      case Shape::Kind::scalar:
        return fmt::format(R"("title":"{}"{})", shape.name, constraints) +
               (shape.most == 0 ? "" : fmt::format(R"(,"minimum":{},"maximum":{})", shape.least, shape.most));
      case Shape::Kind::keyword:
        return keywords(shape);
      case Shape::Kind::list:  // `extends` replaces a list as a whole
        return fmt::format(R"("type":"array","items":{{{}}}{})", write(shape.parts.front(), false), constraints);
      case Shape::Kind::map:
        return fmt::format(R"("type":"object","additionalProperties":{{{}}}{})",
                           value(shape.parts.front(), is_patch, false), constraints);
      case Shape::Kind::root_key:  // draft 7 would ignore a description beside $ref
        return fmt::format(R"("allOf":[{{"$ref":"#/properties/{}"}}])", shape.name);
      case Shape::Kind::section: {
        const std::string members = section(shape, is_patch);
        const auto [entry, is_new] = names.emplace(members, fmt::format("section{}", names.size()));
        if (is_new) definitions.push_back(fmt::format("\n\"{}\":{{{}}}", entry->second, members));
        return fmt::format(R"("allOf":[{{"$ref":"#/definitions/{}"}}])", entry->second);
      }
      case Shape::Kind::any_of:
        break;
    }
    Members forms;
    for (const Shape& part : shape.parts) forms.push_back(write(part, is_patch));
    return any_of(forms);
  }

  std::string file(Shape shape) {
    if (shape.kind != Shape::Kind::section) return value(shape, false, true);
    shape.constraints = R"("patternProperties":{"^x-":{}})";
    std::string whole = section(shape, false);
    if (std::ranges::count(shape.keys, "extends", &KeyInfo::name) == 0) return whole;
    return fmt::format(R"("if":{{"required":["extends"]}},"then":{{{}}},"else":{{{}}})", section(shape, true), whole);
  }
};

Shape composed(Shape shape, const Shape& part) {
  shape.parts.push_back(part);
  return shape;
}

}  // namespace

Shape::Shape(Kind of_kind, std::string_view type_name, std::string_view json)
    : kind(of_kind), name(type_name), constraints(json) {}
Shape::Shape(const Shape&) = default;
Shape& Shape::operator=(const Shape&) = default;
Shape::~Shape() = default;

const KeyInfo& Shape::key(std::string_view key_name) const {
  return keys.at(static_cast<std::size_t>(std::ranges::find(keys, key_name, &KeyInfo::name) - keys.begin()));
}

std::string KeyInfo::description() const {
  if (options.required) return fmt::format("{} (required)", help);
  if (!options.by_default.empty()) return fmt::format("{} (default: {})", help, options.by_default);
  const bool is_empty = initial.empty() || initial == "\"\"" || initial == "[]" || initial.starts_with('{');
  return is_empty ? std::string(help) : fmt::format("{} (default: `{}`)", help, initial);
}

Shape operator|(const Shape& one, const Shape& other) {
  return composed(one.kind == Shape::Kind::any_of ? one : composed(Shape(Shape::Kind::any_of), one), other);
}

Shape list_shape(const Shape& item, bool may_be_empty) {
  return composed(Shape(Shape::Kind::list, "", may_be_empty ? "" : R"("minItems":1)"), item);
}

Shape map_shape(const Shape& value) {
  return composed(Shape(Shape::Kind::map), value);
}

Shape section_shape(Describe describe) {
  Shape shape(Shape::Kind::section);
  shape.describe = std::move(describe);
  return shape;
}

Shape with_one_entry(Shape map) {
  map.constraints = R"("minProperties":1,"maxProperties":1)";
  return map;
}

std::string without_links(std::string_view markdown) {
  static const re2::RE2 markup(R"(\[([^\[\]]+)\]\([^)]+\))");
  std::string text(markdown);
  re2::RE2::GlobalReplace(&text, markup, R"(\1)");
  return text;
}

std::string json_schema(const Shape& file, std::string_view title) {
  SchemaWriter writer;
  const std::string members = writer.file(file);
  return fmt::format(
             R"({{"$schema":"http://json-schema.org/draft-07/schema#","title":"ordeal {}",{},"definitions":{{{}}}}})",
             title, members, fmt::join(writer.definitions, ",")) +
         "\n";
}

}  // namespace ordeal::harness
