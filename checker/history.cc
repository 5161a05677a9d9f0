#include "checker/history.h"

#include <fmt/format.h>

#include <unordered_map>

namespace ordeal::checker {
namespace {

enum class ProcessState : std::uint8_t { idle, busy, retired };

struct ProcessRecord {
  ProcessState state = ProcessState::idle;
  std::size_t operation = 0;  // index of the process' last operation
};

std::string name(const std::optional<std::string>& key) {
  return key ? fmt::format("key \"{}\"", *key) : "no key";
}

void begin(std::vector<Operation>& operations, ProcessRecord& process, const Event& event, std::size_t position) {
  if (process.state == ProcessState::busy) {
    throw MalformedHistory(
        event.index,
        fmt::format("process {} invokes {} while its {} of event {} is still pending; a process runs one operation at "
                    "a time: complete the first with ok, fail or info, or use another process number",
                    event.process, event.f, operations[process.operation].call->f,
                    operations[process.operation].call->index));
  }
  if (process.state == ProcessState::retired) {
    throw MalformedHistory(event.index, fmt::format("process {} invokes {} although its {} of event {} ended as info "
                                                    "and may still be running; continue with a new process number",
                                                    event.process, event.f, operations[process.operation].call->f,
                                                    operations[process.operation].call->index));
  }
  process = {.state = ProcessState::busy, .operation = operations.size()};
  operations.push_back({.call = &event, .called = position});
}

void complete(std::vector<Operation>& operations, ProcessRecord& process, const Event& event, std::size_t position) {
  if (process.state != ProcessState::busy) {
    throw MalformedHistory(
        event.index,
        fmt::format("process {} completes {} without a pending invocation{}; each completion needs its own invoke "
                    "event before it",
                    event.process, event.f,
                    process.state == ProcessState::retired
                        ? fmt::format(" (its {} of event {} ended as info, which is final)",
                                      operations[process.operation].call->f, operations[process.operation].call->index)
                        : std::string()));
  }
  Operation& operation = operations[process.operation];
  if (operation.call->f != event.f || operation.call->key != event.key) {
    throw MalformedHistory(
        event.index, fmt::format("process {} completes {} with {}, but the invocation at event {} was {} with {}; a "
                                 "completion must have the same f and key as its invocation",
                                 event.process, event.f, name(event.key), operation.call->index, operation.call->f,
                                 name(operation.call->key)));
  }
  operation.completion = &event;
  operation.returned = position;
  operation.outcome = event.type;
  process.state = event.type == EventType::info ? ProcessState::retired : ProcessState::idle;
}

// The list [expected, new] of a cas; nullptr if the value is something else.
const List* cas_pair(const Event& event) {
  const List* list = event.value.get_if<List>();
  return list != nullptr && list->size() == 2 ? list : nullptr;
}

}  // namespace

MalformedHistory::MalformedHistory(std::uint64_t event_index, const std::string& wrong_and_cure)
    : std::runtime_error(fmt::format("event {}: {}", event_index, wrong_and_cure)), event_index_(event_index) {}

std::vector<Operation> pair_operations(const History& history) {
  std::vector<Operation> operations;
  operations.reserve(history.size() / 2);
  std::unordered_map<Process, ProcessRecord> processes;
  for (std::size_t position = 0; position < history.size(); ++position) {
    const Event& event = history[position];
    if (position > 0 && event.index <= history[position - 1].index) {
      throw MalformedHistory(event.index,
                             fmt::format("the previous event has index {}; indices must be strictly increasing",
                                         history[position - 1].index));
    }
    if (event.process == nemesis_process) continue;
    if (event.process < 0) {
      throw MalformedHistory(event.index,
                             fmt::format("invalid process {}; processes are numbered from 0", event.process));
    }
    ProcessRecord& process = processes[event.process];
    if (event.type == EventType::invoke) {
      begin(operations, process, event, position);
    } else {
      complete(operations, process, event, position);
    }
  }
  return operations;
}

std::string describe(const Operation& operation) {
  const Event& call = *operation.call;
  const std::string who = fmt::format("process {}'s ", call.process);
  if (call.f == "cas" && cas_pair(call) != nullptr) {
    const List& pair = *cas_pair(call);
    return fmt::format("{}{}cas from {} to {}", who, operation.outcome == EventType::fail ? "failed " : "",
                       in_words(pair[0]), in_words(pair[1]));
  }
  if (call.f == "read" || call.f == "get") {
    if (operation.outcome != EventType::ok) return who + call.f;
    return fmt::format("{}{} of {}", who, call.f, in_words(operation.completion->value));
  }
  if (call.f == "txn" && operation.outcome == EventType::ok) {  // its argument with the values that it read
    return fmt::format("{}txn of {}", who, in_words(operation.completion->value));
  }
  if (call.value.is_nil() && call.f != "write" && call.f != "put") return who + call.f;
  return fmt::format("{}{} of {}", who, call.f, in_words(call.value));
}

}  // namespace ordeal::checker
