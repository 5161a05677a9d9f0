// A credential is the value after a name such as `password`, or has a fixed place, as in a URL. A bundle must still run
// after its credentials were overwritten, so values that select or refer to something do not count:
//
//   --password abc   DB_PASS=abc   pg://me:abc@n1                  abc is a credential
//   --auth-token=simple   --secret /etc/key   token: ${token}      a keyword, a path, a variable

#include "harness/record/redaction/credentials.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>

namespace ordeal::harness {
namespace {

// Matches bytes, because logs and packets need not be valid UTF-8.
class BytePattern {
 public:
  explicit BytePattern(const std::string& pattern) : regex_(pattern, re2::RE2::Latin1) {}

  bool matches(std::string_view text) const { return re2::RE2::FullMatch({text.data(), text.size()}, regex_); }

  // The first match at or after `from`, followed by its groups; empty: there is none.
  std::vector<std::string_view> search(std::string_view text, std::size_t from = 0) const {
    const int count = regex_.NumberOfCapturingGroups() + 1;
    std::vector<re2::StringPiece> pieces(static_cast<std::size_t>(count));
    if (!regex_.Match({text.data(), text.size()}, from, text.size(), re2::RE2::UNANCHORED, pieces.data(), count))
      return {};
    std::vector<std::string_view> groups;
    for (const re2::StringPiece& piece : pieces) groups.emplace_back(piece.data(), piece.size());
    return groups;
  }

  void for_each_match(std::string_view text, const auto& visit) const {
    for (auto groups = search(text); !groups.empty();) {
      visit(groups);
      groups = search(text, static_cast<std::size_t>(groups[0].data() - text.data()) + groups[0].size());
    }
  }

  // The text up to the first match.
  std::string_view before(std::string_view text) const {
    const auto groups = search(text);
    return groups.empty() ? text : std::string_view(text.data(), groups[0].data());
  }

