// The inputs that are measured: recorded histories, and generated ones, which the names of their classes describe. One
// thread.

#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "checker/event_source.h"
#include "checker/linearizable.h"

namespace ordeal::checker {

struct Input {
  std::string name;
  std::string expected;  // the expected verdict; empty: unknown
  LinearizableOptions options = {};
  std::function<std::unique_ptr<EventSource>()> open = {};  // the input must outlive the source
};

// `name` is the name of a class (checker/testing/generator.h, model_histories.h). A history of up to two million
// operations is held in memory; a longer one is drawn while it is read, so its drawing is measured as well. Throws
// std::invalid_argument.
Input generated_input(const std::string& name, std::uint64_t seed);

// The histories that `folder`/expected.tsv lists. Throws std::runtime_error when there is none.
std::vector<Input> recorded_inputs(const std::filesystem::path& folder);

}  // namespace ordeal::checker
