#include "harness/record/history/history_directory.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "checker/formats/history_stream.h"
#include "harness/record/history/key_files.h"
#include "harness/record/history/open_bytes.h"
#include "nemesis/inject/testing/temporary_directory.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;
using testing::ElementsAre;

class Folders : public testing::Test {
 protected:
  const nemesis::TemporaryDirectory folder_;
  const fs::path root_ = folder_.path();
};

TEST_F(Folders, OfJepsenHoldTheBestHistoryThatItWrote) {
  const fs::path log = folder_.write("store/etcd/20260301T100000/jepsen.log", "INFO x - y\n");
  EXPECT_THAT(history_files_in(root_ / "store/etcd/20260301T100000"), ElementsAre(log));
  const fs::path text = folder_.write("store/etcd/20260301T100000/history.txt", "0\t:invoke\t:read\tnil\n");
  EXPECT_THAT(history_files_in(root_ / "store/etcd/20260301T100000"), ElementsAre(text));
  const fs::path edn =
      folder_.write("store/etcd/20260301T100000/history.edn", "{:process 0, :type :invoke, :f :read}\n");
  EXPECT_THAT(history_files_in(root_ / "store/etcd/20260301T100000"), ElementsAre(edn));

  fs::create_directory_symlink("etcd/20260301T100000", root_ / "store/latest");
  EXPECT_THAT(history_files_in(root_ / "store/latest"), ElementsAre(root_ / "store/latest/history.edn"));
  EXPECT_THAT(history_files_in(root_ / "store"), ElementsAre(root_ / "store/latest/history.edn"));
  EXPECT_THAT(history_files_in(root_ / "store/etcd"), ElementsAre());
}

TEST_F(Folders, OfEtcdsTestsHoldTheOperationsAndWatchesOfAllClients) {
  folder_.write("client-1/operations.json", "{\"ClientId\":1}\n");
  folder_.write("client-2/watch.json", "{}\n");
  folder_.write("client-10/operations.json", "{\"ClientId\":2}\n");
  const auto bytes = open_bytes(root_.string());
  for (int round = 0; round < 2; ++round, bytes->rewind()) {
    std::string all;
    char piece[5];
    for (std::size_t size = bytes->read(piece); size > 0; size = bytes->read(piece)) all.append(piece, size);
    EXPECT_EQ(all, "{\"ClientId\":1}\n{\"ClientId\":2}\n{}\n");
  }
}

TEST_F(Folders, WithoutAHistorySaySo) {
  EXPECT_THAT([&] { open_bytes(root_.string()); },
              testing::ThrowsMessage<std::system_error>(testing::HasSubstr("no history found in this directory")));
}

TEST_F(Folders, HoldAFileForEachKeyAsKnossosReadsIt) {
  KeyFiles files(root_ / "keys");
  const checker::Event call{.index = 4, .process = 2, .f = "put", .key = "a/1", .value = 7};
  files.write(call);
  files.write({.index = 5, .process = 3, .f = "get", .key = "b"});
  files.write({.index = 6, .process = 2, .type = checker::EventType::ok, .f = "delete", .key = "a/1"});
  files.write({.index = 7, .process = checker::nemesis_process, .type = checker::EventType::info, .f = "kill"});
  files.finish();
  EXPECT_EQ(files.keys(), 2U);
  EXPECT_EQ(nemesis::content_of(root_ / "keys/a%2f1.edn"),
            "{:index 4, :time 0, :process 2, :type :invoke, :f :write, :value 7}\n"
            "{:index 6, :time 0, :process 2, :type :ok, :f :write, :value nil}\n");
  EXPECT_EQ(nemesis::content_of(root_ / "keys/b.edn"),
            "{:index 5, :time 0, :process 3, :type :invoke, :f :read, :value nil}\n");
}

}  // namespace
}  // namespace ordeal::harness
