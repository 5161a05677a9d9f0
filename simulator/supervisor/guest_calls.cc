// Serves the requests of the harness (guest/requests.h).

#include "simulator/supervisor/calls.h"
#include "simulator/supervisor/packets.h"

namespace ordeal::simulator {
namespace {

Word address_of(const void* pointer) {
  return reinterpret_cast<Word>(pointer);
}

struct GuestServer {
  Machine& machine;
  Thread& thread;
  Network& network = machine.network;
  long result = 0;

  Network::Interface& interface(guest::HostHandle host) { return network.interface(machine.host_of(host).address); }
  std::optional<Segment> read_segment(const std::uint8_t* bytes, std::size_t size) const {
    return segment_of(thread.read_array<std::uint8_t>(address_of(bytes), size));
  }

  void operator()(const guest::AddHost& request) { machine.add_host(request.host, request.address); }
  void operator()(const guest::SharePort& request) { machine.sockets.loopback_owners[request.port] = request.owner; }

  void operator()(const guest::StartClock& request) {
    machine.clock_start = machine.now() - Time(request.elapsed_ns);
    for (const auto& [time, seed] : machine.options.reseeds)
      machine.agenda.at(machine.clock_start + time, [&current = machine.seed, next = seed] { current = next; });
    if (machine.options.debug) machine.debugger = std::make_unique<GdbServer>(machine);
  }

  void operator()(const guest::Finish& request) {
    machine.is_finished = true;
    machine.options.finish(request.was_disturbed);
  }

  void operator()(const guest::AddRule& rule) {
    interface(rule.host).rules.push_back(
        {Network::Stage{rule.stage}, rule.fault, rule.source, rule.from_port, rule.to_port});
  }

  void operator()(const guest::RemoveRules& request) {
    std::erase_if(interface(request.host).rules, [&](const Network::Rule& rule) {
      return rule.stage == request.stage && rule.fault == request.fault;
    });
  }

  void operator()(const guest::CountDropped& request) {
    for (const Network::Rule& rule : interface(request.host).rules) {
      if (rule.stage == Network::drop && rule.fault == request.fault && rule.source == request.source)
        result += rule.hits;
    }
  }

  void operator()(const guest::CountPackets& request) {
    static_assert(sizeof(guest::PacketCount) == sizeof(Network::Counts));
    result = reinterpret_cast<long>(interface(request.host).counts[request.source] = &new_shared_counts());
  }

  void operator()(const guest::OpenChannel& request) {
    machine.channels.try_emplace(result = ++machine.channels_opened, thread.process.duplicate(request.event));
  }
  void operator()(const guest::CloseChannel& request) {
    machine.channels.erase(request.channel);
    if (machine.turn_holders.erase(request.channel) == 0) return;
    for (const auto& [id, held] : machine.threads) (*this)(guest::ReleaseTurn{request.channel, id});
  }

  void operator()(const guest::HoldTurns& request) { machine.turn_holders.insert(request.channel); }
  void operator()(const guest::ReleaseTurn& request) {
    Thread* const held = machine.find_thread(request.thread);
    if (held != nullptr && held->holders && held->holders->erase(request.channel) > 0) held->turn.set(Time(0));
  }

  void operator()(const guest::Receive& request) {
    const std::optional<Channel::Message> message = machine.channels.at(request.channel).pop();
    if (!message) return;
    thread.write(address_of(request.header), message->header);
    thread.write(address_of(request.bytes), message->bytes.data(), message->bytes.size());
    result = 1;
  }

  // No reader is interested in mere acknowledgments.
  void operator()(const guest::TapPackets& request) {
    interface(request.host).taps.emplace_back([&all = machine, request](const Segment& segment, bool is_outgoing) {
      if (!all.channels.contains(request.channel) || segment.flags == Segment::ack) return;
      if (!is_outgoing || request.with_outgoing)
        all.channels.at(request.channel).push(packet_of(segment), all.now(), is_outgoing);
    });
  }

