#include "checker/formats/json/json_transactions.h"

#include <string>
#include <string_view>

#include "checker/formats/event_fields.h"
#include "checker/formats/text/word_scan.h"

namespace ordeal::checker {
namespace {

const char* skip_blank(const char* at) {
  return at + (*at == ' ' ? 1 : 0);
}

// Reads the string at `at` into `text` without its quotes, and moves `at` past it. False: none, or one with escapes.
bool take_string(const char*& at, std::string_view& text) {
  if (*at != '"') return false;
  const char* const begin = ++at;
  unsigned plain = 0;
  do {
    plain = plain_at_front(word_at(at));
    at += plain;
  } while (plain == 8);
  text = {begin, static_cast<std::size_t>(at - begin)};
  return *at++ == '"';
}

// Seven letters at most, as word_at() reads them.
constexpr std::uint64_t transaction_word(std::string_view letters) {
  std::uint64_t word = 0;
  for (std::size_t i = letters.size(); i-- > 0;) word = word << 8 | static_cast<unsigned char>(letters[i]);
  return word;
}

// Tells the names that every line has by one comparison. `name` lies within the line.
EventField field_named(std::string_view name) {
  switch (name.size() < 8 ? front_of(word_at(name.data()), static_cast<unsigned>(name.size())) : 0) {
    case transaction_word("index"):
      return EventField::index;
    case transaction_word("process"):
      return EventField::process;
    case transaction_word("type"):
      return EventField::type;
    case transaction_word("f"):
      return EventField::f;
    case transaction_word("value"):
      return EventField::value;
    default:
      return event_field_named(name);
  }
}

bool take_number(const char*& at, std::uint64_t& number) {
  at = scan_digits(at, number);
  return at != nullptr && *at != '.' && (*at | 0x20) != 'e';
}

[[gnu::noinline]] Atom atom_of(std::string_view text, Vocabulary& vocabulary) {
  return vocabulary.atom(std::string(text));
}

bool take_txn_scalar(const char*& at, Atom& atom, Vocabulary& vocabulary) {
  std::uint64_t number = 0;
  std::string_view text;
  if (*at == '"') {
    if (!take_string(at, text)) return false;
    atom = atom_of(text, vocabulary);
  } else if (std::string_view(at, 4) == "null") {
    atom = Atom();
    at += 4;
  } else {
    if (!take_number(at, number)) return false;
    atom = Atom::integer(static_cast<std::int64_t>(number));
  }
  return true;
}

bool take_kind(const char*& at, Access::Kind& kind) {
  std::string_view f;
  if (!take_string(at, f)) return false;
  kind = f == "append" ? Access::Kind::append : f == "w" || f == "write" ? Access::Kind::write : Access::Kind::read;
  return kind != Access::Kind::read || f == "r" || f == "read";
}

}  // namespace

const char* JsonTransactions::scan_list(const char* at, Vocabulary& vocabulary) {
  lists_.back().begin = elements_.size();
  if (*++at == ']') return at + 1;
  while (true) {
    if (!take_txn_scalar(at, elements_.emplace_back(), vocabulary)) return nullptr;
    ++lists_.back().size;
    if (*at == ']') return at + 1;
    if (*at != ',') return nullptr;
    at = skip_blank(at + 1);
  }
}

const char* JsonTransactions::scan_access(const char* at, Vocabulary& vocabulary) {
  PlainAccess& access = accesses_.emplace_back();
  lists_.push_back({.begin = 0, .size = 0});
  if (*at != '[' || !take_kind(++at, access.kind) || *at != ',') return nullptr;
  at = skip_blank(at + 1);
  if (!take_txn_scalar(at, access.object, vocabulary)) return nullptr;
  if (*at == ']') return at + 1;
  if (*at != ',') return nullptr;
  at = skip_blank(at + 1);
  if (*at == '[') {
    if (access.kind != Access::Kind::read) return nullptr;
    access.kind = Access::Kind::read_list;
    at = scan_list(at, vocabulary);
  } else if (!take_txn_scalar(at, access.value, vocabulary)) {
    return nullptr;
  }
  return at != nullptr && *at == ']' ? at + 1 : nullptr;
}

const char* JsonTransactions::scan_accesses(const char* at, Vocabulary& vocabulary) {
  if (*at != '[') return nullptr;
  ++at;
  while (true) {
    at = scan_access(at, vocabulary);
    if (at == nullptr || *at == ']') return at == nullptr ? nullptr : at + 1;
    if (*at != ',') return nullptr;
    at = skip_blank(at + 1);
  }
}

// Flattened, so that `at` stays in a register.
[[gnu::flatten]] const char* JsonTransactions::scan(const char* at, PlainTransaction& transaction,
                                                    Vocabulary& vocabulary) {
  accesses_.clear();
  lists_.clear();
  elements_.clear();
  transaction = {};
  time_ = 0;
  error_ = {};
  unsigned seen = 0;  // one bit for each field
  if (*at != '{') return nullptr;
  ++at;
  while (true) {
    std::string_view name, text;
    std::uint64_t number = 0;
    if (!take_string(at, name) || *at != ':') return nullptr;
    at = skip_blank(at + 1);
    const EventField field = field_named(name);
    const unsigned bit = 1U << static_cast<unsigned>(field);
    if (field == EventField::none || (seen & bit) != 0) return nullptr;
    seen |= bit;
    switch (field) {
      case EventField::index:
        if (!take_number(at, transaction.index)) return nullptr;
        break;
      case EventField::time:
        if (!take_number(at, time_)) return nullptr;
        break;
      case EventField::process:
        if (!take_number(at, number)) return nullptr;
        transaction.process = static_cast<Process>(number);
        break;
      case EventField::type: {
        if (!take_string(at, text)) return nullptr;
        const auto type = event_type_named(text);
        if (!type) return nullptr;
        transaction.type = *type;
        break;
      }
      case EventField::f:
        if (!take_string(at, text) || text != "txn") return nullptr;
        break;
      case EventField::value:
        if ((at = scan_accesses(at, vocabulary)) == nullptr) return nullptr;
        break;
      case EventField::node:
      case EventField::error:
        if (!take_string(at, field == EventField::error ? error_ : text)) return nullptr;
        break;
      default:
        return nullptr;
    }
    if (*at == '}') break;
    if (*at != ',') return nullptr;
    at = skip_blank(at + 1);
  }
  constexpr unsigned needed =
      1U << static_cast<unsigned>(EventField::process) | 1U << static_cast<unsigned>(EventField::type) |
      1U << static_cast<unsigned>(EventField::f) | 1U << static_cast<unsigned>(EventField::value);
  if ((seen & needed) != needed || at[1] != '\n') return nullptr;
  for (std::size_t i = 0; i < accesses_.size(); ++i) {
    accesses_[i].list = std::span(elements_).subspan(lists_[i].begin, lists_[i].size);
  }
  transaction.accesses = accesses_;
  return at + 2;
}

}  // namespace ordeal::checker
