#include "harness/run/process/program.h"

#include <fmt/format.h>

#include <cstdio>
#include <string>
#include <system_error>

#include "harness/cluster/builds/find_binary.h"
#include "harness/record/directory/run_directory.h"
#include "harness/spec/schema/shell_word.h"
#include "harness/text/terminal_text.h"

namespace ordeal::harness {

namespace fs = std::filesystem;

namespace {

// The path without symbolic links, so that messages name the files that people edit.
fs::path shared_folder(const char* name) {
  const fs::path folder = program_file().parent_path().parent_path() / "share/ordeal" / name;
  std::error_code missing;
  const fs::path real = fs::canonical(folder, missing);
  return missing ? folder : real;
}

}  // namespace

fs::path program_file() {
  return fs::read_symlink("/proc/self/exe");
}

fs::path config_directory() {
  return shared_folder("configs");
}

bool is_shipped(const fs::path& file) {
  std::error_code missing;
  return fs::canonical(file, missing).native().starts_with((config_directory() / "").native());
}

fs::path mutant_directory() {
  return shared_folder("mutants");
}

std::string program_as_typed() {
  const fs::path program = program_file();
  const auto command = find_on_path(program.filename());
  std::error_code ignored;
  if (command && fs::equivalent(*command, program, ignored)) return program.filename();
  const std::string typed = as_typed(program);
  return typed.find('/') == std::string::npos ? "./" + typed : typed;
}

std::string ordeal_command(const CommandArguments& arguments) {
  std::string command = shell_word(program_as_typed());
  for (const std::string& argument : arguments) command += " " + shell_word(argument);
  return command;
}

// A failed write must not change the exit code.
void print_next(const CommandArguments& arguments) {
  std::fputs(fmt::format("next         {}\n", for_terminal(ordeal_command(arguments))).c_str(), stdout);
}

}  // namespace ordeal::harness
