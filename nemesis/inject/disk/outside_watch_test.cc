#include "nemesis/inject/disk/outside_watch.h"

#include <gmock/gmock.h>
#include <sys/mman.h>

#include "nemesis/inject/testing/watched_node.h"

namespace ordeal::nemesis {
namespace {

class OutsideWatchTest : public WatchedNodeTest {
 protected:
  OutsideWatchTest() { handlers_.observe = std::bind_front(&OutsideWatch::observe, &watch_); }
  ~OutsideWatchTest() override { disk_.reset(); }

  void live(const std::string& script) {
    handlers_.with_reads = watch_.begin_life();
    spawn([&] { execl("/bin/sh", "sh", "-c", ("exec >/dev/null 2>&1; cd ..; " + script).c_str(), nullptr); });
    waitpid(std::exchange(child_, 0), nullptr, 0);
  }
  std::set<std::string> paths(OutsideFile::Use use) {
    const std::lock_guard lock(mutex_);
    return paths_[use];
  }

  std::mutex mutex_;
  std::map<OutsideFile::Use, std::set<std::string>> paths_;
  OutsideWatch watch_{"n1", root_ / "data", {"*.ignored"}, [this](const OutsideFile& file) {
                        const std::lock_guard lock(mutex_);
                        paths_[file.use].insert(file.path);
                      }};
};

TEST_F(OutsideWatchTest, NamesOnlyRegularFilesOutsideTheDataDirectory) {
  live("ln -s ../linked data/link; for f in data/a data/link data2 a.ignored /dev/stderr; do echo x >$f; done");
  EXPECT_THAT(paths(OutsideFile::Use::written), ::testing::ElementsAre("data2", "linked"));
}

TEST_F(OutsideWatchTest, AFileIsReadBackOnlyIfItsContentsOutlivedARestart) {
  live("for f in wal log conf new; do echo x >$f; done; read x <log; mv new renamed");
  live("echo y >>wal; echo y >>log; echo y >conf; for f in wal conf renamed; do read x <$f; done");
  EXPECT_THAT(paths(OutsideFile::Use::read_back), ::testing::ElementsAre("renamed", "wal"));
}

TEST_F(OutsideWatchTest, AFileThatIsMovedIntoTheDataDirectoryCountsAsOutsideUntilItIsSynced) {
  live(
      "for f in before after never; do echo x >$f; done; echo x | dd of=direct oflag=dsync;"
      "sync before; mv before after never direct data; sync data/after");
  live("sync data/never; for f in data/*; do read x <$f; done");  // a sync after the restart is too late
  EXPECT_THAT(paths(OutsideFile::Use::read_back), ::testing::ElementsAre("never"));
}

TEST_F(OutsideWatchTest, AFileWithoutANameCountsOnlyIfItIsLinkedInUnsynced) {
  for (const bool is_synced : {true, false}) {
    begin_anew();
    watch_.begin_life();
    start([&] {
      const int file = open("..", O_TMPFILE | O_RDWR, 0600);
      put(file, "x\n");
      if (is_synced) fsync(file);
      linkat(AT_FDCWD, ("/proc/self/fd/" + std::to_string(file)).c_str(), AT_FDCWD, "a", AT_SYMLINK_FOLLOW);
    });
    end();
    live("read x <data/a");
    EXPECT_THAT(paths(OutsideFile::Use::read_back), ::testing::SizeIs(is_synced ? 0 : 1));
  }
  EXPECT_THAT(paths(OutsideFile::Use::written), ::testing::IsEmpty());
}

TEST_F(OutsideWatchTest, AnMsyncCoversOnlyTheFileOfItsMapping) {
  start([] {
    const auto map = [](const char* name) {
      const int file = make(name);
      put(file, "x\n");
      return mmap(nullptr, 1, PROT_WRITE, MAP_SHARED, file, 0);
    };
    map("../unsynced"), msync(map("../synced"), 1, MS_SYNC);
    // A new mapping does not count, because a power failure undoes the writes through it.
    if (mmap(nullptr, 1, PROT_WRITE, MAP_SHARED, make("../synced"), 0) == MAP_FAILED) _exit(90);
  });
  end();
  live("mv synced unsynced data; for f in data/*; do read x <$f; done");
  EXPECT_THAT(paths(OutsideFile::Use::read_back), ::testing::ElementsAre("unsynced"));
}

TEST_F(OutsideWatchTest, AFileFromBeforeTheRunIsLeftOver) {
  const TemporaryDirectory fixed;
  const std::string old = fs::canonical(fixed.write("old", "x"));
  fs::last_write_time(old, fs::last_write_time(old) - std::chrono::hours(1));
  live("for f in " + old + " " + old + ".new; do echo x >$f; echo y >>$f; done");
  EXPECT_THAT(paths(OutsideFile::Use::left_over), ::testing::ElementsAre(old));
}

TEST_F(OutsideWatchTest, ARenameOfAMissingFileWritesNothing) {
  start([] {
    close(creat("present", 0600));
    rename("missing", "../failed");
    rename("present", "../renamed");
  });
  end();
  EXPECT_THAT(paths(OutsideFile::Use::written), ::testing::ElementsAre("renamed"));
}

}  // namespace
}  // namespace ordeal::nemesis
