#include "checker/linearizability/search/memo.h"

#include <algorithm>

namespace ordeal::checker {
namespace {

constexpr std::size_t most_in_a_bucket = 2;  // on average

}  // namespace

Memo::Memo(std::size_t key_words, std::size_t cost_words)
    : key_words_(key_words), stride_(key_words + cost_words), table_(64, none) {}

std::size_t Memo::bucket(const std::uint64_t* key) const {
  std::uint64_t hash = 0;
  for (std::size_t i = 0; i < key_words_; ++i) {
    hash = (hash ^ key[i]) * 0x9e3779b97f4a7c15ULL;
    hash ^= hash >> 29;
  }
  return static_cast<std::size_t>(hash) & (table_.size() - 1);
}

bool Memo::same_key(const std::uint64_t* a, const std::uint64_t* b) const {
  return std::equal(a, a + key_words_, b);
}

bool Memo::cost_within(const std::uint64_t* smaller, const std::uint64_t* larger) const {
  for (std::size_t i = key_words_; i < stride_; ++i) {
    if ((smaller[i] & ~larger[i]) != 0) return false;
  }
  return true;
}

std::size_t Memo::bytes() const {
  const std::size_t growing = size_ + 256 > most_in_a_bucket * table_.size() ? 3 : 1;
  return pieces_.size() * in_a_piece * stride_ * sizeof(std::uint64_t) + next_.bytes() + table_.size() * 4 * growing;
}

bool Memo::covers(std::span<const std::uint64_t> configuration) const {
  for (std::uint32_t i = table_[bucket(configuration.data())]; i != none; i = next_[i]) {
    const std::uint64_t* met = words(i);
    if (same_key(met, configuration.data()) && cost_within(met, configuration.data())) return true;
  }
  return false;
}

void Memo::insert(std::span<const std::uint64_t> configuration) {
  if (size_ >= most_in_a_bucket * table_.size()) grow();
  if (size_ == pieces_.size() * in_a_piece) {
    // Not cleared, since most searches need little of it.
    pieces_.emplace_back(new std::uint64_t[in_a_piece * stride_]);
  }
  const std::size_t head = bucket(configuration.data());
  std::copy(configuration.begin(), configuration.end(), &pieces_.back()[size_ % in_a_piece * stride_]);
  next_.push_back(table_[head]);
  table_[head] = static_cast<std::uint32_t>(size_++);
}

void Memo::grow() {
  table_.assign(table_.size() * 2, none);
  for (std::uint32_t i = 0; i < size_; ++i) {
    const std::size_t head = bucket(words(i));
    next_[i] = table_[head];
    table_[head] = i;
  }
}

}  // namespace ordeal::checker
