// Nodes that run from images, which these tests build from programs of this machine, or with a private home.

#include "harness/cluster/builds/container.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <ctime>

#include "harness/cluster/builds/find_binary.h"
#include "harness/cluster/builds/version.h"
#include "harness/cluster/sandbox/mounts.h"
#include "harness/cluster/sandbox/testing/world.h"
#include "harness/cluster/testing/fake_cluster.h"
#include "harness/spec/testing/refusal.h"
#include "nemesis/inject/injector.h"

namespace ordeal::harness {
namespace {

using ::testing::HasSubstr;

// Like most real entrypoints, this one is a script that executes the server.
constexpr const char* build_root_script = R"sh(
mkdir -p root/opt root/srv/data root/etc
cp "$0" root/opt/server
cp --parents /bin/sh $(ldd "$0" /bin/sh | grep -o '/[^ ]* ' | sort -u) root
echo 'exec server "$IP:$1"' >root/start
echo seed >root/srv/data/seed
echo 1.0 >root/etc/version
)sh";

constexpr const char* build_images_script = R"sh(
umoci init --layout oci
umoci new --image oci:old
umoci insert --rootless --image oci:old root /
umoci config --image oci:old --config.entrypoint sh --config.entrypoint /start --config.cmd 8100 --config.user 70:70 \
  --config.env PATH=/opt:/bin --config.env IP=none --config.workingdir /srv --config.volume /srv/data
echo 2.0 >version
umoci insert --rootless --image oci:old --tag new version /etc/version
skopeo copy oci:oci:new docker-archive:saved.tar
mv saved.tar 'a:b,c.tar'
)sh";

// The working directory and the image cache of a test's own process.
class ImageWorkshop {
 public:
  explicit ImageWorkshop(const std::string& script = "") {
    std::filesystem::current_path(directory_.path());
    for (const char* name : {"HOME", "XDG_CACHE_HOME"}) ::setenv(name, directory_.path().c_str(), 1);
    const os::Completed built = os::run({{"sh", "-ec", build_root_script + script, FAKE_NODE}}, long_enough);
    EXPECT_EQ(built.wait_status, 0) << built.output;
  }

 private:
  TemporaryDirectory directory_;
};

Target image_target(const std::string& lines) {
  return parse_target(
      "name: x\nready: {http: 'http://${ip}:8100/ready'}\nclient: raftd\nendpoint: ${ip}:8100\n"
      "environment: {IP: '${ip}'}\n" +
          lines,
      "t.yaml");
}

Target root_target(const std::string& settings) {
  return image_target(
      "binary: /opt/server\ncommand: ['${binary}', '${ip}:8100']\ndirectory: /srv\n"
      "image: {path: root, " +
      settings + "}\nfiles: {'${node-dir}/name': '${node}'}\n");
}

// The output of a probe command, or why it failed.
std::string shell_in(FakeCluster& cluster, const std::string& node, const std::string& script) {
  const ProbeSpec probe{.way = ProbeSpec::Way::command, .command = {"sh", "-c", script}};
  const ProbeResponse answer = ask_and_wait(cluster.processes->question(node, probe), long_enough);
  return answer.status == 0 ? answer.error : answer.body;
}

std::string first_line_in(FakeCluster& cluster, const std::string& node, const std::string& file) {
  return shell_in(cluster, node, "line=missing; [ -e " + file + " ] && read line <" + file + "; printf %s \"$line\"");
}

using NodesFromImages = testing::SkippedFor<testing::why_no_sandbox>;

