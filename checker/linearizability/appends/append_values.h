// What append_order.h needs to know about values: strings to which strings are appended, or lists to which elements
// are. Pure; any thread, once built.

#pragma once

#include <cstdint>
#include <memory>
#include <memory_resource>
#include <span>
#include <string_view>
#include <vector>

#include "checker/models/machine.h"

namespace ordeal::checker {

// The atom must stand for a string.
inline std::string_view text_of(const Vocabulary& vocabulary, Atom atom) {
  return *vocabulary.named(atom).get_if<std::string>();
}

class AppendValues {
 public:
  struct Match {
    enum class Kind : std::uint8_t { none, one, several };
    Kind kind = Kind::none;
    std::uint32_t appended = 0;  // if there is one: its index among the appended values
    std::size_t length = 0;      // if there is one: its length
  };
  static constexpr std::uint32_t nothing = UINT32_MAX;

  virtual ~AppendValues() = default;
  virtual std::size_t length(Atom value) const = 0;
  virtual bool starts_with(Atom whole, Atom part) const = 0;  // `part` may be longer than `whole`
  // Which appended value follows the first `from` of `whole`.
  virtual Match match(Atom whole, std::size_t from) const = 0;
  virtual std::uint32_t longest_put_within(Atom whole) const = 0;       // the longest put that `whole` begins with
  virtual std::uint32_t next_shorter_put(std::uint32_t put) const = 0;  // the next shorter such put, or `nothing`
};

// For strings. `appended` must have no duplicates, nor must `puts`.
std::unique_ptr<AppendValues> string_values(const Vocabulary& vocabulary, std::span<const Atom> appended,
                                            std::span<const Atom> puts, std::pmr::memory_resource* memory);
// For lists, which are never put.
std::unique_ptr<AppendValues> list_values(const Vocabulary& vocabulary, std::span<const Atom> appended,
                                          std::pmr::memory_resource* memory);

// Finds the strings that a text begins with. The strings are sorted, and each knows the longest other one that it
// begins with; so all prefixes of a text lie on one chain. It is fast because the first eight bytes, compared as a
// number, nearly always tell two strings apart.
class PrefixIndex {
 public:
  PrefixIndex(const Vocabulary& vocabulary, std::span<const Atom> strings, std::pmr::memory_resource* memory);
  std::uint32_t longest_within(std::string_view text) const;  // an index into `strings`, or AppendValues::nothing
  std::uint32_t next_shorter(std::uint32_t string) const { return shorter_[string]; }
  std::string_view operator[](std::uint32_t string) const { return texts_[string]; }

 private:
  struct Entry {
    std::uint64_t begin = 0;  // the first eight bytes, the first one highest
    std::uint32_t string = 0;
  };

  static std::uint64_t begin_of(std::string_view text);

  std::pmr::vector<std::string_view> texts_;
  std::pmr::vector<Entry> sorted_;
  std::pmr::vector<std::uint32_t> shorter_;
};

}  // namespace ordeal::checker
