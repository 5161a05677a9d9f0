#include "harness/config/workload_section.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>

namespace ordeal::harness {
namespace {

using workloads::Shares;
using workloads::Workloads;

constexpr std::int64_t most_share = 1'000'000;

// The keys that are allowed below `workload`.
struct OptionKeys {
  std::vector<std::string_view> names{"name"};

  void number(const workloads::About& about, auto) { names.push_back(about.name); }
  void read_mode(auto) { names.push_back("read"); }
  void mix(const auto&) { names.push_back("mix"); }
};

template <typename Spec>
void read_mix(const Setting& setting, const Shares<Spec>& shares, Spec& spec) {
  std::vector<std::string_view> operations;
  for (const auto& one : shares) operations.push_back(one.f);
  const Section mix(setting, operations);
  for (const auto& one : shares) {
    if (const auto given = mix.find(one.f)) spec.*one.share = static_cast<int>(whole_number_of(*given, 0, most_share));
  }
  for (const auto& one : shares) {
    if (!one.needed || spec.*one.share > 0) continue;
    refuse(setting,
           fmt::format("the weight of {} is 0, so there would be nothing to read; use a positive weight", one.f));
  }
  if (std::ranges::all_of(shares, [&](const auto& one) { return spec.*one.share == 0; })) {
    refuse(setting, "all weights are 0, so clients would do nothing; give at least one operation a positive weight");
  }
}

template <typename Spec>
struct OptionReader {
  const Section& section;
  Spec& spec;

  void number(const workloads::About& about, auto value) {
    const auto given = section.find(about.name);
    if (given) std::invoke(value, spec) = static_cast<int>(whole_number_of(*given, about.least, about.most));
  }
  void read_mode(auto value) {
    std::vector<std::string_view> modes{"any"};  // for `any`, each client uses another mode (client_abilities.h)
    modes.insert(modes.end(), workloads::read_modes().begin(), workloads::read_modes().end());
    if (const auto given = section.find("read")) std::invoke(value, spec) = one_of(*given, "read mode", modes);
  }
  void mix(const Shares<Spec>& shares) {
    if (const auto given = section.find("mix")) read_mix(*given, shares, spec);
  }
};

// Writes each option with its value as in a plan.
template <typename Spec>
struct OptionWriter {
  const Spec& spec;
  std::vector<WorkloadOption> options{};

  void number(const workloads::About& about, auto value) {
    add(about.name, std::to_string(std::invoke(value, spec)), about.help);
  }
  void read_mode(auto value) {
    add("read", std::invoke(value, spec),
        "Read mode: linearizable, lease, follower or local; any mixes the linearizable modes across clients");
  }
  void mix(const Shares<Spec>& shares) {
    std::string text;
    for (const auto& one : shares) text += fmt::format("{}{}: {}", text.empty() ? "" : ", ", one.f, spec.*one.share);
    add("mix", "{" + text + "}", "Relative weight of each operation");
  }

 private:
  void add(std::string_view name, std::string value, std::string_view help) {
    options.push_back({std::string(Spec::name), std::string(name), std::move(value), std::string(help)});
  }
};

template <typename Spec>
std::vector<WorkloadOption> options_of(const Spec& spec) {
  OptionWriter<Spec> writer{spec};
  Spec::describe(writer);
  return std::move(writer.options);
}

template <typename Spec>
Spec read_spec(const Setting& setting, int clients) {
  OptionKeys keys;
  Spec::describe(keys);
  const Section section(setting, keys.names);
  Spec spec;
  OptionReader<Spec> reader{section, spec};
  Spec::describe(reader);
  if constexpr (requires { spec.mistake(clients); }) {
    if (const auto mistake = spec.mistake(clients)) refuse(setting, *mistake);
  }
  return spec;
}

}  // namespace

bool is_any_workload(const Setting& setting) {
  const YamlNode* name = find(setting.node, "name");
  if (name == nullptr || name->kind != YamlNode::Kind::scalar || name->text != "any") return false;
  [[maybe_unused]] const Section refuses_options(setting, {"name"});  // the options are drawn as well
  return true;
}

// The workload's name determines the allowed keys, so it is read first.
workloads::WorkloadSpec read_workload(const Setting& setting, int clients) {
  std::vector<std::string_view> names;
  Workloads::for_each([&]<typename Spec>(std::type_identity<Spec>) { names.push_back(Spec::name); });
  std::string name(names.front());
  if (const YamlNode* written = find(setting.node, "name")) {
    name = one_of({*written, setting.path + ".name"}, "workload", names);
  }
  workloads::WorkloadSpec workload;
  Workloads::for_each([&]<typename Spec>(std::type_identity<Spec>) {
    if (Spec::name == name) workload = read_spec<Spec>(setting, clients);
  });
  return workload;
}

std::string workload_yaml(const workloads::WorkloadSpec& workload) {
  std::string text = fmt::format("workload:\n  name: {}\n", workloads::name_of(workload));
  const auto options = std::visit([](const auto& spec) { return options_of(spec); }, workload);
  for (const WorkloadOption& option : options) text += fmt::format("  {}: {}\n", option.name, option.usual);
  return text;
}

std::vector<WorkloadOption> workload_options() {
  std::vector<WorkloadOption> all;
  Workloads::for_each([&]<typename Spec>(std::type_identity<Spec>) {
    for (WorkloadOption& option : options_of(Spec())) all.push_back(std::move(option));
  });
  return all;
}

}  // namespace ordeal::harness
