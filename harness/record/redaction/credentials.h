// The rules by which ordeal recognizes passwords, tokens and keys that nobody has declared. They are heuristics.
// secrets.h hides what they find. Pure; any thread.

#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "harness/spec/schema/document.h"

namespace ordeal::harness {

enum class TextSyntax : std::uint8_t {
  settings,  // a command line, request or configuration file: "password abc" contains a credential
  prose,     // "token expired" contains none, but "token: abc" does
  code,      // "token = abc" contains none, but "token = 'abc'" does
};

TextSyntax syntax_of_file(const std::filesystem::path& path, std::string_view content);
bool has_configuration_extension(const std::filesystem::path& path);
bool is_credential_file(const std::filesystem::path& path);  // by its name, such as "root-token.txt"
bool has_private_key(std::string_view text);                 // in PEM format

// The parts of `text` that are credentials. They may overlap.
std::vector<std::string_view> find_credentials(std::string_view text, TextSyntax syntax);

// These also use the structure of their input, so they find all of a value that contains spaces or quotes.
using Credentials = std::vector<std::string>;
Credentials credentials_of_setting(std::string_view name, std::string_view value);  // a variable or a header
// Of NAME=VALUE in ordeal's own environment. No bundle needs it, so any value that looks random counts as well.
Credentials credentials_of_inherited(std::string_view variable);
Credentials credentials_of_command(const std::vector<std::string>& arguments);
Credentials credentials_of_file(const std::filesystem::path& path, std::string_view content);
Credentials credentials_of_document(const YamlNode& node);  // a target, plan or scenario

}  // namespace ordeal::harness
