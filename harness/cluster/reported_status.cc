#include "harness/cluster/reported_status.h"

#include <re2/re2.h>

#include <algorithm>
#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <cctype>
#include <charconv>
#include <cstdint>
#include <string_view>
#include <utility>

#include "harness/cluster/json_field.h"
#include "harness/cluster/leader_poller.h"

namespace ordeal::harness {
namespace {

namespace json = boost::json;

std::string role_of(std::string text) {
  std::ranges::transform(text, text.begin(), [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  constexpr std::pair<std::string_view, const char*> roles[] = {{"lead", "leader"},
                                                                {"master", "leader"},
                                                                {"candidate", "candidate"},
                                                                {"learn", "learner"},
                                                                {"follow", "follower"}};
  static const re2::RE2 denies(R"(\b(no|not|non)[ _-]?(a |the )?(lead|master))");
  if (re2::RE2::PartialMatch(text, denies)) return "follower";
  // The first of the words decides: "follower of leader n2".
  const auto* first = std::ranges::min_element(roles, {}, [&](const auto& role) { return text.find(role.first); });
  return text.find(first->first) == std::string::npos ? text : first->second;
}

std::string text_at(const StatusField& field, const json::value& parsed, const std::string& answer) {
  if (field.matches.empty()) return as_text(field_of(parsed, field.field));
  std::string found;
  return re2::RE2::PartialMatch(answer, field.matches, &found) ? found : "";
}

}  // namespace

std::string in_usual_words(const std::optional<StatusReading>& reading, const std::string& answer) {
  if (!reading) return answer;
  boost::system::error_code no_json;
  const json::value parsed = json::parse(answer, no_json);
  json::object reported;
  if (reading->leader) reported["role"] = claimed_term(*reading->leader, answer) ? "leader" : "follower";
  for (const auto& [name, field] : reading->fields) {
    const std::string text = text_at(field, parsed, answer);
    if (text.empty()) continue;
    if (name == "role") {
      reported[name] = role_of(text);
    } else if (name == "state_hash") {
      reported[name] = text;
    } else {
      std::int64_t number = 0;
      const auto end = text.data() + text.size();
      if (std::from_chars(text.data(), end, number).ec == std::errc()) reported[name] = number;
    }
  }
  return json::serialize(reported);
}

bool tells(const Target& target, const std::string& field) {
  if (target.status_path.empty()) return false;
  if (!target.status_reading) return true;
  return target.status_reading->fields.contains(field) || (field == "role" && target.status_reading->leader);
}

}  // namespace ordeal::harness
