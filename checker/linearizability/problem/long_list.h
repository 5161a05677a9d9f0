// A stack that grows piece by piece instead of moving its elements, so it never needs much more memory than it holds.
// One thread.
//
// A vector that doubles needs three times its size while it grows, so a search with a memory limit would have to end at
// a third of it. Searches keep most of their memory in such lists.

#pragma once

#include <cstddef>
#include <memory>
#include <vector>

namespace ordeal::checker {

template <typename Element>
class LongList {
 public:
  std::size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  Element& operator[](std::size_t i) { return pieces_[i / in_a_piece][i % in_a_piece]; }
  const Element& operator[](std::size_t i) const { return pieces_[i / in_a_piece][i % in_a_piece]; }
  const Element& back() const { return (*this)[size_ - 1]; }

  void push_back(const Element& element) {
    if (size_ == pieces_.size() * in_a_piece) pieces_.push_back(std::make_unique<Element[]>(in_a_piece));
    (*this)[size_++] = element;
  }
  void pop_back() { --size_; }  // keeps the memory for reuse

  std::size_t bytes() const {
    return pieces_.size() * in_a_piece * sizeof(Element) + pieces_.capacity() * sizeof(pieces_[0]);
  }

 private:
  static constexpr std::size_t in_a_piece = 256;

  std::vector<std::unique_ptr<Element[]>> pieces_;
  std::size_t size_ = 0;
};

}  // namespace ordeal::checker
