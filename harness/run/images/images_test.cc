#include <gtest/gtest.h>

#include "harness/record/directory/run_directory.h"
#include "harness/record/directory/scratch_directory.h"
#include "harness/run/images/image_store.h"
#include "harness/run/images/lone_starts.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

TEST(ImageStore, RestoresADirectoryAndStoresOnlyWhatHasChanged) {
  const ScratchDirectory scratch(fs::temp_directory_path() / "images-");
  const fs::path data = scratch.path() / "data", restored = scratch.path() / "restored";
  create_directories(data / "wal" / "empty");
  fs::create_symlink("wal/0", data / "current");
  std::string log;
  for (int entry = 0; entry < 100'000; ++entry) log += std::to_string(entry);
  write_file(data / "wal/0", log);
  resize_file(data / "wal/0", 64 << 20);
  ImageStore store;
  const DirectoryImage& first = store.add(data);
  EXPECT_EQ(&store.add(data), &first);
  ASSERT_TRUE(os::open_file(data / "wal/0", O_WRONLY).write_at(log.size(), "more"));
  EXPECT_NE(&store.add(data), &first);
  EXPECT_LT(store.bytes(), log.size() + (40 << 10));

  restore_image(first, restored);
  EXPECT_EQ(&store.add(restored), &first);
  EXPECT_EQ(os::open_file(restored / "current").read_at(0, log.size() + 1), log + '\0');
  EXPECT_EQ(file_size(restored / "wal/0"), 64U << 20);
  EXPECT_TRUE(is_directory(restored / "wal/empty"));
}

TEST(LostState, IsATermOrACommittedEntryThatTheNodeHadReported) {
  const auto status = [](std::int64_t term, std::int64_t commit, std::int64_t last) {
    return NodeView{.status = {{"term", term}, {"commit_index", commit}, {"last_log_index", last}}};
  };
  const std::tuple<const char*, NodeView, const char*> cases[] = {
      {"an uncommitted entry and the commit index may be gone", status(3, 0, 7), ""},
      {"a snapshot covers the log", status(4, 7, 0), ""},
      {"it is still loading", status(0, 0, 0), ""},
      {"it does not respond", {.silent = "timeout"}, ""},
      {"a lower term", status(2, 7, 9), "its term"},
      {"a shorter log", status(3, 6, 6), "committed entries"}};
  for (const auto& [why, after, lost] : cases) EXPECT_EQ(lost_state(status(3, 7, 9), after), lost) << why;
}

}  // namespace
}  // namespace ordeal::harness
