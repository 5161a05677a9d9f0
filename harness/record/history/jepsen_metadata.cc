#include "harness/record/history/jepsen_metadata.h"

#include <algorithm>
#include <sstream>

#include "checker/formats/jepsen/edn_forms.h"
#include "harness/record/history/history_directory.h"
#include "harness/record/history/open_bytes.h"

namespace ordeal::harness {
namespace {

// Empty: the path is not in a store directory.
std::filesystem::path store_directory_of(std::filesystem::path path) {
  std::error_code error;
  if (std::filesystem::is_directory(path, error)) {
    const std::vector<std::filesystem::path> files = history_files_in(path);
    if (files.empty()) return {};
    path = files.front();
  }
  const std::string name = path.filename().string();
  if (!name.starts_with("history.") && !name.starts_with("jepsen.log")) return {};
  const std::filesystem::path directory = std::filesystem::canonical(path, error).parent_path();
  return directory.parent_path().filename() == "independent" ? directory.parent_path().parent_path() : directory;
}

// The part of jepsen.log that is written before the first operation.
std::string start_of_log(const std::filesystem::path& directory) {
  for (const char* name : {"jepsen.log", "jepsen.log.gz", "jepsen.log.zst"}) {
    if (!std::filesystem::is_regular_file(directory / name)) continue;
    const auto bytes = open_bytes((directory / name).string());
    std::string text(4 * checker::mebibyte, '\0');
    std::size_t size = 0;
    while (size < text.size()) {
      const std::size_t more = bytes->read({text.data() + size, text.size() - size});
      if (more == 0) break;
      size += more;
    }
    text.resize(std::min(size, text.find("\t:invoke\t")));
    return text;
  }
  return "";
}

// The test map is pretty-printed, so its own keys start a line at the lowest indentation. The map as a whole is often
// not valid EDN. nil: there is no such key.
checker::Value test_option(const std::string& log, const std::string& key) {
  const std::size_t map = log.find("Running test:");
  for (const char* before : {"\n :", "\n{:", "\n {:"}) {
    const std::string wanted = before + key;
    for (std::size_t at = log.find(wanted, map); at != log.npos; at = log.find(wanted, at + 1)) {
      checker::Cursor cursor(std::string_view(log).substr(at + wanted.size()), "jepsen.log");
      if (std::string_view(" \r\n").find(cursor.peek()) == std::string_view::npos) continue;
      try {
        return checker::parse_edn(cursor);
      } catch (const checker::FormatError&) {
        return {};
      }
    }
  }
  return {};
}

// The argument after `flag` in the logged command line; empty: there is none.
std::string command_line_option(const std::string& log, const std::string& flag) {
  const std::size_t line = log.find('\n', log.find("Command line:"));
  if (line == log.npos) return "";
  std::istringstream arguments(log.substr(line + 1, log.find('\n', line + 1) - line - 1));
  for (std::string argument; arguments >> argument;) {
    if (argument.starts_with(flag + '=')) return argument.substr(flag.size() + 1);
    if (argument == flag && arguments >> argument) return argument;
  }
  return "";
}

// The names in a keyword, in a list of keywords, or in "a,b".
std::vector<std::string> option_names(const std::string& log, const std::string& key) {
  checker::Value value = test_option(log, key);
  if (value.is_nil()) value = command_line_option(log, "--" + key);
  const checker::List* list = value.get_if<checker::List>();
  std::vector<std::string> names;
  for (const checker::Value& element : list == nullptr ? checker::List{value} : *list) {
    const std::string* text = element.get_if<std::string>();
    std::istringstream parts(text == nullptr ? "" : *text);
    for (std::string name; std::getline(parts, name, ',');) names.push_back(name);
  }
  return names;
}

std::string option_name(const std::string& log, const std::string& key) {
  const std::vector<std::string> names = option_names(log, key);
  return names.empty() ? "" : names.front();
}

// As in 20260301T100000.000Z.
bool is_start_time(const std::string& name) {
  constexpr std::size_t date = 8;
  return name.size() > date && name.find_first_not_of("0123456789") == date && name[date] == 'T';
}

}  // namespace

RecordedTest recorded_test(const std::filesystem::path& path) {
  const std::filesystem::path directory = store_directory_of(path);
  if (directory.empty()) return {};
  const std::string log = start_of_log(directory);
  RecordedTest test{.workload = option_name(log, "workload"),
                    .consistency_models = option_names(log, "expected-consistency-model"),
                    .isolation = option_name(log, "isolation"),
                    .negative_balances = test_option(log, "negative-balances?") == checker::Value(true)};
  if (test.workload.empty()) test.workload = command_line_option(log, "-w");
  if (test.workload.empty() && is_start_time(directory.filename().string())) {
    test.workload = directory.parent_path().filename().string();
  }
  if (test.consistency_models.empty()) test.consistency_models = option_names(log, "consistency-models");
  if (test.consistency_models.empty()) test.consistency_models = option_names(log, "consistency-model");
  const checker::Value total = test_option(log, "total-amount");
  if (const auto* amount = total.get_if<std::int64_t>()) test.total_amount = *amount;
  return test;
}

}  // namespace ordeal::harness
