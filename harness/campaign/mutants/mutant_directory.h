// Where the mutants, their programs and their plans are. Any thread.

#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/campaign/mutants/mutant.h"

namespace ordeal::harness {

// Every NAME.patch of a folder, sorted by name. Throws ConfigError if there is none, or if one cannot be read.
std::vector<Mutant> load_mutants(const std::filesystem::path& folder);

// The build of the mutant `name`: next to `program`, and named as builds.yaml in `folder` specifies. A name with a
// slash is the path of any build. Throws ConfigError if it is missing, and warns if it is older than its patch.
std::filesystem::path mutant_binary(const std::string& name, const std::filesystem::path& folder,
                                    const std::filesystem::path& program);

// The file of a plan that a header or --plan names: NAME is in configs/campaigns, configs/mutants or configs;
// scenarios/NAME is configs/scenarios/NAME.yaml; any other name with a slash or the ending .yaml is a path from the
// working directory, or else from the repository's root. Throws ConfigError.
std::filesystem::path find_mutant_plan(const std::string& name, const std::filesystem::path& configs);

}  // namespace ordeal::harness
