// `ordeal complete -- WORD...`: the completions of the last word. Shells call this (completion/), not people.
//
// It prints a line for each choice: the word, a tab, its meaning. `:files` means that file names fit as well.

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "harness/campaign/mutants/mutant_directory.h"
#include "harness/cli/fault_list.h"
#include "harness/cli/subcommands.h"
#include "harness/record/results/exit_code.h"
#include "harness/run/process/program.h"
#include "harness/spec/generate/run_source.h"
#include "harness/spec/schema/input_file.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

struct Choice {
  std::string word;
  std::string meaning{};
};
using Choices = std::vector<Choice>;

Choices yaml_in(const std::vector<fs::path>& folders) {
  Choices choices;
  for (const fs::path& folder : folders) {
    for (const std::string& name : yaml_files(folder)) choices.push_back({name});
  }
  return choices;
}

Choices plans() {
  return yaml_in({"configs", config_directory()});
}

Choices targets() {
  return yaml_in({fs::path("configs/targets"), config_directory() / "targets"});
}

Choices campaigns() {
  return yaml_in({config_directory() / "campaigns"});
}

Choices scenarios() {
  Choices choices = yaml_in({config_directory() / "scenarios"});
  choices.push_back({"all", "Run all shipped scenarios"});
  for (const RunSource& source : run_sources()) {
    if (!source.description.empty()) choices.push_back({std::string(source.name), std::string(source.description)});
  }
  choices.push_back({"list", "List the shipped scenarios"});
  return choices;
}

Choices plans_and_scenarios() {
  Choices choices = plans();
  std::ranges::copy_if(scenarios(), std::back_inserter(choices), [](const Choice& one) { return one.word != "list"; });
  return choices;
}

Choices mutants() {
  Choices choices;
  for (const Mutant& mutant : load_mutants(mutant_directory())) choices.push_back({mutant.name, mutant.mechanism});
  return choices;
}

Choices plan_settings() {
  Choices choices;
  for (const ListRow& row : plan_rows()) choices.push_back({row.name + "=", row.description});
  return choices;
}

// The seeds of the runs in the store, whose folders are called PLAN/TIME-SEED.
Choices seeds() {
  const char* named = std::getenv("ORDEAL_STORE");
  Choices choices;
  std::error_code error;
  for (fs::recursive_directory_iterator entry(named == nullptr ? "store" : named, error), end; !error && entry != end;
       entry.increment(error)) {
    if (entry.depth() < 1) continue;
    entry.disable_recursion_pending();
    const std::string run = entry->path().filename();
    const std::size_t dash = run.find('-');
    if (entry->is_symlink() || dash == std::string::npos) continue;
    const std::string seed = run.substr(dash + 1, run.find('-', dash + 1) - dash - 1);
    choices.push_back(
        {seed, fmt::format("{}, {}", entry->path().parent_path().filename().string(), run.substr(0, dash))});
  }
  return choices;
}

struct Source {
  std::string_view name;  // of the flag, or of the positional argument
  Choices (*choices)();
  bool files = true;
};
constexpr Source sources[] = {
    {"PLAN", plans},
    {"TEST", plans_and_scenarios},
    {"TARGET", targets},
    {"NAME", scenarios},
    {"CAMPAIGN", campaigns},
    {"--plan", plans},
    {"--target", targets},
    {"--targets", targets},
    {"--seed", seeds, false},
    {"--seeds", seeds, false},
    {"--set", plan_settings, false},
    {"--only", mutants, false},
    {"--mutants", mutants, false},
};

// The choices of `TEXT:{auto,tuples,no}`, which is how help shows a closed list.
Choices closed_choice(const std::string& type) {
  Choices choices;
  const std::size_t begin = type.find('{'), end = type.find('}');
  if (begin == std::string::npos || end == std::string::npos) return choices;
  for (const std::string& word : CLI::detail::split(type.substr(begin + 1, end - begin - 1), ','))
    choices.push_back({word});
  return choices;
}

