#include "harness/record/logs/raft_line.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <boost/json/monotonic_resource.hpp>
#include <boost/json/parser.hpp>
#include <boost/json/serialize.hpp>
#include <charconv>
#include <deque>

namespace ordeal::harness {
namespace {

namespace json = boost::json;

// Each function for a field sets the error of the line if the value has another type.
class RaftFieldReader {
 public:
  explicit RaftFieldReader(RaftLine& line) : event_(line.event), error_(line.error), group_(line.group) {}

  void read(const json::object& fields) {
    using checker::raft_event_formats;
    using Kind = checker::RaftEvent::Kind;
    const std::string kind = name(*fields.find("raft"));
    const auto* format = std::ranges::find(raft_event_formats, kind, &checker::RaftEventFormat::name);
    if (format == raft_event_formats.end()) return void(error_ = "unknown event " + kind);
    event_.kind = static_cast<Kind>(format - raft_event_formats.begin());
    for (const Field& field : fields) {
      if (!field.value().is_null()) read(field);
      if (field.value().is_null() && field.key() == "for") event_.candidate.emplace();
    }
    for (const std::string_view key : format->required) {
      const json::value* value = fields.if_contains(key);
      if (!key.empty() && (value == nullptr || value->is_null())) error_ = fmt::format("{} needs `{}`", kind, key);
    }
    if (last_index_ && last_term_) event_.last = {*last_index_, *last_term_};
    if (!event_.last && (last_index_ || last_term_)) error_ = "`last_index` and `last_term` need each other";
    if (event_.hash && event_.count > 1) error_ = "`hash` describes one entry, so it excludes `count`";
  }

 private:
  using Field = json::key_value_pair;

  void read(const Field& field) {
    const std::string_view key = field.key();
    if (key == "index") event_.index = number(field, 1);
    if (key == "term") event_.term = number(field, 0);
    if (key == "count") event_.count = number(field, 1);
    if (key == "leader_term") event_.leader_term = number(field, 0);
    if (key == "last_index") last_index_ = number(field, 0);
    if (key == "last_term") last_term_ = number(field, 0);
    if (key == "hash") event_.hash = std::hash<std::string>()(name(field));
    if (key == "for") event_.candidate = name(field);
    if (key == "by") event_.voter = name(field);
    if (key == "group") group_ = name(field);
    if (key == "id") event_.id = name(field);
    if (key == "voters") event_.configuration.voters = names(field);
    if (key == "old_voters") event_.configuration.old_voters = names(field);
    if (key == "synced" && !field.value().is_bool()) reject(field, "true or false");
    if (key == "synced") event_.synced = field.value() == true;
  }

  void reject(const Field& field, std::string_view expected) {
    error_ = fmt::format("`{}` must be {}, not {}", std::string_view(field.key()), expected, serialize(field.value()));
  }

  // Protocol buffers, and the groups of a pattern, give integers as strings.
  std::uint64_t number(const Field& field, std::int64_t least) {
    std::int64_t value = field.value().is_int64() ? field.value().get_int64() : -1;
    const json::string* text = field.value().if_string();
    if (text != nullptr && std::from_chars(text->begin(), text->end(), value).ptr != text->end()) value = -1;
    if (value < least) reject(field, fmt::format("an integer of at least {}", least));
    return static_cast<std::uint64_t>(value);
  }

  std::string name(const Field& field) { return name(field, field.value()); }
  std::string name(const Field& field, const json::value& value) {
    if (value.is_string()) return {value.get_string().begin(), value.get_string().end()};
    if (value.is_int64()) return std::to_string(value.get_int64());
    if (value.is_uint64()) return std::to_string(value.get_uint64());
    reject(field, "made of integers or strings");
    return "";
  }

  std::vector<std::string> names(const Field& field) {
    static const RE2 word(R"(([^\s,]+))");
    std::vector<std::string> found;
    if (field.value().is_array()) {
      for (const json::value& item : field.value().get_array()) found.push_back(name(field, item));
      return found;
    }
    const std::string text = name(field);
    re2::StringPiece rest(text);
    for (std::string one; RE2::FindAndConsume(&rest, word, &one);) found.push_back(one);
    return found;
  }

