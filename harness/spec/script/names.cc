#include "harness/spec/script/names.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/spec/plan/event_section.h"
#include "harness/spec/plan/nemesis_section.h"
#include "harness/spec/schema/suggestion.h"

namespace ordeal::harness::script {
namespace {

struct NameCollector {
  using enum Name::Kind;
  StepNames names{};
  std::vector<const std::string*> node_fields{};

  void use(Name::Kind kind, const Names& texts) {
    for (const std::string& text : texts) names.uses.push_back({kind, text});
  }
  void use_node(const std::string& field) {
    use(node, {field});
    if (field != nemesis::clients_name) node_fields.push_back(&field);
  }
  void use_nodes(const Names& fields) {
    for (const std::string& field : fields) use_node(field);
  }
  void end(Name::Kind kind, const Names& texts) {
    use(kind, texts);
    names.ends = names.uses;
  }

  void add(const Mentioned& mentioned) {
    use(node, {mentioned.nodes.begin(), mentioned.nodes.end()});
    use(variable, {mentioned.notes.begin(), mentioned.notes.end()});
  }
  void add(const nemesis::Trigger& trigger) {
    for (const nemesis::Event& event : trigger.events) {
      Mentioned mentioned = mentioned_in(event);
      mentioned.nodes.erase(std::string(current_leader_name));
      if (event.at == nemesis::Place::named) use_node(event.node);
      if (!event.sender.empty()) use_node(event.sender);
      add(mentioned);
    }
  }
  void add(const Inject& inject) {
    if (inject.links) {
      use_nodes(inject.links->from);
      use_nodes(inject.links->to);
      std::erase(names.uses, Name{node, std::string(nemesis::clients_name)});
    }
    use_nodes(inject.nodes);
    if (inject.when) add(*inject.when);
    if (!inject.name.empty()) names.defines.push_back({fault, inject.name});
  }
  void add(const Heal& heal) { heal.kind == Heal::Kind::faults ? end(fault, heal.names) : use_nodes(heal.names); }
  void add(const Await& await) {
    std::visit([this](const auto& what) { this->add(what); }, await.what);
  }
  void add(const Leader& leader) {
    use_nodes(leader.except);
    names.defines.push_back({node, leader.name});
    for (const std::string& follower : leader.followers) names.defines.push_back({node, follower});
  }
  void add(const Conditions& conditions) { add(mentioned_in(conditions.all)); }
  void add(const LogLine& line) { use_node(line.node); }
  void add(const SameMembers& members) { use_nodes(members.nodes); }
  void add(const Progress& progress) {
    progress.kind == Progress::Kind::caught_up ? use_node(progress.subject) : use(request, {progress.subject});
    use_nodes(progress.nodes);
  }
  void add(const FaultInjected& injected) { use(fault, {injected.name}); }
  void add(const Elapsed&) {}
  void add(const ClientsContinue&) {}
  void add(const CompareState& state) { use_nodes(state.nodes); }
  void add(const Call& call) {
    use_node(call.at);
    use_nodes(call.retry_at);
  }
  void add(const Invoke& invoke) { add(invoke.call); }
  void add(const Send& send) {
    add(send.call);
    if (send.when) add(*send.when);
    names.defines.push_back({request, send.name});
  }
  void add(const Receive& receive) { end(request, {receive.name}); }
  void add(const Bulk& bulk) { use_node(bulk.at); }
  void add(const ChangeMember& change) {
    use_node(change.node);
    use_node(change.at);
  }
  void add(const TransferLeadership& transfer) {
    use_node(transfer.from);
    use_node(transfer.to);
  }
  void add(Operation auto operation) {
    for (const std::string* name : operation.nodes()) use_node(*name);
  }
  void add(const SwitchLoad&) {}
  void add(const Resources&) {}
  void add(const Let& let) {
    add(mentioned_in(let.value));
    if (!let.only_reports) names.defines.push_back({variable, let.name});
  }
  void add(const Assert& assertion) { add(mentioned_in(assertion.conditions)); }
};

std::string undefined_message(const Name& name, const Names& known) {
  constexpr std::string_view by_kind[] = {"unknown node \"{}\"; {}", "unknown variable \"{}\"; {}",
                                          "no request named \"{}\" is in flight; {}",
                                          "no fault named \"{}\" is active; {}"};
  return fmt::format(
      fmt::runtime(by_kind[static_cast<std::size_t>(name.kind)]), name.text,
      known.empty() ? "define it in an earlier step" : suggestion(name.text, {known.begin(), known.end()}));
}

// Why a step cannot define this name, as a format string for it; empty: the step can.
std::string_view definition_error(const Name& name, bool is_defined) {
  const auto starts_within = [&](char first, char last) {
    return name.text[0] >= first && name.text[0] <= last && std::ranges::all_of(name.text, is_name_letter);
  };
  switch (name.kind) {
    case Name::Kind::node:
      if (starts_within('A', 'Z')) return "";
      return "invalid node name \"{}\"; use letters, digits and underscores, starting with an uppercase letter, such "
             "as L";
    case Name::Kind::variable:
      if (name.text == now_note) return "\"{}\" is reserved for the current time; choose another name, such as began";
      if (starts_within('a', 'z')) return "";
      return "invalid variable name \"{}\"; use letters, digits and underscores, starting with a lowercase letter, "
             "such as base";
    case Name::Kind::request:
      return is_defined ? "request \"{}\" is already in flight; wait for its response first, or use another name" : "";
    case Name::Kind::fault:
      return is_defined ? "fault \"{}\" is already active; heal it first, or use another name" : "";
  }
  return "";
}

}  // namespace

StepNames names_in(const Step& step) {
  NameCollector collector;
  std::visit([&](const auto& action) { collector.add(action); }, step.action);
  return collector.names;
}

std::vector<std::string*> node_references(Step& step) {
  NameCollector collector;
  std::visit([&](const auto& action) { collector.add(action); }, step.action);
  std::vector<std::string*> fields;
  for (const std::string* field : collector.node_fields) fields.push_back(const_cast<std::string*>(field));
  return fields;
}

Scope::Scope(const Plan& settings) : defined_{{Name::Kind::variable, std::string(now_note)}} {
  for (const std::string& node : node_names(settings.nodes + settings.spares))
    defined_.insert({Name::Kind::node, node});
  for (int number = 1; number <= settings.spares; ++number) defined_.insert({Name::Kind::node, spare_name(number)});
}

std::string spare_name(int number) {
  return fmt::format("spare{}", number);
}

std::optional<NameError> Scope::check(const Step& step, const StepNames& names) const {
  for (const Name& name : names.uses) {
    const bool was_sent = name.kind == Name::Kind::request && names.ends.empty() && clients_.contains(name.text);
    if (was_sent || (defined_.contains(name) && std::ranges::count(names.ends, name) <= 1)) continue;
    return NameError{name.text, undefined_message(name, defined(name.kind))};
  }
  for (const Name& name : names.defines) {
    const std::string_view error = definition_error(name, defined_.contains(name));
    if (!error.empty()) return NameError{name.text, fmt::format(fmt::runtime(error), name.text)};
  }
  const Call* call = call_in(step);
  for (const std::string& request : defined(Name::Kind::request)) {
    if (call == nullptr || call->client != clients_.at(request)) continue;
    return NameError{
        call->client,
        fmt::format("client \"{}\" is still waiting for the response to {}; use `by` to choose another client",
                    call->client, request)};
  }
  return std::nullopt;
}

std::optional<NameError> Scope::add(const Step& step) {
  const StepNames names = names_in(step);
  if (auto error = check(step, names)) return error;
  defined_.insert(names.defines.begin(), names.defines.end());
  for (const Name& name : names.ends) defined_.erase(name);
  if (step.action == Action(Heal()) || std::holds_alternative<Rebuild>(step.action)) {
    for (const std::string& fault : defined(Name::Kind::fault)) defined_.erase({Name::Kind::fault, fault});
  }
  if (const auto* send = std::get_if<Send>(&step.action)) clients_[send->name] = send->call.client;
  return std::nullopt;
}

Names Scope::defined(Name::Kind kind) const {
  Names texts;
  for (auto name = defined_.lower_bound({kind, ""}); name != defined_.end() && name->kind == kind; ++name) {
    texts.push_back(name->text);
  }
  return texts;
}

bool is_well_formed(const Script& script) {
  Scope scope(script.settings);
  return std::ranges::none_of(script.steps, [&](const Step& step) { return scope.add(step).has_value(); }) &&
         scope.defined(Name::Kind::request).empty();
}

}  // namespace ordeal::harness::script
