#include "harness/study/bundle/plain_steps.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <map>

#include "harness/record/events/operations.h"
#include "harness/spec/plan/concrete_fault.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {
namespace {

// "n1, n2 and n3"
std::string name_list(const auto& names) {
  std::string text;
  for (std::size_t left = names.size(); const std::string& name : names) {
    --left;
    text += name + (left > 1 ? ", " : left == 1 ? " and " : "");
  }
  return text;
}

const char* phrase_for(auto kind, std::initializer_list<const char*> phrases) {
  return std::vector(phrases).at(static_cast<std::size_t>(kind));
}

std::string plain_links(const nemesis::Grudge& grudge) {
  std::map<nemesis::Nodes, nemesis::Nodes> receivers;  // by senders
  for (const auto& [to, from] : grudge) {
    if (!from.empty()) receivers[from].insert(to);
  }
  std::vector<std::string> parts;
  for (const auto& [from, to] : receivers) {
    const bool both_ways = receivers.contains(to) && receivers.at(to) == from;
    if (both_ways && to < from) continue;
    parts.push_back(fmt::format("from {} to {}{}", name_list(from), name_list(to), both_ways ? ", and back" : ""));
  }
  return fmt::to_string(fmt::join(parts, "; "));
}

// Empty: the fault's settings choose the links.
std::string plain_links(const script::Inject& inject) {
  if (const auto& links = inject.links)
    return fmt::format("from {} to {}{}", name_list(links->from), name_list(links->to),
                       links->both_ways ? ", and back" : "");
  return inject.aim ? plain_links(inject.aim->grudge) + plain_links(inject.aim->links) : "";
}

std::string plain_nodes(const script::Inject& inject, const nemesis::Selector& selector) {
  if (!inject.nodes.empty()) return name_list(inject.nodes);
  const bool is_leader = selector.target == nemesis::NodeChoice::leader;
  if (inject.aim && !inject.aim->nodes.empty()) return (is_leader ? "the leader " : "") + name_list(inject.aim->nodes);
  return name_list(selector.named) +
         phrase_for(selector.target,
                    {"one node", "a minority of the nodes", "a majority of the nodes", "less than a third of the nodes",
                     "the leader", "the followers", "all nodes", "", "that node"});
}

std::string plain_settings(const script::Inject& inject) {
  std::vector<std::string> settings = settings_yaml(inject.fault);
  std::erase_if(settings, [](const std::string& setting) { return setting.starts_with("target:"); });
  return settings.empty() ? "" : fmt::format(" ({})", fmt::join(settings, ", "));
}

std::string plain_fault(const nemesis::Partition& partition, const script::Inject& inject) {
  const std::string links = plain_links(inject);
  if (inject.links) return "Drop all packets " + links;
  const std::string shape = phrase_for(
      partition.kind,
      {"isolate one node", "isolate the leader", "split the nodes into two halves",
       "cut off less than a third of the nodes", "let each node reach a different majority",
       "form two halves that only one node connects", "let one node only send or only receive", "cut random links",
       "cut some links, but leave indirect routes", "form two halves that only the leader connects",
       "let the leader reach only one follower", "cut certain links"});
  const char* scope = phrase_for(partition.scope, {"clients still reach all nodes", "only on the peer port",
                                                   "only for clients", "also for clients"});
  return fmt::format("Partition the network: {}{} ({})", shape,
                     links.empty() ? "" : ", by dropping all packets " + links, scope);
}

std::string plain_fault(const nemesis::Packets& packets, const script::Inject& inject) {
  std::string links = plain_links(inject);
  if (links.empty()) {
    links = phrase_for(packets.links, {"on all links", "on one link", "from and to one node", "from and to the leader",
                                       "from the leader", "to the leader", "on random links"});
  }
  const char* phrase =
      phrase_for(packets.kind,
                 {"Delay the packets {0} by {1}", "Drop {2}% of the packets {0}", "Duplicate {2}% of the packets {0}",
                  "Reorder {2}% of the packets {0}", "Corrupt {2}% of the packets {0}",
                  "Corrupt the payload of {2}% of the packets {0}, with valid checksums",
                  "Limit the bandwidth {0} to {3} kbit/s", "Reset the connections {0} when they are {4} old",
                  "Hold the data of connections {0} for {4}, so that newer connections overtake it"});
  const nemesis::PacketSettings& is = packets.settings;
  return fmt::format(fmt::runtime(phrase), links, duration_text(is.delay), is.percent, is.kbit,
                     duration_text(is.period));
}

template <typename Fault>
std::string plain_fault(const Fault& fault, const script::Inject& inject) {
  // The descriptions of these faults include their end, which is a step of its own here.
  const std::map<std::string_view, const char*> phrases{
      {"kill", "Kill {} with SIGKILL"},
      {"stop", "Shut down {} gracefully"},
      {"pause", "Pause {} with SIGSTOP"},
      {"power-failure", "Simulate a power failure of {}: SIGKILL, and unsynced writes are lost"}};
  std::string text(Fault::description.substr(0, Fault::description.find(':')));
  if constexpr (requires { plain_nodes(inject, fault.selector); }) {
    const std::string nodes = plain_nodes(inject, fault.selector);
    text = phrases.contains(Fault::name) ? fmt::format(fmt::runtime(phrases.at(Fault::name)), nodes)
                                         : "On " + nodes + ": " + text;
  }
  return text + plain_settings(inject);
}

std::string plain_state(const nemesis::Trigger& trigger) {
  std::vector<std::string> events;
  for (const nemesis::Event& event : trigger.events) {
    using enum nemesis::EventKind;
    const char* phrase = phrase_for(
        event.kind,
        {"a new leader is elected", "a write is acknowledged", "{0} logs a line{2}", "{0} is {1} entries behind",
         "{0} is about to sync a file{2}", "{0} has synced a file{2}", "the leader sends a packet to a peer", "{3}",
         "{0} sends a packet to a peer", "{0} receives a packet from a peer", "{0} receives byte {1} from its peers",
         "{0} is about to execute a file operation{2}", "{0} receives a packet{2}", "{0} is about to run a thread{2}"});
    const std::string node = event.node + phrase_for(event.at, {"a node", "the leader", "a follower", ""});
    events.push_back(fmt::format(fmt::runtime(phrase), node, event.count,
                                 event.text.empty() ? "" : " matching \"" + event.text + "\"", event.text));
    if (!event.sender.empty()) events.back() += " from " + event.sender;
    if (event.count > 1 && event.kind != behind && event.kind != received_bytes)
      events.back() += fmt::format(" (occurrence {})", event.count);
  }
  if (trigger.hold.count() > 0) events.push_back(duration_text(trigger.hold) + " have passed");
  return fmt::to_string(fmt::join(events, ", and then "));
}

std::string plain_action(const script::Inject& inject) {
  std::string text = inject.at ? fmt::format("At {}: ", duration_text(*inject.at)) : "";
  if (inject.when) text += fmt::format("As soon as {}: ", plain_state(*inject.when));
  text += inject.is_stall ? "Hold it there, while the rest of the node runs"
                          : std::visit([&](const auto& fault) { return plain_fault(fault, inject); }, inject.fault);
  if (!inject.name.empty()) text += fmt::format(" (fault \"{}\")", inject.name);
  if (!inject.duration) return text;
  const bool is_down = nemesis::effect_of(inject.fault) == nemesis::Effect::down;
  return fmt::format("{}. {} after {}", text, is_down ? "Restart" : "End this fault", duration_text(*inject.duration));
}

std::string plain_action(const script::Heal& heal) {
  if (heal.names.empty()) return "End all named faults";
  if (heal.kind == script::Heal::Kind::faults)
    return fmt::format("End fault \"{}\"", fmt::join(heal.names, "\" and \""));
  return heal.kind == script::Heal::Kind::start ? "Restart " + name_list(heal.names)
                                                : "Resume " + name_list(heal.names) + " with SIGCONT";
}

std::string plain_state(const script::Leader& leader) {
  return fmt::format("there is a {}leader{}. Call it {}{}", leader.newly_elected ? "new " : "",
                     leader.except.empty() ? "" : " other than " + name_list(leader.except), leader.name,
                     leader.followers.empty() ? "" : ", and its followers " + name_list(leader.followers));
}
std::string plain_state(const script::Conditions& conditions) {
  std::vector<std::string> texts;
  for (const Condition& one : conditions.all) {
    const bool is_deadline = to_string(one.left) == now_note && one.relation >= Relation::greater &&
                             one.right.size() == 2 && !one.right[1].minus &&
                             one.right[1].operand.kind == Operand::Kind::number;
    texts.push_back(is_deadline
                        ? fmt::format("{} ms after \"{}\"", one.right[1].operand.number, one.right[0].operand.name)
                        : one.text);
  }
  return name_list(texts);
}
std::string plain_state(const script::LogLine& line) {
  return fmt::format("{} logs {}\"{}\"", line.node, line.is_activity ? "the activity " : "", line.text);
}
std::string plain_state(const script::SameMembers& members) {
  return name_list(members.nodes) + " report the same members";
}
std::string plain_state(const script::Progress& progress) {
  return fmt::format(
      "{} {} {} {}", name_list(progress.nodes), progress.nodes.size() == 1 ? "has" : "have",
      phrase_for(progress.kind, {"logged request", "committed request", "applied request", "caught up with"}),
      progress.subject);
}
std::string plain_state(const script::FaultInjected& fault) {
  return fmt::format("fault \"{}\" has begun", fault.name);
}
std::string plain_state(const script::Elapsed& elapsed) {
  return duration_text(elapsed.duration);
}
std::string plain_state(const script::ClientsContinue&) {
  return "every client of a healthy node is served again";
}

std::string plain_action(const script::Await& await) {
  return (std::holds_alternative<script::Elapsed>(await.what) ? "Wait " : "Wait until ") +
         std::visit([](const auto& what) { return plain_state(what); }, await.what);
}

std::string plain_request(const script::Call& call) {
  std::string request = "an increment of " + call.key;
  if (call.f == "read") request = fmt::format("a {} read of {}", call.read_modes.front(), call.key);
  if (call.f == "write")
    request = call.value.is_nil() ? "a delete of " + call.key
                                  : fmt::format("the write {} = {}", call.key, value_text(call.value));
  if (const auto* pair = call.value.get_if<checker::List>(); pair != nullptr && call.f == "cas")
    request = fmt::format("a compare-and-set of {} from {} to {}", call.key, value_text(pair->front()),
                          value_text(pair->back()));
  if (call.f == "increment") request += " " + value_text(call.value);
  if (call.bytes > 0) request += fmt::format(" (padded to {})", bytes_text(call.bytes));
  return fmt::format("Send {} to {}{}", request, call.at,
                     call.retry_at.empty() ? "" : ", and retry it at " + name_list(call.retry_at));
}

std::string plain_action(const script::Invoke& invoke) {
  return plain_request(invoke.call);
}
std::string plain_action(const script::Send& send) {
  return fmt::format("{}{}, without waiting for the response (request {})",
                     send.when ? "As soon as " + plain_state(*send.when) + ": " : "", plain_request(send.call),
                     send.name);
}
std::string plain_action(const script::Receive& receive) {
  return "Wait for the response to request " + receive.name;
}
std::string plain_action(const script::Bulk& bulk) {
  return fmt::format("Send {}{} on {} to {}, {} at a time{}",
                     counted(bulk.count, phrase_for(bulk.kind, {"write", "delete", "read"})),
                     bulk.bytes > 0 ? " of " + bytes_text(bulk.bytes) : "", counted(bulk.keys, "key"), bulk.at,
                     bulk.concurrency, bulk.waits ? "" : ", in the background");
}
std::string plain_action(const script::ChangeMember& change) {
  return fmt::format("Ask {} to {} the member {}", change.at, phrase_for(change.kind, {"add", "promote", "remove"}),
                     change.node);
}
std::string plain_action(const script::TransferLeadership& transfer) {
  return fmt::format("Ask {} to transfer the leadership to {}", transfer.from, transfer.to);
}
std::string plain_action(const script::Operation auto& operation) {
  return operation.instruction();
}
std::string plain_action(const script::SwitchLoad& load) {
  return load.on ? "Resume the background clients" : "Pause the background clients";
}
std::string plain_action(const script::CompareState& state) {
  return fmt::format("Read the keys and the member list at {}{}", name_list(state.nodes),
                     state.is_baseline ? ", and note them" : ", and compare them with those noted");
}
std::string plain_action(const script::Resources& step) {
  return phrase_for(step.kind, {"Measure each node's disk use, memory, descriptors and threads", "",
                                "Let the nodes idle, and measure their resources again"});
}
std::string plain_action(const script::Let& let) {
  const std::string value = to_string(let.value);
  return let.only_reports ? "" : fmt::format("Note {} as \"{}\"", value == now_note ? "the time" : value, let.name);
}
std::string plain_action(const script::Assert& assertion) {
  return "Check that " + plain_state(script::Conditions{assertion.conditions});
}

}  // namespace

std::string plain_setup(const script::Script& script) {
  const Plan& plan = script.settings;
  std::string text = fmt::format("Start a cluster of {}.", counted(static_cast<std::uint64_t>(plan.nodes), "node"));
  if (!script.has_load) return text;
  const auto reads = [](const auto& workload) -> std::string {
    if constexpr (requires { workload.read.size(); }) return fmt::format(", with {} reads", workload.read);
    return "";
  };
  return fmt::format("{} In the background, run {} that keep sending {} operations{}{}.", text,
                     counted(static_cast<std::uint64_t>(plan.clients), "client"), workloads::name_of(plan.workload),
                     std::visit(reads, plan.workload),
                     plan.rate > 0 ? fmt::format(", {:g} per second in total", plan.rate) : "");
}

std::string plain_step(const script::Step& step) {
  const std::string text = std::visit([](const auto& action) { return plain_action(action); }, step.action);
  return text.empty() ? "" : text + ".";
}

}  // namespace ordeal::harness
