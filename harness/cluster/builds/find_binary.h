// Finds a target's program.

#pragma once

#include <filesystem>
#include <optional>
#include <string>

namespace ordeal::harness {

// A name is looked up beside `ordeal` (`program_folder`) first, then on PATH; a name with a slash is used as a path.
// The result is absolute and executable. nullopt: not found; the caller reports that, with the target's install hint.
std::optional<std::filesystem::path> find_binary(const std::string& name, const std::filesystem::path& program_folder);

// Looks a command up on PATH, like a shell; the result is absolute.
std::optional<std::filesystem::path> find_on_path(const std::string& name);

}  // namespace ordeal::harness
