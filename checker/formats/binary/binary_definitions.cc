// What BinaryStream reads besides events: the definitions between them, and values that are more than a number.

#include <fmt/format.h>

#include <bit>
#include <stdexcept>
#include <string>
#include <utility>

#include "checker/formats/binary/binary_stream.h"
#include "checker/formats/text/word_scan.h"

namespace ordeal::checker {

using binary::Definition;
using binary::Form;
using binary::Kind;

std::string BinaryStream::text() {
  const std::uint64_t size = checked_varint();
  if (at_ > records_end_ || size > static_cast<std::uint64_t>(records_end_ - at_)) {
    refuse("a string extends past the end of the records");
  }
  std::string out(at_, static_cast<std::size_t>(size));
  at_ += size;
  return out;
}

Value BinaryStream::value(int depth) {
  if (depth > binary::deepest_value) refuse(fmt::format("more than {} levels of nesting", binary::deepest_value));
  elements_ = depth == 0 ? 1 : elements_ + 1;
  if (elements_ > memory_.elements()) reject_for_memory(file_name_, "value", memory_);
  switch (static_cast<Kind>(checked_varint())) {
    case Kind::nil:
      return Nil();
    case Kind::no:
      return false;
    case Kind::yes:
      return true;
    case Kind::integer:
      return binary::unzigzag(checked_varint());
    case Kind::real: {
      if (records_end_ - at_ < 8) refuse("a number extends past the end of the records");
      const std::uint64_t bits = word_at(at_);
      at_ += 8;
      return std::bit_cast<double>(bits);
    }
    case Kind::text:
      return text();
    case Kind::large_integer:
      return large_integer();
    case Kind::list: {
      List list;
      for (std::uint64_t left = checked_varint(); left > 0; --left) list.push_back(value(depth + 1));
      return list;
    }
    case Kind::map: {
      Map map;
      for (std::uint64_t left = checked_varint(); left > 0; --left) {
        std::string name = text();
        map.emplace_back(std::move(name), value(depth + 1));
      }
      return map;
    }
  }
  refuse("unknown value type");
}

// Whole numbers beyond 64 bits are equal only if they were read from the same digits.
Value BinaryStream::large_integer() {
  const std::string digits = text();
  const bool is_number = digits.find_first_not_of("0123456789", digits.starts_with('-') ? 1 : 0) == digits.npos;
  if (!is_number || digits.empty() || digits == "-") refuse("invalid number");
  return *decimal_value(digits);
}

void BinaryStream::define_slot() {
  const std::uint32_t slot = number_below(slots_.size() + 1, "slot");
  const std::int64_t process = binary::unzigzag(checked_varint());
  if (process < nemesis_process) refuse(fmt::format("invalid process {}", process));
  if (slot == slots_.size()) {
    slots_.emplace_back();
    if (full_) full_slots_.emplace_back();
  }
  slots_[slot].process = process;
}

void BinaryStream::define_shape() {
  const std::uint64_t bits = checked_varint(), form = checked_varint();
  if (bits > 31 || form > static_cast<std::uint64_t>(Form::inline_value)) refuse("unknown shape type");
  Shape shape{.type = static_cast<EventType>(bits & binary::type_bits),
              .has_index = (bits & binary::index_bit) != 0,
              .as_called = (bits & binary::as_called_bit) != 0,
              .has_key = (bits & binary::key_bit) != 0,
              .form = static_cast<Form>(form)};
  shape.f_name = number_below(names_.size(), "name");
  shape.node = number_below(names_.size(), "name");
  shape.error = number_below(names_.size(), "name");
  shape.mismatch = names_[shape.error] == "mismatch";
  if (!shape.as_called) {
    try {
      shape.f = vocabulary_.verb(names_[shape.f_name]);
    } catch (const std::length_error& error) {
      refuse(error.what());
    }
  }
  shapes_.push_back(shape);
}

void BinaryStream::define() {
  switch (static_cast<Definition>(checked_varint())) {
    case Definition::name:
      names_.push_back(text());
      key_of_name_.push_back(no_key);
      return;
    case Definition::value: {
      Value defined = value(0);
      const Atom atom = vocabulary_.atom(defined);
      values_.push_back({std::move(defined), atom});
      return;
    }
    case Definition::slot:
      return define_slot();
    case Definition::shape:
      return define_shape();
  }
  refuse("unknown definition type");
}

}  // namespace ordeal::checker
