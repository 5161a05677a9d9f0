// The argument of --field, which declares the meaning of a field in another program's log. Plain values; any thread.
//
//   outcome=Output.Ok                          ROLE=PATH; a dot selects a field of a nested object
//   op=Input.Op:0=get,1=put                    with the meaning of each value
//   outcome=status:200=ok,404=absent,*=info    * matches every other value, and abc* those that begin with abc

#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace ordeal::checker {

// A record has at most one value for each role up to `time`, except for `id`, and any number for the others.
enum class Role : std::uint8_t {
  client,
  id,    // pairs a call with its return, if a client has several open calls
  type,  // whether the record is a call or a return
  op,
  key,
  value,
  expected,
  replacement,  // "new"
  result,
  start,
  end,
  node,
  time,     // of a record that is one event
  version,  // that a put expects or a get returns (versioned_puts.h)
  outcome,
  error,  // like outcome, but if the user declares it, an unknown value means an indeterminate outcome
  found,  // false: a read found no such key
  ignore,
};

struct FieldMapping {
  Role role = Role::ignore;
  std::string path;
  std::vector<std::pair<std::string, std::string>> meanings = {};

  // The meaning of the word itself, or else of the longest pattern that matches it; nullptr: there is none.
  const std::string* meaning_of(std::string_view word, bool exactly) const;
};

// Throws std::invalid_argument with a message for the user.
FieldMapping parse_field_mapping(std::string_view text);

std::string to_string(const FieldMapping& mapping);   // the inverse
std::string field_flag(const FieldMapping& mapping);  // "--field ...", quoted for a shell where necessary
std::string field_flag(std::string_view argument);
std::string_view name_of(Role role);
std::string role_names();  // "client, id, type, ..."

}  // namespace ordeal::checker
