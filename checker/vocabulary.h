// Maps the values, keys and functions of one history to small numbers.
//
// Any number of threads may read it while no thread adds words.
//
// Its size depends on the number of *different* keys, and of different values other than small integers, but not on the
// number of events.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "checker/atom.h"
#include "checker/value.h"

namespace ordeal::checker {

// A function's name ("f"). Those that models know have fixed numbers; any other gets the next free one.
using Verb = std::uint8_t;
namespace verb {

inline constexpr Verb read = 0, write = 1, cas = 2, get = 3, put = 4, append = 5, remove = 6 /* "delete" */,
                      acquire = 7, release = 8, txn = 9;

constexpr bool reads(Verb f) {
  return f == read || f == get;
}

}  // namespace verb

using KeyId = std::uint32_t;
// For events without a key; the others are numbered from 1 in the order in which they are first seen.
inline constexpr KeyId no_key = 0;

class Vocabulary {
 public:
  Vocabulary();

  Atom atom(const Value& value);
  std::optional<Atom> known_atom(const Value& value) const;  // nullopt: the vocabulary has no atom for it
  Value value(Atom atom) const;                              // the atom must not be absent
  // The same without a copy, only for an atom that is_named().
  const Value& named(Atom atom) const { return *values_[atom.number()]; }

  // Whether it stands for a string. Does not look at the value itself, which is stored elsewhere.
  bool is_text(Atom atom) const { return atom.is_named() && are_texts_[atom.number()]; }

  KeyId key(std::string_view name);
  std::optional<std::string> key_name(KeyId key) const;   // nullopt for no_key
  std::size_t keys() const { return key_names_.size(); }  // also the largest KeyId

  // Throws std::length_error for more than 256 different functions.
  Verb verb(std::string_view name);
  const std::string& verb_name(Verb verb) const { return verb_names_[verb]; }

  std::size_t bytes() const { return bytes_; }  // approximately

 private:
  struct TextHash {
    using is_transparent = void;
    std::size_t operator()(std::string_view text) const { return std::hash<std::string_view>()(text); }
  };
  template <typename Number>
  using Numbers = std::unordered_map<std::string, Number, TextHash, std::equal_to<>>;

  std::unordered_map<Value, std::uint32_t, ValueHash> value_numbers_;
  std::vector<const Value*> values_;  // pointers into value_numbers_, whose nodes never move
  Numbers<KeyId> key_numbers_;
  std::vector<bool> are_texts_;  // for each element of values_
  std::vector<const std::string*> key_names_;
  Numbers<Verb> verb_numbers_;
  std::vector<std::string> verb_names_;  // reserved in full from the start, so that none ever moves
  std::size_t bytes_ = 0;
};

}  // namespace ordeal::checker
