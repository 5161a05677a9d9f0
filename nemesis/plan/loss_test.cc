#include "nemesis/plan/loss.h"

#include <gtest/gtest.h>

namespace ordeal::nemesis {
namespace {

TEST(Loss, OfAFileThatWasMadeAndRemovedIsNone) {
  using std::chrono::seconds;
  const std::vector<Loss> noticed{{.what = Loss::What::removed, .file = "replaced", .age = seconds(2)},
                                  {.what = Loss::What::created, .file = "replaced", .age = seconds(1)},
                                  {.file = "cut-short", .bytes = 0}};
  std::vector<Loss> all = noticed;
  all.push_back({.what = Loss::What::created, .file = "probe", .age = seconds(2)});
  all.push_back({.what = Loss::What::removed, .file = "probe", .age = seconds(1)});
  all.push_back({.file = "open-3 (deleted)", .bytes = 0});
  EXPECT_EQ(without_scratch_files(all), noticed);
}

TEST(Loss, NamesItsFileBelowTheDataFolderOnEveryMount) {
  for (const char* path : {"/home/me/data/wal/1", "/me/data/wal/1", "/wal/1"}) {
    EXPECT_EQ(name_below("/home/me/data", path), "wal/1") << path;
  }
}

TEST(LossText, NamesARepeatedChangeOnce) {
  std::vector<Loss> losses(9, {.node = "n1", .what = Loss::What::created, .file = "conf"});
  losses.back().file = "log";
  EXPECT_EQ(words_of(losses), "n1 lost the creation of conf, the creation of log");
}

}  // namespace
}  // namespace ordeal::nemesis
