// The key `test` of a target file: the project's own programs, which replace ordeal's clients. Plain values; any
// thread.

#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/spec/target/image_spec.h"

namespace ordeal::harness {

// The kinds, and their names, are those of Antithesis's test templates.
enum class CommandKind : std::uint8_t {
  first,
  singleton_driver,
  serial_driver,
  parallel_driver,
  anytime,
  eventually,
  finally
};
inline constexpr std::array<std::string_view, 7> command_kind_names{
    "first", "singleton_driver", "serial_driver", "parallel_driver", "anytime", "eventually", "finally"};

inline bool is_driver(CommandKind kind) {
  return kind >= CommandKind::singleton_driver && kind <= CommandKind::parallel_driver;
}
inline bool runs_under_faults(CommandKind kind) {
  return is_driver(kind) || kind == CommandKind::anytime;
}
inline bool is_verifier(CommandKind kind) {
  return kind >= CommandKind::eventually;
}

struct TestCommand {
  CommandKind kind = CommandKind::first;
  std::string name{};
  std::vector<std::string> arguments{};  // templates
  bool operator==(const TestCommand&) const = default;
};

// A history that the drivers write. The strings are the flags of `ordeal check`; an empty one is inferred.
struct DriverHistorySpec {
  std::string path{};  // relative to the scratch directory
  std::string model{}, initial{}, consistency_model{};
  std::vector<std::string> fields{};
  bool operator==(const DriverHistorySpec&) const = default;
};

struct TestSpec {
  std::vector<TestCommand> commands{};  // empty: they are in the template
  std::string template_directory{};
  std::size_t concurrency = 3;  // of parallel drivers
  std::map<std::string, std::string> environment{};
  std::optional<OwnImage> image{};
  std::optional<DriverHistorySpec> history{};
  std::chrono::nanoseconds within = std::chrono::minutes(1);
  bool needs_traffic = true, private_tmp = true;
  bool operator==(const TestSpec&) const = default;
};

}  // namespace ordeal::harness
