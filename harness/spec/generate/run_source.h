// The sources of runs that are not files: the generators, and the sweep. Pure; any thread.

#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "harness/spec/script/script.h"
#include "harness/spec/target/capabilities.h"

namespace ordeal::harness {

struct RunSource {
  std::string_view name{}, description{};  // without a description, it is not offered for completion
  script::Script (*generate)(std::uint64_t seed, const Capabilities& capabilities) = nullptr;
  // Its runs are independent samples, and consecutive seeds cycle through its main choices.
  bool is_search = false;
  bool is_sweep = false;         // each run is the next attempt of a sweep
  bool takes_images = false;     // that sweep uses crash images
  bool measures_growth = false;  // its runs are long, and need real time

  bool needs_simulation() const { return is_sweep && !takes_images; }
};

std::span<const RunSource> run_sources();
// For the name of a file, all members are empty.
const RunSource& source_named(std::string_view name);

}  // namespace ordeal::harness