TEST_F(NodesFromImages, EachNodeKeepsItsOwnChangesUntilItIsWiped) {
  testing::for_every_user([] {
    const ImageWorkshop workshop;
    const Network network(2);
    FakeCluster cluster(network.nodes(), root_target("volumes: [/srv/data/], mounts: {/etc/name: '${node-dir}/name'}"));
    cluster.start();
    EXPECT_EQ(first_line_in(cluster, "n2", "/etc/name"), "n2");
    EXPECT_EQ(first_line_in(cluster, "n2", "/etc/hosts"), "127.0.0.1 localhost");
    EXPECT_EQ(first_line_in(cluster, "n2", "/etc/passwd"), "missing");
    EXPECT_THAT(shell_in(cluster, "n2", "echo >/etc/name"), HasSubstr("Read-only"));
    EXPECT_EQ(shell_in(cluster, "n1", "echo mine >/etc/version; echo mine >data/seed"), "");
    cluster.kill_as_announced("n1");
    cluster.start_again("n1");
    EXPECT_EQ(first_line_in(cluster, "n1", "/etc/version"), "mine");
    EXPECT_EQ(first_line_in(cluster, "n1", "${data}/srv/data/seed"), "mine");
    EXPECT_EQ(first_line_in(cluster, "n2", "/etc/version"), "1.0");
    cluster.kill_as_announced("n1");
    cluster.processes->empty_data("n1");
    cluster.start_again("n1");
    EXPECT_EQ(first_line_in(cluster, "n1", "/etc/version"), "1.0");
    EXPECT_EQ(first_line_in(cluster, "n1", "data/seed"), "seed");
  });
}

TEST_F(NodesFromImages, APowerFailureTakesUnsyncedWritesAndNamesFromAVolume) {
  testing::for_every_user([] {
    const ImageWorkshop workshop;
    const Network network(2);
    FakeCluster cluster(network.nodes(), root_target("volumes: [/srv/data]"), true);
    cluster.start();
    for (const char* request : {"/append/safe", "/sync", "/append/gone"}) cluster.tell("n1", request);
    cluster.tell("n2", "/append/gone");
    const auto injector = nemesis::make_injector(*cluster.processes);
    injector->inject(1, nemesis::PowerFailure{.selector = {}, .torn = nemesis::Torn::no}, {.nodes = {"n1", "n2"}});
    EXPECT_EQ(first_line_in(cluster, "n1", "data/file"), "safe");
    EXPECT_EQ(first_line_in(cluster, "n2", "data/file"), "missing");
    EXPECT_TRUE(injector->heal(1).effect);
  });
}

TEST_F(NodesFromImages, AClockFaultReachesTheServerBehindAnEntrypointScript) {
  testing::for_every_user([] {
    const ImageWorkshop workshop;
    const Network network(1);
    const Target target = image_target("image: root\nbinary: sh\ncommand: [sh, -c, 'PATH=/opt /bin/sh /start 8100']");
    FakeCluster cluster(network.nodes(), target, true);
    cluster.processes->control_clocks();
    cluster.start();
    const auto injector = nemesis::make_injector(*cluster.processes);
    injector->inject(1, nemesis::ClockChange{.selector = {}, .by = std::chrono::hours(2)}, {.nodes = {"n1"}});
    EXPECT_GT(std::stoll(cluster.tell("n1", "/time").body), std::time(nullptr) + 3600);
  });
}

TEST_F(NodesFromImages, ALayoutRunsWithItsDefaultsAndUpgradesToAnArchive) {
  if (!find_on_path("skopeo") || !find_on_path("umoci")) GTEST_SKIP() << "skopeo and umoci are not installed";
  testing::in_network(1, [](const Network& network) {
    const ImageWorkshop workshop(build_images_script);
    const Target target = image_target(
        "image: {path: oci, tag: old}\nupgrade: {image: 'a:b,c.tar'}\n"
        "version: {command: [sh, -c, 'read v </etc/version; echo $v'], pattern: '(.+)', at-least: 1}");
    const auto unpack = [&] { return static_cast<int>(load_image("oci", *target.image).root.empty()); };
    for (const pid_t parallel : {testing::start_fresh_process(unpack), testing::start_fresh_process(unpack)})
      EXPECT_EQ(testing::await_exit_code(parallel), 0);
    // Before the version probe: ThreadSanitizer adds a thread to the child of a single thread, and setns() then fails.
    FakeCluster cluster(network.nodes(), target);
    const Build build = build_of(target, "oci");
    EXPECT_EQ(build.version, "1.0");
    EXPECT_TRUE(std::filesystem::exists("oci/blobs/sha256/" + build.sha256));
    EXPECT_THAT(refusal_by([] { load_image("oci", {}); }), HasSubstr("one of its tags: old, new"));
    EXPECT_THAT(refusal_by([] { load_image("version", {}); }), HasSubstr("cannot be unpacked"));

    cluster.start();
    EXPECT_EQ(shell_in(cluster, "n1", "read uid rest </proc/self/uid_map; echo $uid $PWD $PATH $XDG_CACHE_HOME"),
              "70 /srv /opt:/bin\n");
    cluster.tell("n1", "/append/kept");
    cluster.kill_as_announced("n1");
    cluster.processes->set_version("n1", true);
    cluster.start_again("n1");
    EXPECT_EQ(first_line_in(cluster, "n1", "/etc/version"), "2.0");
    EXPECT_EQ(first_line_in(cluster, "n1", "${data}/srv/data/file"), "kept");
    EXPECT_EQ(first_line_in(cluster, "n1", "data/file"), "kept");
  });
}

