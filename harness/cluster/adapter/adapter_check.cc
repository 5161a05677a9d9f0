#include "harness/cluster/adapter/adapter_check.h"

#include <fmt/format.h>
#include <signal.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <random>

#include "harness/cluster/adapter/adapter_dialogue.h"
#include "harness/cluster/clients/odd_node.h"
#include "harness/record/redaction/printable.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;
using checker::EventType;
using Clock = std::chrono::steady_clock;
using Ids = std::vector<std::int64_t>;
using Answers = std::map<std::int64_t, AdapterResponse>;

constexpr auto grace = 3s;  // added to a call's timeout, since the machine may be busy

// The operations of the protocol, with example arguments.
workloads::Operation operation_named(const std::string& name) {
  using checker::Value;
  if (name == "cas") return {"cas", "7", checker::List{Value(40), Value(41)}};
  if (name == "read") return {"read", "7", checker::Nil{}};
  if (name == "delete") return {"write", "7", checker::Nil{}};
  if (name == "increment") return {name, "7", checker::Map{{"delta", 1}, {"session", "s"}, {"serial", 1}}};
  if (name == "append-txn") return {name, "", checker::List{Value(checker::List{"append", "7", 1})}};
  if (name == "poll") return {name, "7", checker::Map{{"from", 0}}};
  if (name == "change") return {name, "", checker::Map{{"7", 41}}};
  if (name == "watch") return {name, "", checker::Map{{"from", 0}, {"for", 100}}};
  return {name, "7", Value(41)};
}

// Makes writing to an adapter that has ended an error instead of a signal.
class BlockedPipeSignal {
 public:
  BlockedPipeSignal() {
    sigemptyset(&broken_pipe_);
    sigaddset(&broken_pipe_, SIGPIPE);
    pthread_sigmask(SIG_BLOCK, &broken_pipe_, &before_);
  }
  ~BlockedPipeSignal() {
    const timespec no_time{};
    // Removes a signal that is pending.
    if (sigismember(&before_, SIGPIPE) == 0) sigtimedwait(&broken_pipe_, nullptr, &no_time);
    pthread_sigmask(SIG_SETMASK, &before_, nullptr);
  }
  BlockedPipeSignal(const BlockedPipeSignal&) = delete;
  BlockedPipeSignal& operator=(const BlockedPipeSignal&) = delete;

 private:
  sigset_t broken_pipe_, before_;
};

Ids numbers(std::int64_t first, std::int64_t count) {
  Ids ids;
  for (std::int64_t i = 0; i < count; ++i) ids.push_back(first + i);
  return ids;
}

AdapterPlace place(const OddNode& node) {
  return {"n1", node.address(), "linearizable"};
}

// Sends calls for all operations in one write.
void ask_adapter(AdapterDialogue& adapter, const Ids& ids, const OddNode& node, std::chrono::milliseconds timeout) {
  AdapterPlace at = place(node);
  if (!adapter.abilities().reads.empty()) at.read_mode = adapter.abilities().reads.front();
  std::string lines;
  std::size_t next = 0;
  for (const std::int64_t id : ids) {
    const auto& operations = adapter.abilities().operations;
    lines += call_line(id, at, operation_named(operations[next++ % operations.size()]), timeout);
  }
  adapter.write(lines);
}

// Returns the answers to these calls. `others`: answers to earlier calls may come in between.
Answers hear(AdapterDialogue& adapter, const Ids& ids, Clock::time_point until, bool others = false) {
  Answers answers;
  while (answers.size() < ids.size()) {
    const auto answer = adapter.answer(until);
    if (!answer) break;
    const bool asked = std::ranges::find(ids, answer->id) != ids.end();
    if (!asked && others) continue;
    if (!asked)
      throw BrokenPromise(fmt::format("the adapter responded to request {}, which was never sent", answer->id));
    if (!answers.emplace(answer->id, *answer).second) {
      throw BrokenPromise(fmt::format("the adapter responded to request {} a second time", answer->id));
    }
  }
  return answers;
}

bool holds(const Answers& answers, const Ids& ids) {
  return std::ranges::all_of(ids, [&](std::int64_t id) { return answers.contains(id); });
}

void require_all(const Ids& ids, const Answers& answers, const std::string& when) {
  const auto missing = std::ranges::count_if(ids, [&](std::int64_t id) { return !answers.contains(id); });
  if (missing == 0) return;
  throw BrokenPromise(fmt::format("{}: no response to {} of {} requests", when, missing, ids.size()));
}

