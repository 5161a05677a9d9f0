// The words that plans, histories and reports use for the values of an enumeration. Pure; any thread.
//
// Each enumeration has a table beside it, which is found by the enumeration's type:
//
//   enum class DiskError : std::uint8_t { eio, enospc };
//   const Words<DiskError>& words(DiskError);
//
//   name_of(DiskError::eio)             "EIO"
//   value_named<DiskError>("ENOSPC")    DiskError::enospc

#pragma once

#include <cassert>
#include <concepts>
#include <optional>
#include <string_view>
#include <vector>

namespace ordeal::nemesis {

template <typename T>
struct Word {
  T value;
  std::string_view name;         // "majorities-ring"
  std::string_view description;  // one line, for `ordeal list faults`
};

template <typename T>
using Words = std::vector<Word<T>>;

template <typename T>
concept HasWords = requires(T value) {
  { words(value) } -> std::same_as<const Words<T>&>;
};

template <HasWords T>
std::string_view name_of(T value) {
  for (const Word<T>& word : words(value)) {
    if (word.value == value) return word.name;
  }
  assert(false && "every value that has a word stands in its table");
  return {};
}

template <HasWords T>
std::optional<T> value_named(std::string_view name) {
  for (const Word<T>& word : words(T{})) {
    if (word.name == name) return word.value;
  }
  return std::nullopt;
}

template <HasWords T>
std::vector<std::string_view> names_of() {
  std::vector<std::string_view> names;
  for (const Word<T>& word : words(T{})) names.push_back(word.name);
  return names;
}

template <HasWords T>
std::vector<T> values_of() {
  std::vector<T> values;
  for (const Word<T>& word : words(T{})) values.push_back(word.value);
  return values;
}

}  // namespace ordeal::nemesis
