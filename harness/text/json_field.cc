#include "harness/text/json_field.h"

#include <re2/re2.h>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <map>
#include <mutex>

namespace ordeal::harness {

namespace json = boost::json;

json::value json_or_null(std::string_view text) {
  boost::system::error_code ignored;
  return json::parse(text, ignored);
}

const json::value* field_of(const json::value& answer, std::string_view name) {
  if (name.starts_with('/')) {
    boost::system::error_code not_there;
    return answer.find_pointer({name.data(), name.size()}, not_there);
  }
  return answer.is_object() ? answer.get_object().if_contains({name.data(), name.size()}) : nullptr;
}

std::optional<std::string_view> string_field(const json::value& answer, std::string_view name) {
  const json::value* field = field_of(answer, name);
  if (field == nullptr || !field->is_string()) return std::nullopt;
  return std::string_view(field->get_string());
}

std::string as_text(const json::value* value) {
  if (value == nullptr) return "";
  return value->is_string() ? std::string(value->get_string()) : json::serialize(*value);
}

const re2::RE2& compiled_pattern(const std::string& pattern) {
  static std::mutex mutex;
  static std::map<std::string, re2::RE2> patterns;
  const std::lock_guard lock(mutex);
  return patterns.try_emplace(pattern, pattern, re2::RE2::Quiet).first->second;
}

}  // namespace ordeal::harness
