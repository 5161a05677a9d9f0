#include "workloads/testing/played.h"

#include <chrono>
#include <random>

namespace ordeal::workloads {
namespace {

using checker::EventType;
using checker::Value;

struct Client {
  checker::Process process = 0;
  Operation operation = {};
  std::vector<Outcome> answers = {};
  bool busy = false;
};

class Game {
 public:
  Game(Generator& generator, Fault fault) : generator_(generator), target_(fault) {
    for (Client& client : clients_) client.process = next_process_++;
  }

  checker::History play(std::uint64_t seed) {
    std::mt19937_64 engine(seed);
    for (int turn = 0; turn < 20'000; ++turn) {
      Client& client = clients_[engine() % clients_.size()];
      if (!client.busy) begin(client, generator_.next(client.process));
      take_step(client);
    }
    for (Client& client : clients_) finish(client);
    for (const Operation& last : generator_.final_reads()) {
      begin(clients_[0], last);
      finish(clients_[0]);
    }
    return std::move(history_);
  }

 private:
  void begin(Client& client, Operation operation) {
    client = {.process = client.process, .operation = std::move(operation), .answers = {}, .busy = true};
    record(client, {EventType::invoke, client.operation.value, ""});
  }

  void take_step(Client& client) {
    const Step step = client.operation.steps(client.operation, client.answers);
    if (const auto* request = std::get_if<Operation>(&step)) {
      client.answers.push_back(target_.answer(*request));
      return;
    }
    record(client, std::get<Outcome>(step));
    generator_.returned(history_.back());
    client.busy = false;
    if (history_.back().type == EventType::info) client.process = next_process_++;
  }

  void finish(Client& client) {
    while (client.busy) take_step(client);
  }

  void record(const Client& client, const Outcome& outcome) {
    history_.push_back({.index = history_.size(),
                        .time = std::chrono::milliseconds(history_.size()),
                        .process = client.process,
                        .type = outcome.type,
                        .f = client.operation.f,
                        .key = client.operation.key,
                        .value = outcome.value,
                        .error = outcome.error});
  }

  Generator& generator_;
  KeptValues target_;
  std::vector<Client> clients_ = std::vector<Client>(5);
  checker::Process next_process_ = 0;
  checker::History history_;
};

}  // namespace

std::string text(const Step& step) {
  if (const auto* request = std::get_if<Operation>(&step)) return request->f + " " + to_string(request->value);
  const Outcome& end = std::get<Outcome>(step);
  if (end.type == EventType::ok) return "ok " + to_string(end.value);
  return (end.type == EventType::fail ? "fail " : "info ") + end.error;
}

Outcome KeptValues::answer(const Operation& request) {
  Value& kept = values_[request.key];
  if (request.f == "read") return {EventType::ok, kept, ""};
  ++changes_;
  const checker::List cas = *request.value.get_if<checker::List>();
  if (fault_ == Fault::applies_again && changes_ % 50 == 0 && earlier_.first == kept) kept = earlier_.second;
  if (kept != cas[0]) return {EventType::fail, request.value, "mismatch"};
  if (fault_ != Fault::forgets || changes_ % 50 != 0) kept = cas[1];
  if (cas[0] == Value(0)) earlier_ = {cas[0], cas[1]};
  if (changes_ % 97 == 0) return {EventType::info, request.value, "timeout"};
  return {EventType::ok, request.value, ""};
}

checker::History played(Generator& generator, Fault fault, std::uint64_t seed) {
  return Game(generator, fault).play(seed);
}

}  // namespace ordeal::workloads
