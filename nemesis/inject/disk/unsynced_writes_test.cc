// Compared with a reference that keeps both the file and the disk as a whole.

#include "nemesis/inject/disk/unsynced_writes.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "nemesis/inject/testing/disk_model.h"

namespace ordeal::nemesis {
namespace {

// The file as a program sees it, and the log that hears of each call of the node.
struct Reported {
  std::string file;
  UnsyncedWrites writes;
  UnsyncedWrites::Ranges where;
  UnsyncedWrites::Mark next = 1;

  void act(const FileStep& step) {
    const std::size_t size = file.size(), end = step.offset + step.length;
    const auto saved = [&](std::size_t from, std::size_t to) {
      return from < std::min(to, size) ? file.substr(from, std::min(to, size) - from) : std::string();
    };
    if (step.kind == FileStep::Kind::sync) return writes.synced(next, where);
    if (step.kind == FileStep::Kind::resize) {
      const std::size_t from = std::min(step.offset, size);
      if (step.offset == size) return;
      writes.add({.reported = next++, .offset = from, .size = size, .bytes = saved(from, size), .resizes = true});
      return file.resize(step.offset, '\0');
    }
    if (step.kind == FileStep::Kind::zeros && step.offset >= size) return;
    const std::size_t last = step.kind == FileStep::Kind::zeros ? std::min(end, size) : end;
    if (step.kind == FileStep::Kind::durable_write) {
      writes.add_durable(next++, step.offset, step.length, end > size);
    } else {
      writes.add({.reported = next++,
                  .offset = step.offset,
                  .length = last - step.offset,
                  .size = size,
                  .bytes = saved(step.offset, last)});
    }
    if (last > size) file.resize(last, '\0');
    const char byte = step.kind == FileStep::Kind::zeros ? '\0' : step.byte;
    std::fill_n(file.begin() + static_cast<std::ptrdiff_t>(step.offset), last - step.offset, byte);
  }

  std::string lose(std::size_t kept, std::uint64_t torn_at) const {
    std::string disk = file;
    const UnsyncedWrites::Undone undone = writes.undo(disk.size(), kept, torn_at);
    for (const auto& piece : undone.pieces) {
      std::string bytes(piece.bytes);
      bytes.resize(piece.length, '\0');
      if (disk.size() < piece.offset + piece.length) disk.resize(piece.offset + piece.length, '\0');
      disk.replace(piece.offset, piece.length, bytes);
    }
    disk.resize(undone.size, '\0');
    return disk;
  }
};

// Each repetition draws other sequences (--gtest_repeat=500 gives ten million).
TEST(UnsyncedWrites, LeaveWhatASlowTwinLeavesAfterAnySequenceOfCalls) {
  static std::mt19937_64 random(7);
  for (std::size_t i = 0; i < 20000; ++i) {
    const std::vector<FileStep> steps = random_steps(random, 1 + i % 9);
    Reported reported;
    for (const FileStep& step : steps) reported.act(step);
    ASSERT_EQ(reported.lose(0, 0), after_power_failure(steps)) << text_of(steps);
    if (i % 10 != 0) continue;
    const std::set<std::string> possible = after_torn_power_failure(steps);
    for (std::size_t kept = 0; kept <= reported.writes.count(); ++kept) {
      const std::uint64_t boundaries = kept < reported.writes.count() ? reported.writes.boundaries_of(kept) : 0;
      for (std::uint64_t draw = 0; draw <= boundaries; ++draw) {
        const std::uint64_t torn_at = draw < boundaries ? reported.writes.boundary(kept, draw) : 0;
        ASSERT_TRUE(possible.contains(reported.lose(kept, torn_at)))
            << text_of(steps) << "the first " << kept << " kept, and the next up to " << torn_at;
      }
    }
  }
}

}  // namespace
}  // namespace ordeal::nemesis