class Completion {
 public:
  Completion(const CLI::App& root, std::vector<std::string> words) : app_(&root) {
    std::erase(words, "=");  // bash passes "=" as a word of its own
    last_ = words.empty() ? "" : words.back();
    if (!words.empty()) words.pop_back();
    for (const std::string& word : words) pass(word);
  }

  void print() const {
    if (awaited_ != nullptr) return print_values(*awaited_, "--" + awaited_->get_lnames().front(), last_);
    const std::size_t equals = last_.find('=');
    if (last_.starts_with("--") && equals != std::string::npos) {
      const std::string flag = last_.substr(0, equals);
      if (const CLI::Option* option = flag_named(flag)) print_values(*option, flag, last_);
    } else if (last_.starts_with('-')) {
      print_flags();
    } else {
      print_words();
    }
  }

 private:
  void pass(const std::string& word) {
    if (awaited_ != nullptr) {
      awaited_ = nullptr;
    } else if (word.starts_with("--")) {
      const CLI::Option* option = flag_named(word);
      if (option != nullptr && option->get_items_expected_max() > 0) awaited_ = option;
    } else if (const CLI::App* command = command_named(word)) {
      app_ = command;
      passed_ = 0;
    } else {
      ++passed_;
    }
  }

  const CLI::Option* flag_named(const std::string& flag) const {
    for (const CLI::Option* option : app_->get_options()) {
      if (option->check_lname(flag.substr(2))) return option;
    }
    return nullptr;
  }
  const CLI::App* command_named(const std::string& name) const {
    const auto found = app_->get_subcommands([&](const CLI::App* one) { return one->check_name(name); });
    return found.empty() ? nullptr : found.front();
  }

  void print_flags() const {
    for (const CLI::Option* option : app_->get_options()) {
      const std::vector<std::string>& names = option->get_lnames();  // all but the first are aliases
      if (!names.empty()) print({"--" + names.front(), option->get_description()}, last_);
    }
  }

  void print_words() const {
    for (const CLI::App* command : app_->get_subcommands([](const CLI::App* one) { return !one->get_group().empty(); }))
      print({command->get_name(), command->get_description()}, last_);
    const auto placed = app_->get_options([](const CLI::Option* option) { return option->get_positional(); });
    if (!placed.empty()) {
      const CLI::Option& option = *placed[std::min(passed_, placed.size() - 1)];
      print_values(option, option.get_name(true), last_);
    }
  }

  // `typed` may begin with the flag and `=`, and with values that end with a comma; these parts are kept.
  static void print_values(const CLI::Option& option, const std::string& name, const std::string& typed) {
    const std::size_t begun = typed.find_last_of("=,");
    const std::string before = begun == std::string::npos ? "" : typed.substr(0, begun + 1);
    const auto source = std::ranges::find(sources, std::string_view(name), &Source::name);
    const bool known = source != std::end(sources);
    const Choices choices = known ? source->choices() : closed_choice(option.get_type_name());
    for (const Choice& choice : choices) print({before + choice.word, choice.meaning}, typed);
    if (known ? source->files : choices.empty()) fmt::print(":files\n");
  }

  static void print(const Choice& choice, const std::string& typed) {
    if (choice.word.starts_with(typed)) fmt::print("{}\t{}\n", choice.word, choice.meaning);
  }

  const CLI::App* app_;
  const CLI::Option* awaited_ = nullptr;  // the flag whose value is the next word
  std::size_t passed_ = 0;                // number of positional arguments so far, such as PLAN
  std::string last_;
};

}  // namespace

Action declare_complete(CLI::App& app) {
  auto words = std::make_shared<std::vector<std::string>>();
  app.group("");  // keeps the command out of the help
  app.add_option("WORD", *words, "Arguments after `ordeal`, including the argument to complete");
  return [&app, words] {
    Completion(*app.get_parent(), *words).print();
    return static_cast<int>(ExitCode::valid);
  };
}

}  // namespace ordeal::harness
