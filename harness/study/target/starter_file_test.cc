#include "harness/study/target/starter_file.h"

#include <gmock/gmock.h>

#include <utility>

#include "harness/spec/schema/config_error.h"

namespace ordeal::harness {
namespace {

TEST(CommandLines, AreSplitAtSpacesOutsideQuotesAndVariables) {
  const std::pair<const char*, std::vector<std::string>> cases[] = {
      {"  ", {}},
      {" a \n b ", {"a", "b"}},
      {R"(--x="a 'b" '{"c": 1}' '')", {"--x=a 'b", R"({"c": 1})", ""}},
      {"${peers split:--peer {ip} {id}} ${id}", {"${peers split:--peer {ip} {id}}", "${id}"}},
  };
  for (const auto& [line, arguments] : cases) EXPECT_EQ(split_command_line(line), arguments) << line;
}

TEST(StarterFiles, TakeTheEnvironmentTheExecutableAndItsFilesFromTheCommand) {
  const StarterOptions options{.command = "ID=${id} python3 ./kv.py serve /etc/kv \"it's\" @name@",
                               .is_file = [](const std::string&) { return true; }};
  EXPECT_EQ(
      fill_starter_file("@environment@\n@binary@\n@command@\n@directory@\n", options),
      "{ID: '${id}'}\n'python3'\n['${binary}', '${here}/kv.py', 'serve', '/etc/kv', 'it''s', '@name@']\n${data}\n");
}

TEST(StarterFiles, AnchorSearchPathsButNotDataDirectories) {
  const std::pair<std::string, std::string> cases[] = {
      {"java -cp lib/*:classes:/x.jar Kv .", "['-cp', '${here}/lib/*:${here}/classes:/x.jar', 'Kv', '.']"},
      {"erl -pa . deps/ra -s kv", "['-pa', '${here}', '${here}/deps/ra', '-s', 'kv']"},
      {"java -cp ${data}:. Kv", "['-cp', '${data}:${here}', 'Kv']"},
      {"kvd --data .", "['--data', '.']"}};
  for (const auto& [command, arguments] : cases)
    EXPECT_EQ(fill_starter_file("@arguments@", {.command = command}), arguments + "\n");
  EXPECT_EQ(fill_starter_file("@environment@", {.command = "PYTHONPATH=src DB=db kvd"}),
            "{PYTHONPATH: '${here}/src', DB: 'db'}\n");
}

TEST(StarterFiles, OmitLinesWithoutAValue) {
  EXPECT_EQ(fill_starter_file("a: @environment@\nb: @binary@\nc: @directory@\n", {.command = "bin/kvd ${data}"}),
            "b: '${here}/bin/kvd'\n");
}

TEST(StarterFiles, LimitTheClusterSizeOnlyIfItIsBelowThatOfMostTests) {
  for (const auto& [nodes, line] : {std::pair{"1", "nodes: 1\n"}, {"2", "nodes: 2\n"}, {"5", ""}})
    EXPECT_EQ(fill_starter_file("nodes: @size-limit@", {.nodes = nodes}), line);
}

TEST(StarterFiles, DescribeARequestInTheTermsOfItsProtocol) {
  const std::pair<StarterOptions, std::string> cases[] = {
      {{.client = "http", .read = "/get?k=${key}", .value = "text"},
       "method: GET, url: '/get?k=${key}', value: text, responses: [{is: absent, status: 404}]"},
      {{.client = "http", .read = "POST /q a ${key}", .absent = "null"},
       "method: POST, url: '/q', body: 'a ${key}', value: '/value', responses: [{is: absent, matches: 'null'}]"},
      {{.client = "resp", .read = "HGET h ${key}"}, "send: ['HGET', 'h', '${key}']"},
      {{.client = "lines", .read = "get ${key}\r\n", .value = "=(.*)", .absent = "^no"},
       R"(send: "get ${key}\r\n", value: {matches: '=(.*)'}, responses: [{is: absent, matches: '^no'}])"},
      {{.client = "grpc", .read = "KV/Get {}"},
       "call: 'KV/Get', body: '{}', value: '/value', responses: [{is: absent, status: NOT_FOUND}]"},
      {{.client = "cli", .read = "./ctl get ${key}"}, "command: ['${here}/ctl', 'get', '${key}'], value: text"},
  };
  for (const auto& [options, yaml] : cases) EXPECT_EQ(fill_starter_file("@read@", options), yaml + "\n");
}

TEST(StarterFiles, RejectOptionsThatMakeNoSense) {
  const StarterOptions cases[] = {
      {.client = "smtp"}, {.command = "A=1"}, {.command = "kvd 'a"}, {.read = " "}, {.client = "adapter", .ok = "200"}};
  for (const StarterOptions& options : cases) EXPECT_THROW(fill_starter_file("", options), ConfigError);
}

}  // namespace
}  // namespace ordeal::harness
