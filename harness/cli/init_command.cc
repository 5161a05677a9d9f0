// `ordeal init`: writes a target and a plan to start from, based on configs/templates.

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <boost/algorithm/string/replace.hpp>
#include <cstdio>
#include <filesystem>
#include <iostream>
#include <memory>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "harness/cli/file_kinds.h"
#include "harness/cli/one_of.h"
#include "harness/cli/subcommands.h"
#include "harness/record/directory/run_directory.h"
#include "harness/record/results/exit_code.h"
#include "harness/run/process/program.h"
#include "harness/spec/plan/plan.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/schema/shape.h"
#include "harness/spec/schema/shell_word.h"
#include "harness/spec/target/target.h"
#include "harness/study/target/ci_files.h"
#include "harness/study/target/library_example.h"
#include "harness/study/target/starter_file.h"
#include "os/log.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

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

// The schemas are copies beside the files, so that editors find them offline and on every machine.
std::string schema_path(std::string_view kind) {
  return fmt::format("./.ordeal/{}.schema.json", kind);
}

std::string with_schema_line(std::string_view kind, const std::string& yaml) {
  return fmt::format("# yaml-language-server: $schema={}\n{}", schema_path(kind), yaml);
}

std::vector<Written> files_for(const StarterOptions& options) {
  const auto filled = [&](const std::string& file) {
    return fill_starter_file(read_file(config_directory() / "templates" / file), options);
  };
  const std::string target =
      options.client == "maelstrom"
          ? filled("maelstrom.yaml")
          : filled("server.yaml") + filled(options.client == "adapter" ? "adapter.yaml" : "requests.yaml");
  std::vector<Written> files{{options.name + ".yaml", with_schema_line("target", target)},
                             {options.name + "-plan.yaml", with_schema_line("plan", filled("plan.yaml"))}};
  if (options.client == "adapter") {
    files.push_back({options.name + "-adapter.py", filled("adapter_of_yours.py")});
    files.push_back({"ordeal_adapter.py", read_file(config_directory() / "targets/adapters/ordeal_adapter.py")});
  }
  return files;
}

void write_schemas(const fs::path& directory) {
  fs::create_directories((directory / schema_path("*")).parent_path());
  for (const FileKind& kind : file_kinds)
    write_file(directory / schema_path(kind.name), json_schema(kind.shape(), kind.name));
}

int write_example(const std::string& library, const fs::path& directory) {
  copy_library_example(config_directory() / "libraries", library, directory);
  const fs::path target = directory / "target.yaml";
  write_file(target, with_schema_line("target", read_file(target)));
  write_schemas(directory);
  fmt::print("wrote {0}/\n\nNext:\n  {1}\n  {2} targets check {3}\n  {2} campaign general --target {3}\n",
             directory.string(), shell_word((directory / "build.sh").string()), program_as_typed(),
             shell_word(target.string()));
  return static_cast<int>(ExitCode::valid);
}

// Writes nothing if one of the files exists with another content.
void write_new_files(const std::vector<Written>& files, std::string_view advice) {
  for (const Written& one : files) {
    if (fs::exists(one.file) && read_file(one.file) != one.text) {
      throw ConfigError(fmt::format("{}: already exists; {}", one.file.string(), advice));
    }
  }
  for (const Written& one : files) {
    if (one.file.has_parent_path()) fs::create_directories(one.file.parent_path());
    write_file(one.file, one.text);
    fmt::print("wrote {}\n", one.file.string());
  }
}

int write_ci_jobs(const CiOptions& options) {
  std::vector<Written> files;
  std::string script;
  for (const auto& [file, text] : ci_files(options, config_directory())) {
    files.push_back({file, text});
    if (file.extension() == ".py") script = file;
  }
  const Written pipeline{".gitlab-ci.yml", "include:\n  - local: .gitlab/ordeal.yml\n"};
  const bool is_gitlab = options.system == "gitlab", has_pipeline = fs::exists(pipeline.file);
  if (is_gitlab && !has_pipeline) files.push_back(pipeline);
  if (!fs::exists("known.yaml"))
    files.push_back({"known.yaml", read_file(config_directory() / "templates/known.yaml")});
  write_new_files(files, "remove it to write it again");
  if (const std::string text = gitignore_with_store(); !text.empty()) {
    write_file(fs::weakly_canonical(".gitignore"), text);
    fmt::print("added /store/ to .gitignore\n");
  }
  if (is_gitlab && has_pipeline) fmt::print("\nMake sure that .gitlab-ci.yml has:\n{}", pipeline.text);
  fmt::print("\nThe jobs run the scenarios in regressions/, then search for bugs that known.yaml does not list.\n");
  if (options.source.empty())
    fmt::print("Set ORDEAL_SOURCE and ORDEAL_REVISION, or ORDEAL_ARCHIVE, as described in ordeal.yml.\n");
  if (is_gitlab) fmt::print("The nightly job needs a pipeline schedule.\n");
  if (options.build.empty()) fmt::print("If your server needs a build, edit the build step of the jobs.\n");
  fmt::print("\nnext         python3 {} run --target {} --known known.yaml --quick  # tries the check here\n", script,
             shell_word(options.target));
  return static_cast<int>(ExitCode::valid);
}

