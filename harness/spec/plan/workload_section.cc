// The `workload` of a plan, derived from the description of each workload (workloads/description.h).

#include <fmt/format.h>

#include <algorithm>

#include "harness/spec/plan/plan_sections.h"

namespace ordeal::harness {
namespace {

using workloads::WorkloadSpec;

constexpr std::string_view workload_name_help =
    "`name` selects a [workload](workloads.md), or is `any` to let the seed choose; the other keys are its options";

struct OperationWeight {
  std::string_view operation;
  int& weight;
  bool needed;
};

void describe_mix(Keys& workload, const std::vector<OperationWeight>& weights) {
  constexpr std::string_view help = "Relative weight of each operation";
  const Describe describe = [&](Keys& keys) {
    for (const OperationWeight& one : weights) keys.add(one.operation, one.weight, an_integer(0, 1'000'000), help);
    for (const OperationWeight& one : weights) {
      keys.reject_map_if(one.needed && one.weight == 0,
                         fmt::format("the weight of {} is 0, so there would be nothing to read; use a positive weight",
                                     one.operation));
    }
    keys.reject_map_if(std::ranges::all_of(weights, [](const OperationWeight& one) { return one.weight == 0; }),
                       "all weights are 0, so clients would do nothing; give at least one operation a positive weight");
  };
  workload.add_section("mix", describe, help);
  workload.show(Keys::print_flow(describe));  // `ordeal list workloads` shows the default
}

void describe_read_mode(Keys& keys, std::string& mode) {
  std::vector<std::string_view> modes{"any"};
  modes.insert(modes.end(), workloads::read_modes().begin(), workloads::read_modes().end());
  keys.add("read", mode, a_word("read mode", modes),
           "Read mode: linearizable, lease, follower or local; any mixes the linearizable modes across clients");
}

template <typename Spec>
struct OptionKeys {
  Keys& keys;
  Spec& spec;

  void number(const workloads::About& about, auto value) {
    keys.add(about.name, std::invoke(value, spec), an_integer(about.least, about.most), about.help);
  }
  void read_mode(auto value) { describe_read_mode(keys, std::invoke(value, spec)); }
  void mix(const workloads::Shares<Spec>& shares) {
    std::vector<OperationWeight> weights;
    for (const auto& one : shares) weights.push_back({one.f, spec.*one.share, one.needed});
    describe_mix(keys, weights);
  }
};

// nullptr stands for `any`, which has no options.
void describe_options(Keys& keys, WorkloadSpec* workload, int clients) {
  const std::string_view name =
      workload == nullptr ? "any" : std::visit([](const auto& spec) { return spec.name; }, *workload);
  keys.add("name", a_word("", {name}), workload_name_help, {.required = name != workloads::RegisterSpec::name});
  keys.show(std::string(name));
  const auto describe = [&]<typename Spec>(Spec& spec) {
    OptionKeys<Spec> options{keys, spec};
    Spec::describe(options);
    if constexpr (requires { spec.mistake(clients); }) {
      if (const auto mistake = spec.mistake(clients)) keys.reject_map_if(true, *mistake);
    }
  };
  if (workload != nullptr) std::visit(describe, *workload);
}

std::vector<WorkloadSpec> default_workloads() {
  std::vector<WorkloadSpec> all;
  workloads::Workloads::for_each([&]<typename Spec>(std::type_identity<Spec>) { all.emplace_back(Spec()); });
  return all;
}

Shape workload_shape() {
  Shape shape(Shape::Kind::any_of);
  for (WorkloadSpec& one : default_workloads())
    shape.parts.push_back(Keys::expand(section_shape([&](Keys& keys) { describe_options(keys, &one, 1); })));
  return shape | section_shape([](Keys& keys) { describe_options(keys, nullptr, 1); });
}

}  // namespace

ValueType<std::string> a_workload_name() {
  std::vector<std::string_view> names;
  workloads::Workloads::for_each([&]<typename Spec>(std::type_identity<Spec>) { names.push_back(Spec::name); });
  return a_word("workload", names);
}

void describe_workload(Keys& keys, Plan& plan) {
  static const Shape shape = workload_shape();
  const Describe options = [&](Keys& inner) {
    describe_options(inner, plan.any_workload ? nullptr : &plan.workload, plan.clients);
  };
  const Given given =
      keys.add("workload", shape, workload_name_help, {.block = true, .by_default = "`{name: register}`"});
  if (keys.is_printing()) keys.show(yaml_block(Keys::print(options)));
  if (!given) return;
  // The name determines the other keys, so it is read first.
  if (const YamlNode* name = find(given->node, "name")) {
    plan.any_workload = name->text == "any";
    if (!plan.any_workload) a_workload_name().read({*name, given->path + ".name"});
    for (const WorkloadSpec& one : default_workloads()) {
      if (workloads::name_of(one) == name->text) plan.workload = one;
    }
  }
  Keys::read(*given, options);
}

}  // namespace ordeal::harness