  void operator()(const guest::QueuePackets& request) {
    interface(request.host).queues.at(request.stage) = [&all = machine, request](const Segment& segment) {
      if (!all.channels.contains(request.channel)) return false;
      Channel& channel = all.channels.at(request.channel);
      channel.held.try_emplace(channel.push(packet_of(segment), all.now()), segment, Network::Stage{request.stage});
      return true;
    };
  }

  void operator()(const guest::PacketVerdict& verdict) {
    const auto held = machine.channels.at(verdict.channel).held.extract(verdict.number);
    if (held.empty() || !verdict.accept) return;
    const auto& [original, stage] = held.mapped();
    if (const auto segment = verdict.size == 0 ? original : read_segment(verdict.replacement, verdict.size))
      network.resume(*segment, stage);
  }

  void operator()(const guest::SendPacket& request) {
    const std::optional<Segment> segment = read_segment(request.bytes, request.size);
    if (!segment) return;
    if (segment->to.ip == machine.host_of(request.host).address) return network.resume(*segment, Network::impair);
    network.send(*segment);
  }

  void operator()(const guest::ForwardDiskCalls& request) { thread.process.disk_channel = request.channel; }

  // The caller runs next, so that the harness finds the file as it expects when it decides on the following call.
  void operator()(const guest::AnswerDiskCall& answer) {
    Thread* const caller = machine.find_thread(static_cast<pid_t>(answer.id));
    if (caller == nullptr || !caller->call) return;
    caller->call->disk_answer = answer;
    caller->turn.set(Time(0));
  }

  void operator()(const guest::SetClocks& request) {
    Host& host = machine.host_of(request.host);
    host.clocks = request.setting;
    host.wall_reads = host.monotonic_reads = {};
  }

  void operator()(const guest::ReadClocks& request) {
    thread.write(address_of(request.wall), machine.host_of(request.host).wall_reads);
    thread.write(address_of(request.monotonic), machine.host_of(request.host).monotonic_reads);
  }

  void operator()(const guest::IsStopped& request) {
    result = machine.processes.contains(request.process) && machine.processes.at(request.process)->is_stopped;
  }
};

Outcome request_call(Machine& machine, Thread& thread) {
  static_assert(std::is_trivially_copyable_v<guest::Request>);
  if (!thread.process.is_harness) return -ENOSYS;
  GuestServer server{machine, thread};
  std::visit(server, thread.read<guest::Request>(thread.argument(0)));
  return server.result;
}

}  // namespace

bool is_turn_held(Machine& machine, Thread& thread) {
  if (thread.holders) {
    if (thread.holders->empty()) thread.holders.reset();
    return thread.holders.has_value();
  }
  const std::uint16_t host = thread.process.host->number;
  if (machine.turn_holders.empty() || host == 0) return false;
  const bool prints = thread.call && thread.call->disk_answer && thread.number() == SYS_write &&
                      (thread.int_argument(0) == STDOUT_FILENO || thread.int_argument(0) == STDERR_FILENO);
  // A file operation is a point of its own, and must follow its answer at once.
  if (thread.call && (thread.call->was_relayed || thread.call->syncs) && !prints) return false;
  guest::Turn turn{thread.id, host, thread.ordinal, {}, {}};
  try {
    if (prints) thread.read(thread.argument(1), turn.output, std::min(thread.argument(2), sizeof turn.output - 1));
  } catch (const BadAddress&) {
    return false;  // the call fails
  }
  (thread.call ? call_name(thread.number()) : "preemption").copy(turn.call, sizeof turn.call - 1);
  const auto* bytes = reinterpret_cast<const std::uint8_t*>(&turn);
  for (const guest::ChannelId channel : thread.holders.emplace(machine.turn_holders))
    machine.channels.at(channel).push({bytes, bytes + sizeof turn}, machine.now());
  return true;
}

CallRules guest_calls() {
  return {{guest::request_call, request_call, CallRule::silent}};
}

}  // namespace ordeal::simulator
