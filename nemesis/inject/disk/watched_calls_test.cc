// The table of watched_calls.h, call by call: a real node makes it on files that were synced, and then the power fails.

#include "nemesis/inject/disk/watched_calls.h"

#include <gmock/gmock.h>
#include <sys/stat.h>
#include <sys/uio.h>

#include <algorithm>
#include <concepts>
#include <random>
#include <vector>

#include "nemesis/inject/testing/disk_model.h"
#include "nemesis/inject/testing/watched_node.h"

namespace ordeal::nemesis {
namespace {

using ::testing::AnyOf;

template <std::integral Number>
long word(Number argument) {
  return static_cast<long>(argument);
}
long word(const void* argument) {
  return reinterpret_cast<long>(argument);
}
template <typename... Arguments>
long call(long number, Arguments... arguments) {
  const long result = syscall(number, word(arguments)...);
  return result < 0 ? -errno : result;
}

int a(int flags = 0) {
  return open("a", O_RDWR | flags);
}
int source() {
  return open("../source", O_RDONLY);
}
int written() {
  const int file = a();
  put(file, "new");
  return file;
}
int two_blocks() {
  const int file = a();
  put(file, std::string(4096, 'x').append(4096, 'y').c_str());
  fsync(file);
  return file;
}
const char* synced_b() {
  put(make("b", O_SYNC), "new");
  sync_folder();
  return "b";
}
std::array<char, 256>& room() {
  static std::array<char, 256> zeros{};
  return zeros;
}
iovec* piece(const char* bytes) {
  static iovec one;
  one = {const_cast<char*>(bytes), strlen(bytes)};
  return &one;
}
int pipe_with(const char* bytes) {
  int ends[2];
  if (pipe(ends) != 0) _exit(90);
  put(ends[1], bytes);
  return ends[0];
}
char* mapping() {
  void* mapped = mmap(nullptr, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, a(), 0);
  return mapped == MAP_FAILED ? nullptr : static_cast<char*>(mapped);
}

struct Row {
  const char* what;
  std::vector<int> calls;
  // The folder before and after the power failure, and the message for the user; or the error of the call. Each case
  // begins with a file "a" that holds "old".
  std::string outcome;
  std::function<long()> act;  // returns the result of the call, or -errno
};

const std::string is_lost = "a=new -> a=old", stays = "a=new -> a=new";

const std::vector<Row> writes = {
    {"write", {__NR_write}, is_lost, [] { return call(__NR_write, a(), "new", 3); }},
    {"pwrite", {__NR_pwrite64}, "a=onew -> a=old", [] { return call(__NR_pwrite64, a(), "new", 3, 1); }},
    {"writev", {__NR_writev}, is_lost, [] { return call(__NR_writev, a(), piece("new"), 1); }},
    {"pwritev", {__NR_pwritev}, "a=onew -> a=old", [] { return call(__NR_pwritev, a(), piece("new"), 1, 1, 0); }},
    {"pwritev2", {__NR_pwritev2}, is_lost, [] { return call(__NR_pwritev2, a(), piece("new"), 1, 0, 0, 0); }},
    {"at the position", {}, is_lost, [] { return call(__NR_pwritev2, a(), piece("new"), 1, -1, 0, 0); }},
    {"RWF_APPEND", {}, "a=oldn -> a=old", [] { return call(__NR_pwritev2, a(), piece("n"), 1, 0, 0, RWF_APPEND); }},
    {"RWF_DSYNC", {}, stays, [] { return call(__NR_pwritev2, a(), piece("new"), 1, 0, 0, RWF_DSYNC); }},
    {"RWF_SYNC", {}, stays, [] { return call(__NR_pwritev2, a(), piece("new"), 1, 0, 0, RWF_SYNC); }},
    {"O_DSYNC", {}, stays, [] { return write(a(O_DSYNC), "new", 3); }},
    {"O_SYNC", {}, stays, [] { return write(a(O_SYNC), "new", 3); }},
    {"O_SYNC, O_APPEND", {}, "a=oldn -> a=oldn", [] { return write(a(O_SYNC | O_APPEND), "n", 1); }},
    {"O_DSYNC, duplicated", {}, stays, [] { return write(dup(a(O_DSYNC)), "new", 3); }},
    {"O_DSYNC, and another descriptor without", {}, is_lost, [] { return a(O_DSYNC), write(a(), "new", 3); }},
    {"O_APPEND by fcntl",
     {},
     "a=oldnew -> a=old",
     [] {
       const int file = a();
       fcntl(file, F_SETFL, O_APPEND);
       return write(file, "new", 3);
     }},
    {"inherited by a child",
     {},
     is_lost,
     [] {
       const int file = a();
       if (const pid_t child = fork(); child != 0) return static_cast<long>(waitpid(child, nullptr, 0));
       put(file, "new");
       _exit(0);
     }},
    {"O_DIRECT",
     {},
     "a=x*4096 -> a=old",
     [] {
       alignas(4096) static char block[4096];
       memset(block, 'x', sizeof block);
       return write(a(O_DIRECT), block, sizeof block);
     }},
    {"sendfile", {__NR_sendfile}, is_lost, [] { return call(__NR_sendfile, a(), source(), 0, 99); }},
    {"splice", {__NR_splice}, is_lost, [] { return call(__NR_splice, pipe_with("new"), 0, a(), 0, 99, 0); }},
    {"splice to a place",
     {},
     "a=onew -> a=old",
     [] {
       loff_t at = 1;
       return call(__NR_splice, pipe_with("new"), 0, a(), &at, 99, 0);
     }},
    {"copy_file_range",
     {__NR_copy_file_range},
     is_lost,
     [] { return call(__NR_copy_file_range, source(), 0, a(), 0, 99, 0); }},
    {"io_submit", {__NR_io_submit}, "a=onew -> a=old", [] { return submit(IOCB_CMD_PWRITE, a(), "new", 3, 1); }},
    {"io_submit, pieces",
     {},
     is_lost,
     [] { return submit(IOCB_CMD_PWRITEV, a(), reinterpret_cast<const char*>(piece("new")), 1); }},
    {"io_submit, RWF_DSYNC", {}, stays, [] { return submit(IOCB_CMD_PWRITE, a(), "new", 3, 0, RWF_DSYNC); }},
    {"io_submit to O_DSYNC", {}, stays, [] { return submit(IOCB_CMD_PWRITE, a(O_DSYNC), "new", 3); }},
    {"mmap", {__NR_mmap}, "a=nld -> a=old", [] { return *mapping() = 'n', 0L; }},
};

const std::vector<Row> resizes = {
    {"O_TRUNC", {__NR_openat}, "a= -> a=old", [] { return call(__NR_openat, AT_FDCWD, "a", O_WRONLY | O_TRUNC); }},
    {"ftruncate", {__NR_ftruncate}, "a=o -> a=old", [] { return call(__NR_ftruncate, a(), 1); }},
    {"truncate", {__NR_truncate}, "a=o -> a=old", [] { return call(__NR_truncate, "a", 1); }},
    {"fallocate", {__NR_fallocate}, "a=old0*4093 -> a=old", [] { return call(__NR_fallocate, a(), 0, 0, 4096); }},
    {"no longer", {}, "a=old -> a=old", [] { return call(__NR_fallocate, a(), FALLOC_FL_KEEP_SIZE, 0, 4096); }},
    {"zeros", {}, "a=o0*1000 -> a=old", [] { return call(__NR_fallocate, a(), FALLOC_FL_ZERO_RANGE, 1, 1000); }},
    {"a hole",
     {},
     "a=o0*2 -> a=old",
     [] { return call(__NR_fallocate, a(), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 1, 1000); }},
    {"bytes taken out",
     {},
     "a=y*4096 -> a=x*4096y*4096",
     [] { return call(__NR_fallocate, two_blocks(), FALLOC_FL_COLLAPSE_RANGE, 0, 4096); }},
    {"room put in",
     {},
     "a=x*40960*4096y*4096 -> a=x*4096y*4096",
     [] { return call(__NR_fallocate, two_blocks(), FALLOC_FL_INSERT_RANGE, 4096, 4096); }},
};

const std::string is_created = "a=old b= -> a=old", is_renamed = "b=old -> a=old", is_linked = "a=old b=old -> a=old";

const std::vector<Row> names = {
    {"O_CREAT", {__NR_openat}, is_created, [] { return call(__NR_openat, AT_FDCWD, "b", O_RDWR | O_CREAT, 0644); }},
    {"O_TMPFILE, and a name for it",
     {__NR_linkat},
     "a=old b=new -> a=old",
     [] {
       const int file = open(".", O_TMPFILE | O_RDWR, 0644);
       put(file, "new");
       const std::string path = "/proc/self/fd/" + std::to_string(file);
       return call(__NR_linkat, AT_FDCWD, path.c_str(), AT_FDCWD, "b", AT_SYMLINK_FOLLOW);
     }},
    {"renameat2", {__NR_renameat2}, is_renamed, [] { return call(__NR_renameat2, AT_FDCWD, "a", AT_FDCWD, "b", 0); }},
    {"RENAME_NOREPLACE",
     {},
     "EEXIST",
     [] { return call(__NR_renameat2, AT_FDCWD, "a", AT_FDCWD, synced_b(), RENAME_NOREPLACE); }},
    {"RENAME_EXCHANGE",
     {},
     "a=new b=old -> a=old b=new",
     [] { return call(__NR_renameat2, AT_FDCWD, "a", AT_FDCWD, synced_b(), RENAME_EXCHANGE); }},
    {"RENAME_WHITEOUT",
     {},
     "EINVAL",
     [] { return call(__NR_renameat2, AT_FDCWD, "a", AT_FDCWD, "b", RENAME_WHITEOUT); }},
    {"unlinkat", {__NR_unlinkat}, " -> a=old", [] { return call(__NR_unlinkat, AT_FDCWD, "a", 0); }},
    {"mkdirat", {__NR_mkdirat}, "a=old b=(folder) -> a=old", [] { return call(__NR_mkdirat, AT_FDCWD, "b", 0755); }},
    {"mknodat", {__NR_mknodat}, is_created, [] { return call(__NR_mknodat, AT_FDCWD, "b", S_IFREG | 0644, 0); }},
    {"symlinkat", {__NR_symlinkat}, is_linked, [] { return call(__NR_symlinkat, "a", AT_FDCWD, "b"); }},
#ifdef __NR_open
    {"open", {__NR_open}, "a= -> a=old", [] { return call(__NR_open, "a", O_WRONLY | O_TRUNC); }},
    {"creat", {__NR_creat}, "a= -> a=old", [] { return call(__NR_creat, "a", 0644); }},
    {"rename", {__NR_rename}, is_renamed, [] { return call(__NR_rename, "a", "b"); }},
    {"renameat", {__NR_renameat}, is_renamed, [] { return call(__NR_renameat, AT_FDCWD, "a", AT_FDCWD, "b"); }},
    {"unlink", {__NR_unlink}, " -> a=old", [] { return call(__NR_unlink, "a"); }},
    {"mkdir, rmdir",
     {__NR_mkdir, __NR_rmdir},
     "a=old -> a=old b=(folder)",
     [] { return call(__NR_mkdir, "b", 0755), sync_folder(), call(__NR_rmdir, "b"); }},
    {"mknod", {__NR_mknod}, is_created, [] { return call(__NR_mknod, "b", S_IFREG | 0644, 0); }},
    {"link", {__NR_link}, is_linked, [] { return call(__NR_link, "a", "b"); }},
    {"symlink", {__NR_symlink}, is_linked, [] { return call(__NR_symlink, "a", "b"); }},
#endif
};

const std::vector<Row> syncs = {
    {"fsync", {__NR_fsync}, stays, [] { return call(__NR_fsync, written()); }},
    {"fdatasync", {__NR_fdatasync}, stays, [] { return call(__NR_fdatasync, written()); }},
    {"io_submit", {}, stays, [] { return submit(IOCB_CMD_FSYNC, written()); }},
    {"sync", {__NR_sync}, stays, [] { return written(), call(__NR_sync); }},
    {"syncfs", {__NR_syncfs}, stays, [] { return call(__NR_syncfs, written()); }},
    {"another one", {}, is_lost, [] { return written(), call(__NR_syncfs, open("/proc", O_RDONLY)); }},
    {"sync_file_range", {}, is_lost, [] { return call(__NR_sync_file_range, written(), 0, 0, 7); }},
    {"msync",
     {__NR_msync},
     "a=new b=NEW -> a=new b=new",
     [] { return put(make(synced_b()), "NEW"), written(), call(__NR_msync, mapping(), 4096, MS_SYNC); }},
};

long read_into_pieces(long number) {
  char byte = 0;
  const iovec into{&byte, 1};
  return call(number, a(), &into, 1, 0, 0, 0);
}

// While reads fail.
const std::vector<Row> reads = {
    {"read", {__NR_read}, "EIO", [] { return call(__NR_read, a(), room().data(), 1); }},
    {"pread", {__NR_pread64}, "EIO", [] { return call(__NR_pread64, a(), room().data(), 1, 0); }},
    {"readv", {__NR_readv}, "EIO", [] { return read_into_pieces(__NR_readv); }},
    {"preadv", {__NR_preadv}, "EIO", [] { return read_into_pieces(__NR_preadv); }},
    {"preadv2", {__NR_preadv2}, "EIO", [] { return read_into_pieces(__NR_preadv2); }},
    {"outside", {}, "a=old -> a=old", [] { return call(__NR_read, open("../source", O_RDONLY), room().data(), 1); }},
    {"a write", {}, is_lost, [] { return call(__NR_write, a(), "new", 3); }},
};

const std::vector<Row> refused = {
    {"io_uring",
     {__NR_io_uring_setup},
     "ENOSYS: ordeal blocked the use of io_uring (ENOSYS)",
     [] { return call(__NR_io_uring_setup, 1, room().data()); }},
    {"openat2",
     {__NR_openat2},
     "ENOSYS: ordeal blocked the use of openat2 (ENOSYS)",
     [] { return call(__NR_openat2, AT_FDCWD, "a", room().data(), 24); }},
    {"open_by_handle_at",
     {__NR_open_by_handle_at},
     "EPERM: ordeal blocked the use of open_by_handle_at with O_TRUNC (EPERM)",
     [] { return call(__NR_open_by_handle_at, AT_FDCWD, 0, O_RDWR | O_TRUNC); }},
    {"FICLONE",
     {__NR_ioctl},
     "EOPNOTSUPP: ordeal blocked the use of reflinks (EOPNOTSUPP)",
     [] { return call(__NR_ioctl, a(), FICLONE, source()); }},
    {"FICLONERANGE",
     {},
     "EOPNOTSUPP: ordeal blocked the use of reflinks (EOPNOTSUPP)",
     [] { return call(__NR_ioctl, a(), FICLONERANGE, room().data()); }},
    {"XFS_IOC_ZERO_RANGE",
     {},
     "EOPNOTSUPP: ordeal blocked the use of legacy XFS allocation ioctls (EOPNOTSUPP)",
     [] { return call(__NR_ioctl, a(), xfs_zeros, room().data()); }},
    {"XFS_IOC_UNRESVSP64",
     {},
     "EOPNOTSUPP: ordeal blocked the use of legacy XFS allocation ioctls (EOPNOTSUPP)",
     [] { return call(__NR_ioctl, a(), xfs_punch, room().data()); }},
};

// Writes a long run of the same byte as "x*4096"; zero bytes are shown as 0.
std::string shortened(const std::string& bytes) {
  std::string text;
  for (std::size_t i = 0; i < bytes.size();) {
    const std::size_t end = std::min(bytes.find_first_not_of(bytes[i], i), bytes.size());
    const char shown = bytes[i] == '\0' ? '0' : bytes[i];
    text += end - i > 8 || bytes[i] == '\0' ? shown + ("*" + std::to_string(end - i)) : bytes.substr(i, end - i);
    i = end;
  }
  return text;
}

class WatchedCallsTest : public WatchedNodeTest {
 protected:
  void SetUp() override {
    WatchedNodeTest::SetUp();
    std::ofstream(root_ / "source") << "new";
  }

