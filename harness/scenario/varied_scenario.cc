#include "harness/scenario/varied_scenario.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include "harness/config/aliases.h"
#include "harness/config/config_error.h"
#include "harness/config/input_file.h"
#include "harness/scenario/scenario.h"
#include "nemesis/plan/draw.h"

namespace ordeal::harness {
namespace {

constexpr int most_tries = 200;  // since many changes result in no valid scenario

// A place in a line that names a node: "L" and "F" in `cut: {between: L, and: [F]}`.
struct Word {
  std::size_t begin = 0, length = 0;
};
std::vector<Word> node_names_in(std::string_view line) {
  std::vector<Word> words;
  for (std::size_t begin = 0; begin < line.size();) {
    std::size_t end = begin;
    while (end < line.size() && is_name_letter(line[end])) ++end;
    if (end > begin && line[begin] >= 'A' && line[begin] <= 'Z') words.push_back({begin, end - begin});
    begin = std::max(end, begin + 1);
  }
  return words;
}

// Whether the line starts this top-level key, under its current or its old name.
bool starts_key(std::string_view line, std::string_view key) {
  return current_name(AliasScope::scenario, "", line.substr(0, line.find(':'))) == key;
}

// Comments would be untrue after a change, and their capitalised words would be taken for nodes.
std::string without_comment(std::string line) {
  line.resize(line.starts_with('#') ? 0 : std::min(line.find(" #"), line.size()));
  while (line.ends_with(' ')) line.pop_back();
  return line;
}

class Variation {
 public:
  Variation(const std::string& yaml, nemesis::Draw& draw) : draw_(&draw) {
    bool in_steps = false;
    for (std::size_t begin = 0; begin < yaml.size();) {
      const std::size_t end = std::min(yaml.find('\n', begin), yaml.size());
      const std::string line = without_comment(yaml.substr(begin, end - begin));
      begin = end + 1;
      if (line.empty() || starts_key(line, "name") || starts_key(line, "description") || starts_key(line, "mutants")) {
        continue;
      }
      if (!in_steps) {
        header_ += line + "\n";
        in_steps = line.starts_with("steps:");
      } else if (line.starts_with("  - ") || steps_.empty()) {
        steps_.push_back(line + "\n");
      } else {
        steps_.back() += line + "\n";  // a step may have several lines
      }
    }
    for (const std::string& step : steps_) {
      for (const Word& word : node_names_in(step)) names_.insert(step.substr(word.begin, word.length));
    }
  }

  std::string yaml(std::uint64_t seed, const std::string& name) const {
    std::string text = fmt::format("name: {}\ndescription: Random variation of {}; seed {}\nstrict: no\n{}",
                                   varied_scenario, name, seed, header_);
    for (const std::string& step : steps_) text += step;
    return text;
  }

  void change() {
    switch (draw_->below(6)) {
      case 0:
        if (steps_.size() > 1) steps_.erase(steps_.begin() + static_cast<std::ptrdiff_t>(place()));
        break;
      case 1:
        std::swap(steps_[place()], steps_[place()]);
        break;
      case 2:
        insert(steps_[place()]);
        break;
      case 3:
        rename_a_node();
        break;
      default:
        strike();
    }
  }

  // Adds operations whose return no step waits for, so that the steps keep their pace.
  void let_clients_go_on() {
    for (std::uint64_t left = draw_->below(8); left > 0; --left) {
      const std::string as = fresh('v');
      const std::string what = draw_->heads() ? fmt::format("read: {}", draw_->heads() ? "linearizable" : "lease")
                                              : fmt::format("write: {}", 1000 + names_drawn_);
      insert_two(fmt::format("send: {{as: {}, at: {}, {}, timeout: 2s}}", as, node(), what),
                 fmt::format("receive: {{to: {}}}", as));
    }
  }

 private:
  std::size_t place() { return draw_->below(steps_.size()); }
  std::string fresh(char kind) { return fmt::format("{}{}", kind, ++names_drawn_); }
  std::string node() { return *std::next(names_.begin(), static_cast<std::ptrdiff_t>(draw_->below(names_.size()))); }

  void insert(std::string step) {  // by value, since the text may be one of the steps
    steps_.insert(steps_.begin() + static_cast<std::ptrdiff_t>(draw_->below(steps_.size() + 1)), std::move(step));
  }
  void insert_two(const std::string& first, const std::string& second) {
    std::size_t one = draw_->below(steps_.size() + 1), other = draw_->below(steps_.size() + 1);
    if (other < one) std::swap(one, other);
    const auto at = [&](std::size_t place) { return steps_.begin() + static_cast<std::ptrdiff_t>(place); };
    steps_.insert(at(other), "  - " + second + "\n");
    steps_.insert(at(one), "  - " + first + "\n");
  }

  void rename_a_node() {
    std::string& step = steps_[place()];
    const std::vector<Word> words = node_names_in(step);
    if (words.empty()) return;
    const Word word = words[draw_->below(words.size())];
    step.replace(word.begin, word.length, node());
  }

