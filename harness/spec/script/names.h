// The names in a script, and their rules: a step may use only what an earlier step has defined, and every request that
// is sent must be received. Pure; any thread.

#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/spec/script/script.h"

namespace ordeal::harness::script {

struct Name {
  enum class Kind : std::uint8_t { node, variable, request, fault };
  Kind kind = Kind::node;
  std::string text;
  auto operator<=>(const Name&) const = default;
};

struct StepNames {
  std::vector<Name> uses{};     // includes n1, n2, ... and `now`, which no step defines
  std::vector<Name> defines{};  // a later step may bind a node or a variable again
  std::vector<Name> ends{};     // the request of a Receive and the faults that a Heal lists; they are also in `uses`
};
StepNames names_in(const Step& step);

// The fields of the step that refer to a node, except for those within conditions and expressions.
std::vector<std::string*> node_references(Step& step);

// "spare1". With roles, only the run knows which nodes are the spares, so a script cannot name them as n4, n5, ...
std::string spare_name(int number);

struct NameError {
  std::string name;
  std::string message;
};

// The names that are defined at one point of a script.
class Scope {
 public:
  explicit Scope(const Plan& settings);  // before the first step

  // Advances past the step. If the step breaks a rule, returns the error and changes nothing.
  std::optional<NameError> add(const Step& step);

  // The bound nodes, the variables, the requests in flight, or the named faults that are not healed.
  Names defined(Name::Kind kind) const;

 private:
  std::optional<NameError> check(const Step& step, const StepNames& names) const;

  std::set<Name> defined_;
  std::map<std::string, std::string> clients_;  // by request, including received ones, for which a Progress may wait
};

// Whether a Scope accepts all steps, and no request is in flight at the end.
bool is_well_formed(const Script& script);

}  // namespace ordeal::harness::script
