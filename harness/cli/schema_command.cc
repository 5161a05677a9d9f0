// `ordeal schema KIND`: prints the JSON Schema of a kind of YAML file.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <memory>

#include "harness/cli/file_kinds.h"
#include "harness/cli/one_of.h"
#include "harness/cli/subcommands.h"
#include "harness/record/results/exit_code.h"
#include "harness/spec/schema/shape.h"

namespace ordeal::harness {

Action declare_schema(CLI::App& app) {
  auto name = std::make_shared<std::string>();
  std::vector<std::string> names;
  for (const FileKind& kind : file_kinds) names.emplace_back(kind.name);
  app.add_option("KIND", *name, fmt::format("One of: {}", fmt::join(names, ", ")))->required()->check(one_of(names));
  app.footer("Example: ordeal schema scenario > scenario.schema.json");
  return [name] {
    fmt::print("{}", json_schema(std::ranges::find(file_kinds, *name, &FileKind::name)->shape(), *name));
    return static_cast<int>(ExitCode::valid);
  };
}

}  // namespace ordeal::harness
