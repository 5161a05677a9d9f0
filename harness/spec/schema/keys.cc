#include "harness/spec/schema/keys.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cassert>
#include <cctype>

#include "harness/spec/plan/fault_values.h"
#include "harness/spec/schema/plain_text.h"
#include "harness/spec/schema/units.h"

namespace ordeal::harness {

void Keys::read(const Setting& setting, const Describe& describe) {
  // Unknown keys are reported first, because a typing error also makes a required key go missing.
  Keys keys(Mode::list_names);
  describe(keys);
  keys.is_bare_ = keys.has_shorthand_ && (setting.node.kind != YamlNode::Kind::map || keys.names_.empty());
  if (!keys.is_bare_) [[maybe_unused]]
    const Section rejects_unknown_keys(setting, keys.names_);
  keys.mode_ = Mode::read;
  keys.map_ = &setting;
  describe(keys);
}

YamlEntries Keys::print(const Describe& describe, const Shape* defaults) {
  Keys keys(Mode::print);
  keys.defaults_ = defaults;
  describe(keys);
  return keys.entries_;
}

std::string Keys::print_flow(const Describe& describe, const Shape* defaults) {
  const YamlEntries entries = print(describe, defaults);
  if (defaults != nullptr && entries.size() == 1) {
    const std::size_t colon = entries.front().find(':');
    if (defaults->key(entries.front().substr(0, colon)).options.shorthand) return entries.front().substr(colon + 2);
  }
  return fmt::format("{{{}}}", fmt::join(entries, ", "));
}

Shape Keys::expand(Shape shape) {
  for (Shape& part : shape.parts) part = expand(part);
  if (!shape.describe) return shape;
  Keys keys(Mode::expand);
  std::exchange(shape.describe, nullptr)(keys);
  shape.keys = std::move(keys.keys_);
  return shape;
}

Given Keys::add(std::string_view name, const Shape& shape, std::string_view help, const KeyOptions& options) {
  name_ = name;
  options_ = options;
  options_.shorthand |= name == bare_value;
  has_shorthand_ |= options_.shorthand;
  if (mode_ == Mode::list_names && name != bare_value) names_.push_back(name);
  if (mode_ == Mode::expand) {
    assert(std::ranges::count(keys_, name, &KeyInfo::name) == 0);
    keys_.push_back({name, expand(options.word.empty() ? shape : shape | a_word("", {options.word})), help, options_});
  }
  if (is_bare_) return options_.shorthand ? Given(*map_) : std::nullopt;
  Given given = find(name);
  if (is_reading() && !given && options.applies && (options.required || options.needed)) {
    std::string noun = without_links(help.substr(0, help.find(';')));
    std::erase(noun, '`');
    if (noun.size() > 1 && std::islower(noun[1]) != 0) noun[0] = static_cast<char>(std::tolower(noun[0]));
    require(name, options.hint.empty() ? "specify the " + noun : std::string(options.hint));
  }
  if (given && options.nullable && given->node.kind == YamlNode::Kind::null) given.reset();
  return given;
}

Given Keys::add_section(std::string_view name, const Describe& describe, std::string_view help,
                        const KeyOptions& options) {
  Given given = add(name, section_shape(describe), help, options);
  if (has_value(given)) read(*given, describe);
  if (is_printing() && shows()) show(options.block ? yaml_block(print(describe)) : print_flow(describe));
  return given;
}

void Keys::show(const std::string& yaml) {
  if (mode_ == Mode::expand) keys_.back().initial = yaml;
  if (!is_printing() || !shows() || yaml.empty()) return;
  const bool may_omit = defaults_ != nullptr && !options_.always && name_ != bare_value;
  if (may_omit && yaml == defaults_->key(name_).initial) return;
  if (!names_.empty() && names_.back() == name_) entries_.pop_back();
  names_.push_back(name_);
  entries_.push_back(fmt::format("{}:{}{}", name_, yaml.starts_with('\n') ? "" : " ", yaml));
}

Given Keys::find(std::string_view name) const {
  const YamlNode* node = is_reading() ? harness::find(map_->node, name) : nullptr;
  return node == nullptr ? Given() : Setting{*node, path_to(name)};
}

void Keys::require(std::string_view name, std::string_view hint) const {
  if (is_reading() && !has(name))
    refuse(map_->node.place, path_to(name), fmt::format("missing required key; {}", hint));
}

void Keys::reject(std::initializer_list<std::string_view> names, std::string_view why) const {
  for (const std::string_view name : names) {
    if (const Given given = find(name)) refuse(*given, std::string(why));
  }
}

void Keys::reject_key_if(bool is_wrong, std::string_view why) const {
  if (is_wrong) reject({name_}, why);
}

void Keys::reject_map_if(bool is_wrong, std::string_view why) const {
  if (is_wrong && is_reading()) refuse(*map_, std::string(why));
}

bool Keys::has_word() const {
  return !options_.word.empty() && has(name_) && is_the_word(*find(name_), options_.word);
}

std::string Keys::path_to(std::string_view name) const {
  return map_->path.empty() ? std::string(name) : fmt::format("{}.{}", map_->path, name);
}

std::string yaml_block(const YamlEntries& lines, std::string_view prefix) {
  std::string text;
  for (const std::string& line : lines) {
    for (const char c : fmt::format("\n{}{}", prefix, line)) text.append(1, c).append(c == '\n' ? "  " : "");
  }
  return text;
}

// The readers ignore quotes, so the schemas accept 3 as a string and "3" as an integer.

ValueType<std::string> a_string() {
  return a_string([](const Setting& setting) { return text_of(setting); });
}

ValueType<std::string> a_string(std::function<std::string(const Setting&)> read) {
  return {Shape(Shape::Kind::scalar, "string", R"("type":["string","number","boolean"])"), std::move(read),
          yaml_scalar};
}

ValueType<bool> a_boolean() {
  constexpr std::string_view json =
      R"("type":["boolean","string"],)"
      R"("pattern":"^([Tt][Rr][Uu][Ee]|[Ff][Aa][Ll][Ss][Ee]|[Yy][Ee][Ss]|[Nn][Oo]|[Oo][Nn]|[Oo][Ff][Ff])$")";
  return {Shape(Shape::Kind::scalar, "boolean", json), truth_of, [](bool value) { return value ? "true" : "false"; }};
}

ValueType<std::int64_t> an_integer(std::int64_t least, std::int64_t most, std::string_view why_most) {
  Shape shape(Shape::Kind::scalar, "integer", R"("type":["integer","string"],"pattern":"^-?[0-9]+$")");
  shape.least = least;
  shape.most = most;
  return {shape, [=](const Setting& setting) { return whole_number_of(setting, least, most, why_most); },
          [](std::int64_t value) { return std::to_string(value); }};
}

ValueType<std::uint64_t> a_seed() {
  return {Shape(Shape::Kind::scalar, "integer", R"("type":["integer","string"],"minimum":0,"pattern":"^[0-9]+$")"),
          seed_of, [](std::uint64_t value) { return std::to_string(value); }};
}

ValueType<double> a_number() {
  return {
      Shape(Shape::Kind::scalar, "number", R"("type":["number","string"],"minimum":0,"pattern":"^[0-9.][-+0-9.eE]*$")"),
      rate_of, [](double value) { return fmt::format("{}", value); }};
}

ValueType<std::uint64_t> a_size() {
  static const std::string json = fmt::format(R"("type":"string","pattern":"^{}$")", size_pattern());
  return {Shape(Shape::Kind::scalar, "size", json), size_of, size_text};
}

ValueType<std::chrono::nanoseconds> a_duration() {
  static const std::string json = fmt::format(R"("type":"string","pattern":"^{}$")", duration_pattern());
  return {Shape(Shape::Kind::scalar, "duration", json), duration_of, plan_duration};
}

ValueType<nemesis::DurationRange> a_duration_range() {
  static const std::string json = fmt::format(R"("type":"string","pattern":"^{0}([.][.]{0})?$")", duration_pattern());
  return {Shape(Shape::Kind::scalar, "duration range", json), duration_range_of,
          [](const nemesis::DurationRange& range) { return plan_text(range); }};
}

ValueType<std::string> a_word(std::string_view noun, const std::vector<std::string_view>& words) {
  Shape shape(Shape::Kind::keyword);
  for (const std::string_view word : words) shape.keywords.emplace_back(word, 0);
  return {shape, [=](const Setting& setting) { return one_of(setting, noun, words); }, yaml_scalar};
}

ValueType<std::int64_t> a_choice(std::string_view noun, const std::vector<Keyword>& keywords) {
  Shape shape(Shape::Kind::keyword);
  shape.keywords = keywords;
  const auto read = [=](const Setting& setting) {
    std::vector<std::string_view> names;
    for (const Keyword& keyword : keywords) names.push_back(keyword.name);
    return std::ranges::find(keywords, one_of(setting, noun, names), &Keyword::name)->value;
  };
  return {shape, read,
          [=](std::int64_t value) { return std::string(std::ranges::find(keywords, value, &Keyword::value)->name); }};
}

std::vector<Setting> items_of(const Setting& setting, std::string_view example, Items items) {
  if (items == Items::one_or_list) return one_or_list_of(setting, example);
  return items == Items::any_number ? items_or_none_of(setting, example) : items_of(setting, example);
}

}  // namespace ordeal::harness
