#include "nemesis/inject/disk/unsynced_writes.h"

#include <algorithm>
#include <limits>

namespace ordeal::nemesis {
namespace {

using Ranges = UnsyncedWrites::Ranges;

constexpr std::uint64_t sector = 512;  // a disk writes a sector completely or not at all
constexpr std::uint64_t open_end = std::numeric_limits<std::uint64_t>::max();

std::uint64_t begin_of_sector(std::uint64_t offset) {
  return offset / sector * sector;
}
std::uint64_t end_of_sector(std::uint64_t offset) {
  return offset > open_end - sector ? open_end : (offset + sector - 1) / sector * sector;
}

// Used while going back from the newest write: what later durable writes have made safe.
struct Safe {
  Ranges ranges{};            // older writes are not undone in these ranges
  std::uint64_t size = 0;     // the file is at least this long
  bool any = false;           // there was a durable write
  bool whole_length = false;  // no older write changes the length

  void everything_from(std::uint64_t offset) {
    ranges += Ranges::interval_type(offset, open_end);
    whole_length = true;
  }
};

}  // namespace

void UnsyncedWrites::add_durable(Mark reported, std::uint64_t offset, std::uint64_t length, bool lengthens) {
  if (writes_.empty() || length == 0) return;  // there is nothing to undo that it could overlap
  if (durable_.empty() || durable_.back().reported < writes_.back().reported)
    durable_.push_back({.reported = reported});
  Durable& last = durable_.back();
  const std::uint64_t end = offset > open_end - length ? open_end : offset + length;
  // If the write ends at the end of the file, everything after it belongs to it as well, wherever the end was when it
  // was executed: nobody else can have written there since.
  last.ranges += Ranges::interval_type(begin_of_sector(offset), lengthens ? open_end : end_of_sector(end));
  last.end = std::max(last.end, end);
  last.lengthens |= lengthens;
}

void UnsyncedWrites::synced(Mark mark, Ranges& where) {
  for (const Write& write : writes_) {
    const Ranges::interval_type range(write.offset, write.resizes ? open_end : write.offset + write.length);
    if (write.resizes || write.punches) {
      where -= range;
    } else if (write.reported < mark) {
      where += range;
    }
  }
  const auto is_old = [mark](const auto& entry) { return entry.reported < mark; };
  std::erase_if(writes_, is_old);
  std::erase_if(durable_, is_old);
  if (writes_.empty()) durable_.clear();
}

std::uint64_t UnsyncedWrites::boundaries_of(std::size_t write) const {
  const Write& torn = writes_[write];
  const std::uint64_t last = torn.offset + std::max<std::uint64_t>(torn.length, 1) - 1;
  return torn.resizes ? 0 : last / sector - torn.offset / sector;
}

std::uint64_t UnsyncedWrites::boundary(std::size_t write, std::uint64_t draw) const {
  return draw < boundaries_of(write) ? begin_of_sector(writes_[write].offset) + (draw + 1) * sector : 0;
}

UnsyncedWrites::Undone UnsyncedWrites::undo(std::uint64_t size, std::size_t kept, std::uint64_t torn_at) const {
  Undone result{.size = size};
  Safe safe;
  auto durable = durable_.rbegin();
  for (std::size_t i = writes_.size(); i-- > kept;) {
    const Write& write = writes_[i];
    for (; durable != durable_.rend() && durable->reported > write.reported; ++durable) {
      safe.any = true;
      safe.ranges += durable->ranges;
      safe.size = std::max(safe.size, durable->end);
      safe.whole_length |= durable->lengthens;
    }
    if (write.resizes && safe.any) {
      safe.everything_from(write.offset);
      continue;
    }
    const bool in_part = i == kept && torn_at > 0;
    const std::uint64_t from = in_part ? torn_at : write.offset;
    const std::uint64_t end = write.offset + std::max<std::uint64_t>(write.bytes.size(), write.length);
    Ranges lost;
    if (from < end) lost += Ranges::interval_type(from, end);
    lost -= safe.ranges;
    for (const auto& range : lost) {
      const std::size_t begin = std::min<std::uint64_t>(range.lower() - write.offset, write.bytes.size());
      const std::uint64_t length = range.upper() - range.lower();
      result.pieces.push_back({range.lower(), length, std::string_view(write.bytes).substr(begin, length)});
      if (!write.resizes) result.bytes += static_cast<std::int64_t>(length);
    }
    const bool shortened = !safe.whole_length && (write.resizes || end > write.size);
    if (shortened) result.size = std::max({write.size, safe.size, in_part ? from : 0});
    if (!shortened && lost.empty()) continue;
    ++(in_part ? result.torn : result.writes);
    result.oldest = write.time;
  }
  return result;
}

std::vector<std::uint64_t> UnsyncedWrites::pages_in_place(std::uint64_t page) const {
  Ranges changed;
  for (const Write& write : writes_) {
    if (write.resizes || write.punches) return {};
    changed += Ranges::interval_type(write.offset / page, (write.offset + write.length - 1) / page + 1);
  }
  std::vector<std::uint64_t> pages;
  if (boost::icl::length(changed) < 2) return pages;
  for (const auto& range : changed) {
    for (std::uint64_t number = range.lower(); number < std::min(range.upper(), writes_.front().size / page); ++number)
      pages.push_back(number * page);
  }
  return pages;
}

UnsyncedWrites::Undone UnsyncedWrites::undo_page(std::uint64_t size, std::uint64_t begin, std::uint64_t end) const {
  const Undone all = undo(size, 0, 0);
  Undone result{.size = size, .oldest = all.oldest};
  for (const Piece& piece : all.pieces) {
    const std::uint64_t from = std::max(begin, piece.offset), to = std::min(end, piece.offset + piece.length);
    if (from >= to) continue;
    const std::size_t skipped = std::min<std::uint64_t>(from - piece.offset, piece.bytes.size());
    result.pieces.push_back({from, to - from, piece.bytes.substr(skipped, to - from)});
    ++(to - from < piece.length ? result.torn : result.writes);
    result.bytes += static_cast<std::int64_t>(to - from);
  }
  return result;
}

std::vector<UnsyncedWrites::Piece> UnsyncedWrites::dropped(Mark failed, std::uint64_t page) const {
  std::vector<Piece> pieces;
  Ranges touched;
  for (const Durable& durable : durable_) touched += durable.ranges;
  for (std::size_t i = writes_.size(); i-- > 0;) {
    const Write& write = writes_[i];
    const std::uint64_t end = write.resizes ? open_end : write.offset + write.length;
    if (write.reported >= failed || write.resizes || write.punches) {
      touched += Ranges::interval_type(write.offset, end);
      continue;
    }
    for (std::uint64_t begin = write.offset / page * page; begin < end; begin += page) {
      if (boost::icl::intersects(touched, Ranges::interval_type(begin, begin + page))) continue;
      const std::uint64_t from = std::max(begin, write.offset), length = std::min(begin + page, end) - from;
      const std::size_t skipped = std::min<std::uint64_t>(from - write.offset, write.bytes.size());
      pieces.push_back({from, length, std::string_view(write.bytes).substr(skipped, length)});
    }
  }
  return pieces;
}

}  // namespace ordeal::nemesis
