#include "harness/study/bundle/target_files.h"

#include <gtest/gtest.h>

#include <boost/algorithm/string/replace.hpp>

#include "harness/record/testing/temporary_directory.h"
#include "harness/report/testing/text_parts.h"

namespace ordeal::harness {
namespace {

TEST(PortableTarget, BringsWhatTheTargetAndItsScriptsReferToExceptSecrets) {
  const TemporaryDirectory folder;
  for (const char* name : {"unused.py", "lib/a.py", "lib/.env", "lib/run/ordeal.log", "n1.conf", "n2.conf", "my dir/x",
                           "token", "schema.sql"})
    folder.write(name, "x");
  folder.write("adapter.py", "import os, wire\nprint('unused')\n");
  folder.write("wire.py", "from lib.a import b\nopen(here / 'schema.sql')\n");
  folder.write("start.sh", "echo see prod.env\n");
  folder.write("prod.env", "DB_PASSWORD=hunter2\n");
  folder.write("key.pem", "-----BEGIN PRIVATE KEY-----\n" + std::string(64, 'A'));
  const struct {
    std::string yaml, rewritten, files;
    std::size_t notes = 0;
  } table[] = {
      {"adapter: [/usr/bin/env, ~/adapter.py]", "/usr/bin/env, \"${here}/files/1/adapter.py",
       "adapter.py lib/a.py schema.sql wire.py "},
      {"command: ['--config=~/n${id}.conf']", "--config=${here}/files/1/n${id}.conf", "n1.conf n2.conf "},
      {"environment: {P: '~/lib:~/lib/../my dir'}", "${here}/files/1/lib:${here}/files/1/my dir", "lib/a.py my dir/x "},
      {"environment: {P: '~/l${x}/a.py'}", "${here}/files/1/l${x}/a.py", "lib/a.py "},
      {"http: {url: /v1/kv}", "/v1/kv", ""},
      {"binary: other", ": server", ""},
      {"tls: {key: ~/key.pem}", "${here}/files/1/key.pem", "", 1},
      {"setup: [{command: [cat, ~/token], capture: {a: b}}]", "${here}/files/1/token", "", 1},
      {"command: [~/start.sh]", "${here}/files/1/start.sh", "start.sh ", 1},
      {"command: [~/gone]", "${here}/files/1/gone", "", 1},
  };
  for (const auto& row : table) {
    LocalPaths paths;
    const PortableTarget target = portable_target(boost::replace_all_copy(row.yaml, "~", folder.path().string()),
                                                  folder.path() / "server", {}, paths);
    std::string files;
    for (const auto& [name, file] : target.files) files += name.substr(std::string("files/1/").size()) + " ";
    EXPECT_EQ(files, row.files) << row.yaml;
    EXPECT_TRUE(contains(target.yaml, row.rewritten)) << target.yaml;
    EXPECT_EQ(target.notes.size(), row.notes) << row.yaml;
  }
}

TEST(LocalPaths, AreRemovedWhileSystemPathsAndUrlsStay) {
  LocalPaths paths;
  paths.add_root("/people/ann");
  paths.add_root("/people/ann/run", ".");
  EXPECT_EQ(paths.scrubbed(R"(--data=/people/ann/run/n1 -I/people/ann/x \n/people/ann file:///people/ann/run2)"),
            R"(--data=./n1 -ILOCAL/x \nLOCAL file://LOCAL/run2)");
  EXPECT_EQ(paths.scrubbed("x/people/ann/a.c", true), "x___________/a.c");
  const std::string unchanged = "/usr/bin/env /dev/null http://n1/people/ann /v3/kv/put </td>";
  EXPECT_EQ(paths.scrubbed(unchanged), unchanged);
}

}  // namespace
}  // namespace ordeal::harness
