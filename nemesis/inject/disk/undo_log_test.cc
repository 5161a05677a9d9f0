// Works on real files. After a power failure they must hold what POSIX promises, and nothing else.

#include "nemesis/inject/disk/undo_log.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <fstream>
#include <functional>
#include <map>
#include <optional>
#include <random>
#include <set>

#include "nemesis/inject/testing/temporary_directory.h"

namespace ordeal::nemesis {
namespace {

namespace fs = std::filesystem;

UndoLog::Inode inode_of(const fs::path& path) {
  struct stat status{};
  EXPECT_EQ(stat(path.c_str(), &status), 0);
  return {status.st_dev, status.st_ino};
}

class UndoLogTest : public ::testing::Test {
 protected:
  UndoLogTest() {
    fs::create_directory(root_ / "data");
    log_.emplace(root_ / "data", root_ / "stash");
  }

  fs::path path(const std::string& name) const { return root_ / "data" / name; }

  UndoLog::Inode inode(const std::string& name) {
    const UndoLog::Inode found = inode_of(path(name));
    if (!log_->tracks(found)) log_->track(found, open(path(name).c_str(), O_RDWR | O_CLOEXEC));
    return found;
  }

  void create(const std::string& name) {
    log_->before_create(path(name));
    std::ofstream made(path(name));
  }
  void write(const std::string& name, std::uint64_t offset, const std::string& bytes) {
    log_->before_write(inode(name), offset, bytes.size());
    const int file = open(path(name).c_str(), O_WRONLY | O_CLOEXEC);
    EXPECT_EQ(pwrite(file, bytes.data(), bytes.size(), static_cast<off_t>(offset)), static_cast<ssize_t>(bytes.size()));
    close(file);
  }
  void cut(const std::string& name, std::uint64_t size) {
    log_->before_resize(inode(name), size);
    fs::resize_file(path(name), size);
  }
  void rename(const std::string& from, const std::string& to) {
    log_->before_rename(path(from), path(to), false);
    fs::rename(path(from), path(to));
  }
  void remove(const std::string& name) {
    log_->before_remove(path(name));
    fs::remove(path(name));
  }
  void sync(const std::string& name) { log_->synced(inode(name), log_->mark(), UndoLog::Sync::all); }
  void sync_names() { log_->names_synced(inode_of(root_ / "data"), log_->mark()); }
  void create_durably(const std::string& name, const std::string& bytes) {
    create(name);
    sync_names();
    write(name, 0, bytes);
    sync(name);
  }

  // "a=text b=other", in the order of the names.
  std::string contents() const {
    std::string all;
    std::map<std::string, std::string> files;
    for (const auto& entry : fs::directory_iterator(root_ / "data")) {
      files[entry.path().filename()] = content_of(entry.path());
    }
    for (const auto& [name, bytes] : files) all += (all.empty() ? "" : " ") + name + "=" + bytes;
    return all;
  }

