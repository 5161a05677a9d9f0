// `ordeal supervise`, which ordeal itself starts in a node with several roles.

#include <CLI/CLI.hpp>

#include "harness/cli/subcommands.h"
#include "harness/cluster/groups/supervisor.h"

namespace ordeal::harness {

Action declare_supervise(CLI::App& app) {
  app.group("")->prefix_command()->fallthrough(false);
  return [&app] { return supervise_roles(app.remaining()); };
}

}  // namespace ordeal::harness
