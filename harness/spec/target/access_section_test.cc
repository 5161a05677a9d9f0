// TLS, authentication, captured values, variables and anchors in target files.

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "harness/spec/target/target.h"
#include "harness/spec/testing/refusal.h"

namespace ordeal::harness {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

Target secured_target(const std::string& more) {
  return parse_target(R"(name: x
binary: x
command: [x]
ready: {http: "https://${ip}:1/"}
endpoint: https://${ip}:1
client: http
http: {read: {url: "/${key}", value: text}, write: {url: "/${key}", body: "${value}"}}
)" + more,
                      "x.yaml");
}

TEST(CapturedValues, AreFilledInEverywhereExceptForTheVariablesOfRequests) {
  const Target target = secured_target(R"(setup:
  - {http: "http://${ip}/", capture: {key: /keys/0, token: {matches: '(.*)', secret: false}}}
  - {when: each-start, http: "http://${ip}/${key}", body: "${key}", headers: {A: "${key}", B: "${token}"}, matches: "^${key}"}
auth: {user: root, password: "${token}"}
)");
  EXPECT_TRUE(target.tls.endpoint);
  EXPECT_EQ(target.endpoint, "${ip}:1");
  EXPECT_EQ(target.client, secured_target("").client);
  EXPECT_THAT(target.setup[0].captures, ElementsAre(Capture{"key", "/keys/0"}, Capture{"token", "", "(.*)", false}));
  EXPECT_THAT(target.headers, ElementsAre(HeaderTemplate{"Authorization", "Basic ", "root:${captured.token}"}));
  NodeVariables node;
  node.ip = "ip";
  node.captured = [](const std::string& name) { return name == "key" ? std::optional("a+b") : std::nullopt; };
  EXPECT_EQ(substitute(target.setup[1].question, node).request,
            (RequestTemplate{"POST", "http://ip/a%2Bb", "a+b", {{"A", "a+b"}}}));
  EXPECT_EQ(substitute(target.setup[1].matches, node), R"(^\Qa+b\E)");
}

TEST(TargetVariables, CountAndListTheNodes) {
  const Target target = secured_target(R"(tls: {generate: true}
first-node-args: ["${index}/${node-count}", "${nodes ;:{{index},{ip}}}", "${peers split:--peer {ip}}", "${tls.key}"])");
  const NodeVariables node{"n2", 2, "b", "/n2/data", "", "", {{"n1", "1", "a"}, {"n2", "2", "b"}, {"n3", "3", "c"}}};
  EXPECT_THAT(substitute(target.words_of_first, node),
              ElementsAre("1/3", "{0,a};{1,b};{2,c}", "--peer", "a", "--peer", "c", "/n2/tls/key.pem"));
}

TEST(YamlAnchors, StandForTheirValuesAndMergeIntoMaps) {
  EXPECT_EQ(secured_target("x-a: &a {A: &one 1, B: 2}\nx-b: &b {A: 3, C: *one}\nenvironment: {<<: [*a, *b], B: 4}"),
            secured_target("environment: {A: 1, B: 4, C: 1}"));
}

TEST(AccessSettings, ThatCannotWorkAreRejected) {
  std::string bomb = "x-0: &0 x\n";
  for (int level = 0; level < 40; ++level) bomb += fmt::format("x-{0}: &{0} [*{1}, *{1}]\n", level + 1, level);
  const std::pair<std::string, std::string> table[] = {
      {"tls: {generate: true, ca: /a}", "tls.ca: cannot be combined with generate"},
      {"tls: {cert: /a}", "needs both cert and key"},
      {"tls: {ca: ca.pem}", "use a path such as ${here}/ca.pem"},
      {"tls: {names: [a]}", "applies only to generated certificates"},
      {"tls: {generate: true, names: ['a,URI:b']}", "invalid DNS name"},
      {"files: {a: '${tls.ca}'}", "add tls: {generate: true}"},
      {"auth: {bearer: a, user: b}", "cannot be combined with user"},
      {"headers: {'a b': c}", "invalid header name"},
      {"headers: {A: '${token}'}", "unknown variable ${token}"},
      {"headers: {A: '${captured.token}'}", "capture it in a setup step"},
      {"setup: [{command: [x], auth: {bearer: a}}]", "applies only to http"},
      {"setup: [{command: [x], capture: {id: /id}}]", "${id} is a built-in variable"},
      {"setup: [{command: [x], capture: {a: {secret: no}}}]", "specify either field or matches"},
      {"setup: [{command: [x], when: each-start, at: first}]", "cannot be combined with each-start"},
      {"environment: {<<: a}", "only maps can be merged"},
      {"x-a: &a [*a]", "inside its own anchor"},
      {bomb, "expand to more than 4 MiB"},
  };
  for (const auto& row : table) EXPECT_THAT(refusal_by([&] { secured_target(row.first); }), HasSubstr(row.second));
}

}  // namespace
}  // namespace ordeal::harness
