#include "harness/study/target/starter_file.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <boost/algorithm/string/replace.hpp>
#include <boost/json/serialize.hpp>
#include <map>
#include <sstream>
#include <utility>

#include "harness/cluster/builds/relative_paths.h"
#include "harness/spec/schema/config_error.h"

namespace ordeal::harness {
namespace {

using Placeholders = std::map<std::string, std::string>;

struct ClientDefaults {
  std::string_view client, port, read{}, write{}, value{}, ok{}, absent{};
};

// No default says that a write has failed, because a wrong guess would make a correct server look broken.
constexpr std::array<ClientDefaults, 7> client_defaults{{
    {"http", "8100", "GET /kv/${key}", R"(PUT /kv/${key} {"value":"${value}"})", "/value", "", "404"},
    {"resp", "6379", "GET ${key}", "SET ${key} ${value}"},
    {"lines", "8100", "GET ${key}", "SET ${key} ${value}", R"(^(?:OK |VALUE )?(\d+)\s*$)", "^OK", "^NOT_FOUND"},
    {"grpc", "50051", R"(kv.KV/Get {"key":"${key}"})", R"(kv.KV/Put {"key":"${key}","value":"${value}"})", "/value", "",
     "NOT_FOUND"},
    {"cli", "8100", "kvctl --server=${endpoint} get ${key}", "kvctl --server=${endpoint} put ${key} ${value}", "text"},
    {"adapter", "8100"},
    {"maelstrom", ""},
}};

std::string or_default(const std::string& given, std::string_view fallback) {
  return given.empty() ? std::string(fallback) : given;
}

std::string yaml_string(const std::string& text) {
  if (re2::RE2::PartialMatch(text, "[[:cntrl:]]")) return boost::json::serialize(boost::json::string_view(text));
  return "'" + boost::replace_all_copy(text, "'", "''") + "'";
}

std::string yaml_strings(std::vector<std::string> items) {
  std::ranges::transform(items, items.begin(), yaml_string);
  return items.empty() ? "" : fmt::format("[{}]", fmt::join(items, ", "));
}

Placeholders command_placeholders(const StarterOptions& options, const std::string& port) {
  std::vector<std::string> command = split_command_line(options.command), environment;
  if (options.command.empty()) {
    command = {options.binary};
    if (options.client != "maelstrom") {
      command.insert(command.end(), {"--id=${id}", "--cluster=${nodes:{id}={ip}:7100}",
                                     "--client-address=${ip}:" + port, "--data=${data}"});
    }
  }
  std::string name, value;
  while (!command.empty() && re2::RE2::FullMatch(command.front(), R"((?s)(\w+)=(.*))", &name, &value)) {
    if (is_search_path_variable(name)) value = anchored_search_path(value);
    environment.push_back(fmt::format("{}: {}", name, yaml_string(value)));
    command.erase(command.begin());
  }
  if (command.empty()) throw ConfigError("--command: names no executable; specify one, as in './kvd --id ${id}'");
  command = with_anchored_paths(command, options.is_file);
  const std::string binary = std::exchange(command.front(), "${binary}");
  const bool names_data = options.command.empty() || options.command.find("${data}") != std::string::npos;
  return {{"binary", yaml_string(binary)},
          {"command", yaml_strings(command)},
          {"arguments", yaml_strings({command.begin() + 1, command.end()})},
          {"environment", environment.empty() ? "" : fmt::format("{{{}}}", fmt::join(environment, ", "))},
          {"directory", names_data ? "" : "${data}"}};
}

// The keys that describe a request: "PUT /kv 1" becomes "method: PUT, url: '/kv', body: '1'".
std::string request_keys(const std::string& request, const StarterOptions& options) {
  if (options.client == "lines") return "send: " + yaml_string(request);
  if (options.client == "resp") return "send: " + yaml_strings(split_command_line(request));
  if (options.client == "cli")
    return "command: " + yaml_strings(with_anchored_paths(split_command_line(request), options.is_file));
  std::string method, path, body;
  if (!re2::RE2::FullMatch(request, R"((?s)\s*(?:([A-Z]+)\s+)?(\S+)\s*(.*))", &method, &path, &body)) {
    throw ConfigError("--read and --write need a request; run with --help for examples");
  }
  const std::string keys =
      options.client == "grpc" ? "call: " : fmt::format("method: {}, url: ", or_default(method, "GET"));
  return keys + yaml_string(path) + (body.empty() ? "" : ", body: " + yaml_string(body));
}

std::string rule_list(const StarterOptions& options, std::string_view outcome, const std::string& condition) {
  if (condition.empty()) return "";
  const bool is_status = re2::RE2::FullMatch(condition, options.client == "grpc" ? "[A-Z_]+" : "[0-9]+");
  return fmt::format("[{{is: {}, {}}}]", outcome,
                     is_status ? "status: " + condition : "matches: " + yaml_string(condition));
}

std::string value_location(const std::string& value) {
  if (value.empty() || value == "text") return value;
  return value.starts_with('/') ? yaml_string(value) : fmt::format("{{matches: {}}}", yaml_string(value));
}

Placeholders request_placeholders(const StarterOptions& options, const ClientDefaults& defaults) {
  if (defaults.read.empty()) {
    if ((options.read + options.write + options.value + options.ok + options.absent + options.not_leader +
         options.proto)
            .empty())
      return {};
    throw ConfigError(fmt::format(
        "--client {} has no request templates; remove the flags that describe requests and responses", options.client));
  }
  const auto entry = [](const char* key, const std::string& yaml) {
    return yaml.empty() ? "" : fmt::format(", {}: {}", key, yaml);
  };
  return {{"read", request_keys(or_default(options.read, defaults.read), options) +
                       entry("value", value_location(or_default(options.value, defaults.value))) +
                       entry("responses", rule_list(options, "absent", or_default(options.absent, defaults.absent)))},
          {"write", request_keys(or_default(options.write, defaults.write), options) +
                        entry("responses", rule_list(options, "ok", or_default(options.ok, defaults.ok)))},
          {"responses", rule_list(options, "not-leader", options.not_leader)},
          {"proto", options.proto.empty() ? "" : yaml_string(below_here(options.proto))}};
}

Placeholders starter_placeholders(const StarterOptions& options) {
  const auto* defaults = std::ranges::find(client_defaults, options.client, &ClientDefaults::client);
  if (defaults == client_defaults.end()) {
    throw ConfigError(
        fmt::format("unknown client type {}; use one of {}", options.client, fmt::join(starter_clients(), ", ")));
  }
  const std::string port = or_default(options.port, defaults->port);
  Placeholders all{
      {"name", options.name},      {"nodes", options.nodes}, {"client", options.client},
      {"section", options.client}, {"port", port},           {"kill", options.client == "maelstrom" ? "" : "kill"}};
  // Without a limit, most tests would start three nodes.
  all["size-limit"] = options.nodes == "1" || options.nodes == "2" ? options.nodes : "";
  all["partition"] = options.nodes == "1" ? "" : "partition";
  const bool can_fail_over = all["size-limit"].empty();
  all["long-partition"] = can_fail_over ? "partition" : "";
  all["long-kill"] = can_fail_over ? all["kill"] : "";
  all["long-pause"] = can_fail_over ? "pause" : "";
  all.merge(command_placeholders(options, port));
  all.merge(request_placeholders(options, *defaults));
  return all;
}

}  // namespace

std::vector<std::string> starter_clients() {
  std::vector<std::string> clients(client_defaults.size());
  std::ranges::transform(client_defaults, clients.begin(), &ClientDefaults::client);
  return clients;
}

std::vector<std::string> split_command_line(std::string_view line) {
  // Spaces; or a part of an argument: a quoted string, a variable with its {placeholders}, or a character.
  static const re2::RE2 token(R"re((\s+)|"([^"]*)"|'([^']*)'|(\$\{(?:[^{}]|\{[^{}]*\})*\}|[^"']))re", re2::RE2::Latin1);
  std::vector<std::string> arguments;
  re2::StringPiece rest(line.data(), line.size());
  std::string spaces, double_quoted, single_quoted, plain;
  for (bool starts_argument = true; !rest.empty(); starts_argument = !spaces.empty()) {
    if (!re2::RE2::Consume(&rest, token, &spaces, &double_quoted, &single_quoted, &plain)) {
      throw ConfigError(fmt::format("unclosed quote in: {}", line));
    }
    if (!spaces.empty()) continue;
    if (starts_argument) arguments.emplace_back();
    arguments.back().append(double_quoted).append(single_quoted).append(plain);
  }
  return arguments;
}

std::string fill_starter_file(std::string_view text, const StarterOptions& options) {
  const Placeholders placeholders = starter_placeholders(options);
  std::istringstream lines{std::string(text)};
  std::string filled;
  for (std::string line; std::getline(lines, line);) {
    bool is_complete = true;
    for (std::size_t begin = line.find('@'); begin != std::string::npos;) {
      const std::size_t end = line.find('@', begin + 1);
      const std::string& value = placeholders.at(line.substr(begin + 1, end - begin - 1));
      is_complete = is_complete && !value.empty();
      line.replace(begin, end + 1 - begin, value);
      begin = line.find('@', begin + value.size());
    }
    if (is_complete) filled += line + '\n';
  }
  return filled;
}

}  // namespace ordeal::harness
