#include "harness/study/bundle/open_bundle.h"

#include <gmock/gmock.h>

#include "harness/record/testing/temporary_directory.h"
#include "harness/spec/schema/config_error.h"
#include "os/process.h"

namespace ordeal::harness {
namespace {

TEST(UnpackBundle, RejectsUnsafeOrDamagedArchivesAndLeavesNothing) {
  const std::pair<const char*, const char*> table[] = {
      {"tar czPf a b/bundle.json --transform s,^b,../b,", "outside of the bundle"},
      {"tar czPf a $PWD/b/bundle.json", "outside of the bundle"},
      {"ln -s .. b/link; tar czf a b", "link or a special file"},
      {"ln b/bundle.json b/link; tar czf a b", "link or a special file"},
      {"mkfifo b/pipe; tar czf a b", "link or a special file"},
      {"truncate -s 1M b/large; tar czSf a b", "exceeds"},
      {"mv b/bundle.json b/other; tar czf a b", "bundle.json is missing"},
      {"tar czf a b; truncate -s -4 a", "cannot unpack"},
      {"echo text > a", "cannot unpack"},
  };
  for (const auto& [command, message] : table) {
    const TemporaryDirectory folder;
    folder.write("b/bundle.json", "{}");
    ASSERT_EQ(
        os::run({.arguments = {"sh", "-c", command}, .directory = folder.path()}, std::chrono::minutes(1)).wait_status,
        0);
    const auto unpack = [&] { unpack_bundle(folder.path() / "a", folder.path() / "store/to", 1000); };
    EXPECT_THAT(unpack, testing::ThrowsMessage<ConfigError>(testing::HasSubstr(message))) << command;
    EXPECT_TRUE(std::filesystem::is_empty(folder.path() / "store")) << command;
  }
}

TEST(BundleNotes, AreReadOnlyInAKnownFormat) {
  const TemporaryDirectory folder;
  folder.write("bundle.json", R"({"format":1,"notes":["a"]})");
  EXPECT_THAT(bundle_notes(RunDirectory(folder.path())), testing::ElementsAre("a"));
  folder.write("bundle.json", R"({"format":2,"notes":[]})");
  EXPECT_THROW(bundle_notes(RunDirectory(folder.path())), ConfigError);
}

}  // namespace
}  // namespace ordeal::harness
