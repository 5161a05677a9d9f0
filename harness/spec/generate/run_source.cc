#include "harness/spec/generate/run_source.h"

#include <algorithm>

#include "harness/spec/generate/growth_script.h"
#include "harness/spec/generate/random_script.h"

namespace ordeal::harness {

std::span<const RunSource> run_sources() {
  static constexpr RunSource table[] = {
      {"random", "Generate a scenario from the seed", generate::random_script, /*is_search=*/true},
      {"theme", "Generate a short race from the seed", generate::theme_script, /*is_search=*/true},
      {"storm", "Generate dense, overlapping faults from the seed", generate::storm_script, /*is_search=*/true},
      {"storage", "Generate many crashes during syncs, snapshots and maintenance", generate::storage_script,
       /*is_search=*/true},
      {"operations", "Generate a backup, recovery, upgrade or other task of an operator", generate::operations_script,
       /*is_search=*/true},
      {.name = "growth",
       .description = "Repeat random faults and look for resource leaks",
       .generate = generate::growth_script,
       .measures_growth = true},
      {.name = "sweep", .is_sweep = true},
      {.name = "images", .is_sweep = true, .takes_images = true}};
  return table;
}

const RunSource& source_named(std::string_view name) {
  static constexpr RunSource file;
  const std::span<const RunSource> all = run_sources();
  const auto found = std::ranges::find(all, name, &RunSource::name);
  return found == all.end() ? file : *found;
}

}  // namespace ordeal::harness
