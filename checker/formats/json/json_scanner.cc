#include "checker/formats/json/json_scanner.h"

#include <cstddef>
#include <cstring>
#include <functional>
#include <stdexcept>
#include <string>
#include <string_view>

#include "checker/formats/event_fields.h"
#include "checker/formats/text/characters.h"
#include "checker/formats/text/word_scan.h"

namespace ordeal::checker {
namespace {

// If `text` stands at `at`, moves `at` past it.
template <std::size_t size>
bool take(const char*& at, const char (&text)[size]) {
  if (std::memcmp(at, text, size - 1) != 0) return false;
  at += size - 1;
  return true;
}

// The closing quote of the string that starts at `at`; nullptr if the string contains an escape or a control character.
const char* end_of_string(const char* at) {
  while (true) {
    const unsigned plain = plain_at_front(word_at(at));
    at += plain;
    if (plain < 8) return *at == '"' ? at : nullptr;
  }
}

const char* scan_type(const char* at, EventType& type) {
  if (take(at, "\"invoke\"")) {
    type = EventType::invoke;
  } else if (take(at, "\"ok\"")) {
    type = EventType::ok;
  } else if (take(at, "\"info\"")) {
    type = EventType::info;
  } else if (take(at, "\"fail\"")) {
    type = EventType::fail;
  } else {
    return nullptr;
  }
  return at;
}

// A string, or an unsigned integer as its digits.
const char* scan_name(const char* at, std::string_view& name) {
  std::uint64_t number = 0;
  const bool is_string = take(at, "\"");
  const char* const end = is_string ? end_of_string(at) : scan_digits(at, number);
  if (end == nullptr) return nullptr;
  name = {at, end};
  return is_string ? end + 1 : end;
}

struct Fields {
  const char* at;  // nullptr: refused
  bool has_more = true;
  unsigned seen = 0;

  // Reads the field if it comes next, and has not come before.
  template <std::size_t size>
  void read(EventField field, const char (&name)[size], const auto& scan_value) {
    if (!has_more || has(field) || !take(at, name)) return;
    seen |= 1U << static_cast<unsigned>(field);
    read_value(scan_value);
  }

  // Returns whether it has passed an irrelevant field with a string, a boolean or an unsigned number.
  bool skip(const IgnoredFields& ignored) {
    std::string_view text;
    const char* colon = has_more && *at == '"' ? scan_name(at, text) : nullptr;
    if (colon == nullptr || *colon != ':' || !is_irrelevant_field(text, ignored)) return false;
    at = colon + 1;
    read_value([&](const char* value) {
      if (take(value, "true") || take(value, "false")) return value;
      value = scan_name(value, text);
      const bool is_fraction = value != nullptr && is_digit(value[-1]) && value[0] == '.' && is_digit(value[1]);
      return is_fraction ? value + 1 + std::strspn(value + 1, "0123456789") : value;
    });
    return true;
  }

  void read(const ForeignTime& field, std::uint64_t& time_ns) {
    std::string_view text;
    const char* colon = has_more && !has(EventField::time) && *at == '"' ? scan_name(at, text) : nullptr;
    if (colon == nullptr || *colon != ':' || text != field.name) return;
    seen |= 1U << static_cast<unsigned>(EventField::time);
    at = colon + 1;
    read_value([&](const char* value) -> const char* {
      text = {value, std::strspn(value, "0123456789.")};
      const char* const end = *value == '"' ? scan_name(value, text) : value + text.size();
      const auto time = end == nullptr ? std::nullopt : field.read(text);
      if (time) time_ns = static_cast<std::uint64_t>(time->count());
      return time ? end : nullptr;
    });
  }

