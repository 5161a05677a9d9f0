// The kinds of steps, and the keys of those that are not faults. A step is printed in its shortest form.

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "checker/formats/event_fields.h"
#include "harness/spec/plan/concrete_fault.h"
#include "harness/spec/plan/event_section.h"
#include "harness/spec/schema/plain_text.h"
#include "harness/spec/script/scenario.h"
#include "harness/spec/script/syntax.h"

namespace ordeal::harness::script {
namespace {

using checker::Value;

// Keys that select the form of a step. The first one that a map has is chosen.
struct Alternatives {
  Keys& keys;
  std::string_view exclusive{};  // if not empty: the keys, for the message that rejects a second one
  std::string_view chosen{};

  // `is_current`: the step that is printed has this form.
  bool choose(std::string_view name, bool is_current) {
    if (!chosen.empty() && !exclusive.empty())
      keys.reject({name}, fmt::format("cannot be combined with {}; use only one of {}", chosen, exclusive));
    if (chosen.empty() && (keys.is_printing() ? is_current : keys.has(name))) chosen = name;
    return chosen == name;
  }

  bool add(std::string_view name, bool is_current, auto& member, const auto& type, std::string_view help) {
    keys.add(name, member, type, help, {.always = true, .applies = choose(name, is_current), .by_default = "none"});
    return chosen == name;
  }
};

const ValueType<std::vector<Condition>>& a_condition_list() {
  static const auto type =
      a_list<Condition>({a_string(), condition_of, [](const Condition& one) { return yaml_scalar(one.text); }},
                        "[L.term > 3]", Items::one_or_list);
  return type;
}

const ValueType<Value>& a_register_value() {
  static const auto number = an_integer(-1'000'000'000, 1'000'000'000);
  static const ValueType<Value> type{
      number | a_word("", {"nil"}),
      [](const Setting& setting) {
        return is_the_word(setting, "nil") && !setting.node.quoted ? Value() : Value(number.read(setting));
      },
      [](const Value& value) { return value.is_nil() ? "nil" : to_string(value); }};
  return type;
}

template <typename What>
std::pair<What, bool> awaited_or_new(const Await& await) {
  const What* what = std::get_if<What>(&await.what);
  return {what != nullptr ? *what : What{}, what != nullptr};
}

void describe_awaited_state(Keys& keys, Alternatives& forms, Await& await) {
  auto [leader, is_leader] = awaited_or_new<Leader>(await);
  forms.add("leader", is_leader && !leader.newly_elected, leader.name, a_string(),
            "Wait for a leader, and bind it to this name");
  leader.newly_elected = forms.add("elected", is_leader, leader.name, a_string(),
                                   "Like `leader`, but in a later term than any seen so far");
  is_leader = !forms.chosen.empty();
  keys.add("followers", leader.followers, a_name_list(), "Names for the other nodes outside `not`, in numerical order",
           {.applies = is_leader});
  keys.add("not", leader.except, a_name_list(), "Nodes that do not count as the leader", {.applies = is_leader});
  if (is_leader) await.what = leader;
  auto [line, is_line] = awaited_or_new<LogLine>(await);
  const bool names_text = forms.add("line", is_line && !line.is_activity, line.text, a_string(),
                                    "Wait until a node has logged this text since its last start");
  line.is_activity = forms.add("activity", line.is_activity, line.text, a_string(),
                               "Like `line`, for one of the target's [`activities`](target.md#activities), since the "
                               "last `bulk` that forced it; a timeout is inconclusive");
  is_line = names_text || line.is_activity;
  keys.add("in", line.node, a_string(), "Node whose log to search", {.applies = is_line, .needed = true});
  if (is_line) await.what = line;
  auto [members, is_members] = awaited_or_new<SameMembers>(await);
  if (forms.add("same-members", is_members, members.nodes, a_name_list(),
                "Wait until these nodes return the same `members.list`"))
    await.what = members;
  std::string state = "continue";
  if (forms.add("clients", std::holds_alternative<ClientsContinue>(await.what), state,
                a_word("client state", {"continue"}),
                "Wait until the load's [clients and watches](#clients-and-watches) are served again"))
    await.what = ClientsContinue();
}

void describe_awaited_progress(Keys& keys, Alternatives& forms, Await& await) {
  using enum Progress::Kind;
  Progress progress = awaited_or_new<Progress>(await).first;
  bool is_chosen = false;
  const auto add = [&](std::string_view name, Progress::Kind kind, auto& member, const auto& type, const char* help) {
    if (!forms.add(name, std::holds_alternative<Progress>(await.what) && progress.kind == kind, member, type, help))
      return;
    progress.kind = kind;
    is_chosen = true;
    forms.exclusive = "logged, committed, applied, caught-up";
  };
  add("logged", logged, progress.subject, a_string(), "Wait until this request is in the logs of the nodes in `on`");
  add("committed", committed, progress.subject, a_string(),
      "Wait until the nodes in `on` know that this request is committed");
  add("applied", applied, progress.subject, a_string(), "Wait until the nodes in `on` have applied this request");
  keys.add("on", progress.nodes, a_name_list(), "Nodes that the request must reach",
           {.applies = is_chosen, .needed = true});
  add("caught-up", caught_up, progress.nodes, a_name_list(),
      "Wait until these nodes have applied what `with` has committed");
  keys.add("with", progress.subject, a_string(), "Node to catch up with",
           {.applies = progress.kind == caught_up, .needed = true});
  if (is_chosen) await.what = progress;
}

void describe_await(Keys& keys, Await& await) {
  Alternatives forms{keys};
  describe_awaited_state(keys, forms, await);
  auto [conditions, is_condition] = awaited_or_new<Conditions>(await);
  forms.add("needs", is_condition && await.may_not_happen, conditions.all, a_condition_list(),
            "Like `that`, but a timeout ends the scenario as inconclusive, without the service probe");
  auto [fault, is_fault] = awaited_or_new<FaultInjected>(await);
  if (forms.add("injected", is_fault, fault.name, a_string(), "Wait until this scheduled fault has been injected"))
    await.what = fault;
  auto [trigger, is_trigger] = awaited_or_new<nemesis::Trigger>(await);
  is_trigger = forms.choose("when", is_trigger) || forms.choose("hold", false);
  describe_events(keys, trigger, std::nullopt, is_trigger);
  describe_awaited_progress(keys, forms, await);
  constexpr std::string_view hint =
      "specify a condition, or use leader, elected, needs, line, activity, same-members, logged, committed, applied, "
      "caught-up, "
      "clients, injected or when";
  keys.add("that", conditions.all, a_condition_list(), "Wait until these [conditions](#conditions) are true together",
           {.applies = forms.chosen.empty(), .hint = hint, .needed = true, .shorthand = true});
  if (!conditions.all.empty()) await.what = conditions;
  if (is_trigger) await.within = trigger.within;  // a trigger has its own timeout
  keys.add("within", await.within, a_duration(), "Timeout of the step", {.by_default = "depends on the form"});
  if (is_trigger) {
    trigger.within = *std::exchange(await.within, std::nullopt);
    await.what = trigger;
  }
  const bool implied = forms.chosen == "elected" || forms.chosen == "needs";
  if (keys.is_reading()) await.may_not_happen = implied;
  keys.add("may-not-happen", await.may_not_happen, a_yes_or_no(),
           "Treat a timeout as with `needs`; implied by `elected`",
           {.always = true, .hidden = await.may_not_happen == implied});
}

void describe_expectation(Keys& keys, Expectation& expectation) {
  static const auto word = a_word("outcome", {"ok", "fail", "info"});
  static const auto outcomes =
      a_list<checker::EventType>({word, [](const Setting& item) { return *checker::event_type_named(word.read(item)); },
                                  [](checker::EventType type) { return std::string(checker::name_of(type)); }},
                                 "[ok, info]", Items::one_or_list);
  const bool is_default = expectation == Expectation{.sees = expectation.sees};
  Alternatives kinds{keys, "expect, needs, assert"};
  const auto add = [&](std::string_view name, Expectation::Kind kind, std::string_view help) {
    if (kinds.add(name, !is_default && expectation.kind == kind, expectation.types, outcomes, help))
      expectation.kind = kind;
  };
  add("expect", Expectation::Kind::expect, "Expected outcomes; after any other, the remaining steps still run");
  add("needs", Expectation::Kind::needs, "Expected outcomes; any other ends the scenario");
  add("assert", Expectation::Kind::assert_, "Like `expect`, but an unlisted `ok` makes the run `invalid`");
  keys.add("sees", expectation.sees, a_list(a_register_value(), "[1, 2]", Items::one_or_list),
           "Acceptable results of a successful read or increment; any other is treated as with `expect`");
}

void describe_padding(Keys& keys, std::uint64_t& bytes, bool is_write, std::string_view otherwise) {
  keys.add("bytes", bytes, a_size(),
           "[Pad](target.md#value-and-state-sizes) each written value with leading zeros to this size, at most `64MiB`",
           {.applies = is_write, .by_default = "none"});
  keys.reject_key_if(!is_write, otherwise);
  keys.reject_key_if(bytes > 64 << 20, "the value is too large for a client to read back; use at most 64MiB");
}

void describe_operation(Keys& keys, Call& call, const Script& script) {
  const bool is_counter = std::holds_alternative<workloads::CounterSpec>(script.settings.workload);
  keys.reject_map_if(
      keys.has("read") + keys.has("write") + keys.has("cas") + keys.has("increment") != 1,
      fmt::format("expected exactly one operation; use one of read, {}", is_counter ? "increment" : "write, cas"));
  if (!script.has_load && is_counter)
    keys.reject({"write", "cas"}, "the counter workload does not support this operation; use increment");
  if (!script.has_load && !is_counter)
    keys.reject({"increment"}, "the register workload does not support increment; set workload: counter");
  Alternatives operations{keys};
  static const auto modes =
      a_list(a_word("read mode", {workloads::read_modes().begin(), workloads::read_modes().end()}),
             "[lease, linearizable]", Items::one_or_list);
  operations.add("read", call.f == "read", call.read_modes, modes,
                 "Read in this mode; a list selects the first mode that the target supports");
  operations.add("write", call.f == "write", call.value, a_register_value(), "Write this value; `nil` deletes the key");
  checker::List pair = call.f == "cas" ? *call.value.get_if<checker::List>() : checker::List();
  if (operations.add("cas", call.f == "cas", pair, a_list(a_register_value(), "[1, 2]"),
                     "Compare-and-set: `[EXPECTED, NEW]`"))
    call.value = pair;
  keys.reject_key_if(pair.size() != 2, "expected two values: [EXPECTED, NEW]");
  auto delta = call.value.field_or<std::int64_t>("delta"), serial = call.value.field_or<std::int64_t>("serial");
  auto session = call.value.field_or<std::string>("session");
  const bool increments =
      operations.add("increment", call.f == "increment", delta, an_integer(1, 1), "Increment a counter");
  const KeyOptions needed{.applies = increments, .by_default = "required with `increment`", .needed = true};
  keys.add("session", session, a_string(), "Client session that deduplicates retries", needed);
  keys.add("serial", serial, an_integer(1, 1000), "Request's serial number within the session", needed);
  keys.add("retry-at", call.retry_at, a_name_list(), "Nodes at which the client retries an `increment`",
           {.applies = increments});
  if (increments) call.value = checker::Map{{"delta", delta}, {"session", session}, {"serial", serial}};
  call.f = operations.chosen;
}

void describe_call(Keys& keys, Call& call, const std::string& default_client, const Script& script) {
  if (keys.is_reading()) call.client = default_client;
  keys.add("by", call.client, a_string(), "Name of the client",
           {.always = true,
            .by_default = "`client`; for `send`, the request name",
            .hidden = call.client == default_client});
  keys.add("at", call.at, a_string(), "Node that receives the request", {.required = true});
  keys.add("key", call.key, a_string(), "Key to operate on");
  describe_operation(keys, call, script);
  describe_padding(keys, call.bytes, call.f == "write", "applies only to a write; remove it from this step");
  keys.add("timeout", call.timeout, a_duration(), "Request timeout");
}

// Describes the value of a step whose key is `kind`.
struct StepKeys {
  Keys& keys;
  std::string_view kind;
  const Script& script;

