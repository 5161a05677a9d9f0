// The watched process is a real one.

#include "nemesis/inject/disk/node_disk.h"

#include <gmock/gmock.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/uio.h>

#include <algorithm>
#include <chrono>
#include <future>
#include <thread>

#include "nemesis/inject/testing/watched_node.h"

namespace ordeal::nemesis {
namespace {

class NodeDiskTest : public WatchedNodeTest {
 protected:
  // `body` writes one byte to `told` before the call that is held up, and another after it. The power fails as soon as
  // `held` is true, so the second byte must never come.
  void fail_power_in_a_call(const std::function<void(int told)>& body, const std::function<bool()>& held) {
    int ends[2];
    ASSERT_EQ(pipe2(ends, O_CLOEXEC), 0);
    spawn([&] { body(ends[1]); });
    close(ends[1]);
    char byte = 0;
    ASSERT_EQ(read(ends[0], &byte, 1), 1);
    while (!held()) std::this_thread::yield();
    power_failure();
    EXPECT_EQ(read(ends[0], &byte, 1), 0) << "it was answered";
    close(ends[0]);
  }
};

void write_all(int file, const char* bytes, int offset) {
  if (pwrite(file, bytes, strlen(bytes), offset) != static_cast<ssize_t>(strlen(bytes))) _exit(91);
}

TEST_F(NodeDiskTest, APowerFailureLeavesWhatWasSyncedWhicheverCallWroteIt) {
  start([] {
    const int a = make("a"), b = make("b", O_APPEND), c = make("c", O_DSYNC), d = make("d");
    sync_folder();
    put(a, "synced");
    put(b, "one");
    fdatasync(a), fsync(b);
    put(a, ", lost");
    if (pwrite(a, "XY", 2, 0) != 2) _exit(96);
    put(b, ", two");
    put(c, "at once");
    iovec pieces[2] = {{const_cast<char*>("ab"), 2}, {const_cast<char*>("cd"), 2}};
    if (writev(d, pieces, 2) != 4 || ftruncate(b, 1) != 0) _exit(95);
    make("e");
    rename("d", "f");
  });
  EXPECT_EQ(text("a"), "XYnced, lost");
  EXPECT_EQ(text("f"), "abcd");
  const UndoLog::Losses losses = power_failure();
  EXPECT_EQ(text("a"), "synced");
  EXPECT_EQ(text("b"), "one");
  EXPECT_EQ(text("c"), "at once");
  EXPECT_EQ(text("d"), "");
  EXPECT_EQ(text("e"), "(none)");
  EXPECT_EQ(text("f"), "(none)");
  EXPECT_EQ(losses.names, 2);
  EXPECT_EQ(losses.files, 3);
  EXPECT_EQ(losses.bytes, 6 + 2 + 5 + 4);
  EXPECT_EQ(disk_->trouble(), "");
}

// The ways in which nodes keep a log. What a node acknowledged must survive; anything else may be lost.
TEST_F(NodeDiskTest, ANodeThatSyncsByItsWritesOrByAioLosesNothingDurableAndAllTheRest) {
  struct Case {
    const char* name;
    std::function<void(int plain, const char* bytes, int offset)> make_durable;
  };
  const std::string sector(512, '-');
  for (const Case& one :
       {Case{"O_SYNC", [](int, const char* bytes, int at) { write_all(make("wal", O_SYNC), bytes, at); }},
        Case{"O_DSYNC", [](int, const char* bytes, int at) { write_all(make("wal", O_DSYNC), bytes, at); }},
        Case{"AIO, and a sync behind",
             [](int plain, const char* bytes, int at) {
               if (submit(IOCB_CMD_PWRITE, plain, bytes, strlen(bytes), at) < 0) _exit(94);
               if (submit(IOCB_CMD_FDSYNC, plain) != 0) _exit(93);
             }},
        Case{"AIO with O_DSYNC of each write", [](int plain, const char* bytes, int at) {
               if (submit(IOCB_CMD_PWRITE, plain, bytes, strlen(bytes), at, RWF_DSYNC) < 0) _exit(92);
             }}}) {
    SCOPED_TRACE(one.name);
    begin_anew();
    start([&] {
      const int plain = make("wal"), other = make("other");
      sync_folder();
      const std::string old(512, 'o');
      write_all(plain, old.c_str(), 0);
      one.make_durable(plain, (sector + "first").c_str(), 0);
      one.make_durable(plain, "FIRST", 512);
      write_all(plain, (sector + "never synced").c_str(), 512);
      put(other, "never synced");
    });
    power_failure();
    EXPECT_EQ(text("wal"), sector + "FIRST");
    EXPECT_EQ(text("other"), "");
    EXPECT_EQ(disk_->trouble(), "");
  }
}

// Servers save their vote in this way.
TEST_F(NodeDiskTest, AFileThatWasEmptiedAndWrittenThroughOSyncHoldsTheNewBytesAlone) {
  start([] {
    const int a = make("vote");
    sync_folder();
    put(a, "a long old one");
    fsync(a);
    put(make("vote", O_TRUNC | O_SYNC), "new");
  });
  EXPECT_EQ(power_failure(), UndoLog::Losses{});
  EXPECT_EQ(text("vote"), "new");
}

TEST_F(NodeDiskTest, AWriteThroughODsyncIsSlowedWatchedAndCutOffAsASyncIs) {
  std::atomic<bool> seen = false;
  disk_->watch_syncs(3, {.count = 2, .file = "vote"}, [&seen] { seen = true; });
  const auto node = [](int told) {
    const int vote = make("vote", O_DSYNC);
    sync_folder();
    put(vote, "first");
    put(told, "1");
    put(vote, ", second");
    put(told, "2");
  };
  fail_power_in_a_call(node, [&] { return seen.load(); });
  EXPECT_EQ(text("vote"), "first");
}

#if defined(__x86_64__)
TEST_F(NodeDiskTest, ANodeThatRunsA32BitProgramLosesNothingAndTheUserIsToldWhy) {
  start([] {
    put(make("a"), "never synced");
    syscall(__X32_SYSCALL_BIT + __NR_getppid);
  });
  EXPECT_EQ(power_failure(), UndoLog::Losses{.is_untracked = true});
  EXPECT_EQ(text("a"), "never synced");
  EXPECT_THAT(disk_->trouble(), ::testing::HasSubstr("32-bit"));
}
#endif

TEST_F(NodeDiskTest, TooManyUnsyncedFilesLeaveDescriptorsForTheHarnessAndAreReported) {
  rlimit original{};
  getrlimit(RLIMIT_NOFILE, &original);
  const rlimit low{100, original.rlim_max};
  for (const bool is_synced : {false, true}) {
    begin_anew();
    ASSERT_EQ(setrlimit(RLIMIT_NOFILE, &low), 0);
    start([&] {
      for (int number = 0; number < 200; ++number) {
        const os::Descriptor file(make(std::to_string(number).c_str()));
        put(file.get(), "x");
        if (is_synced && number > 0) fsync(file.get());
      }
      sync_folder();
    });
    EXPECT_EQ(text("199"), "x");
    EXPECT_EQ(power_failure().is_untracked, !is_synced);
    EXPECT_EQ(text("0"), "");
    EXPECT_EQ(disk_->trouble().find("ulimit") == std::string::npos, is_synced);
    EXPECT_LT(disk_->trouble().size(), 1000U);
    setrlimit(RLIMIT_NOFILE, &original);
  }
}

TEST_F(NodeDiskTest, TheLimitOfOpenFilesIsRaised) {
  rlimit limit{};
  getrlimit(RLIMIT_NOFILE, &limit);
  limit.rlim_cur = 100;
  ASSERT_EQ(setrlimit(RLIMIT_NOFILE, &limit), 0);
  disk_.emplace(root_ / "data", root_ / "stash", [] {});
  EXPECT_GT(sysconf(_SC_OPEN_MAX), 100);
}

TEST_F(NodeDiskTest, AnExchangeWithAnOutsideDirectoryDoesNotDependOnTheOrderOfItsPaths) {
  const struct {
    const char *rule, *contents;
    void (*afterwards)();
  } table[] = {{"an unsynced exchange is undone", "", [] {}},
               {"a synced exchange stays", "a=new", sync_folder},
               {"it is undone although the former directory is gone", "", [] { rename("new", "gone"); }}};
  for (const auto& row : table) {
    for (const auto& paths : {std::pair("data", "new"), std::pair("new", "data")}) {
      begin_anew();
      for (const char* outside : {"new", "gone"}) fs::remove_all(root_ / outside);
      fs::create_directory(root_ / "new");
      std::ofstream(root_ / "new/a") << "new";
      start([&] {
        make("a");
        if (chdir("..") != 0) _exit(90);
        renameat2(AT_FDCWD, paths.first, AT_FDCWD, paths.second, RENAME_EXCHANGE);
        row.afterwards();
      });
      power_failure();
      EXPECT_EQ(contents(), row.contents) << row.rule << "; " << paths.first << " first";
    }
  }
}

TEST_F(NodeDiskTest, WhatAnExchangeMovedOutReturnsUnlessAnOutsideDirectoryWasSynced) {
  const struct {
    const char *what, *exchanged, *afterwards, *survivor = "data";
  } table[] = {{"a removed file", "d/e/f", "rm $0"},
               {"a reused path", "d/e/f", "rm $0; printf partial >$0"},
               {"a partly removed directory", "d", "rm $0/e/f"},
               {"a directory that was created again", "d", "rm -r $0; mkdir $0"},
               {"a synced file at the reused path", "d/e/f", "rm $0; printf next >$0; sync $0"},
               {"a durable move elsewhere", "d/e/f", "mv $0 ../new; sync ../new", "new"},
               {"a durable change below it", "d", "mv $0/e/f $0/e/g; sync $0/e", "new"}};
  for (const auto& row : table) {
    begin_anew();
    fs::remove_all(root_ / "new");
    for (const char* top : {"data", "new"}) {
      fs::create_directories(root_ / top / "d/e");
      std::ofstream(root_ / top / "d/e/f") << top;
    }
    const std::string outside = root_ / "new" / row.exchanged;
    spawn([&] {
      if (renameat2(AT_FDCWD, outside.c_str(), AT_FDCWD, row.exchanged, RENAME_EXCHANGE) != 0) _exit(90);
      execl("/bin/sh", "sh", "-ec", row.afterwards, outside.c_str(), nullptr);
    });
    int status = -1;
    waitpid(std::exchange(child_, 0), &status, 0);
    ASSERT_EQ(status, 0) << row.what;
    disk_->lose(false, 0);
    EXPECT_EQ(text("d/e/f"), row.survivor) << row.what;
  }
}

TEST_F(NodeDiskTest, ChangesAtTheBoundaryOfTheDataDirectoryFollowTheSameRules) {
  const struct {
    const char *rule, *script, *contents;
    bool is_journaled = false;
  } table[] = {
      {"the parent makes a new data directory durable", "rmdir data; mkdir data; sync .; :>data/a; sync data", "a="},
      {"the parent makes a renamed one durable", "mkdir new; :>new/a; mv -T new data; sync .", "a="},
      {"without a sync, the former one returns", "mkdir new; :>new/a; mv -T new data", ""},
      {"the source directory makes a move durable", "mkdir s; :>s/a; mv s/a data; sync s", "a="},
      {"a file does not stay for lack of its source directory", "mkdir s; :>s/a; mv s/a data; rmdir s", ""},
      {"a move in is undone although its source exists again", ":>a; mv a data; :>a", ""},
      {"a later file from the same outside path does not cover a move in",
       "mkdir s data/d; sync data; :>s/t; mv s/t data/a; :>s/t; mv s/t data/d/b; sync data/d", "d=(folder)"},
      {"a move out makes the changes below it durable",
       ":>data/a; sync data; mkdir data/s; printf new >data/s/a; sync data/s/a; mv data/s/a data; mv data/s .",
       "a=new"},
      {"an unrelated directory makes nothing durable", "mkdir s; :>data/a; sync s", ""},
      {"an outside directory shares the journal", ":>data/a; mkdir s; sync s", "a=", true},
      {"an outside file shares the journal", ":>data/a; echo x >f; sync f", "a=", true},
      {"another file system does not", ":>data/a; sync /proc 2>/dev/null || :", "", true},
      {"a move out does not overtake the journal", ":>data/old; sync data; :>data/new; mv data/old .", "new=", true},
  };
  for (const auto& [rule, script, expected, is_journaled] : table) {
    for (const auto& entry : fs::directory_iterator(root_)) fs::remove_all(entry);
    fs::create_directory(root_ / "data");
    disk_.emplace(root_ / "data", root_ / "stash", [] {}, is_journaled);
    const std::string command = std::string("set -e; cd ..; ") + script;
    spawn([&] { execl("/bin/sh", "sh", "-c", command.c_str(), nullptr); });
    int status = -1;
    waitpid(std::exchange(child_, 0), &status, 0);
    ASSERT_EQ(status, 0) << rule;
    disk_->lose(false, 0);
    EXPECT_EQ(contents(), expected) << rule;
  }
}

TEST_F(NodeDiskTest, ASyncOfADirectoryThatReusesAnInodeMakesNoEarlierMoveDurable) {
  start([] {
    mkdir("staging", 0700), mkdir("kept", 0700);
    sync_folder();
    close(make("staging/a"));
    rename("staging/a", "kept/a"), rmdir("staging"), mkdir("other", 0700);
    fsync(open("other", O_RDONLY));
  });
  power_failure();
  EXPECT_EQ(text("kept/a"), "(none)");
}

TEST_F(NodeDiskTest, ARestoredDirectoryHasItsFormerMode) {
  start([] {
    mkdir("removed", 0700), mkdir("replaced", 0700), mkdir("new", 0755);
    sync_folder();
    rmdir("removed"), rename("new", "replaced");
  });
  power_failure();
  for (const char* name : {"removed", "replaced"})
    EXPECT_EQ(fs::status(root_ / "data" / name).permissions(), fs::perms::owner_all) << name;
}

TEST_F(NodeDiskTest, BytesThatAKilledProcessLeftUnsyncedAreLostInTheNextLife) {
  start([] {
    const int a = make("a");
    sync_folder();
    put(a, "never synced");
  });
  end();
  EXPECT_EQ(text("a"), "never synced");
  start([] {});
  power_failure();
  EXPECT_EQ(text("a"), "");
}

TEST_F(NodeDiskTest, AfterThePowerIsCutNoSyncIsAnsweredAndNoneCounts) {
  disk_->begin(1, {.kind = DiskFault::Kind::slow, .delay = std::chrono::hours(1)});
  const auto node = [](int told) {
    const int a = make("a");
    put(a, "about to be synced");
    put(told, "s");
    fsync(a);
    put(told, "!");  // the node makes a promise
  };
  fail_power_in_a_call(node, [&] { return disk_->struck(1) > 0; });
  EXPECT_EQ(text("a"), "(none)");
}

TEST_F(NodeDiskTest, ASyncThatIsWatchedForStandsStillBeforeItIsDoneOrBeforeItIsAnswered) {
  for (const bool done : {false, true}) {
    SCOPED_TRACE(done ? "done" : "not done");
    begin_anew();
    std::atomic<bool> seen = false;
    disk_->watch_syncs(3, {.count = 2, .file = "wal", .done = done}, [&seen] { seen = true; });
    const auto node = [](int told) {
      const int wal = make("wal"), other = make("other");
      sync_folder();
      put(wal, "first"), fsync(wal);
      put(other, "other"), fsync(other);
      put(told, "1");
      put(wal, ", second"), fsync(wal);
      put(told, "2");
    };
    fail_power_in_a_call(node, [&] { return seen.load(); });
    EXPECT_EQ(text("wal"), done ? "first, second" : "first");
    EXPECT_EQ(text("other"), "other");
    disk_->unwatch(3);
  }
}

TEST_F(NodeDiskTest, ASyncThatNobodyWatchesForAnyMoreGoesOn) {
  std::promise<void> seen;
  disk_->watch_syncs(3, {.count = 1}, [&seen] { seen.set_value(); });
  std::thread lets_go([&] {
    seen.get_future().wait();
    disk_->unwatch(3);
  });
  start([] {
    const int a = make("a");
    put(a, "text");
    if (fsync(a) != 0) _exit(97);
    put(a, ", done");
  });
  lets_go.join();
  EXPECT_EQ(text("a"), "text, done");
}

TEST_F(NodeDiskTest, CallsOfTheAilingKindFailOnFilesOfTheFolderOnly) {
  struct Case {
    DiskFault fault;
    // Results of an appending write, an overwriting write, a sync, a rename and a new file: w+o+s+r+n.
    const char* outcome;
  };
  for (const Case& one : {Case{{.kind = DiskFault::Kind::fail, .call = DiskCall::write, .error = EIO}, "55---"},
                          Case{{.kind = DiskFault::Kind::fail, .call = DiskCall::fsync, .error = EIO}, "--5--"},
                          Case{{.kind = DiskFault::Kind::fail, .call = DiskCall::rename, .error = ENOSPC}, "---8-"},
                          Case{{.kind = DiskFault::Kind::full}, "8---8"}}) {
    SCOPED_TRACE(one.outcome);
    begin_anew();
    errors_ = 0;
    std::ofstream(root_ / "data" / "a") << "old";
    std::ofstream(root_ / "outside") << "old";
    disk_->begin(7, one.fault);
    start([] {
      std::string seen;
      const auto note = [&](bool worked) { seen += worked ? '-' : errno == EIO ? '5' : errno == ENOSPC ? '8' : '?'; };
      const int a = open("a", O_RDWR), outside = open("../outside", O_RDWR | O_TRUNC);
      note(pwrite(a, "grows", 5, 2) == 5);
      note(pwrite(a, "n", 1, 0) == 1);
      note(fsync(a) == 0);
      note(rename("a", "b") == 0);
      note(make("c") >= 0);
      put(outside, seen.c_str());
      fsync(outside);
    });
    end();
    std::ifstream outside(root_ / "outside");
    std::string seen;
    outside >> seen;
    EXPECT_EQ(seen, one.outcome);
    EXPECT_EQ(disk_->end(7), std::count_if(seen.begin(), seen.end(), [](char c) { return c != '-'; }));
    EXPECT_EQ(errors_ > 0, true);
  }
}

TEST_F(NodeDiskTest, ASlowDiskDelaysSyncsAndNothingElse) {
  disk_->begin(7, {.kind = DiskFault::Kind::slow, .delay = std::chrono::milliseconds(50)});
  const auto began = std::chrono::steady_clock::now();
  start([] {
    const int a = make("a");
    put(a, "x");
    fsync(a);
    fdatasync(a);
  });
  EXPECT_GE(std::chrono::steady_clock::now() - began, std::chrono::milliseconds(100));
  EXPECT_EQ(disk_->end(7), 2);
  EXPECT_EQ(errors_, 0);
}

}  // namespace
}  // namespace ordeal::nemesis
