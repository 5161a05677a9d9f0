// The migration of the YAML files in run directories and bundles. Versions up to 0.4.0 stored some keys, values and
// variables under names that no reader knows. Pure; any thread.

#pragma once

#include <string>
#include <string_view>

namespace ordeal::harness {

// Changes only those names, so comments and line numbers stay. `kind` is "plan", "target" or "scenario". Throws
// ConfigError, which names `file`, if the text is not YAML.
std::string with_current_names(std::string yaml, std::string_view kind, const std::string& file);

}  // namespace ordeal::harness
