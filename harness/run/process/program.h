// Where this program and its files are. Any thread.
//
// Plans, targets, scenarios and mutants are in ../share/ordeal, seen from the program's folder. An installation has
// that folder; a build has it, too, with links into the source tree.

#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace ordeal::harness {

std::filesystem::path program_file();                // this executable
std::filesystem::path config_directory();            // plans, and below it targets, scenarios
bool is_shipped(const std::filesystem::path& file);  // whether it is in that directory
std::filesystem::path mutant_directory();            // the patches that plant bugs into raftd
std::string program_as_typed();                      // how to call it again from the working directory

using CommandArguments = std::vector<std::string>;
std::string ordeal_command(const CommandArguments& arguments);  // quoted for a shell
void print_next(const CommandArguments& arguments);  // ends a result with the command that usually follows it

}  // namespace ordeal::harness
