#include "harness/spec/target/target_variables.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/algorithm/string/split.hpp>
#include <cassert>
#include <cctype>
#include <filesystem>
#include <optional>

#include "harness/spec/schema/plain_text.h"
#include "harness/spec/schema/suggestion.h"
#include "harness/spec/target/operations_spec.h"
#include "harness/transport/url.h"

namespace ordeal::harness {

const Allowed of_node{
    {"node", "id", "ip", "host", "data", "node-dir", "members", "binary", "first.node", "first.ip", "index",
     "node-count", "group", "group-size", "tls.ca", "tls.cert", "tls.key", "nodes:...", "peers:..."},
    true};
const Allowed of_no_node{{}, false};
const Allowed of_node_and_member{
    {"node",       "id",       "ip",          "host",      "data",      "node-dir", "members",    "binary",
     "first.node", "first.ip", "member.node", "member.id", "member.ip", "index",    "node-count", "group",
     "group-size", "tls.ca",   "tls.cert",    "tls.key",   "nodes:...", "peers:..."},
    true};
const Allowed of_member_template{{"node", "id", "ip", "host", "data", "binary", "index"}, false};

namespace {

// The parts of ${nodes lines:{ip}:80}: which nodes, how they are joined, and the text for each.
struct NodeList {
  bool others_only = false;
  bool as_words = false;
  bool splits_format = false;  // at its spaces, into several arguments per node
  std::string_view separator = ",";
  std::string_view format;
  std::string role;  // empty: all nodes
};

std::optional<NodeList> node_list_in(std::string_view name) {
  const std::size_t colon = name.find(':');
  if (colon == std::string_view::npos) return std::nullopt;
  const std::string_view head = name.substr(0, colon);
  NodeList list;
  list.format = name.substr(colon + 1);
  for (const std::string_view who : {"nodes", "peers"}) {
    list.others_only = who == "peers";
    if (!head.starts_with(who)) continue;
    std::string_view how = head.substr(who.size());
    if (how.starts_with('@')) {
      list.role = how.substr(0, how.find(' ')).substr(1);
      how.remove_prefix(list.role.size() + 1);
    }
    if (how.empty()) return list;
    list.splits_format = how == " split";
    list.as_words = how == " args" || list.splits_format;
    list.separator = how == " lines" ? "\n" : " ";
    if (list.as_words || how == " lines") return list;
    list.separator = how.substr(1);
    if (how.size() == 2 && how[0] == ' ' && std::ispunct(static_cast<unsigned char>(how[1])) != 0) return list;
  }
  return std::nullopt;
}

// Finds the } that closes a ${ before `text`, skipping pairs of braces.
std::size_t closing_brace(std::string_view text) {
  int open = 1;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '{') ++open;
    if (text[at] == '}' && --open == 0) return at;
  }
  return std::string_view::npos;
}

// Replaces each variable between `opening` and } by `value(name)`, which is called for unknown names, too. Calls
// `unclosed` for an opening without a }.
template <typename Value, typename Unclosed>
std::string replace_variables(std::string_view text, std::string_view opening, Value value, Unclosed unclosed) {
  std::string result;
  for (;;) {
    const std::size_t begin = text.find(opening);
    result += text.substr(0, begin);
    if (begin == std::string_view::npos) return result;
    text.remove_prefix(begin + opening.size());
    const std::size_t end = closing_brace(text);
    if (end == std::string_view::npos) {
      unclosed();
      return result;
    }
    result += value(text.substr(0, end));
    text.remove_prefix(end + 1);
  }
}

// A port is allowed wherever the address of the same node is: "first.port.raft" gives "first.ip". Other names stay.
// describe_ports() checks that the port is declared.
std::string with_port_as_ip(std::string_view name) {
  for (const std::string owner : {"", "first.", "member."})
    if (name.starts_with(owner + "port.")) return owner + "ip";
  return std::string(name);
}

// Patterns are validated with example variables, which have no ports.
std::string port_value(std::string_view name, const std::string& node, const NodeVariables& variables) {
  const auto ports = variables.ports.find(node);
  if (ports == variables.ports.end()) return "0";
  const auto port = ports->second.find(std::string(name.substr(name.rfind('.') + 1)));
  return port == ports->second.end() ? "0" : std::to_string(port->second);
}