  void operator()(Inject& inject) const { describe_fault(keys, inject, kind, script.settings); }
  void operator()(Assert& assertion) const { keys.add(bare_value, assertion.conditions, a_condition_list(), ""); }
  void operator()(CompareState& state) const { keys.add(bare_value, state.nodes, a_name_list(), ""); }

  void operator()(Heal& heal) const {
    keys.add(bare_value, heal.names, a_name_list(), "");
    if (heal == Heal{.names = {"all"}}) heal.names.clear();
    if (heal.names.empty()) keys.show("all");
  }

  void operator()(Await& await) const {
    auto* sleep = std::get_if<Elapsed>(&await.what);
    if (sleep == nullptr) return describe_await(keys, await);
    keys.add(bare_value, sleep->duration, a_duration(), "", {.hidden = sleep->election_timeouts > 0});
    keys.add("election-timeouts", sleep->election_timeouts, an_integer(1, 1000),
             "Number of election timeouts; without an `election-timeout`, 1 s is assumed", {.required = true});
  }

  void operator()(Invoke& invoke) const {
    describe_call(keys, invoke.call, Call().client, script);
    describe_expectation(keys, invoke.expectation);
  }

  void operator()(Send& send) const {
    keys.add("as", send.name, a_string(), "Name by which a later step waits for the request; `send` only",
             {.required = true});
    describe_call(keys, send.call, send.name, script);
    describe_trigger(keys, send.when, std::nullopt);
    keys.reject_map_if(keys.is_reading() && send.call.read_modes.front() == "local",
                       "local reads are not recorded in the history and cannot be used with send; use invoke");
  }

