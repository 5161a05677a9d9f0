// Remembers the configurations that a search has met, each as a few words: [key words ..., cost words ...].  Not
// thread-safe.
//
// If two configurations have the same key, the one whose cost bits are a subset of the other's can do all that the
// other can, so the other need not be explored. (A cost bit stands for an optional operation that is used up, or for an
// open write that cannot be hidden.) Keys and costs are compared in full, not by hashes, so the answer is certain.

#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include "checker/linearizability/problem/long_list.h"

namespace ordeal::checker {

class Memo {
 public:
  Memo(std::size_t key_words, std::size_t cost_words);

  // Whether one that equals this configuration, or can do more, was inserted.
  bool covers(std::span<const std::uint64_t> configuration) const;
  void insert(std::span<const std::uint64_t> configuration);

  std::size_t size() const { return size_; }
  std::size_t bytes() const;  // held now; shortly before the table grows also what growing will need

 private:
  static constexpr std::uint32_t none = ~std::uint32_t{0};
  static constexpr std::size_t in_a_piece = 256;

  const std::uint64_t* words(std::size_t i) const { return &pieces_[i / in_a_piece][i % in_a_piece * stride_]; }

  std::size_t bucket(const std::uint64_t* key) const;
  bool same_key(const std::uint64_t* a, const std::uint64_t* b) const;
  bool cost_within(const std::uint64_t* smaller, const std::uint64_t* larger) const;
  void grow();

  std::size_t key_words_;
  std::size_t stride_;
  std::size_t size_ = 0;
  // Stored in pieces, so that nothing moves when more are added, as in long_list.h.
  std::vector<std::unique_ptr<std::uint64_t[]>> pieces_;
  LongList<std::uint32_t> next_;      // for each configuration: the next one in its bucket
  std::vector<std::uint32_t> table_;  // the first one of each bucket; their number is a power of two
};

}  // namespace ordeal::checker