// Tells the braces of {"ip": "{ip}"} or server { ip = {ip} } from those of a placeholder, even a misspelled one.
bool is_literal_block(std::string_view inside_braces) {
  return inside_braces.find_first_of("{\"=") != std::string_view::npos;
}

void check_format(const Setting& setting, std::string_view format) {
  const std::vector<std::string_view> known{"node", "id", "ip", "host", "index", "data"};
  const auto check = [&](std::string_view name) {
    if (is_literal_block(name)) {
      check_format(setting, name);
    } else if (std::ranges::find(known, with_port_as_ip(name)) == known.end()) {
      refuse(setting,
             fmt::format("unknown placeholder {{{}}} in a node list; {}", quotable(name), suggestion(name, known)));
    }
    return "";
  };
  replace_variables(format, "{", check, [] { assert(false && "closing_brace() counts them"); });
}

std::string data_of(std::string_view node, const NodeVariables& variables) {
  return std::filesystem::path(variables.data).parent_path().parent_path() / node / "data";
}

std::string text_for(std::string_view format, const MemberVariables& member, const NodeVariables& variables) {
  const auto value = [&](std::string_view name) -> std::string {
    if (is_literal_block(name)) return "{" + text_for(name, member, variables) + "}";
    if (name.starts_with("port.")) return port_value(name, member.node, variables);
    if (name == "index") return std::to_string(std::stoi(member.id) - 1);
    if (name == "data") return data_of(member.node, variables);
    assert(name == "node" || name == "host" || name == "id" || name == "ip");
    return name == "id" ? member.id : name == "ip" ? member.ip : member.node;
  };
  return replace_variables(format, "{", value, [] {});
}

std::vector<std::string> texts_of(const NodeList& list, const NodeVariables& variables) {
  std::vector<std::string> texts, formats{std::string(list.format)};
  if (list.splits_format) boost::split(formats, list.format, [](char c) { return c == ' '; }, boost::token_compress_on);
  for (const MemberVariables& member : variables.cluster) {
    if (list.others_only && member.node == variables.node) continue;
    if (!list.role.empty() && std::ranges::count(variables.roles.at(list.role), member.node) == 0) continue;
    for (const std::string& format : formats) texts.push_back(text_for(format, member, variables));
  }
  return texts;
}

std::string joined(const NodeList& list, const NodeVariables& variables) {
  std::string text;
  for (const std::string& one : texts_of(list, variables)) {
    if (!text.empty()) text += list.separator;
    text += one;
  }
  return text;
}

std::string tls_path(std::string_view name, const NodeVariables& variables) {
  const TlsFiles files = tls_files_in(std::filesystem::path(variables.data).parent_path());
  return name == "tls.ca" ? files.ca : name == "tls.cert" ? files.cert : files.key;
}

std::optional<std::string> find_captured(std::string_view name, const NodeVariables& variables) {
  return variables.captured ? variables.captured(std::string(name.substr(captured_prefix.size()))) : std::nullopt;
}

}  // namespace

std::string template_of(const Setting& setting, const Allowed& allowed) {
  std::string text = text_of(setting);
  const auto check = [&](std::string_view name) {
    if (name == "$") return "";
    // with_qualified_captures() has checked the name, but not a suffix such as :base64, which only clients support.
    if (allowed.captured && name.starts_with(captured_prefix) && name.find(':') == name.npos) return "";
    const std::optional<NodeList> list = allowed.lists ? node_list_in(name) : std::nullopt;
    if (list) check_format(setting, list->format);
    if (!list && std::ranges::find(allowed.names, with_port_as_ip(name)) == allowed.names.end()) {
      const std::string cure = allowed.names.empty() ? "this value is shared by all nodes and cannot use variables"
                                                     : suggestion(name, allowed.names);
      const bool is_file_or_script = setting.path.starts_with("files") || text.find(' ') < text.find("${");
      refuse(setting, fmt::format("unknown variable ${{{}}}{}; {}", quotable(name),
                                  is_file_or_script ? " (write ${$} for a literal dollar sign)" : "", cure));
    }
    return "";
  };
  replace_variables(text, "${", check, [&] {
    refuse(setting, fmt::format("unclosed variable in {}; add the closing brace, as in ${{node}}", described(setting)));
  });
  if (&allowed == &of_no_node) return substitute(text, NodeVariables());  // nothing substitutes such a value later
  return text;
}

