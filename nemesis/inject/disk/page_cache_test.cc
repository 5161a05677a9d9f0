// What a power failure leaves of shared mappings, and of the pages of a failed sync. The watched process is a real one.

#include <gmock/gmock.h>
#include <sys/mman.h>

#include <set>
#include <vector>

#include "nemesis/inject/disk/pages.h"
#include "nemesis/inject/testing/watched_node.h"

namespace ordeal::nemesis {
namespace {

// A node's file of two pages, which are filled with 'o'.
struct PagedFile {
  int descriptor = make("paged");

  char* page(std::uint64_t number) const {
    void* const mapped = mmap(nullptr, 4 * page_bytes(), PROT_READ | PROT_WRITE, MAP_SHARED, descriptor, 0);
    return static_cast<char*>(mapped) + number * page_bytes();
  }
  void store(std::uint64_t number, char byte) const { *page(number) = byte; }
  void write(std::uint64_t number, char byte, std::uint64_t at = 0) const {
    if (pwrite(descriptor, &byte, 1, static_cast<off_t>(number * page_bytes() + at)) != 1) _exit(90);
  }
  void resize(std::uint64_t pages) const {
    if (ftruncate(descriptor, static_cast<off_t>(pages * page_bytes())) != 0) _exit(90);
  }
  void sync() const { fdatasync(descriptor); }
};

class PageCacheTest : public WatchedNodeTest {
 protected:
  using File = const PagedFile&;
  struct Case {
    const char* what;
    const char* survives;
    std::function<void(File)> act;
  };

