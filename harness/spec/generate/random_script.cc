#include "harness/spec/generate/random_script.h"

#include <utility>

#include "harness/spec/generate/episodes/strategies.h"

namespace ordeal::harness::generate {

script::Script for_load_of(const Capabilities& capabilities, script::Script generated) {
  if (capabilities.can(Capability::send_requests)) return generated;
  using namespace script;
  generated.strict = generated.has_load = false;
  for (Step& step : std::exchange(generated.steps, {})) {
    const auto is = [&]<typename... Kinds>(const Kinds*... found) { return ((found != nullptr) || ...); };
    const Action* action = &step.action;
    if (is(std::get_if<Invoke>(action), std::get_if<Bulk>(action), awaited<Progress>(step))) {
      generated.steps.push_back({Await{Elapsed{std::chrono::milliseconds(50)}}});
    } else if (!is(std::get_if<Send>(action), std::get_if<Receive>(action), std::get_if<SwitchLoad>(action),
                   std::get_if<CompareState>(action), awaited<ClientsContinue>(step))) {
      generated.steps.push_back(std::move(step));
    }
  }
  return generated;
}

script::Script random_script(std::uint64_t seed, const Capabilities& capabilities) {
  std::optional<script::Script> theme = seed % 2 == 1 ? theme_at(seed, seed / 2, capabilities) : std::nullopt;
  return theme ? *std::move(theme) : grammar_script(seed, seed / 2, capabilities);
}

script::Script theme_script(std::uint64_t seed, const Capabilities& capabilities) {
  std::optional<script::Script> theme = theme_at(seed, seed, capabilities);
  return theme ? *std::move(theme) : random_script(seed, capabilities);
}

}  // namespace ordeal::harness::generate