  const TemporaryDirectory temporary_;
  const fs::path root_ = temporary_.path();
  std::optional<UndoLog> log_;
};

TEST_F(UndoLogTest, WhatWasSyncedStaysAndWhatWasWrittenAfterwardsIsGone) {
  create_durably("a", "promised");
  write("a", 3, "XXX");
  write("a", 8, " and more");
  EXPECT_EQ(contents(), "a=proXXXed and more");
  const auto before = UndoLog::Clock::now();
  write("a", 17, "!");
  const UndoLog::Losses losses = log_->lose(false, 0, before + std::chrono::seconds(9));
  EXPECT_EQ(contents(), "a=promised");
  EXPECT_EQ(losses,
            (UndoLog::Losses{.files = 1, .writes = 3, .torn = 0, .bytes = 13, .names = 0, .what = losses.what}));
  ASSERT_EQ(losses.what.size(), 1U);
  EXPECT_EQ(to_string(losses.what[0]), "13 bytes of a");
  EXPECT_GE(losses.what[0].age, std::chrono::seconds(9)) << "that of the oldest write, and not of the last";
}

TEST_F(UndoLogTest, PreallocatedSpaceThatWasCutOffComesBackAsZeros) {
  create_durably("log", "first second");
  cut("log", 1 << 20);
  sync("log");
  cut("log", 5);
  write("log", 100'000, "later");
  log_->lose(/*torn=*/false, 0);
  std::string expected = "first second";
  expected.resize(1 << 20);
  EXPECT_TRUE(os::open_file(path("log")).read_rest() == expected);
}

TEST_F(UndoLogTest, WritesOverEachOtherAreTakenBackToTheOldestBytes) {
  create_durably("a", "0123456789");
  write("a", 2, "aaaa");
  write("a", 4, "bbbb");
  cut("a", 3);
  write("a", 8, "cc");
  log_->lose(false, 0);
  EXPECT_EQ(contents(), "a=0123456789");
}

TEST_F(UndoLogTest, ASyncCoversWhatWasToldBeforeItsMarkOnly) {
  create("a");
  sync_names();
  write("a", 0, "early");
  const UndoLog::Mark mark = log_->mark();
  write("a", 5, "late");
  log_->synced(inode("a"), mark, UndoLog::Sync::data);
  log_->lose(false, 0);
  EXPECT_EQ(contents(), "a=early");
}

TEST_F(UndoLogTest, ANameIsGoneUntilItsFolderWasSyncedThoughTheFileWas) {
  create("a");
  write("a", 0, "bytes");
  sync("a");
  EXPECT_EQ(words_of(log_->lose(false, 0).what), " lost the creation of a");
  EXPECT_EQ(contents(), "");
}

TEST_F(UndoLogTest, ANameThatIsSafeMayLeadToAFileWithoutItsBytes) {
  create("a");
  write("a", 0, "bytes");
  sync_names();
  log_->lose(false, 0);
  EXPECT_EQ(contents(), "a=");
}

TEST_F(UndoLogTest, ARenameIsTakenBackWithTheFileThatItReplaced) {
  create("old");
  write("old", 0, "1");
  create("new");
  write("new", 0, "2");
  sync("old");
  sync("new");
  sync_names();
  rename("new", "old");
  EXPECT_EQ(contents(), "old=2");
  EXPECT_EQ(log_->lose(false, 0).names, 1);
  EXPECT_EQ(contents(), "new=2 old=1");
}

TEST_F(UndoLogTest, ARenameStaysOnceItsFolderWasSynced) {
  create("draft");
  write("draft", 0, "1");
  sync("draft");
  rename("draft", "final");
  sync_names();
  EXPECT_EQ(log_->lose(false, 0), UndoLog::Losses{});
  EXPECT_EQ(contents(), "final=1");
}

TEST_F(UndoLogTest, ARemovedFileComesBackWithWhatWasSyncedOfIt) {
  create("a");
  write("a", 0, "kept");
  sync("a");
  sync_names();
  write("a", 4, " lost");
  remove("a");
  create("a");
  write("a", 0, "another");
  log_->lose(false, 0);
  EXPECT_EQ(contents(), "a=kept");
}

TEST_F(UndoLogTest, WhatWasNeverDoneAfterItWasToldDoesNoHarm) {
  create("a");
  write("a", 0, "here");
  sync("a");
  sync_names();
  log_->before_remove(path("a"));
  log_->before_rename(path("a"), path("b"), false);
  log_->before_write(inode("a"), 1, 2);
  log_->before_create(path("c"));
  log_->lose(false, 0);
  EXPECT_EQ(contents(), "a=here");
  EXPECT_TRUE(!fs::exists(root_ / "stash") || fs::is_empty(root_ / "stash"));
}

// In many draws every possible result appears: nothing, the whole write, and a part that ends with a sector.
TEST_F(UndoLogTest, ATornWriteKeepsSectorsFromItsBeginning) {
  std::set<std::size_t> sizes;
  for (std::uint64_t draw = 0; draw < 200; ++draw) {
    create_durably("a", std::string(100, 'o'));
    write("a", 100, std::string(1500, 'n'));
    log_->lose(true, draw);
    const auto size = static_cast<std::size_t>(fs::file_size(path("a")));
    EXPECT_EQ(contents(), "a=" + std::string(100, 'o') + std::string(size - 100, 'n'));
    sizes.insert(size);
    fs::remove(path("a"));
  }
  EXPECT_EQ(sizes, (std::set<std::size_t>{100, 512, 1024, 1536, 1600}));
}

TEST_F(UndoLogTest, ATornPowerFailureReordersPagesThatWereOverwrittenButNoneThatWereAppended) {
  const std::size_t page = page_bytes();
  for (const bool appends : {false, true}) {
    std::set<std::string> seen;
    for (std::uint64_t draw = 0; draw < 100; ++draw) {
      create_durably("a", std::string(appends ? 0 : 2 * page, 'o'));
      write("a", 0, std::string(page, 'n'));
      write("a", page, "n");
      log_->lose(true, draw);
      const std::string bytes = contents().substr(2) + std::string(2 * page, 'o');
      seen.insert({bytes[0], bytes[page]});
      fs::remove(path("a"));
    }
    EXPECT_EQ(seen,
              appends ? (std::set<std::string>{"nn", "no", "oo"}) : (std::set<std::string>{"nn", "no", "on", "oo"}));
  }
}

// When a write is announced, the log reads the length of the file. It cannot tell whether a durable write that is under
// way has already changed it.
TEST_F(UndoLogTest, ADurableWriteStaysThoughAnotherOneWasToldWhileItWasUnderWay) {
  create_durably("a", "old");
  log_->before_durable_write(inode("a"), 3, 7, UndoLog::Sync::data);
  log_->before_write(inode("a"), 3, 6);
  std::ofstream(path("a"), std::ios::app) << " plain"
                                          << " synced";
  write("a", 0, "OLD");
  log_->lose(false, 0);
  EXPECT_EQ(contents(), "a=old plain synced");
}

// The folder was synced under its new name.
TEST_F(UndoLogTest, ANameStaysOnceItsFolderWasSyncedWhateverThatIsCalledByThen) {
  log_->before_create(path("draft"));
  fs::create_directory(path("draft"));
  log_->before_create(path("draft") / "a");
  std::ofstream(path("draft") / "a") << "";
  log_->before_rename(path("draft"), path("final"), false);
  fs::rename(path("draft"), path("final"));
  log_->names_synced(inode_of(path("final")), log_->mark());
  sync_names();
  EXPECT_EQ(log_->lose(false, 0).names, 0);
  EXPECT_TRUE(fs::exists(path("final") / "a"));
}

TEST_F(UndoLogTest, ChangesInAFolderThatWasDurablyReplacedDoNotHarmItsSuccessor) {
  const auto make_folder = [&](const std::string& name) {
    log_->before_create(path(name));
    fs::create_directory(path(name));
    create_durably(name + "/file", name);
    log_->names_synced(inode_of(path(name)), log_->mark());
  };
  const std::map<std::string, std::function<void()>> ways_to_make_room{
      {"removal", [&] { remove("current/file"), remove("current"); }},
      {"rename over it", [&] { remove("current/file"); }},
      {"move", [&] { remove("current/file"), create("current/file"), rename("current", "previous"); }}};
  for (const auto& [way, make_room] : ways_to_make_room) {
    make_folder("current");
    make_folder("next");
    make_room();
    rename("next", "current");
    sync_names();
    EXPECT_EQ(log_->lose(false, 0).names, 0) << way;
    EXPECT_EQ(content_of(path("current/file")), "next") << way;
    fs::remove_all(path("current"));
  }
}

TEST_F(UndoLogTest, AMoveBetweenFoldersStaysOnceEitherWasSynced) {
  for (const char* folder : {"from", "to", "other"}) fs::create_directory(path(folder));
  for (const std::string synced : {"from", "to", "other"}) {
    std::ofstream(path("from/" + synced)) << "";
    create("to/" + synced);  // the move replaces it, so undoing this must not remove the moved file
    rename("from/" + synced, "to/" + synced);
    log_->names_synced(inode_of(path(synced)), log_->mark());
    log_->lose(false, 0);
    EXPECT_EQ(fs::exists(path("from/" + synced)), synced == "other") << synced;
    EXPECT_EQ(fs::exists(path("to/" + synced)), synced != "other") << synced;
  }
}

TEST_F(UndoLogTest, OnlyALaterChangeOfAFolderProtectsTheNamesWithinIt) {
  log_->before_create(path("folder"));
  fs::create_directory(path("folder"));
  create("folder/file");
  log_->before_remove(path("folder"));  // fails, since it is not empty
  sync_names();
  EXPECT_EQ(log_->lose(false, 0).names, 1);
  EXPECT_TRUE(fs::is_empty(path("folder")));
}

// Nested folders, none of which is ever synced. The journal holds the changes of all files together, and a sync that
// needs nothing from the journal does not write it.
std::map<std::string, std::string> files_in(const fs::path& directory) {
  std::map<std::string, std::string> files;
  for (const fs::path& file : fs::directory_iterator(directory))
    files[file.filename()] = os::open_file(file).read_rest();
  return files;
}

TEST_F(UndoLogTest, ACopyLosesWhatTheOriginalWouldAndLeavesItUntouched) {
  std::mt19937_64 random(1);
  const auto some_name = [&] { return std::string(1, static_cast<char>('a' + random() % 3)); };
  int with_losses = 0;
  for (std::uint64_t round = 0; round < 200; ++round) {
    for (int left = 6; left > 0; --left) {
      const std::string name = some_name(), other = some_name();
      const std::uint64_t offset = random() % 1500, length = 1 + random() % 1500;
      const std::function<void()> changes[] = {
          [&] { write(name, offset, std::string(length, static_cast<char>('a' + round % 26))); },
          [&] { write(name, offset / 2, other); },
          [&] { cut(name, offset); },
          [&] { rename(name, other); },
          [&] { remove(name); },
          [&] { sync(name); },
          [&] { sync_names(); }};
      exists(path(name)) ? changes[random() % std::size(changes)]() : create(name);
    }
    const auto before = files_in(path(""));
    const bool torn = round % 2 == 1, is_copied = log_->lose_in_copy(root_ / "copy", torn, round);
    ASSERT_EQ(files_in(path("")), before) << round;
    log_->lose(torn, round);
    ASSERT_EQ(is_copied ? files_in(root_ / "copy") : before, files_in(path(""))) << round;
    with_losses += files_in(path("")) != before ? 1 : 0;
    fs::remove_all(root_ / "copy");
  }
  EXPECT_GT(with_losses, 100);
}

TEST(JournaledNames, AreSafeAsSoonAsASyncNeededTheJournalAfterThem) {
  const TemporaryDirectory root;
  struct Case {
    const char* name;
    bool journaled;
    std::function<void(UndoLog&, const UndoLog::Inode&)> write_and_sync;
    bool safe;
  };
  const auto overwrite = [](UndoLog& log, const UndoLog::Inode& file, std::uint64_t offset, UndoLog::Sync sync) {
    log.before_write(file, offset, 2);
    EXPECT_EQ(pwrite(log.descriptor(file), "XY", 2, static_cast<off_t>(offset)), 2);
    log.synced(file, log.mark(), sync);
  };
  using Sync = UndoLog::Sync;
  for (const Case& one : {
           Case{"strict", false, [&](auto& log, auto& file) { overwrite(log, file, 0, Sync::all); }, false},
           Case{"fsync", true, [&](auto& log, auto& file) { overwrite(log, file, 0, Sync::all); }, true},
           Case{"fdatasync in place", true, [&](auto& log, auto& file) { overwrite(log, file, 0, Sync::data); }, false},
           Case{"fdatasync, a hole", true, [&](auto& log, auto& file) { overwrite(log, file, 2, Sync::data); }, true},
           Case{"fdatasync, longer", true, [&](auto& log, auto& file) { overwrite(log, file, 3, Sync::data); }, true},
           Case{"O_DSYNC in place", true,
                [](auto& log, auto& file) { log.before_durable_write(file, 0, 2, Sync::data); }, false},
           Case{"O_DSYNC, longer", true,
                [](auto& log, auto& file) { log.before_durable_write(file, 3, 2, Sync::data); }, true},
           Case{"an unknown file", true, [](auto& log, auto&) { log.synced({0, 0}, log.mark(), Sync::data); }, true},
       }) {
    SCOPED_TRACE(one.name);
    const fs::path data = root.path() / one.name;
    fs::create_directory(data);
    UndoLog log(data, root.path() / "stash", one.journaled);
    std::ofstream(data / "db") << "page";
    const UndoLog::Inode db = inode_of(data / "db");
    log.track(db, open((data / "db").c_str(), O_RDWR | O_CLOEXEC));
    overwrite(log, db, 0, Sync::all);
    log.before_zeros(db, 2, 2);
    log.synced(db, log.mark(), Sync::all);
    log.before_create(data / "member");
    fs::create_directory(data / "member");
    log.before_create(data / "member" / "wal");
    std::ofstream(data / "member" / "wal") << "entry";
    std::ofstream(data / "cut") << "kept, removed";
    log.track(inode_of(data / "cut"), open((data / "cut").c_str(), O_RDWR | O_CLOEXEC));
    log.before_resize(inode_of(data / "cut"), 4);
    fs::resize_file(data / "cut", 4);
    one.write_and_sync(log, db);
    log.before_create(data / "late");
    std::ofstream(data / "late") << "lost";
    log.lose(false, 0);
    EXPECT_EQ(fs::exists(data / "member" / "wal"), one.safe);
    EXPECT_EQ(fs::file_size(data / "cut") == 4, one.safe);
    EXPECT_FALSE(fs::exists(data / "late"));
  }
}

}  // namespace
}  // namespace ordeal::nemesis
