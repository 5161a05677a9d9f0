// The key `test` of a target file.

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "checker/formats/foreign/field_mapping.h"
#include "checker/pipeline/catalogue.h"
#include "checker/transactions/consistency.h"
#include "harness/spec/target/target_sections.h"

namespace ordeal::harness {
namespace {

const Allowed of_test_command{{"scratch", "binary", "members", "first.node", "first.ip", "node-count", "group",
                               "tls.ca", "tls.cert", "tls.key", "nodes:..."},
                              true};

std::string history_path_of(const Setting& setting) {
  constexpr std::string_view scratch = "${scratch}/";
  std::string text = text_of(setting);
  if (text.starts_with(scratch)) text.erase(0, scratch.size());
  const std::filesystem::path path = std::filesystem::path(text).lexically_normal();
  if (path.empty() || path.is_absolute() || *path.begin() == ".." || text.find("${") != std::string::npos)
    refuse(setting,
           fmt::format("{} is not a path in the scratch directory, such as history.jsonl", described(setting)));
  return path;
}

std::string field_mapping_of(const Setting& setting) try {
  checker::parse_field_mapping(text_of(setting));
  return text_of(setting);
} catch (const std::invalid_argument& error) {
  refuse(setting, error.what());
}

void describe_driver_history(Keys& keys, DriverHistorySpec& history) {
  keys.add("path", history.path, a_string(history_path_of), "File, or directory of files, relative to `${scratch}`",
           {.required = true, .shorthand = true});
  std::vector<std::string_view> models;
  for (const checker::Judge& model : checker::judges()) models.push_back(model.name);
  keys.add("model", history.model, a_word("model", models), "As `--model` of `ordeal check`",
           {.by_default = "inferred"});
  keys.add("initial", history.initial, a_string(), "Initial value of every key, such as `nil`",
           {.by_default = "inferred"});
  keys.add("consistency-model", history.consistency_model, a_word("consistency model", checker::consistency_names()),
           "Consistency model for transactions", {.by_default = "`strict-serializable`"});
  keys.add("fields", history.fields, a_list(a_string(field_mapping_of), "[outcome=Output.Ok]"),
           "As `--field` of `ordeal check`");
}

void describe_test_programs(Keys& keys, TestSpec& test) {
  using enum CommandKind;
  const auto add = [&](const char* name, CommandKind kind, std::string_view help) {
    TestCommand command{kind, name};
    if (keys.add(name, command.arguments, an_argument_list(R"([python3, "${here}/test.py"])", of_test_command), help))
      test.commands.push_back(command);
  };
  CommandKind driver = singleton_driver;
  keys.add(
      "repeat", driver,
      a_choice("repetition", {{"once", singleton_driver}, {"serial", serial_driver}, {"parallel", parallel_driver}}),
      "Whether `driver` runs once, again and again, or in several copies at a time");
  add("setup", first, "Command that runs before the first fault");
  add("driver", driver, "Command that runs under faults");
  add("verifier", finally, "Command that runs after the driver has exited and all faults are healed");
  if (keys.add("template", test.template_directory, a_template(of_no_node),
               "Alternative to the four keys above: a [test template](../guides/own-tests.md#test-templates), or a "
               "directory of templates")) {
    keys.reject_key_if(!test.template_directory.starts_with('/'),
                       R"(the path is relative; use an absolute path, such as "${here}/tests")");
    keys.reject({"setup", "driver", "verifier", "repeat"}, "cannot be combined with template; remove one of them");
  } else {
    keys.require("driver", R"(specify a command, such as [python3, "${here}/test.py"], or a template)");
  }
}

void describe_test_section(Keys& keys, TestSpec& test) {
  describe_test_programs(keys, test);
  keys.add("concurrency", test.concurrency, an_integer(1, 64), "Number of parallel drivers that run at a time");
  if (const Given map = keys.add("environment", map_shape(a_string()), "Additional environment variables"))
    test.environment = read_environment(*map, of_test_command);
  describe_own_image(keys, test.image, "[Image](#container-images) that holds the commands or the template");
  if (test.image) test.image->spec.program = "sh";  // as with `docker exec`, the image needs no entrypoint
  keys.add("history", test.history, a_section<DriverHistorySpec>(describe_driver_history),
           "[History](../guides/own-tests.md#check-a-history) that the drivers write");
  keys.add(
      "within", test.within, a_duration(),
      "Time allowed for the setup, for the first request, for the drivers to exit after healing, and for the verifier");
  keys.add("needs-traffic", test.needs_traffic, a_boolean(),
           "Whether faults and a pass require that the commands send data to a node over IP");
  keys.add("private-tmp", test.private_tmp, a_boolean(),
           "Whether the commands' changes to `/tmp`, `/var/tmp` and `$TMPDIR` belong to one run");
}

}  // namespace

void describe_test(Keys& keys, Target& target) {
  if (!keys.add("test", target.test, a_section<TestSpec>(describe_test_section),
                "[Your own workload and verifier](#test-commands), which replace `client`"))
    return;
  target.client.is_disabled = true;
  if (!target.calibration) target.calibration.emplace();  // a measurement would write
}

}  // namespace ordeal::harness