  void strike() {
    const std::string as = fresh('z'), at = node(), other = node();
    const std::array<std::pair<std::string, std::string>, 7> faults{{
        {"kill: " + at, "start: " + at},
        {"pause: " + at, "resume: " + at},
        {fmt::format("power-failure: {{as: {}, nodes: {}, torn: {}}}", as, at, draw_->heads() ? "yes" : "no"),
         "heal: " + as},
        {fmt::format("cut: {{as: {}, between: {}, and: {}}}", as, at, other), "heal: " + as},
        {fmt::format("drop: {{as: {}, from: {}, to: {}}}", as, at, other), "heal: " + as},
        {fmt::format("delay: {{as: {}, from: {}, to: {}, by: {}ms}}", as, at, other,
                     std::array{20, 150, 600}[draw_->below(3)]),
         "heal: " + as},
        {fmt::format("transfer: {{from: {}, to: {}, expect: any, within: 300ms}}", at, other), ""},
    }};
    const auto& [begin, end] = faults[draw_->below(faults.size())];
    if (end.empty()) return insert("  - " + begin + "\n");
    insert_two(begin, end);
  }

  nemesis::Draw* draw_;
  std::string header_;
  std::vector<std::string> steps_;
  std::set<std::string> names_;  // names of nodes that the steps bind
  int names_drawn_ = 0;
};

std::optional<Scenario> parsed(const std::string& yaml, const std::string& name) {
  try {
    return parse_scenario(yaml, name + ".yaml");
  } catch (const ConfigError&) {
    return std::nullopt;  // for example because a name is used before it is bound
  }
}

// A damaged file may keep a server from ever running again, and a clock that misleads the whole machine breaks leases.
// Both are harmless where the test has them, but changes could move them to another place.
bool bears_changes(const Scenario& scenario) {
  return std::ranges::none_of(scenario.steps, [](const Step& step) {
    const auto* inject = std::get_if<Inject>(&step.what);
    if (inject == nullptr) return false;
    const nemesis::Mechanism mechanism = nemesis::mechanism_of(inject->fault);
    return std::holds_alternative<nemesis::CorruptFile>(inject->fault) || mechanism == nemesis::Mechanism::clocks;
  });
}

// A server takes an increment whose serial it knows for a retry, and rightly answers as before. The history would show
// two operations, of which one was lost.
bool has_rising_serials(const Scenario& scenario) {
  std::map<std::string, std::int64_t> last;  // by session
  return std::ranges::all_of(scenario.steps, [&](const Step& step) {
    const Call* call = call_in(step);
    if (call == nullptr || call->f != "increment") return true;
    const std::int64_t serial = call->value.integer_at("serial").value_or(0);
    return std::exchange(last[call->value.text_at("session")], serial) < serial;
  });
}

// Leaves out the steps for targets that cannot play the others: only the others are changed.
std::string without_otherwise(const std::string& yaml) {
  const std::size_t end = yaml.find("\nsteps:");
  for (std::size_t begin = yaml.find('\n'); begin < end; begin = yaml.find('\n', begin + 1)) {
    if (starts_key(std::string_view(yaml).substr(begin + 1), "fallback"))
      return yaml.substr(0, begin) + yaml.substr(end);
  }
  return yaml;
}

std::string name_of_scenario(const std::string& yaml) {
  constexpr std::string_view key = "name: ";
  const std::size_t at = yaml.starts_with(key) ? 0 : yaml.find("\nname: ") + 1;
  return yaml.substr(at + key.size(), yaml.find('\n', at) - at - key.size());
}

}  // namespace

std::string vary_scenario(std::uint64_t seed, const std::vector<std::string>& directed, const Target& target) {
  nemesis::Draw draw(seed);
  std::vector<std::string> bases;
  for (const std::string& yaml : directed) bases.push_back(without_otherwise(yaml));
  draw.shuffle(bases);
  const auto base = std::ranges::find_if(bases, [&](const std::string& yaml) {
    const std::optional<Scenario> scenario = parsed(yaml, name_of_scenario(yaml));
    return scenario && bears_changes(*scenario) && why_not_playable(for_target(*scenario, target), target).empty();
  });
  if (base == bases.end())
    throw ConfigError(fmt::format(
        "varied: target {} supports no scenario that can be varied; `ordeal list scenarios --target TARGET` shows why",
        target.name));
  const std::string name = name_of_scenario(*base);
  Variation variation(*base, draw);
  // Applies the changes one after the other, and keeps each only if the result is a scenario that this target can play.
  const auto change = [&](auto how) {
    for (int tries = 0; tries < most_tries; ++tries) {
      Variation changed = variation;
      how(changed);
      const auto scenario = parsed(changed.yaml(seed, name), std::string(varied_scenario));
      if (!scenario || !has_rising_serials(*scenario)) continue;
      if (!why_not_playable(for_target(*scenario, target), target).empty()) continue;
      variation = std::move(changed);
      return;
    }
  };
  for (std::uint64_t left = 1 + draw.below(4); left > 0; --left) change([](Variation& one) { one.change(); });
  change([](Variation& one) { one.let_clients_go_on(); });
  return variation.yaml(seed, name);
}

}  // namespace ordeal::harness
