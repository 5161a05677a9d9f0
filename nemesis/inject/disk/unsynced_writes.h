// The changes of a file's bytes and length that were not synced yet, in their order, and what a power failure leaves of
// them. Pure.
//
//   synced:          "old"
//   write at 0:      "new bytes"      not synced, may be lost
//   durable write:   "new BYTES"      at 4, with O_DSYNC: safe when it returns
//   power failure:   "new BYTES"      "new " is in the same sector as the safe bytes, and sectors are written whole
//
// A durable write makes safe: the sectors that it touches, including older writes to them; the length that it needs;
// and every earlier change of the length, such as that of O_TRUNC, since otherwise the file would have another content.
// Older writes elsewhere in the file stay unsafe.

#pragma once

#include <algorithm>
#include <boost/icl/interval_set.hpp>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::nemesis {

class UnsyncedWrites {
 public:
  using Mark = std::uint64_t;  // grows with every change and sync
  using Ranges = boost::icl::interval_set<std::uint64_t, std::less, boost::icl::right_open_interval<std::uint64_t>>;

  struct Write {
    Mark reported = 0;
    std::uint64_t offset = 0, length = 0;
    std::uint64_t size = 0;  // size of the file before
    std::string bytes{};     // the bytes that were there before; zeros at their end may be left out
    bool resizes = false;    // everything from `offset` on may change
    bool punches = false;    // makes a hole
    std::chrono::steady_clock::time_point time{};
  };

  bool empty() const { return writes_.empty(); }
  bool has_only_resizes() const { return std::ranges::all_of(writes_, &Write::resizes); }
  std::size_t count() const { return writes_.size(); }
  void add(Write write) { writes_.push_back(std::move(write)); }
  void add_durable(Mark reported, std::uint64_t offset, std::uint64_t length, bool lengthens);
  // Everything reported before the mark is safe. `where` are the ranges that have bytes on the disk, and is extended.
  void synced(Mark mark, Ranges& where);

  // The first lost write may have reached the disk in part, up to the end of a sector. boundaries_of() tells how many
  // such ends it has. boundary() returns the offset of one; `draw` must be below boundaries_of(write) + 1.
  std::uint64_t boundaries_of(std::size_t write) const;
  std::uint64_t boundary(std::size_t write, std::uint64_t draw) const;  // 0: nothing of it

  // The pieces that restore the file to what is on the disk if the first `kept` writes have reached it, and the next
  // one up to `torn_at`. They must be written in this order. `size` is the final length of the file.
  struct Piece {
    std::uint64_t offset = 0, length = 0;
    std::string_view bytes{};  // owned by this object; the rest of the piece is zeros
  };
  struct Undone {
    std::vector<Piece> pieces{};
    std::uint64_t size = 0;
    std::int64_t writes = 0, torn = 0, bytes = 0;
    std::chrono::steady_clock::time_point oldest{};  // the time of the first write that lost something
  };
  Undone undo(std::uint64_t size, std::size_t kept, std::uint64_t torn_at) const;

  // The kernel writes pages back in any order. These are the changed pages that may be missing while all others have
  // reached the disk. Appended bytes are not among them, since file systems store a new length only after the data.
  std::vector<std::uint64_t> pages_in_place(std::uint64_t page) const;
  Undone undo_page(std::uint64_t size, std::uint64_t begin, std::uint64_t end) const;  // like undo()

  // A sync has failed at `failed`, and has marked all pages clean. Returns the pieces that restore the pages that
  // nothing has touched since. They must be written in this order, and none crosses the end of a page.
  std::vector<Piece> dropped(Mark failed, std::uint64_t page) const;

 private:
  struct Durable {
    Mark reported = 0;
    Ranges ranges{};
    std::uint64_t end = 0;
    bool lengthens = false;
  };

  std::vector<Write> writes_;
  std::vector<Durable> durable_;  // only while there are writes before them
};

}  // namespace ordeal::nemesis
