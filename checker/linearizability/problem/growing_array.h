// An array of plain values that grows in place.  One thread may write, or any number may read.
//
// A vector that doubles needs three times its size while it moves its elements. For an array that takes much of all
// memory, that would exceed a limit. This one uses realloc(), which remaps the pages of a large array instead of
// copying them. Pages that were never written take no memory.

#pragma once

#include <cstddef>
#include <cstdlib>
#include <memory>
#include <new>
#include <type_traits>
#include <utility>

namespace ordeal::checker {

template <typename Element>
class GrowingArray {
  static_assert(std::is_trivially_copyable_v<Element>);

 public:
  GrowingArray() = default;
  GrowingArray(GrowingArray&& other) noexcept { *this = std::move(other); }
  GrowingArray& operator=(GrowingArray&& other) noexcept {
    elements_ = std::move(other.elements_);
    size_ = std::exchange(other.size_, 0);
    capacity_ = std::exchange(other.capacity_, 0);
    return *this;
  }

  std::size_t size() const { return size_; }
  std::size_t capacity() const { return capacity_; }
  bool empty() const { return size_ == 0; }
  Element* begin() { return elements_.get(); }
  Element* end() { return begin() + size_; }
  const Element* begin() const { return elements_.get(); }
  const Element* end() const { return begin() + size_; }
  Element& operator[](std::size_t i) { return begin()[i]; }
  const Element& operator[](std::size_t i) const { return begin()[i]; }

  void clear() { size_ = 0; }
  void reserve(std::size_t capacity) {
    if (capacity <= capacity_) return;
    void* larger = std::realloc(elements_.get(), capacity * sizeof(Element));
    if (larger == nullptr) throw std::bad_alloc();
    static_cast<void>(elements_.release());
    elements_.reset(static_cast<Element*>(larger));
    capacity_ = capacity;
  }
  void push_back(const Element& element) {
    if (size_ == capacity_) reserve(capacity_ == 0 ? 4 : 2 * capacity_);
    begin()[size_++] = element;
  }

 private:
  struct Free {
    void operator()(Element* elements) const { std::free(elements); }
  };

  std::unique_ptr<Element, Free> elements_;
  std::size_t size_ = 0, capacity_ = 0;
};

}  // namespace ordeal::checker