  // The outcome in the notation of Row::outcome.
  std::string outcome(const Row& row) {
    begin_anew();
    std::ofstream(root_ / "data" / "a") << "old";
    start([&] {
      const std::string result = std::to_string(row.act());
      put(open("../result", O_WRONLY | O_CREAT | O_TRUNC, 0644), result.c_str());
    });
    int result = 0;
    std::ifstream(root_ / "result") >> result;
    const std::string before = shortened(contents());
    power_failure();
    const std::string after = shortened(contents()), reported = disk_->trouble();
    if (result < 0 && before == after) return strerrorname_np(-result) + (reported.empty() ? "" : ": " + reported);
    return before + " -> " + after + (reported.empty() ? "" : "; " + reported);
  }
};

TEST_F(WatchedCallsTest, AreSeenRefusedOrHarmlessAsTheirTableSays) {
  for (const auto* rows : {&writes, &names, &syncs, &refused})
    for (const Row& row : *rows) EXPECT_EQ(outcome(row), row.outcome) << row.what;
  // The file system of this folder may not support this kind of fallocate.
  for (const Row& row : resizes) EXPECT_THAT(outcome(row), AnyOf(row.outcome, "EOPNOTSUPP")) << row.what;
  handlers_.with_reads = true;
  disk_->begin(1, {.kind = DiskFault::Kind::fail, .call = DiskCall::read, .error = EIO});
  for (const Row& row : reads) EXPECT_EQ(outcome(row), row.outcome) << row.what;
  std::vector<int> tried;
  for (const auto* rows : {&reads, &writes, &resizes, &names, &syncs, &refused})
    for (const Row& row : *rows) tried.insert(tried.end(), row.calls.begin(), row.calls.end());
  for (const WatchedCall& watched : watched_calls) {
    const bool needs_no_look = watched.kind == CallKind::harmless;
    EXPECT_TRUE(needs_no_look || std::find(tried.begin(), tried.end(), watched.number) != tried.end())
        << watched.number;
    EXPECT_EQ(needs_no_look || watched.kind == CallKind::refused, *watched.why != '\0') << watched.number;
  }
}

// Performs a step by a call that can do it; which one is drawn from the step's letter and position.
void act(const FileStep& step, const std::array<int, 3>& files) {
  const auto [plain, data, all] = files;
  const std::string bytes(step.length, step.byte);
  const auto at = static_cast<off_t>(step.offset);
  const std::size_t way = (step.offset / 100 + step.length + static_cast<unsigned char>(step.byte)) % 4;
  long result = 0;
  switch (step.kind) {
    case FileStep::Kind::write:
      result = way == 0   ? submit(IOCB_CMD_PWRITE, plain, bytes.data(), bytes.size(), at)
               : way == 1 ? (lseek(plain, at, SEEK_SET), write(plain, bytes.data(), bytes.size()))
                          : pwrite(plain, bytes.data(), bytes.size(), at);
      break;
    case FileStep::Kind::durable_write:
      result = way == 0   ? submit(IOCB_CMD_PWRITE, data, bytes.data(), bytes.size(), at)
               : way == 1 ? (lseek(all, at, SEEK_SET), write(all, bytes.data(), bytes.size()))
                          : pwrite(way == 2 ? data : all, bytes.data(), bytes.size(), at);
      break;
    case FileStep::Kind::zeros:
      result = fallocate(plain, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, at, static_cast<off_t>(step.length));
      break;
    case FileStep::Kind::resize:
      result = ftruncate(plain, at);
      break;
    case FileStep::Kind::sync:
      result = way < 2 ? submit(IOCB_CMD_FDSYNC, plain) : fdatasync(plain);
      break;
  }
  if (result < 0) _exit(89);
}

// Each repetition draws other sequences.
TEST_F(WatchedCallsTest, LeaveWhatASlowTwinLeavesAfterAnySequenceOfThem) {
  static std::mt19937_64 random(11);
  for (int i = 0; i < 60; ++i) {
    const std::vector<FileStep> steps = random_steps(random, 8);
    begin_anew();
    std::ofstream(root_ / "data" / "a") << "";
    start([&] {
      const std::array<int, 3> files{a(), open("a", O_RDWR | O_DSYNC), open("a", O_RDWR | O_SYNC)};
      for (const FileStep& step : steps) act(step, files);
    });
    const bool torn = i % 2 == 1;
    disk_->cut_power();
    end();
    disk_->lose(torn, random());
    const std::set<std::string> possible =
        torn ? after_torn_power_failure(steps) : std::set<std::string>{after_power_failure(steps)};
    ASSERT_TRUE(possible.contains(text("a"))) << text_of(steps) << shortened(text("a"));
  }
}

}  // namespace
}  // namespace ordeal::nemesis
