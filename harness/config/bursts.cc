#include "harness/config/bursts.h"

#include <fmt/format.h>

#include "harness/config/fault_values.h"

namespace ordeal::harness {

std::optional<Bursts> bursts_of(const Setting& setting) {
  if (is_the_word(setting, "none")) return std::nullopt;
  const Section section(setting, {"duration", "gap"});
  Bursts bursts;
  if (const auto lasting = section.find("duration")) bursts.lasting = duration_range_of(*lasting);
  if (const auto apart = section.find("gap")) bursts.apart = duration_range_of(*apart);
  return bursts;
}

std::string bursts_text(const std::optional<Bursts>& bursts) {
  if (!bursts) return "none";
  return fmt::format("{{duration: {}, gap: {}}}", plan_text(bursts->lasting), plan_text(bursts->apart));
}

}  // namespace ordeal::harness