std::vector<std::string> words_of(const Setting& setting, std::string_view example, const Allowed& allowed) {
  std::vector<std::string> words;
  for (const Setting& item : items_of(setting, example)) {
    const bool is_empty_argument = !words.empty() && is_the_word(item, "");  // the first item is a program or a flag
    words.push_back(is_empty_argument ? "" : template_of(item, allowed));
  }
  return words;
}

std::string substitute(std::string_view text, const NodeVariables& variables, const MemberVariables& member) {
  const auto value = [&](std::string_view name) -> std::string {
    if (name == "$") return "$";
    if (name == "node" || name == "host") return variables.node;
    if (name == "id") return std::to_string(variables.id);
    if (name == "ip") return variables.ip;
    if (name == "data") return variables.data;
    if (name == "scratch") return data_of(commands_directory, variables);
    if (name == "point") return "point";  // only for validation, since an action replaces it beforehand
    if (name == "node-dir") return std::filesystem::path(variables.data).parent_path();
    if (name == "backup") return std::filesystem::path(variables.data).parent_path() / backup_file;
    if (name == "index") return std::to_string(variables.id - 1);
    if (name == "node-count") return std::to_string(variables.cluster.size());
    if (name.starts_with("tls.")) return tls_path(name, variables);
    if (name.starts_with(captured_prefix)) return find_captured(name, variables).value_or("");
    if (name == "group") return variables.group;
    if (name == "group-size") return std::to_string(variables.group_size);
    if (name == "members") return variables.members;
    if (name == "member.node") return member.node;
    if (name == "member.id") return member.id;
    if (name == "member.ip") return member.ip;
    if (name == "first.node") return variables.cluster.empty() ? variables.node : variables.cluster.front().node;
    if (name == "first.ip") return variables.cluster.empty() ? variables.ip : variables.cluster.front().ip;
    if (with_port_as_ip(name) != name) {
      const std::string owner = fmt::format("${{{}node}}", name.substr(0, name.find("port.")));
      return port_value(name, substitute(owner, variables, member), variables);
    }
    if (const auto list = node_list_in(name)) return joined(*list, variables);
    assert(name == "binary" && "template_of() refuses unknown variables");
    return variables.binary;
  };
  return replace_variables(text, "${", value, [] { assert(false && "template_of() refuses a ${ without }"); });
}

std::vector<std::string> substitute(const std::vector<std::string>& words, const NodeVariables& variables,
                                    const MemberVariables& member) {
  std::vector<std::string> result;
  for (const std::string& word : words) {
    const bool is_one = word.starts_with("${") && closing_brace(word.substr(2)) + 3 == word.size();
    const auto list = is_one ? node_list_in(std::string_view(word).substr(2, word.size() - 3)) : std::nullopt;
    if (list && list->as_words) {
      for (std::string& text : texts_of(*list, variables)) result.push_back(std::move(text));
    } else {
      result.push_back(substitute(word, variables, member));
    }
  }
  return result;
}

ProbeSpec substitute(ProbeSpec question, const NodeVariables& variables, const MemberVariables& member) {
  NodeVariables in_url = variables;
  if (variables.captured) {
    in_url.captured = [&](const std::string& name) { return percent_encoded(variables.captured(name).value_or("")); };
  }
  question.request.url = substitute(question.request.url, in_url, member);
  question.request.headers = substitute_headers(question.request.headers, variables, member);
  question.request.body = substitute(question.request.body, variables, member);
  question.address = substitute(question.address, variables, member);
  question.send = substitute(question.send, variables, member);
  question.command = substitute(question.command, variables, member);
  return question;
}

std::vector<HeaderTemplate> substitute_headers(const std::vector<HeaderTemplate>& headers,
                                               const NodeVariables& variables, const MemberVariables& member) {
  std::vector<HeaderTemplate> result;
  for (const auto& [name, value, credentials] : headers) {
    bool is_known = true;
    const auto check = [&](std::string_view variable) {
      if (variable.starts_with(captured_prefix) && !find_captured(variable, variables)) is_known = false;
      return "";
    };
    replace_variables(value + credentials, "${", check, [] {});
    if (is_known)
      result.push_back({name, substitute(value, variables, member), substitute(credentials, variables, member)});
  }
  return result;
}

}  // namespace ordeal::harness
