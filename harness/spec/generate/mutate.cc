#include "harness/spec/generate/mutate.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <numeric>
#include <utility>

#include "harness/spec/generate/builder.h"
#include "harness/spec/plan/nemesis_section.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/schema/input_file.h"
#include "harness/spec/script/names.h"
#include "harness/spec/target/client_abilities.h"
#include "harness/spec/target/pace.h"
#include "nemesis/plan/draw.h"

namespace ordeal::harness::generate {
namespace {

using namespace std::chrono_literals;
using script::Script;
using script::Step;

auto position(Script& script, std::size_t index) {
  return script.steps.begin() + static_cast<std::ptrdiff_t>(index);
}

// As opposed to n4, which may be a spare that is not running.
bool is_bound_name(const std::string& name) {
  return name.front() >= 'A' && name.front() <= 'Z';
}

// Increments are never moved or repeated. A server rightly takes an old serial number for a retry, and the history
// would show a lost increment.
bool is_increment(const Step& step) {
  return call_in(step) != nullptr && call_in(step)->f == "increment";
}

// New steps use only the names that are in scope at their position. Existing steps go only where the rules for names
// allow them.
class Mutator {
 public:
  Mutator(Script& script, std::uint64_t seed, const Target& target) : script_(script), random_(seed), target_(target) {}

  void mutate() {
    constexpr std::array weighted{&Mutator::remove,       &Mutator::swap,      &Mutator::repeat,
                                  &Mutator::replace_node, &Mutator::add_fault, &Mutator::add_fault};
    for (std::uint64_t left = 1 + random_.below(4); left > 0; --left) (this->*random_.one_of(weighted))();
    for (std::uint64_t left = random_.below(8); left > 0; --left) add_request();
  }

 private:
  // Applies `edit` at a random index among those for which it returns true, if there is one.
  void at_random_step(const std::function<bool(std::size_t)>& edit) {
    std::vector<std::size_t> indexes(script_.steps.size());
    std::iota(indexes.begin(), indexes.end(), 0);
    random_.shuffle(indexes);
    for (const std::size_t index : indexes) {
      if (edit(index)) return;
    }
  }

  void remove() {
    at_random_step([&](std::size_t index) { return script_.steps.size() > 1 && remove_step(script_, index); });
  }

  void swap() {
    at_random_step([&](std::size_t index) {
      Step &one = script_.steps[index], &other = script_.steps[random_.below(script_.steps.size())];
      if (one == other || is_increment(one) || is_increment(other)) return false;
      std::swap(one, other);
      if (is_well_formed(script_)) return true;
      std::swap(one, other);
      return false;
    });
  }

  void repeat() {
    const std::size_t to = random_position();
    script::Scope scope = scope_at(to);
    at_random_step([&](std::size_t index) {
      const Step step = script_.steps[index];
      const script::StepNames names = names_in(step);
      const bool is_paired = !names.ends.empty() || step.action == script::Action(Heal{}) ||
                             (!names.defines.empty() && script::awaited<script::Leader>(step) == nullptr);
      if (is_paired || is_increment(step) || scope.add(step)) return false;
      script_.steps.insert(position(script_, to), step);
      return true;
    });
  }

  void replace_node() {
    at_random_step([&](std::size_t index) {
      std::vector<std::string*> nodes = node_references(script_.steps[index]);
      std::erase_if(nodes, [](const std::string* name) { return !is_bound_name(*name); });
      if (!nodes.empty()) *random_.one_of(nodes) = random_node(index);
      return !nodes.empty();
    });
  }

  void add_fault() {
    const auto [begin, end] = std::minmax({random_position(), random_position()});
    const Names node{random_node(begin)}, peer{random_node(begin)};
    std::uint64_t kind = random_.below(target_.transfer ? 7 : 6);
    if ((kind == 0 && target_.is_volatile) || (kind == 2 && !offers(target_, {nemesis::PowerFailureSpec{}}))) kind = 1;
    if (kind == 0) builder_.heal(builder_.kill(node));
    if (kind == 1) builder_.heal(builder_.pause(node));
    if (kind == 2) builder_.heal(builder_.fail_power(node, /*torn=*/random_.heads()));
    if (kind == 3) builder_.heal(builder_.cut(node, peer));
    if (kind == 4) builder_.heal(builder_.drop(node, peer));
    if (kind == 5)
      builder_.heal(builder_.delay(node, peer, pace_.stretch(random_.one_of(std::array{20ms, 150ms, 600ms}))));
    if (kind == 6) builder_.transfer(node.front(), peer.front(), 300ms);
    insert_new_steps(begin, end);
  }

