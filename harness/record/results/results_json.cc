#include "harness/record/results/results_json.h"

#include <boost/json/serialize.hpp>
#include <filesystem>

#include "harness/record/results/results_fields.h"
#include "harness/spec/schema/shell_word.h"

namespace ordeal::harness {
namespace {

namespace json = boost::json;

// Boost.JSON has no pretty printer. What fits on a line stays on it, so that an event or a row of counts is one line.
void print(const json::value& value, std::size_t indent, std::string& out) {
  constexpr std::size_t widest = 118;
  const std::string compact = json::serialize(value);
  const bool composed =
      (value.is_object() && !value.get_object().empty()) || (value.is_array() && !value.get_array().empty());
  const bool event = value.is_object() && value.get_object().contains("index");
  if (!composed || event || (indent > 0 && indent + compact.size() <= widest)) {
    out += compact;
    return;
  }
  const std::string margin = "\n" + std::string(indent + 2, ' ');
  const char* separator = "";
  out += value.is_object() ? '{' : '[';
  if (value.is_object()) {
    for (const auto& [name, member] : value.get_object()) {
      out += separator + margin + json::serialize(json::string(name)) + ": ";
      print(member, indent + 2, out);
      separator = ",";
    }
  } else {
    for (const json::value& element : value.get_array()) {
      out += separator + margin;
      print(element, indent + 2, out);
      separator = ",";
    }
  }
  out += "\n" + std::string(indent, ' ') + (value.is_object() ? '}' : ']');
}

}  // namespace

std::string to_json(const Results& results) {
  std::string out;
  print(JsonWriter()(results), 0, out);
  return out + "\n";
}

Results results_from_json(std::string_view text, const std::string& file) {
  const std::string run = shell_word(std::filesystem::path(file).parent_path());
  return from_json<Results>(text,
                            {file, "regenerate the file with `ordeal check " + run + "`, or restore the original"});
}

}  // namespace ordeal::harness