// `replied`: the node sent something, which the adapter may report as an impossible reply.
void require_none_ok(const Answers& answers, const char* since, bool replied = false) {
  for (const auto& [id, answer] : answers) {
    if (!answer.impossible.empty() && !replied) {
      throw BrokenPromise(fmt::format(
          "the adapter reported an impossible response to request {}, but the node sent nothing: {}", id, since));
    }
    if (!answer.impossible.empty() && answer.type != EventType::info) {
      throw BrokenPromise(fmt::format(
          "the adapter reported an impossible response to request {} with a type other than info: {}", id, since));
    }
    if (answer.type == EventType::ok)
      throw BrokenPromise(fmt::format("the adapter completed request {} with ok, although {}", id, since));
    if (answer.error != "mismatch") continue;
    throw BrokenPromise(fmt::format(
        "the adapter completed request {} with mismatch, which claims that a node compared the value, although {}", id,
        since));
  }
}

// Asks an odd node, whose calls need not be answered, and then another one, whose call must be. `what` says what the
// odd node does, and `when` all that has happened in the end.
void serves_on_after(AdapterDialogue& adapter, Oddity oddity, std::int64_t calls, std::chrono::milliseconds timeout,
                     const char* what, const std::string& when) {
  const OddNode odd(oddity), refusing(Oddity::refuses);
  ask_adapter(adapter, numbers(1, calls), odd, timeout);
  Answers answers;
  const auto until = Clock::now() + timeout + grace;
  while (std::ssize(answers) < calls) {
    const auto answer = adapter.answer(until);
    if (!answer) break;
    answers.emplace(answer->id, *answer);
  }
  require_none_ok(answers, what, /*replied=*/oddity == Oddity::babbles);
  ask_adapter(adapter, {1000}, refusing, 2000ms);
  require_all({1000}, hear(adapter, {1000}, Clock::now() + 2s + grace, true), when);
}

// The trials. Each gets an adapter that has just introduced itself, and throws BrokenPromise.

void stays_quiet(AdapterDialogue& adapter) {
  if (const auto line = adapter.read(Clock::now() + 300ms)) {
    throw BrokenPromise(
        fmt::format("the adapter wrote to standard output before any request was sent: {}", printable(*line, 200)));
  }
}

void answers_once(AdapterDialogue& adapter) {
  const OddNode node(Oddity::refuses);
  Ids ids;
  for (std::int64_t i = 1; i <= 200; ++i) ids.push_back(i % 10 == 0 ? (std::int64_t{1} << 53) - i : i * 3);
  std::shuffle(ids.begin(), ids.end(), std::mt19937_64(1));
  ask_adapter(adapter, ids, node, 2000ms);
  const Answers answers = hear(adapter, ids, Clock::now() + 2s + grace);
  require_all(ids, answers, "sent 200 concurrent requests for a node that refuses connections");
  require_none_ok(answers, "the node refuses connections");
  if (const auto more = adapter.answer(Clock::now() + 300ms)) {
    throw BrokenPromise(
        fmt::format("the adapter responded to request {} a second time, or that request was never sent", more->id));
  }
}

void waits_for_one_without_delay_of_others(AdapterDialogue& adapter) {
  const OddNode silent(Oddity::silent), refusing(Oddity::refuses);
  ask_adapter(adapter, numbers(1, 40), silent, 4000ms);
  ask_adapter(adapter, numbers(101, 20), refusing, 2000ms);
  Answers answers;
  const auto until = Clock::now() + 3s;  // at that time the calls to silent nodes are still waiting
  while (!holds(answers, numbers(101, 20))) {
    const auto answer = adapter.answer(until);
    if (!answer) {
      throw BrokenPromise(
          "while 40 requests waited for an unresponsive node, 20 requests for another node did not complete within 3 "
          "s");
    }
    answers.emplace(answer->id, *answer);
  }
  require_none_ok(answers, "one node refuses connections and the other never responds");
}

void outlives_silence(AdapterDialogue& adapter) {
  serves_on_after(
      adapter, Oddity::silent, /*calls=*/60, 300ms, "the node never responded",
      "after 60 requests for an unresponsive node had timed out (300 ms each), ordeal switched to another node");
}

void does_not_believe(AdapterDialogue& adapter, Oddity oddity, const char* what) {
  serves_on_after(adapter, oddity, /*calls=*/20, 1000ms, what,
                  fmt::format("after {}, ordeal switched to another node", what));
}