  void create_file() {
    begin_anew();
    std::ofstream(root_ / "data/paged") << std::string(2 * page_bytes(), 'o');
  }
  // Writes "nnn", fails to sync that, and then acts on a healthy disk.
  void start_with_failed_sync(const std::function<void(File)>& act) {
    create_file();
    disk_->begin(1, {.kind = DiskFault::Kind::fail, .call = DiskCall::fsync, .error = EIO});
    handlers_.observe = [this](pid_t, const seccomp_data&) {
      if (disk_->struck(1) > 0) disk_->end(1);
    };
    start([&] {
      const PagedFile file;
      for (const unsigned page : {0U, 1U, 2U}) file.write(page, 'n');
      file.sync();
      act(file);
    });
  }
  std::string first_bytes_of_pages() const {
    const std::string all = text("paged");
    std::string bytes;
    for (std::size_t at = 0; at < all.size(); at += page_bytes()) bytes += all[at] == '\0' ? '0' : all[at];
    return bytes;
  }
};

TEST_F(PageCacheTest, AWriteThroughAMappingSurvivesOnlyIfItWasSynced) {
  const std::vector<Case> cases{
      {"no sync", "oo", [](File f) { f.store(0, 'n'); }},
      {"MS_ASYNC", "oo", [](File f) { f.store(0, 'n'), msync(f.page(0), 1, MS_ASYNC); }},
      {"msync of one page", "on", [](File f) { f.store(0, 'n'), f.store(1, 'n'), msync(f.page(1), 1, MS_SYNC); }},
      {"fdatasync", "no", [](File f) { f.store(0, 'n'), f.sync(), f.store(0, 'x'), f.store(1, 'x'); }},
      {"syncfs", "no", [](File f) { f.store(0, 'n'), syncfs(f.descriptor); }},
      {"O_DSYNC beside it", "on", [](File f) { f.store(0, 'x'), PagedFile{make("paged", O_DSYNC)}.write(1, 'n'); }},
      {"over an unsynced write", "oo", [](File f) { f.write(0, 'x'), f.store(0, 'n'); }},
      {"synced over a write", "no", [](File f) { f.write(0, 'x'), f.store(0, 'n'), msync(f.page(0), 1, MS_SYNC); }},
      {"into a hole", "oo0", [](File f) { f.resize(3), f.sync(), f.store(2, 'x'); }},
      {"into a new hole", "o0", [](File f) { f.page(0), f.resize(1), f.resize(2), f.sync(), f.store(1, 'x'); }},
      {"synced after growth", "oon",
       [](File f) { f.page(0), f.resize(3), f.store(2, 'n'), msync(f.page(2), 1, MS_SYNC); }},
      {"msync of memory without a file", "oo",
       [](File f) {
         f.store(0, 'x');
         for (const int sharing : {MAP_SHARED, MAP_PRIVATE})
           msync(mmap(nullptr, 1, PROT_WRITE, sharing | MAP_ANONYMOUS, -1, 0), 1, MS_SYNC);
       }},
      {"msync after an unsynced deletion", "on",
       [](File f) { f.store(0, 'x'), f.store(1, 'n'), unlink("paged"), msync(f.page(1), 1, MS_SYNC); }},
      {"msync of a private mapping", "oo",
       [](File f) { f.write(0, 'x'), msync(mmap(nullptr, 1, PROT_WRITE, MAP_PRIVATE, f.descriptor, 0), 1, MS_SYNC); }},
      {"mapped before a move in", "no",
       [](File f) {
         rename("paged", "../paged");
         char* const first = f.page(0);
         rename("../paged", "paged"), sync_folder();
         first[0] = 'n', first[page_bytes()] = 'x', msync(first, 1, MS_SYNC);
       }},
      {"among many files", "oo", [](File f) {
         f.store(0, 'x');
         for (int i = 0; i < 40; ++i) put(make(std::to_string(i).c_str(), O_DSYNC), "x");
       }}};
  for (const Case& one : cases) {
    create_file();
    start([&] { one.act({}); });
    power_failure();
    EXPECT_EQ(first_bytes_of_pages(), one.survives) << one.what;
  }
}

TEST_F(PageCacheTest, AMappingIsTrackedFromBeforeItsFileEntersTheDataDirectory) {
  const std::vector<Case> cases{
      {"stored before a move", "no",
       [](File f) { f.store(0, 'n'), f.sync(), f.store(1, 'x'), rename("../paged", "paged"); }},
      {"synced outside", "on",
       [](File f) { f.store(0, 'x'), f.store(1, 'n'), msync(f.page(1), 1, MS_SYNC), rename("../paged", "paged"); }},
      {"written durably outside", "on",
       [](File f) {
         f.store(0, 'x'), PagedFile{make("../paged", O_DSYNC)}.write(1, 'n'), rename("../paged", "paged");
       }},
      {"linked in", "on",
       [](File f) {
         char* const second = f.page(1);
         if (link("../paged", "paged") != 0 || unlink("../paged") != 0) _exit(90);
         f.store(0, 'x'), *second = 'n', msync(second, 1, MS_SYNC);
       }},
      {"written under its new name", "no", [](File f) {
         f.store(0, 'n'), f.sync();
         if (link("../paged", "paged") != 0) _exit(90);
         PagedFile().write(1, 'x');
       }}};
  for (const Case& one : cases) {
    create_file();
    fs::rename(root_ / "data/paged", root_ / "paged");
    start([&] { one.act({make("../paged")}), sync_folder(); });
    power_failure();
    EXPECT_EQ(first_bytes_of_pages(), one.survives) << one.what;
  }
}

TEST_F(PageCacheTest, AMappedFileWithoutANameStaysTrackedAmongManyFiles) {
  for (const char* directory : {".", ".."}) {
    begin_anew();
    start([&] {
      const PagedFile file{open(directory, O_TMPFILE | O_RDWR, 0600)};
      file.resize(1);
      char* const first = file.page(0);
      *first = 'o', file.sync();
      for (int i = 0; i < 40; ++i) put(make(std::to_string(i).c_str(), O_DSYNC), "x");
      const std::string path = "/proc/self/fd/" + std::to_string(file.descriptor);
      if (linkat(AT_FDCWD, path.c_str(), AT_FDCWD, "paged", AT_SYMLINK_FOLLOW) == 0) sync_folder(), *first = 'x';
    });
    power_failure();
    EXPECT_EQ(first_bytes_of_pages(), "o") << directory;
  }
}

TEST_F(PageCacheTest, AMappedFileThatStaysOutsideIsNotAffectedByFaults) {
  create_file();
  fs::rename(root_ / "data/paged", root_ / "paged");
  disk_->begin(1, {.kind = DiskFault::Kind::fail, .call = DiskCall::fsync, .error = EIO});
  disk_->begin(2, {.kind = DiskFault::Kind::fail, .call = DiskCall::write, .error = EIO});
  disk_->begin(3, {.kind = DiskFault::Kind::full});
  disk_->begin(4, {.kind = DiskFault::Kind::slow, .delay = std::chrono::milliseconds(1)});
  start([] {
    const PagedFile file{make("../paged")};
    msync(file.page(0), 1, MS_SYNC), file.sync(), file.resize(3), file.write(3, 'n'), file.store(0, 'n');
  });
  EXPECT_EQ(power_failure(), UndoLog::Losses{});
  for (const unsigned id : {1U, 2U, 3U, 4U}) EXPECT_EQ(disk_->end(id), 0) << id;
  fs::rename(root_ / "paged", root_ / "data/paged");
  EXPECT_EQ(first_bytes_of_pages(), "no0n");
}

TEST_F(PageCacheTest, AProgramThatWasWrittenThroughAMappingOutsideCanBeExecuted) {
  fs::copy_file("/bin/true", root_ / "program");
  spawn([] {
    const PagedFile file{make("../program")};
    munmap(file.page(0), 4 * page_bytes()), close(file.descriptor);
    execl("../program", "true", nullptr);
    _exit(errno);
  });
  int status = -1;
  waitpid(std::exchange(child_, 0), &status, 0);
  EXPECT_EQ(status, 0);
}

TEST_F(PageCacheTest, ATornPowerFailureKeepsTheFirstMappedPagesOrAllButOne) {
  std::set<std::string> seen;
  for (std::uint64_t seed = 0; seed < 32; ++seed) {
    create_file();
    start([] { PagedFile().store(0, 'n'), PagedFile().store(1, 'n'); });
    end();
    disk_->lose(/*torn=*/true, seed);
    seen.insert(first_bytes_of_pages());
  }
  EXPECT_THAT(seen, ::testing::ElementsAre("nn", "no", "on", "oo"));
}

TEST_F(PageCacheTest, AMappedFileThatIsTooLargeLosesNothingAndIsNamed) {
  std::ofstream(root_ / "data/paged") << std::string(MappedCopy::max_bytes + 1, 'o');
  start([] { PagedFile().store(0, 'n'); });
  EXPECT_EQ(power_failure(), (UndoLog::Losses{.not_compared = {"paged"}, .has_kept_changes = true}));
  start([] { PagedFile().store(0, 'n'); });
  EXPECT_EQ(power_failure(), UndoLog::Losses{.not_compared = {"paged"}}) << "the file is unchanged";
}

TEST_F(PageCacheTest, ZerosWithWhichAMappedFileWasPreallocatedDoNotMakeItTooLarge) {
  std::ofstream(root_ / "data/paged") << std::string(MappedCopy::max_bytes + 1, '\0');
  start([] { PagedFile().store(0, 'n'); });
  EXPECT_EQ(power_failure().writes, 1);
}

TEST_F(PageCacheTest, ARepeatedSyncSavesOnlyThePagesThatWereWrittenAgain) {
  const std::vector<Case> cases{
      {"only repeated", "oo0", [](File f) { f.sync(), f.sync(); }},
      {"after reopening", "oo0", [](File) { PagedFile().sync(); }},
      {"all written again", "nnn", [](File f) { f.write(0, 'n'), f.write(1, 'n'), f.write(2, 'n'), f.sync(); }},
      {"another byte of a page", "on0", [](File f) { f.write(1, 'x', 900), f.sync(); }},
      {"written again later", "xo0", [](File f) { f.sync(), f.write(0, 'x'), f.sync(); }},
      {"rolled back", "000", [](File f) { f.resize(0), f.resize(3), f.sync(); }},
      {"stored again", "nnn", [](File f) { f.store(0, 'n'), f.store(1, 'n'), f.store(2, 'n'), f.sync(); }}};
  for (const Case& one : cases) {
    start_with_failed_sync(one.act);
    power_failure();
    EXPECT_EQ(first_bytes_of_pages(), one.survives) << one.what;
  }
}

TEST_F(PageCacheTest, DroppedPagesStayReadableUntilThePowerFails) {
  start_with_failed_sync([](File f) { f.sync(); });
  EXPECT_EQ(first_bytes_of_pages(), "nnn");
  EXPECT_THAT(power_failure().never_rewritten, ::testing::ElementsAre("paged"));
}

TEST_F(PageCacheTest, ANodeThatExitsAtAFailedSyncCanSyncTheDataAfterItsRestart) {
  start_with_failed_sync([](File) {});
  end();
  start([] { PagedFile().sync(); });
  power_failure();
  EXPECT_EQ(first_bytes_of_pages(), "nnn");
}

}  // namespace
}  // namespace ordeal::nemesis
