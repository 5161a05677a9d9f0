#include "harness/study/bundle/bundle_commands.h"

#include <re2/re2.h>

#include "harness/spec/schema/input_file.h"
#include "harness/spec/schema/shell_word.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness {
namespace {

void list_commands(const YamlNode& node, const std::string& path, std::vector<std::string>& lines) {
  static const re2::RE2 executed(
      R"((^|\.)(adapter|binary|command|environment|^files|image|join|knobs|stdin|[\w-]+-args)(\.|$))");
  std::string arguments = node.text.empty() ? "" : " " + shell_word(node.text);
  for (const YamlNode& item : node.items) {
    if (item.kind == YamlNode::Kind::scalar) {
      arguments += " " + shell_word(item.text);
    } else {
      list_commands(item, path, lines);
    }
  }
  if (!arguments.empty() && re2::RE2::PartialMatch(path, executed)) lines.push_back(path + ":" + arguments);
  for (const Entry& entry : node.entries)
    list_commands(entry.value, path.empty() ? entry.key : path + "." + entry.key, lines);
}

}  // namespace

std::vector<std::string> bundle_commands(const RunDirectory& unpacked) {
  std::vector<std::string> lines;
  const std::string target = load_target_file(unpacked.target(), {}).yaml;
  list_commands(parse_document(target, unpacked.target()), "", lines);
  for (const std::filesystem::path& file : {unpacked.scenario(), unpacked.shrunk_scenario(), unpacked.regression()}) {
    if (std::filesystem::exists(file))
      list_commands(parse_document(read_input_file(file, "scenario"), file), file.stem(), lines);
  }
  return lines;
}

}  // namespace ordeal::harness