  void operator()(Receive& receive) const {
    keys.add("to", receive.name, a_string(), "Name that the `send` step gave the request; `receive` only",
             {.required = true});
    describe_expectation(keys, receive.expectation);
  }

  void operator()(Bulk& bulk) const {
    keys.add("at", bulk.at, a_string(), "Node that receives the requests", {.required = true});
    const auto count = an_integer(1, 10'000'000);
    Alternatives kinds{keys, "writes, deletes, reads"};
    const auto add = [&](std::string_view name, Bulk::Kind operation, std::string_view help) {
      if (kinds.add(name, bulk.kind == operation, bulk.count, count, help)) bulk.kind = operation;
    };
    add("writes", Bulk::Kind::write, "Number of writes, including those that fail; each has a unique value");
    add("deletes", Bulk::Kind::erase, "Number of deletes, instead of `writes`");
    add("reads", Bulk::Kind::read, "Number of reads, instead of `writes`");
    keys.reject_map_if(kinds.chosen.empty(),
                       "specifies no operations; use writes, deletes or reads, such as writes: 1000");
    if (keys.is_reading()) bulk.keys = bulk.count;
    keys.add("keys", bulk.keys, count, "Number of keys",
             {.always = true, .by_default = "one per operation", .hidden = bulk.keys == bulk.count});
    keys.add(
        "first-key", bulk.first_key, an_integer(0, 1'000'000'000'000),
        "Operation i uses the key `bulk-N`, where N is `first-key` + i mod `keys`. Other steps can name these keys");
    describe_padding(keys, bulk.bytes, bulk.kind == Bulk::Kind::write,
                     "applies only to writes; remove it from this step");
    keys.add("concurrency", bulk.concurrency, an_integer(1, 10'000),
             "Requests in flight, each on its own connection; at most a quarter of the hard limit on open files");
    keys.add("sessions", bulk.sessions, a_yes_or_no(),
             "Open a new session for each write or delete, if the client has sessions");
    keys.add("force", bulk.forces, a_word("activity", {sized_activities.begin(), sized_activities.end()}),
             "Raise the number and size of the writes to what the [calibration](target.md#calibration) found for "
             "this activity");
    keys.reject_key_if(bulk.kind != Bulk::Kind::write, "applies only to writes; remove it from this step");
    keys.add("timeout", bulk.timeout, a_duration(), "Timeout of one request");
    keys.add("within", bulk.within, a_duration(), "No request starts after this time");
    keys.add("wait", bulk.waits, a_yes_or_no(),
             "With `no`, the next step starts immediately. The operations stop after the last step at the latest");
  }

  void operator()(ChangeMember& change) const {
    Alternatives kinds{keys, "add, promote, remove"};
    const auto add = [&](std::string_view name, ChangeMember::Kind what, std::string_view help) {
      if (kinds.add(name, change.kind == what, change.node, a_string(), help)) change.kind = what;
    };
    add("add", ChangeMember::Kind::add, "Spare node to add and start");
    add("promote", ChangeMember::Kind::promote, "Learner to promote to voter");
    add("remove", ChangeMember::Kind::remove, "Node to remove; it keeps running");
    keys.reject_map_if(kinds.chosen.empty(), "specifies no membership change; use add, promote or remove");
    keys.add("at", change.at, a_string(), "Node that receives the request, usually the leader", {.required = true});
    using enum Expect;
    const std::vector<Keyword> outcomes{{"done", done}, {"rejected", failed}, {"no-response", failed}, {"any", any}};
    keys.add("expect", change.expect, a_choice("outcome", outcomes), "Expected outcome of the change");
    keys.add("within", change.within, a_duration(), "Time allowed for the change", {.by_default = "as in `await`"});
  }

  void operator()(TransferLeadership& transfer) const {
    using enum Expect;
    keys.add("from", transfer.from, a_string(), "Current leader", {.required = true});
    keys.add("to", transfer.to, a_string(), "New leader", {.required = true});
    keys.add("expect", transfer.expect, a_choice("outcome", {{"done", done}, {"failed", failed}, {"any", any}}),
             "Expected outcome of the transfer");
    keys.add("within", transfer.within, a_duration(), "Request timeout");
  }

  void operator()(MoveMember& move) const {
    keys.add("member", move.node, a_string(), "Member to move", {.required = true});
    keys.add("to", move.to, a_string(), "Spare or removed node whose address and name it takes", {.required = true});
  }

  void operator()(Backup& backup) const { keys.add(bare_value, backup.at, a_string(), ""); }

  void operator()(Rebuild& rebuild) const {
    keys.reject_map_if(script.has_load || !std::holds_alternative<workloads::RegisterSpec>(script.settings.workload),
                       "only the registers that steps have written can be checked afterwards; remove `load` and "
                       "`workload`, and use `bulk` with `wait: no` for concurrent writes");
    if (!rebuild.from_backup) return void(keys.add(bare_value, rebuild.survivor, a_string(), ""));
    std::string backup;
    keys.add(bare_value, backup, a_word("backup", {"latest"}), "");
    keys.show("latest");
  }

  void operator()(SwitchLoad& load) const {
    keys.reject_map_if(!script.has_load, "the scenario has no background load; add the top-level key load");
    keys.add(bare_value, load.on, a_choice("load action", {{"pause", false}, {"resume", true}}), "");
  }

  void operator()(Resources& step) const {
    using enum Resources::Kind;
    keys.add(bare_value, step.kind,
             a_choice("action", {{"sample", sample}, {"end-if-stable", end_if_stable}, {"check", check}}), "");
  }

  void operator()(Let& let) const {
    const Given body = keys.add(bare_value, with_one_entry(map_shape(a_string())), "");
    if (keys.is_printing())
      keys.show(fmt::format("{{{}: {}}}", yaml_scalar(let.name), yaml_scalar(to_string(let.value))));
    if (!body) return;
    if (body->node.entries.size() != 1)
      refuse(*body, "expected one name and its value, such as {base: L.last_log_index}, got " + described(*body));
    const Setting value = setting_of(*body, body->node.entries.front());
    const auto parsed = parse_expression(text_of(value));
    if (const auto* mistake = std::get_if<Mistake>(&parsed)) refuse(value, mistake->what);
    let = {body->node.entries.front().key, std::get<Expression>(parsed), let.only_reports};
  }
};

Describe step_keys(Action& action, std::string_view kind, const Script& script) {
  return [&action, kind, &script](Keys& keys) { std::visit(StepKeys{keys, kind, script}, action); };
}

struct StepSyntax {
  std::string_view name;
  Action initial;
  Shape shape;
  std::string_view help;
};

std::vector<StepSyntax> make_step_syntaxes() {
  std::vector<StepSyntax> all;
  const auto add = [&](std::string_view name, const Action& initial, std::string_view help) {
    Action action = initial;
    all.push_back({name, initial, Keys::expand(section_shape(step_keys(action, name, Script()))), help});
  };
  add("await", Await(), "[Wait](#waiting) for a state or an event");
  add("sleep", Await{.what = Elapsed()}, "Wait for this time");
  add("assert", Assert(), "Check an [invariant](#variables-and-assertions)");
  add("assume", Assert{{}, true}, "Check that the intended state was reached");
  add("note", Let(), "Store a value in a [variable](#variables-and-assertions)");
  add("report", Let{{}, {}, true}, "Record a value for information");
  add("invoke", Invoke(), "Send a [request](#client-operations) and wait for the response");
  add("send", Send(), "Send a request without waiting");
  add("receive", Receive(), "Wait for the response to a `send`");
  add("bulk", Bulk(), "Run [many operations](#bulk-operations)");
  for (const std::string_view kind : nemesis::kinds_of_faults()) {
    const nemesis::Fault fault = default_fault(kind);
    add(kind, Inject{fault}, std::visit([](const auto& one) { return one.description; }, fault));
  }
  add("drop", Inject{nemesis::Partition()}, "Drop packets in one direction");
  add("cut", Inject{nemesis::Partition()}, "Drop packets in both directions");
  add("delay", Inject{nemesis::Packets()}, "Delay packets in one direction");
  add("stall", Inject{.fault = nemesis::Pause(), .is_stall = true},
      "Hold one file operation, connection or thread at a [point](../guides/sweeps.md#points)");
  add("heal", Heal(), "Heal the named [faults](#faults), or `all` of them");
  add("start", Heal{Heal::Kind::start}, "Restart killed or stopped nodes");
  add("resume", Heal{Heal::Kind::resume}, "Resume paused nodes");
  add("member", ChangeMember(), "[Change the membership](#membership-changes-and-leadership-transfers)");
  add("move", MoveMember(), "Give a member a [new address](../guides/operations.md#move-a-member)");
  add("backup", Backup(), "Take a [backup](../guides/operations.md#backup-and-restore) at this node");
  add("restore", Rebuild{.from_backup = true},
      "Replace the cluster with one that is restored from the `latest` backup");
  add("recover", Rebuild(),
      "Lose all nodes but this one, and [recover](../guides/operations.md#forced-recovery) from it");
  add("load", SwitchLoad(), "Pause or resume the [background load](#background-load)");
  add("save-state", CompareState{{}, true}, "Save a sample of the [state](#state-after-a-restart) of these nodes");
  add("same-state", CompareState(), "Compare the state of these nodes with the last `save-state`");
  add("resources", Resources(), "Watch for [resource growth](#resource-growth)");
  add("transfer", TransferLeadership(), "");  // must be last: it shares its key with a fault
  return all;
}

const std::vector<StepSyntax>& step_syntaxes() {
  static const std::vector<StepSyntax> all = make_step_syntaxes();
  return all;
}

// Distinguishes the kinds of steps that share a type of action, except for faults.
int form_of(const Action& action) {
  if (const auto* await = std::get_if<Await>(&action)) return std::holds_alternative<Elapsed>(await->what);
  if (const auto* assertion = std::get_if<Assert>(&action)) return assertion->is_assumption;
  if (const auto* let = std::get_if<Let>(&action)) return let->only_reports;
  if (const auto* state = std::get_if<CompareState>(&action)) return state->is_baseline;
  if (const auto* rebuild = std::get_if<Rebuild>(&action)) return rebuild->from_backup;
  if (const auto* heal = std::get_if<Heal>(&action)) return static_cast<int>(heal->kind);
  return 0;
}

}  // namespace

const ValueType<Names>& a_name_list() {
  static const auto type = a_list(a_string(), "[F, G]", Items::one_or_list);
  return type;
}

ValueType<bool> a_yes_or_no() {
  return {a_boolean(), truth_of, [](bool value) { return value ? "yes" : "no"; }};
}

std::optional<Action> describe_action(Keys& keys, const Script& script) {
  const StepSyntax& request = step_syntaxes().back();
  static const Shape either =
      request.shape | std::ranges::find(step_syntaxes(), request.name, &StepSyntax::name)->shape;
  for (const StepSyntax& step : step_syntaxes()) {
    if (&step == &request) break;
    const bool is_transfer = step.name == request.name;
    const Given body = keys.add(step.name, is_transfer ? either : step.shape, step.help);
    if (!body) continue;
    Action action = (is_transfer && (find(body->node, "from") || find(body->node, "to")) ? request : step).initial;
    Keys::read(*body, step_keys(action, step.name, script));
    return action;
  }
  return std::nullopt;
}

std::string to_yaml(const Step& step) {
  Action action = step.action;
  const auto* inject = std::get_if<Inject>(&action);
  const std::string fault = inject != nullptr ? fault_step_kind(*inject) : "";
  const StepSyntax& syntax = *std::ranges::find_if(step_syntaxes(), [&](const StepSyntax& one) {
    return inject != nullptr ? one.name == fault
                             : one.initial.index() == action.index() && form_of(one.initial) == form_of(action);
  });
  return fmt::format("{}: {}", syntax.name, Keys::print_flow(step_keys(action, syntax.name, Script()), &syntax.shape));
}

}  // namespace ordeal::harness::script