int write_files(const StarterOptions& options) {
  const std::vector<Written> files = files_for(options);
  // An invalid value is rejected with the same message as in the file, before anything is written.
  // parse_target() resolves neither ${here} nor `extends`.
  if (options.client != "maelstrom")
    parse_target(boost::replace_all_copy(files[0].text, "${here}", "."), files[0].file);
  parse_plan(files[1].text, files[1].file, {});
  write_new_files(files, "choose another name, or remove the file");
  write_schemas(".");
  fmt::print("wrote {}, for completion in editors\n", schema_path("*"));
  if (!options.command.empty() && options.command.find("${") == std::string::npos && options.client != "maelstrom") {
    os::log_warning(
        "all nodes get the same command; use variables such as ${{id}} and ${{ip}}, "
        "in single quotes so that the shell keeps them");
  }
  fmt::print("\nEdit {}.yaml so that it describes your server.\n", options.name);
  print_next({"targets", "check", "./" + options.name + ".yaml"});
  return static_cast<int>(ExitCode::valid);
}

void add_request_flags(CLI::App& app, StarterOptions& options) {
  const auto add = [&](const char* flag, const char* type, std::string& value, const char* help) {
    app.add_option(flag, value, help)->type_name(type)->group("Requests and responses");
  };
  add("--read", "REQUEST", options.read, "Request that reads ${key}");
  add("--write", "REQUEST", options.write, "Request that writes ${value} to ${key}");
  add("--value", "LOCATION", options.value,
      "Location of the value in a response: a JSON pointer, a regular expression with one group, or `text` for the "
      "whole response");
  add("--ok", "RESPONSE", options.ok, "Response to a successful write");
  add("--absent", "RESPONSE", options.absent, "Response to a read of a missing key");
  add("--not-leader", "RESPONSE", options.not_leader, "Response with which a follower rejects a request");
  add("--proto", "FILE", options.proto, "gRPC service definition (default: use server reflection)");
}

constexpr const char* init_footer =
    R"(Example: ordeal init kvd --client resp --port 6379 --command './kvd ${id} ${data} ${nodes:{ip}}'
         ordeal init --ci github --build make --source URL --revision COMMIT

A RESPONSE is a status, such as 404 or the gRPC status NOT_FOUND, or a regular expression.
A REQUEST depends on the client type:
  http         'PUT /kv/${key} ${value}' (method, path and body)
  resp, lines  'SET ${key} ${value}'
  grpc         'kv.KV/Put {"key":"${key}","value":"${value}"}'
  cli          './kvctl --server=${endpoint} put ${key} ${value}'

Without flags, the generated files work with raftd; edit them to match your server.
When run on a terminal without arguments, init prompts for the main values.)";

}  // namespace

Action declare_init(CLI::App& app) {
  auto options = std::make_shared<StarterOptions>();
  options->is_file = [](const std::string& path) {
    std::error_code ignored;
    return fs::is_regular_file(path, ignored);
  };
  std::vector<std::pair<std::string, std::string*>> prompts;
  const auto add_prompted = [&](const char* flag, std::string& value, const std::string& help) {
    prompts.emplace_back(help, &value);
    return app.add_option(flag, value, help)->capture_default_str();
  };
  add_prompted("NAME", options->name, "Name of your system, also used for the file names");
  CLI::Option* command = add_prompted(
      "--command", options->command,
      "Command line that starts a node, with variables such as ${id}, ${ip}, ${data} and ${peers:{ip}:7100}");
  app.add_option("--binary", options->binary, "Server executable (a path, or a name on PATH), instead of --command")
      ->capture_default_str()
      ->excludes(command);
  add_prompted("--client", options->client, "Client type")->check(one_of(starter_clients()));
  prompts.back().first += fmt::format(" ({})", fmt::join(starter_clients(), ", "));
  add_prompted("--port", options->port, "Port that clients connect to")->type_name("INT")->check(CLI::Range(1, 65535));
  add_prompted("--nodes", options->nodes, "Number of nodes");
  add_request_flags(app, *options);
  auto library = std::make_shared<std::string>();
  app.add_option("--library", *library,
                 "Copy the example server for this Raft library into the directory NAME: hashicorp-raft, etcd-raft, "
                 "openraft, raft-rs, sofa-jraft, ratis, microraft or nuraft")
      ->type_name("LIBRARY");
  auto ci = std::make_shared<CiOptions>();
  app.add_option("--ci", ci->system, "Write a check for pull requests and a nightly job, instead of a target file")
      ->check(one_of({"github", "gitlab"}))
      ->group("CI");
  const auto add_for_ci = [&](const char* flag, const char* type, std::string& value, const char* help) {
    return app.add_option(flag, value, help)->type_name(type)->needs("--ci")->group("CI");
  };
  add_for_ci("--target", "TARGET", ci->target,
             "Target that the jobs test (default: the only target file in this directory)");
  add_for_ci("--build", "COMMAND", ci->build, "Shell command that builds the server in the jobs");
  CLI::Option* source = add_for_ci("--source", "URL", ci->source, "Git repository from which the jobs build ordeal");
  source->needs(add_for_ci("--revision", "REVISION", ci->revision, "Commit, tag or branch of --source")->needs(source));
  app.footer(init_footer);
  return [options, prompts, library, ci, &app] {
    if (!ci->system.empty()) {
      if (std::ranges::any_of(app.parse_order(), [](const CLI::Option* flag) { return flag->get_group() != "CI"; }))
        throw ConfigError("--ci: the jobs test an existing target file; specify only the CI flags of `init --help`");
      ci->target = target_for_ci(ci->target, config_directory());
      return write_ci_jobs(*ci);
    }
    if (app.count("--library") > 0) {
      if (app.parse_order().size() > 1 + app.count("NAME"))
        throw ConfigError("--library: an example has its own command and client; specify only a NAME with it");
      return write_example(*library, app.count("NAME") > 0 ? options->name : *library);
    }
    if (app.parse_order().empty() && ::isatty(STDIN_FILENO) != 0) {
      for (const auto& [prompt, value] : prompts) ask(prompt, *value);
    }
    return write_files(*options);
  };
}

}  // namespace ordeal::harness