  void read_value(const auto& scan_value) {
    take(at, " ");
    at = scan_value(at);
    has_more = at != nullptr && take(at, ",");
    if (has_more) take(at, " ");
  }
  bool has(EventField field) const { return (seen >> static_cast<unsigned>(field) & 1) != 0; }
};

// Tries the fields in the order in which the recorder writes them, and again as long as that reads a further one.
template <typename AnyEvent>
const char* scan_event(const char* line, AnyEvent& event, JsonScanner::Texts& texts, const IgnoredFields& ignored,
                       const ForeignTime& foreign_time, const auto& scan_value) {
  using enum EventField;
  if (!take(line, "{")) return nullptr;
  Fields fields{line};
  std::uint64_t process_number = 0, time_ns = 0;
  const auto digits = [](std::uint64_t& number) { return [&](const char* at) { return scan_digits(at, number); }; };
  const auto text = [](std::string_view& name) {
    return [&](const char* at) { return take(at, "null") ? at : scan_name(at, name); };
  };
  for (unsigned before = ~0U; fields.has_more && (fields.skip(ignored) || fields.seen != before);) {
    before = fields.seen;
    fields.read(index, "\"index\":", digits(event.index));
    if (foreign_time.name.empty()) {
      fields.read(time, "\"time\":", digits(time_ns));
    } else {
      fields.read(foreign_time, time_ns);
    }
    fields.read(process, "\"process\":", digits(process_number));
    fields.read(type, "\"type\":", [&](const char* at) { return scan_type(at, event.type); });
    fields.read(f, "\"f\":", [&](const char* at) { return *at == '"' ? scan_name(at, texts.f) : nullptr; });
    fields.read(key, "\"key\":", text(texts.key));
    fields.read(value, "\"value\":", scan_value);
    fields.read(node, "\"node\":", text(texts.node));
    fields.read(error, "\"error\":", text(texts.error));
  }
  if (fields.has_more || fields.at == nullptr || !fields.has(process) || !fields.has(type)) return nullptr;
  if (texts.f.empty() || is_upper(texts.f.front())) return nullptr;
  event.process = static_cast<Process>(process_number);
  texts.time = std::chrono::nanoseconds(time_ns);
  return take(fields.at, "}\n") || take(fields.at, "}\r\n") ? fields.at : nullptr;
}

// A scalar, or a list of two. `scan_scalar` gets the position in that list.
const char* scan_scalar_or_pair(const char* at, const auto& scan_scalar) {
  if (!take(at, "[")) return scan_scalar(at, 0);
  at = scan_scalar(at, 0);
  if (at == nullptr || !take(at, ",")) return nullptr;
  take(at, " ");
  at = scan_scalar(at, 1);
  return at != nullptr && take(at, "]") ? at : nullptr;
}

// The caller checks what follows, and so refuses a fraction or an exponent.
template <typename Scalar>
const char* scan_scalar(const char* at, Scalar& scalar, const auto& of_text, const auto& of_integer) {
  if (take(at, "null")) {
    scalar = Scalar();
    return at;
  }
  if (std::string_view text; *at == '"') {
    if ((at = scan_name(at, text)) != nullptr) scalar = of_text(text);
    return at;
  }
  const std::int64_t sign = take(at, "-") ? -1 : 1;
  std::uint64_t number = 0;
  at = scan_digits(at, number);
  scalar = of_integer(sign * static_cast<std::int64_t>(number));
  return at;
}

}  // namespace

template <typename Number>
Number JsonScanner::Cache<Number>::number_of(std::string_view text, const auto& look_up) {
  if (text.empty() || text.size() > 7) return look_up(text);
  const std::uint64_t word = front_of(word_at(text.data()), static_cast<unsigned>(text.size()));
  Entry& entry = entries_[word * 0x9e3779b97f4a7c15ULL >> 54];
  if (entry.word != word) entry = {word, look_up(text)};
  return entry.number;
}

[[gnu::flatten]] const char* JsonScanner::scan(const char* at, CompactEvent& event) {
  event = {};
  last_ = {};
  const auto atom_of = [&](std::string_view text) {
    return atoms_.number_of(text, [&](std::string_view one) { return vocabulary_.atom(std::string(one)); });
  };
  at = scan_event(at, event, last_, ignored_, time_, [&](const char* value) {
    return scan_scalar_or_pair(value, [&](const char* scalar, int position) {
      return scan_scalar(scalar, position == 0 ? event.value : event.second, atom_of, Atom::integer);
    });
  });
  if (at == nullptr || (!event.second.is_absent() && last_.f != "cas")) return nullptr;
  try {
    event.f = verbs_.number_of(last_.f, [&](std::string_view name) { return vocabulary_.verb(name); });
  } catch (const std::length_error&) {
    return nullptr;  // the parser reports it with its position
  }
  if (last_.key.data() != nullptr)
    event.key = keys_.number_of(last_.key, [&](std::string_view name) { return vocabulary_.key(name); });
  event.mismatch = last_.error == "mismatch";
  return at;
}

const char* JsonScanner::scan_in_full(const char* at, Event& event) const {
  Texts texts;
  at = scan_event(at, event, texts, ignored_, time_, [&](const char* value) {
    return scan_scalar_or_pair(value, [&](const char* text, int position) {
      Value scalar;
      text = scan_scalar(text, scalar, [](std::string_view one) { return std::string(one); }, std::identity());
      event.value = position == 0 ? std::move(scalar) : Value(List{std::move(event.value), std::move(scalar)});
      return text;
    });
  });
  if (at == nullptr) return nullptr;
  event.time = texts.time;
  event.f = texts.f;
  if (texts.key.data() != nullptr) event.key = texts.key;
  event.node = texts.node;
  event.error = texts.error;
  return at;
}

}  // namespace ordeal::checker
