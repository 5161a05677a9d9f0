// Maps the values of each object to numbers, for millions of values.  Pure; one thread.
//
// Clients usually write 1, 2, 3... to each object, for which an array is enough; other values are hashed.

#pragma once

#include <cstdint>
#include <vector>

#include "checker/atom.h"

namespace ordeal::checker {

class ValueNumbers {
 public:
  explicit ValueNumbers(std::size_t objects) : ranges_(objects) {}

  // Call expect() for all values that will get numbers, or for most of them, and then settle() once.
  void expect(std::uint32_t object, Atom value);
  void settle();

  std::uint32_t get(std::uint32_t object, Atom value) const;  // 0: it has no number yet
  std::uint32_t& at(std::uint32_t object, Atom value);        // 0: it has no number yet; valid until the next call

 private:
  struct Range {  // of an object's values that are integers
    std::int64_t least = Atom::largest_integer, most = Atom::smallest_integer;
    std::uint32_t count = 0;
    bool dense = false;
    std::size_t first = 0;  // an index into dense_
    bool holds(Atom value) const {
      return dense && value.is_integer() && value.as_integer() >= least && value.as_integer() <= most;
    }
    std::size_t place(Atom value) const { return first + static_cast<std::size_t>(value.as_integer() - least); }
  };
  struct Slot {
    std::uint64_t value = 0;
    std::uint32_t object = 0, number = 0;
    bool used = false;
  };

  std::size_t find(std::uint32_t object, Atom value) const;  // where it is stored, or the empty slot where it belongs
  void grow();

  std::vector<Range> ranges_;
  std::vector<std::uint32_t> dense_;
  std::vector<Slot> hashed_;
  std::size_t used_ = 0;
};

}  // namespace ordeal::checker