 private:
  re2::RE2 regex_;
};

constexpr const char* credential_name_pattern =
    R"((?i:(?:[\w.-]*(?:(?:passwords?|passwd|passphrases?|(?-i:(?:SECRET|TOKEN|API_KEY)S?))(?:[-_.][a-z0-9]+){0,2}|)"
    R"((?:require|store|key|db|root|admin|ssh)pass|(?-i:[a-z]Pass)|)"
    R"([-_.](?:pass|pwd?)|(?:master|cli_)auth|secret|token|cookie|authorization|bearer|credentials?|)"
    R"((?:api|access|secret|private|master|encryption|signing|auth|license|account|shared|admin|app)[-_.]?(?:keys?|tokens|secrets))|)"
    R"((?:\b|\\n)(?:pass|pw|x-[\w-]*(?:key|auth)))(?:[-_.]?(?:base|hash|value|\d+))?))";

bool is_credential_name(std::string_view name) {
  static const BytePattern credential(credential_name_pattern);
  static const BytePattern toggle(R"((?i)-*(no|skip|use|ask|allow|enable|disable|without|max|min|num)[-_].*)");
  static const BytePattern property(
      R"((?i).*(pass\w*|secret|token|key)[-_.](\w+[-_.])?(file|path|dir|ur[il]|env|stdin|command|name|type|mode|method|format|policy|)"
      R"(class|provider|plugin|algorithm|encryption|length|size|count|rate|limit|cost|rounds|iterations|ttl|timeout|)"
      R"(lifetime|interval|expir\w*|ms|seconds|days|check|auth\w*|required|enabled?|txt|conf|json|ya?ml|py|go|rs|java|cc?)\b.*)");
  return credential.matches(name) && !toggle.matches(name) && !property.matches(name);
}

bool mixes_letters_and_digits(std::string_view value) {
  static const BytePattern mixed(R"(\S*([A-Za-z]\S*\d|\d\S*[A-Za-z])\S*)");
  return mixed.matches(value);
}

std::string_view without_auth_scheme(std::string_view value) {
  static const BytePattern scheme(R"((?i)^(?:bearer|basic|token|apikey) +)");
  const auto found = scheme.search(value);
  return found.empty() ? value : value.substr(found[0].size());
}

// The part of a value that is secret; empty: none.
std::string_view confidential_part(std::string_view value) {
  static const BytePattern keyword(
      R"((?i)true|false|yes|no|on|off|none|null|nil|[01]|(en|dis)abled?|required|optional|auto|simple|jwt(,.*)?|\W*)");
  static const BytePattern reference(
      R"(\$([A-Z_]+|[a-z_]+|\d|\(.*)|%s|\{.*|\w+://.*|[a-z_][a-z_.]*[(\[]([a-z_]*[)\]]?)|)"  // variables, URLs, calls
      R"((\.\.?|~)/.*|/[a-z][a-z0-9_.-]*(/.*)?|[\w./-]+\.(pem|key|txt|json|conf|ya?ml))");   // paths
  value = without_auth_scheme(value.substr(0, value.find_last_not_of(" \t\r\n") + 1));
  if (const std::size_t variable = value.find("${"); variable != value.npos) {
    value = value.substr(0, variable);
    if (!mixes_letters_and_digits(value)) return {};
  }
  return keyword.matches(value) || reference.matches(value) ? std::string_view() : value;
}

// The value at the start of `rest`, which follows `before`, a credential's `name` and a `separator`; empty: none.
std::string_view value_after_name(std::string_view before, std::string_view name, std::string_view separator,
                                  std::string_view rest, TextSyntax syntax) {
  static const BytePattern quoted(R"re(^(?:"((?:[^"\\\n]|\\.)*)"|'([^'\n]*)'|\\"([^"\n]*)\\"))re");
  static const BytePattern word_end(R"([,;)}\]]*(?:[\x00-\x20"']|\\[nr"]|$)|[&;,][\w.-]+=|</)");
  static const BytePattern line_end(R"([,; \t]*(?:[\x00-\x1f"']| #|$))"), shell_variable("[A-Z0-9_]+");
  static const BytePattern redis_setting("(?i)requirepass|masterauth");
  if (before.ends_with('/') || !is_credential_name(name)) return {};
  const bool is_flag = name.starts_with('-'), is_assigned = separator.find_first_of("=:>") != separator.npos;
  const bool is_listed = separator.find_first_of(",\n") != separator.npos;
  if (!is_flag && !is_assigned && (is_listed || syntax == TextSyntax::prose)) return {};
  if (const auto groups = quoted.search(rest); !groups.empty())
    return *std::ranges::max_element(groups.begin() + 1, groups.end(), {}, [](auto group) { return group.size(); });
  if (syntax == TextSyntax::code && !is_flag && !(separator == "=" && shell_variable.matches(name))) return {};

  rest = without_auth_scheme(rest);
  const std::string_view word = word_end.before(rest), line = line_end.before(rest);
  if (before.ends_with('?') || before.ends_with('&')) return word.substr(0, word.find('&'));
  before = before.substr(0, before.find_last_not_of(" \t") + 1);
  const bool starts_line = before.empty() || before.ends_with('\n');
  if (is_assigned) return starts_line && separator.ends_with(' ') ? line : word;
  if (word.starts_with('-')) return {};
  if (is_flag || redis_setting.matches(name) || mixes_letters_and_digits(word)) return word;
  // Unlike "vault token create", "password abc" is a line of its own, which may be part of a quoted string.
  const bool starts_quoted_line = before.ends_with('"') || before.ends_with('\\') || before.ends_with("\\n");
  return (starts_line || starts_quoted_line) && word == line.substr(0, line.find("\\n")) ? word : std::string_view();
}

void append_credentials(const auto& values, Credentials& to) {
  for (const auto& value : values) to.emplace_back(value);
}

// `key` is that of the innermost map.
void collect_credentials(const YamlNode& node, const std::string& key, Credentials& found) {
  // These describe output, such as "token expired".
  static const BytePattern descriptive("capture|description|install|log.alarm.*|matches|refusals|responses");
  static const BytePattern key_header("(?i).*(key|token|secret).*");
  if (descriptive.matches(key)) return;
  append_credentials(credentials_of_setting(key, node.text), found);
  std::vector<std::string> arguments;
  for (const YamlNode& item : node.items) {
    if (item.kind == YamlNode::Kind::scalar) {
      arguments.push_back(item.text);
    } else {
      collect_credentials(item, key, found);
    }
  }
  append_credentials(credentials_of_command(arguments), found);
  for (const Entry& entry : node.entries) {
    if (key == "files") {
      const YamlNode* text = find(entry.value, "text");
      append_credentials(credentials_of_file(entry.key, (text != nullptr ? *text : entry.value).text), found);
    } else {
      collect_credentials(entry.value, key == "headers" && key_header.matches(entry.key) ? "token" : entry.key, found);
    }
  }
}

}  // namespace

bool has_configuration_extension(const std::filesystem::path& path) {
  static const BytePattern extension(R"(\.(cfg|cnf|conf|config|hcl|ini|json|properties|toml|xml|ya?ml))");
  return extension.matches(path.extension().native());
}

TextSyntax syntax_of_file(const std::filesystem::path& path, std::string_view content) {
  static const BytePattern code(
      R"(\.(pyi?|sh|bash|[cm]?js|ts|rb|pl|pm|lua|php|exs?|erl|clj|go|rs|java|kt|scala|cs|cc|[ch](pp)?|proto|md|rst|html))");
  return content.starts_with("#!") || code.matches(path.extension().native()) ? TextSyntax::code : TextSyntax::settings;
}

bool is_credential_file(const std::filesystem::path& path) {
  return is_credential_name(path.stem().native()) || path.extension() == ".key" || path.native().ends_with("pgpass");
}

bool has_private_key(std::string_view text) {
  static const BytePattern pem(R"(PRIVATE KEY-----(?:\s|\\n)+(?:[\w+/]{20}|Proc-Type))");
  return !pem.search(text).empty();
}

std::vector<std::string_view> find_credentials(std::string_view text, TextSyntax syntax) {
  static const BytePattern named(fmt::format(
      R"(({})(?:\\?["'])?([ \t]*(?:=>|[:=!]=|:-|[=:])[ \t]*|>|,\s*|\n *- |[ \t]+))", credential_name_pattern));
  static const BytePattern placed(
      R"(://[^\s/:@,"]*:([^\s/,"]+)@|\w:([^\s:"]+)@tcp\(|)"  // URLs, and DSNs of Go
      R"([ "'](?:-u|--user)["', =]+[A-Za-z][\w.-]*:([^\s"',\]]+)|)"
      R"(-cli\b[^\n]*?[ "']-a["', ]+([^\s"',\]]+)|)"
      R"(\b(?:AUTH|auth-pass)["', ]+(?:[\w-]+["', ]+)?([^\s"',\]\\]+)["']?(?:[\]\r\n\\]|$)|)"
      R"(-----BEGIN [A-Z ]*PRIVATE KEY-----([^-]*))");
  // The value is on the next line of YAML, or in a field `value` beside the name.
  static const BytePattern detached(
      fmt::format(R"((?m)({})(?::[ \t]*[>|][-+]?\s*\n[ \t]+(.+)|:\s*\n[ \t]+["']?([^\s:"'#-][^\s:"']*)["'\r]*$|)"
                  R"((?:["']|</\w+>|\n)[\s,]*[<"']?value["']?\s*[>:=]\s*["']?([^\n<"']+)))",
                  credential_name_pattern));
  constexpr std::size_t longest_value = 16 << 10;
  std::vector<std::string_view> found;
  const auto add = [&](std::string_view value) {
    if (const std::string_view secret = confidential_part(value); !secret.empty()) found.push_back(secret);
  };
  named.for_each_match(text, [&](const std::vector<std::string_view>& groups) {
    const std::string_view before(text.data(), groups[0].data());
    add(value_after_name(before, groups[1], groups[2], text.substr(before.size() + groups[0].size(), longest_value),
                         syntax));
  });
  detached.for_each_match(text, [&](const std::vector<std::string_view>& groups) {
    if (syntax == TextSyntax::settings && is_credential_name(groups[1]))
      std::for_each(groups.begin() + 2, groups.end(), add);
  });
  placed.for_each_match(
      text, [&](const std::vector<std::string_view>& groups) { std::for_each(groups.begin() + 1, groups.end(), add); });
  return found;
}

Credentials credentials_of_setting(std::string_view name, std::string_view value) {
  Credentials found;
  append_credentials(find_credentials(value, TextSyntax::settings), found);
  if (is_credential_name(name) && !confidential_part(value).empty()) found.emplace_back(confidential_part(value));
  return found;
}

Credentials credentials_of_inherited(std::string_view variable) {
  static const BytePattern word(R"([\w+=.-][\w+/=.-]*)"), long_run("[A-Za-z0-9]{16,}");
  static const BytePattern identifies_build("(?i)(.*_)?(sha|commit|revision|version)(_.*)?");
  const std::string_view name = variable.substr(0, variable.find('='));
  const std::string_view value = variable.substr(std::min(name.size() + 1, variable.size()));
  Credentials found = credentials_of_setting(name, value);
  const std::vector<std::string_view> run = long_run.search(value);
  if (word.matches(value) && !run.empty() && mixes_letters_and_digits(run[0]) && !identifies_build.matches(name))
    found.emplace_back(value);
  return found;
}

Credentials credentials_of_command(const std::vector<std::string>& arguments) {
  Credentials found = credentials_of_setting("", fmt::to_string(fmt::join(arguments, " ")));
  std::string_view flag;
  for (const std::string& text : arguments) {
    const std::string_view argument = text;
    if (const std::size_t equals = argument.find('='); equals != argument.npos && argument.starts_with('-'))
      append_credentials(credentials_of_setting(argument.substr(0, equals), argument.substr(equals + 1)), found);
    if (!argument.starts_with('-')) append_credentials(credentials_of_setting(flag, argument), found);
    flag = argument.starts_with('-') ? argument : std::string_view();
  }
  return found;
}

Credentials credentials_of_file(const std::filesystem::path& path, std::string_view content) {
  static const BytePattern last_field(R"((?m)^(?:[^#\n]*:)?[ \t"]*([^\s:#"][^\n:"]*)[", \r]*$)");
  if (content.find('\0') != content.npos) return {};
  const TextSyntax syntax = syntax_of_file(path, content);
  Credentials found;
  append_credentials(find_credentials(content, syntax), found);
  if (syntax == TextSyntax::code) {
    // Programs have other tokens, too: token = "identifier".
    std::erase_if(found, [](const std::string& value) { return !mixes_letters_and_digits(value); });
  } else if (found.empty() && is_credential_file(path)) {
    last_field.for_each_match(content, [&](const std::vector<std::string_view>& groups) {
      append_credentials(credentials_of_setting("password", groups[1]), found);
    });
  }
  return found;
}

Credentials credentials_of_document(const YamlNode& node) {
  Credentials found;
  collect_credentials(node, "", found);
  return found;
}

}  // namespace ordeal::harness
