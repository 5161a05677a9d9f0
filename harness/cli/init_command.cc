// `ordeal init`: writes a target and a plan to start from, based on configs/templates.

#include <fmt/format.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <filesystem>
#include <iostream>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <boost/algorithm/string/replace.hpp>
#include "harness/cli/one_of.h"
#include "harness/cli/program.h"
#include "harness/cli/subcommands.h"
#include "harness/config/aliases.h"
#include "harness/config/config_error.h"
#include "harness/config/plan.h"
#include "harness/config/target.h"
#include "harness/report/model/exit_code.h"
#include "harness/run/directory/run_folder.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

struct Answers {
  std::string name = "my-raft";
  std::string program = "raftd";
  std::string client = "http";
  std::string nodes = "5";
};

struct Written {
  fs::path file;
  std::string text;
};

void ask(const std::string& question, std::string& answer) {
  fmt::print("{} [{}]: ", question, answer);
  std::fflush(stdout);
  std::string line;
  if (std::getline(std::cin, line) && !line.empty()) answer = line;
}

std::string with_answers(std::string text, const Answers& answers) {
  boost::replace_all(text, "@name@", answers.name);
  boost::replace_all(text, "@program@", answers.program);
  boost::replace_all(text, "@nodes@", answers.nodes);
  return text;
}

std::vector<Written> files_for(const Answers& answers) {
  const fs::path templates = config_folder() / "templates";
  const auto filled = [&](const std::string& file) { return with_answers(read_file(templates / file), answers); };
  std::vector<Written> files{{answers.name + ".yaml", filled(answers.client + ".yaml")},
                             {answers.name + "-plan.yaml", filled("plan.yaml")}};
  if (answers.client == "adapter") {
    files.push_back({answers.name + "-adapter.py", filled("adapter_of_yours.py")});
    files.push_back({"ordeal_adapter.py", read_file(config_folder() / "targets/adapters/ordeal_adapter.py")});
  }
  return files;
}

int write_files(const Answers& answers) {
  const std::vector<Written> files = files_for(answers);
  // An invalid answer is refused with the same message as in the file, before anything is written.
  parse_target(files[0].text, files[0].file);
  parse_plan(files[1].text, files[1].file, {});
  for (const Written& one : files) {
    if (fs::exists(one.file) && read_file(one.file) != one.text) {
      throw ConfigError(fmt::format("{}: already exists; choose another name, or remove the file", one.file.string()));
    }
  }
  for (const Written& one : files) {
    write_file(one.file, one.text);
    fmt::print("wrote {}\n", one.file.string());
  }
  const std::string program = program_as_typed();
  fmt::print(
      "\nNext:\n  {0} targets check ./{1}.yaml    # test the target file on a small cluster\n  {0} run {1}-plan.yaml\n",
      program, answers.name);
  return static_cast<int>(ExitCode::valid);
}

}  // namespace

Action declare_init(CLI::App& app) {
  auto answers = std::make_shared<Answers>();
  const std::vector<std::pair<CLI::Option*, std::string*>> questions{
      {app.add_option("NAME", answers->name, "Name of your system, also used for the file names")
           ->capture_default_str(),
       &answers->name},
      {app.add_option(flag_names("init", "--binary"), answers->program, "Server executable (a path, or a name on PATH)")
           ->capture_default_str(),
       &answers->program},
      {app.add_option("--client", answers->client,
                      "Client type: http (request templates) or adapter (your own client program)")
           ->check(one_of({"http", "adapter"}))
           ->capture_default_str(),
       &answers->client},
      {app.add_option("--nodes", answers->nodes, "Number of nodes")->capture_default_str(), &answers->nodes}};
  app.footer(
      "Example: ordeal init my-raft --binary ./build/my-raft --nodes 3\n\n"
      "When run on a terminal without arguments, init prompts for each value.\n"
      "The generated files use raftd's flags and API; edit them to match your server.");
  return [answers, questions] {
    const bool said = std::ranges::any_of(questions, [](const auto& one) { return one.first->count() > 0; });
    if (!said && ::isatty(STDIN_FILENO) != 0) {
      for (const auto& [option, answer] : questions) ask(option->get_description(), *answer);
    }
    if (answers->program.find('/') != std::string::npos) {
      answers->program = fs::absolute(answers->program).lexically_normal();
    }
    return write_files(*answers);
  };
}

}  // namespace ordeal::harness