void refuses_the_unknown(AdapterDialogue& adapter) {
  const OddNode node(Oddity::refuses);
  adapter.write(call_line(1, {"n1", node.address(), "linearizable"}, operation_named("frobnicate"), 1000ms));
  const Answers answers = hear(adapter, {1}, Clock::now() + 1s + grace);
  require_all({1}, answers, "sent the unknown operation \"frobnicate\"");
  if (answers.at(1).type != EventType::fail) {
    throw BrokenPromise("the response to the unknown operation \"frobnicate\" must have the type fail");
  }
}

void survives_rubbish(AdapterDialogue& adapter) {
  const OddNode node(Oddity::refuses);
  for (const char* line :
       {"", "rubbish", "{", "[1,2", "{}", "[]", "null", "7", "\"text\"", "{\"id\":5}",
        "{\"id\":\"six\",\"f\":\"read\"}", "{\"id\":null,\"f\":\"write\",\"value\":[]}",
        "{\"id\":8,\"f\":\"read\",\"node\":\"n1\",\"endpoint\":\"nowhere\",\"key\":\"7\"}", "\xff\xfe"}) {
    adapter.write(std::string(line) + "\n");
  }
  adapter.write("{\"more\":\"" + std::string(300'000, 'x') + "\"}\n");
  ask_adapter(adapter, {1000}, node, 2000ms);
  while (const auto line = adapter.read(Clock::now() + 2s + grace)) {
    const auto parsed = parse_answer(*line);  // what it says to invalid input does not matter
    const auto* answer = std::get_if<AdapterResponse>(&parsed);
    if (answer != nullptr && answer->id == 1000) return;
    if (answer != nullptr && answer->type == EventType::ok) {
      throw BrokenPromise(fmt::format("the adapter responded with ok to malformed input: {}", printable(*line, 200)));
    }
  }
  throw BrokenPromise("the adapter did not respond to a valid request that followed malformed input");
}

void is_not_confused_by_repeats_and_new_fields(AdapterDialogue& adapter) {
  const OddNode node(Oddity::refuses);
  std::string line = call_line(1, place(node), operation_named(adapter.abilities().operations.front()), 1000ms);
  line.insert(1, "\"later\":{\"invented\":[true]},");
  adapter.write(line + line);
  require_all({1}, hear(adapter, {1}, Clock::now() + 1s + grace), "sent the same request twice, with an unknown field");
  ask_adapter(adapter, {2}, node, 1000ms);
  require_all({2}, hear(adapter, {2}, Clock::now() + 1s + grace, true), "sent a new request after a duplicate request");
}

void ends_with_its_input(AdapterDialogue& adapter) {
  const OddNode silent(Oddity::silent);
  ask_adapter(adapter, numbers(1, 5), silent, 60s);
  if (!adapter.ends_within(5s)) {
    throw BrokenPromise(
        "the adapter was still running 5 s after its standard input was closed with 5 requests pending");
  }
}

}  // namespace

std::vector<AdapterTrial> check_adapter(const std::vector<std::string>& command,
                                        const std::function<void(const AdapterTrial&)>& tell) {
  const BlockedPipeSignal blocked;
  struct Promise {
    const char* text;
    void (*attempt)(AdapterDialogue&);
  };
  const Promise promises[] = {
      {"completes the handshake and writes no unsolicited output", stays_quiet},
      {"responds exactly once to each concurrent request, with ids in any order", answers_once},
      {"does not let an unresponsive node delay requests for other nodes", waits_for_one_without_delay_of_others},
      {"keeps working after requests time out", outlives_silence},
      {"does not report success when a node closes the connection",
       [](AdapterDialogue& adapter) { does_not_believe(adapter, Oddity::closes, "the node closed every connection"); }},
      {"does not report success when a node sends garbage",
       [](AdapterDialogue& adapter) { does_not_believe(adapter, Oddity::babbles, "the node sent garbage"); }},
      {"responds with fail to an unknown operation", refuses_the_unknown},
      {"tolerates malformed input", survives_rubbish},
      {"tolerates duplicate requests and unknown fields", is_not_confused_by_repeats_and_new_fields},
      {"exits when its standard input is closed", ends_with_its_input},
  };
  std::vector<AdapterTrial> results;
  for (const Promise& promise : promises) {
    AdapterTrial trial{.promise = promise.text, .broken = {}};
    try {
      AdapterDialogue adapter(command);
      promise.attempt(adapter);
    } catch (const BrokenPromise& broken) {
      trial.broken = broken.what();
    }
    tell(trial);
    results.push_back(trial);
    if (results.size() == 1 && !trial.broken.empty()) break;
  }
  return results;
}

}  // namespace ordeal::harness
