#include "harness/record/redaction/secrets.h"

#include <gmock/gmock.h>

#include <boost/algorithm/string/replace.hpp>

#include "harness/record/redaction/printable.h"
#include "harness/spec/schema/document_yaml.h"

namespace ordeal::harness {
namespace {

TEST(Redaction, HidesUndeclaredCredentials) {
  for (const std::string text : {"db --password=abc --id=1",
                                 "db --pass abc x",
                                 "requirepass abc\nport 1",
                                 R"({"api_key": "abc", "key": "7"})",
                                 "GET /7?token=abc&stale (Authorization: Bearer abc)",
                                 "pg://me:abc@n1:5432/db",
                                 "https://token:abc@n1/",
                                 "me:abc@tcp(n1)/db",
                                 "DB_PASS=abc SECRET_KEY_BASE=abc db",
                                 "<password>abc</password>",
                                 "Password=abc;Port=1",
                                 "\xff\r\nX-Api-Key: abc\r\n",
                                 "CREATE USER me PASSWORD 'abc'",
                                 "curl -u me:abc n1",
                                 "AUTH me abc",
                                 "DB_PASSWORD_ADMIN=abc",
                                 "API_TOKENS=abc",
                                 "--api-keys=abc",
                                 "passwords: abc",
                                 "password: >-\n  abc\nport: 1",
                                 "token:\n  abc\n",
                                 "<name>ssl.password</name><value>abc</value>",
                                 "- name: DB_PASSWORD\n  value: abc",
                                 "-----BEGIN EC PRIVATE KEY-----abc-----END"})
    EXPECT_EQ(without_credentials(text), boost::replace_all_copy(text, "abc", "***"));
  EXPECT_EQ(without_credentials("password = a b&c # d\ntoken='a b'"), "password = ***** # d\ntoken='***'");
  EXPECT_EQ(without_credentials("token expired\ntoken=abc", TextSyntax::prose), "token expired\ntoken=***");
}

TEST(Redaction, KeepsOtherSettings) {
  for (const char* text : {"--no-password db --token-ttl=5 http://n1:80", "--auth-token=simple --password --verbose",
                           "authorization: enabled", "--secret /etc/key --private-key tls/key.pem", "bypass=all",
                           "password_encryption=md5 SECRET_NAME=db", "num_tokens: 256 NUM_TOKENS=256",
                           "secret:\n  name: db", "--password=${password} --token $TOKEN", "vault token create",
                           "GET /token HTTP/1.1", "# the password is optional", "proxy_pass http://n1;"})
    EXPECT_EQ(without_credentials(text), text);
}

TEST(Redaction, OverwritesEveryKindOfValueInEveryPartOfATarget) {
  const std::pair<const char*, const char*> values[] = {
      {"Made-up1", "xxxxxxxx"}, {"server", "xxxxxx"}, {"a1", "xx"}, {"123456", "999999"}};
  for (const std::string yaml :
       {"command: [db, server, --password, VALUE, --id, 1]", "command: [db, '--auth-token=VALUE']",
        "command: [sh, -c, 'DB_PASS=VALUE exec db']", "setup: [{command: [redis-cli, -a, VALUE, ping]}]",
        "setup: [{send: [AUTH, VALUE]}]", R"(setup: [{body: '{"password":"VALUE"}'}])", "auth: {password: VALUE}",
        "environment: {SECRET_KEY_BASE: VALUE}", "environment: {URL: 'pg://u:VALUE@db/x'}",
        "headers: {Authorization: Bearer VALUE}", R"(files: {a.conf: "port 1\npassword VALUE\nid 2"})",
        R"(files: {a.conf: {text: "port = 1\npass = VALUE\n"}})"}) {
    for (const auto& [value, mask] : values) {
      const YamlNode target = parse_document(boost::replace_all_copy(yaml, "VALUE", value), "t");
      Redactor redactor('x');
      redactor.add_credentials(credentials_of_document(target));
      EXPECT_EQ(redactor.redact(document_yaml(target)),
                document_yaml(parse_document(boost::replace_all_copy(yaml, "VALUE", mask), "t")));
    }
  }
}

TEST(Redaction, FindsCredentialsInFilesButNotInExpressionsOrExpectedOutput) {
  EXPECT_THAT(credentials_of_file("root-token.txt", "a b\n"), ::testing::ElementsAre("a b"));
  EXPECT_THAT(credentials_of_file("token.py", "token = next1\ntoken = 'name'\nPASSWORD = 'made-up1'\n"),
              ::testing::ElementsAre("made-up1"));
  EXPECT_THAT(credentials_of_document(parse_document("log-alarms: ['token: not-found']", "t")), ::testing::IsEmpty());
}

TEST(Redaction, OverwritesAnAmbiguousSecretOnlyAsACredential) {
  Redactor redactor('x');
  redactor.add_credentials({"server", "python3"}, "binary python3");
  const std::string code = "#!python3\nimport http.server\ntoken = server.token\n";
  EXPECT_EQ(redactor.redact(code + "password = 'server'", TextSyntax::code), code + "password = 'xxxxxx'");
  EXPECT_TRUE(redactor.has_ambiguous_secret(code));
  EXPECT_FALSE(redactor.has_ambiguous_secret("observers"));
}

TEST(Redaction, GivesEscapedFormsTheSameReplacement) {
  Redactor redactor('x');
  redactor.add_credentials(credentials_of_command({"db", "--password", "a \"b\" c"}));
  EXPECT_EQ(redactor.redact(R"(a "b" c,a \"b\" c)", TextSyntax::settings, /*keep_size=*/false), "xxxxxxx,xxxxxxx");
}

TEST(Redaction, LeavesNoPartOfASecretAtACut) {
  add_secret("cut-in-two");
  EXPECT_EQ(without_middle("a cut-in-two 000041", 8), "a **[... 11 bytes omitted ...]0041");
}

TEST(Redaction, KeepsRaftEventsWellFormedAndTheirServersDistinct) {
  Redactor redactor;
  for (const char* id : {"482751", "482752"}) redactor.add_secret(id);
  EXPECT_EQ(redactor.with_numbered_secrets(R"({"id":482751,"for":482752,"by":482751,"index":482751})"),
            R"({"id":100001,"for":100002,"by":100001,"index":482751})");
}

TEST(Redactor, NumbersAmbiguousSecretsOnlyWhereItWouldMaskThem) {
  Redactor redactor;
  redactor.add_credentials({"7", "4711", "4712"});
  EXPECT_EQ(redactor.with_numbered_secrets("token=4711 token=4712 token=7 port=4711"),
            "token=1002 token=1003 token=1 port=4711");
}

}  // namespace
}  // namespace ordeal::harness