TEST_F(NodesFromImages, MistakesAreReportedWithTheirCause) {
  testing::in_network(1, [](const Network& network) {
    const ImageWorkshop workshop;
    const std::map<std::string, std::string> table{
        {"image: db:latest", "does not pull images"},
        {"image: root", "has no entrypoint"},
        {"image: {path: root, tag: a}", "has no tags"},
        {"image: {path: root, volumes: [data]}", "not an absolute path"},
        {"binary: x\ncommand: [x]\nupgrade: {image: root}", "requires a target that runs from an image"},
        {"image: root\nupgrade: {}", "changes nothing"},
        {"binary: ls\nimage: root", "ls: not on the image's PATH"},
        {"binary: sh\nimage: {path: root, mounts: {/a: absent}}", "n1/absent: No such file"},
        {"binary: sh\nimage: {path: root, volumes: [/dev/shm/a]}", "/dev/shm/a overlaps /dev"},
    };
    for (const auto& row : table) {
      EXPECT_THAT([&] { FakeCluster(network.nodes(), image_target(row.first)).start(); },
                  ::testing::ThrowsMessage<std::runtime_error>(HasSubstr(row.second)));
    }
  });
}

TEST_F(NodesFromImages, AVolumeKeepsThePermissionsThatItHasInTheImage) {
  testing::for_every_user([] {
    const ImageWorkshop workshop("chmod 700 root/srv/data; mkdir -m 1777 root/srv/data/tmp");
    const Network network(1);
    FakeCluster cluster(network.nodes(), root_target("volumes: [/srv/data]"));
    cluster.start();
    const std::filesystem::path volume = cluster.processes->data_folder("n1") / "srv/data";
    EXPECT_EQ(std::filesystem::status(volume).permissions(), std::filesystem::perms{0700});
    EXPECT_EQ(std::filesystem::status(volume / "tmp").permissions(), std::filesystem::perms{01777});
  });
}

using NodesWithPrivateHome = NodesFromImages;

TEST_F(NodesWithPrivateHome, SeeTheRealFilesButChangeOnlyTheRunDirectory) {
  for (const bool contains_mount : {false, true}) {
    testing::for_every_user([&] {
      const TemporaryDirectory home;
      ::setenv("HOME", home.path().c_str(), 1);
      if (contains_mount) mount_tmpfs(home.path() / "sub");
      for (const char* name : {"old", "sub/old"}) home.write(name, "real,");
      const std::string temporary = home.path().native() + ".new";
      Target target = fake_target();
      target.private_home = true;
      const Network network(2);
      FakeCluster cluster(network.nodes(), target);
      const std::string files = "~/old ~/sub/old ~/new " + temporary;
      EXPECT_EQ(shell_in(cluster, "n1", "for f in ${data}/a " + files + "; do printf n1, >>$f; done"), "");
      EXPECT_EQ(shell_in(cluster, "n2", "cat " + files), "real,n1,real,n1,n1,n1,");
      for (const char* name : {"old", "sub/old"}) EXPECT_EQ(content_of(home.path() / name), "real,");
      EXPECT_FALSE(std::filesystem::exists(home.path() / "new") || std::filesystem::exists(temporary));
      EXPECT_EQ(content_of(cluster.processes->data_folder("n1") / "a"), "n1,");
      ::umount2((home.path() / "sub").c_str(), MNT_DETACH);
    });
  }
}

}  // namespace
}  // namespace ordeal::harness