  checker::RaftEvent& event_;
  std::string& error_;
  std::string& group_;
  std::optional<std::uint64_t> last_index_, last_term_;
};

std::optional<RaftLine> match_rule(const RaftLineRule& rule, const RE2& pattern, std::string_view text) {
  std::vector<re2::StringPiece> groups(static_cast<std::size_t>(pattern.NumberOfCapturingGroups()) + 1);
  if (!pattern.Match({text.data(), text.size()}, 0, text.size(), RE2::UNANCHORED, groups.data(),
                     static_cast<int>(groups.size())))
    return std::nullopt;
  json::object fields{{"raft", rule.event}, {"synced", rule.synced}};
  RaftLine line;
  for (const auto& [name, number] : pattern.NamedCapturingGroups()) {
    const re2::StringPiece group = groups[static_cast<std::size_t>(number)];
    if (group.data() != nullptr) fields[name] = std::string(group);
    line.may_be_cut |= group.data() + group.size() == text.data() + text.size();
  }
  RaftFieldReader(line).read(fields);
  return line;
}

// The position of an event's key `raft`; npos: the line has none. Ordinary lines have that key too, as in
// {"raft":{"heartbeat":50}} or {"level":"info","raft":"enabled"}.
std::size_t find_event_key(std::string_view line) {
  constexpr std::string_view key = R"("raft")";
  for (std::size_t at = line.find(key); at != line.npos; at = line.find(key, at + 1)) {
    std::string_view rest = line.substr(at + key.size());
    const std::size_t quote = rest.find_first_not_of(": \t");
    if (quote == rest.npos || rest.find(':') > quote) continue;
    if (rest[quote] != '"') {
      if (line.ends_with('}') || rest[quote] == '{') continue;
      return at;  // other output has interrupted it
    }
    rest.remove_prefix(quote + 1);
    const bool is_known = std::ranges::count(checker::raft_event_formats, rest.substr(0, rest.find('"')),
                                             &checker::RaftEventFormat::name) > 0;
    if (is_known || line.find('}', at) == line.npos || line.find_first_not_of("{ ") == at) return at;
  }
  return line.npos;
}

}  // namespace

bool is_raft_event(std::string_view line) {
  return line.starts_with('{') && find_event_key(line) != line.npos;
}

struct RaftLineParser::State {
  std::vector<RaftLineRule> rules;
  std::deque<RE2> patterns;
  std::array<unsigned char, 1024> buffer{};  // a usual event needs no allocation
  json::monotonic_resource memory{buffer.data(), buffer.size()};
  json::parser parser;

  // The event is the innermost object around its key. Other text may precede and follow it.
  RaftLine parse_json(std::string_view text, std::size_t key) {
    constexpr int max_attempts = 8;
    std::size_t begin = key;
    for (int attempt = 0; attempt < max_attempts && (begin = text.substr(0, begin).rfind('{')) != text.npos;
         ++attempt) {
      parser.reset(&memory);
      memory.release();
      boost::system::error_code error;
      const std::size_t end = begin + parser.write_some(text.substr(begin), error);
      if (error || end <= key) continue;
      if (find_event_key(text.substr(end)) != text.npos) return {.error = "the line has several events"};
      const json::value fields = parser.release();
      if (!fields.as_object().contains("raft")) break;
      RaftLine line;
      RaftFieldReader(line).read(fields.as_object());
      return line;
    }
    return {.error = "invalid JSON", .may_be_cut = true};
  }
};

RaftLineParser::RaftLineParser(const std::vector<RaftLineRule>& rules) : state_(std::make_unique<State>()) {
  state_->rules = rules;
  for (const RaftLineRule& rule : rules) state_->patterns.emplace_back(rule.pattern);
}

RaftLineParser::~RaftLineParser() = default;

std::optional<RaftLine> RaftLineParser::parse(std::string_view line) {
  if (const std::size_t key = find_event_key(line); key != line.npos) return state_->parse_json(line, key);
  for (std::size_t i = 0; i < state_->rules.size(); ++i) {
    if (auto found = match_rule(state_->rules[i], state_->patterns[i], line)) return found;
  }
  return std::nullopt;
}

}  // namespace ordeal::harness
