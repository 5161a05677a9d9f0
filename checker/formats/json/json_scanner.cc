#include "checker/formats/json/json_scanner.h"

#include <cstddef>
#include <cstring>
#include <stdexcept>
#include <string>
#include <string_view>

#include "checker/formats/event_fields.h"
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

bool take_type(const char*& at, EventType& type) {
  if (take(at, "invoke\"")) {
    type = EventType::invoke;
  } else if (take(at, "ok\"")) {
    type = EventType::ok;
  } else if (take(at, "info\"")) {
    type = EventType::info;
  } else if (take(at, "fail\"")) {
    type = EventType::fail;
  } else {
    return false;
  }
  return true;
}

bool take_text(const char*& at, std::string& text) {
  const char* const end = end_of_string(at);
  if (end == nullptr) return false;
  text.assign(at, end);
  at = end + 1;
  return true;
}

bool take_scalar(const char*& at, Value& value) {
  if (take(at, "null")) return true;
  if (std::string text; take(at, "\"")) {
    if (!take_text(at, text)) return false;
    value = std::move(text);
    return true;
  }
  const std::int64_t sign = take(at, "-") ? -1 : 1;
  std::uint64_t number = 0;
  at = scan_digits(at, number);
  value = sign * static_cast<std::int64_t>(number);
  return at != nullptr;
}

// Everything before the name of the operation.
template <typename AnyEvent>
bool take_start(const char*& at, AnyEvent& event, std::chrono::nanoseconds& time) {
  std::uint64_t process = 0, time_ns = 0;
  if (!take(at, "{\"index\":") || (at = scan_digits(at, event.index)) == nullptr) return false;
  if (!take(at, ",\"time\":") || (at = scan_digits(at, time_ns)) == nullptr) return false;
  if (!take(at, ",\"process\":") || (at = scan_digits(at, process)) == nullptr) return false;
  event.process = static_cast<Process>(process);
  time = std::chrono::nanoseconds(time_ns);
  return take(at, ",\"type\":\"") && take_type(at, event.type) && take(at, ",\"f\":\"");
}

}  // namespace

const char* JsonScanner::scan_f(const char* at, Verb& f) {
  const std::uint64_t word = word_at(at);
  const unsigned plain = plain_at_front(word);
  if (plain == 0) return nullptr;
  if (plain < 8) {
    if (const Verb* known = verbs_.find(front_of(word, plain))) {
      f = *known;
      return at[plain] == '"' ? at + plain + 1 : nullptr;
    }
  }
  const char* const end = end_of_string(at);
  if (end == nullptr) return nullptr;
  const std::string_view name(at, static_cast<std::size_t>(end - at));
  if (canonical_function(name) != name) return nullptr;
  try {
    f = vocabulary_.verb({at, static_cast<std::size_t>(end - at)});
  } catch (const std::length_error&) {
    return nullptr;  // the parser will report it with its place
  }
  if (plain < 8) verbs_.put(front_of(word, plain), f);
  return end + 1;
}

const char* JsonScanner::scan_key(const char* at, KeyId& key) {
  const std::uint64_t word = word_at(at);
  const unsigned plain = plain_at_front(word);
  if (plain < 8) {
    if (const KeyId* known = keys_.find(front_of(word, plain))) {
      key = *known;
      return at[plain] == '"' ? at + plain + 1 : nullptr;
    }
  }
  const char* const end = end_of_string(at);
  if (end == nullptr) return nullptr;
  key = vocabulary_.key({at, static_cast<std::size_t>(end - at)});
  if (plain < 8) keys_.put(front_of(word, plain), key);
  return end + 1;
}

const char* JsonScanner::scan_text(const char* at, Atom& atom) {
  const std::uint64_t word = word_at(at);
  const unsigned plain = plain_at_front(word);
  if (plain < 8) {
    if (const Atom* known = texts_.find(front_of(word, plain))) {
      atom = *known;
      return at[plain] == '"' ? at + plain + 1 : nullptr;
    }
  }
  const char* const end = end_of_string(at);
  if (end == nullptr) return nullptr;
  atom = vocabulary_.atom(std::string(at, end));
  if (plain < 8) texts_.put(front_of(word, plain), atom);
  return end + 1;
}

const char* JsonScanner::scan_scalar(const char* at, Atom& atom) {
  if (*at == '"') return scan_text(at + 1, atom);
  if (take(at, "null")) {
    atom = Atom();
    return at;
  }
  const bool negative = *at == '-';
  std::uint64_t number = 0;
  at = scan_digits(at + (negative ? 1 : 0), number);
  const auto positive = static_cast<std::int64_t>(number);
  atom = Atom::integer(negative ? -positive : positive);
  return at;  // the caller checks what follows: a fraction or an exponent is refused there
}

const char* JsonScanner::scan_value(const char* at, CompactEvent& event) {
  if (*at != '[') return scan_scalar(at, event.value);
  if (event.f != verb::cas) return nullptr;
  at = scan_scalar(at + 1, event.value);
  if (at == nullptr || *at != ',') return nullptr;
  at = scan_scalar(at + 1, event.second);
  return at != nullptr && *at == ']' ? at + 1 : nullptr;
}

[[gnu::flatten]] const char* JsonScanner::scan(const char* at, CompactEvent& event) {
  event.key = no_key;
  event.value = Atom();
  event.second = Atom::absent();
  event.mismatch = false;
  if (!take_start(at, event, time_) || (at = scan_f(at, event.f)) == nullptr) return nullptr;
  if (take(at, ",\"key\":\"") && (at = scan_key(at, event.key)) == nullptr) return nullptr;
  if (take(at, ",\"value\":") && (at = scan_value(at, event)) == nullptr) return nullptr;
  if (take(at, ",\"node\":\"")) {
    if ((at = end_of_string(at)) == nullptr) return nullptr;
    ++at;
  }
  if (take(at, ",\"error\":\"")) {
    const char* const end = end_of_string(at);
    if (end == nullptr) return nullptr;
    event.mismatch = std::string_view(at, static_cast<std::size_t>(end - at)) == "mismatch";
    at = end + 1;
  }
  return at[0] == '}' && at[1] == '\n' ? at + 2 : nullptr;
}

const char* JsonScanner::scan_in_full(const char* at, Event& event) {
  if (!take_start(at, event, event.time) || !take_text(at, event.f)) return nullptr;
  if (event.f.empty() || event.f == "cas" || canonical_function(event.f) != event.f) return nullptr;
  if (take(at, ",\"key\":\"") && !take_text(at, event.key.emplace())) return nullptr;
  if (take(at, ",\"value\":") && !take_scalar(at, event.value)) return nullptr;
  if (take(at, ",\"node\":\"") && !take_text(at, event.node)) return nullptr;
  if (take(at, ",\"error\":\"") && !take_text(at, event.error)) return nullptr;
  return take(at, "}\n") ? at : nullptr;
}

// The error is the last field, and no string contains a quote.
std::string_view JsonScanner::error_in(std::string_view line) {
  line = line.substr(0, line.rfind('"'));
  const std::size_t quote = line.rfind('"');
  return line.substr(0, quote).ends_with("\"error\":") ? line.substr(quote + 1) : "";
}

}  // namespace ordeal::checker