  // The response is received later, so that the other steps keep their pace.
  void add_request() {
    const auto [begin, end] = std::minmax({random_position(), random_position()});
    script::Call call{.at = random_node(begin), .f = "read"};
    if (std::holds_alternative<workloads::RegisterSpec>(script_.settings.workload) && random_.heads()) {
      call.f = "write";
      call.value = ++last_value_;
    } else if (random_.heads() && why_not_able(target_.client, call.f, "lease").empty()) {
      call.read_modes = {"lease"};
    }
    if (!why_not_able(target_.client, call.f, call.read_modes.front()).empty()) return;
    builder_.add(builder_.send(call));
    insert_new_steps(begin, end);
  }

  // Inserts the builder's first step at `begin`, and its second at `end` unless `heal: all` has made that obsolete.
  void insert_new_steps(std::size_t begin, std::size_t end) {
    const std::vector<Step> steps = builder_.take_steps();
    script_.steps.insert(position(script_, begin), steps.front());
    if (steps.size() > 1 && !scope_at(end + 1).add(steps.back())) {
      script_.steps.insert(position(script_, end + 1), steps.back());
    }
  }

  // The first step is left alone, because it usually waits for the first leader.
  std::size_t random_position() { return 1 + random_.below(script_.steps.size()); }

  script::Scope scope_at(std::size_t index) const {
    script::Scope scope(script_.settings);
    for (std::size_t i = 0; i < index; ++i) scope.add(script_.steps[i]);
    return scope;
  }

  std::string random_node(std::size_t index) {
    Names nodes = scope_at(index).defined(script::Name::Kind::node);
    std::erase_if(nodes, std::not_fn(is_bound_name));
    return random_.one_of(nodes.empty() ? node_names(script_.settings.nodes) : nodes);
  }

  Script& script_;
  nemesis::Draw random_;
  const Target& target_;
  const Pace pace_ = pace_of(target_, script_.settings.knobs);
  Builder builder_{1000};  // above the numbers in hand-written names and values
  std::int64_t last_value_ = 1000;
};

// A corrupted file may keep a server from ever starting again, and a wrong monotonic clock breaks leases. A correct
// server tolerates both where the test has them, but not everywhere. Tests with a load are too slow.
bool is_safe_to_mutate(const Script& script) {
  return !script.has_load && std::ranges::none_of(script.steps, [](const Step& step) {
    const auto* inject = std::get_if<script::Inject>(&step.action);
    return inject != nullptr && (std::holds_alternative<nemesis::CorruptFile>(inject->fault) ||
                                 std::holds_alternative<nemesis::ClockChange>(inject->fault));
  });
}

}  // namespace

bool remove_step(Script& script, std::size_t index) {
  Script shorter = script;
  auto later = shorter.steps.erase(position(shorter, index));
  for (const script::Name& name : names_in(script.steps[index]).defines) {
    later = std::find_if(later, shorter.steps.end(),
                         [&](const Step& step) { return std::ranges::count(names_in(step).ends, name) > 0; });
    if (later == shorter.steps.end()) break;
    auto* heal = std::get_if<Heal>(&later->action);
    if (heal != nullptr) std::erase(heal->names, name.text);
    if (heal == nullptr || heal->names.empty()) later = shorter.steps.erase(later);
  }
  if (!is_well_formed(shorter)) return false;
  script = std::move(shorter);
  return true;
}

Script mutate(Script base, std::uint64_t seed, const Target& target) {
  base.description = fmt::format("Random variation of {}; seed {}", base.settings.name, seed);
  base.settings.name = varied_scenario;
  base.strict = false;
  const Duration longest = pace_of(target, base.settings.knobs).stretch(1s);
  for (Step& step : base.steps) {  // a search gains more from many runs than from long waits
    const auto* sleep = script::awaited<script::Elapsed>(step);
    if (sleep != nullptr && sleep->duration > longest) step.action = script::Await{script::Elapsed{longest}};
  }
  Mutator(base, seed, target).mutate();
  return base;
}

std::optional<Script> mutable_script(script::Scenario scenario, const Target& target) {
  scenario.fallback.reset();
  script::Compiled compiled = compile(scenario, target);
  if (!compiled.unsupported.empty() || !is_safe_to_mutate(compiled.script)) return std::nullopt;
  return std::move(compiled.script);
}

Script mutate_one_of(Names scenarios, const std::function<script::Scenario(const std::string&)>& load,
                     std::uint64_t seed, const Target& target) {
  nemesis::Draw(~seed).shuffle(scenarios);  // independently of the mutations
  for (const std::string& name : scenarios) {
    if (const auto base = mutable_script(load(name), target)) return mutate(*base, seed, target);
  }
  throw ConfigError(fmt::format(
      "varied: target {} supports no scenario that can be varied; `ordeal list scenarios --target TARGET` shows why",
      target.name));
}

}  // namespace ordeal::harness::generate
