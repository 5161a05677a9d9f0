// The counter workload
//
// It looks for increments that take effect twice. Every increment has a session and a serial number, and the client
// repeats it at any node until it is answered. The target promises to apply it once and to give each attempt the same
// answer. Some increments are repeated although they were answered, as if the answer had been lost, so the promise is
// tested without waiting for a fault. Most repetitions follow at once; one in two hundred follows a second later, after
// a possible snapshot or restart.
//
// Each process has its own session, and begins a new one every few dozen serials. The reason: a target that has
// forgotten a session only accepts the session's first serial, and then applies it twice. But sessions must not be too
// short either, since targets remember only a limited number of them.
//
// A few counters are in use at a time, each for a fixed number of operations. Counters that were replaced are still
// read now and then, and all counters are read at the end.

#include "workloads/counter.h"

#include <cassert>
#include <unordered_map>

#include "workloads/draw.h"

namespace ordeal::workloads {
namespace {

using checker::Map;
using checker::Nil;

constexpr std::uint64_t late_one_in = 200;  // among those that are repeated
constexpr std::int64_t late_ms = 1000;

class CounterGenerator : public Generator {
 public:
  CounterGenerator(const CounterSpec& spec, std::uint64_t seed)
      : spec_(spec), engine_(seed), active_(static_cast<std::size_t>(spec.keys)) {
    assert(spec.keys >= 1 && spec.operations_per_key >= 1 && spec.operations_per_session >= 1);
    assert(spec.increment_share >= 1 && spec.read_share >= 0);
  }

  Operation next(checker::Process process) override {
    const bool reads = is_drawn(engine_, spec_.read_share, spec_.increment_share);
    if (reads && next_key_ > 0 && below(engine_, 2) == 0) return read_of(below(engine_, next_key_));
    ActiveKey& key = active_[drawn_key(engine_, active_.size(), spec_.hot_percent)];
    if (key.drawn == 0) key.name = next_key_++;
    const std::uint64_t name = key.name;
    if (++key.drawn == spec_.operations_per_key) key = ActiveKey{};
    return reads ? read_of(name) : Operation{"increment", std::to_string(name), draw_increment(process)};
  }

  // A process whose operation ended as info never returns, so its session is dropped. If an increment certainly never
  // took effect, its serial is used again, since a session must not begin with its second serial.
  void returned(const checker::Event& completion) override {
    if (completion.type == checker::EventType::info) sessions_.erase(completion.process);
    if (completion.type == checker::EventType::fail && completion.f == "increment") {
      --sessions_[completion.process].serial;
    }
  }

  std::vector<Operation> final_reads() const override {
    std::vector<Operation> reads;
    for (std::uint64_t key = next_key_; key > 0; --key) reads.push_back(read_of(key - 1));
    return reads;
  }

  Operation probe() const override { return read_of(next_key_ == 0 ? 0 : next_key_ - 1); }

 private:
  struct ActiveKey {
    std::uint64_t name = 0;
    int drawn = 0;  // 0: the counter is not in use yet
  };
  struct Session {
    std::int64_t number = 0;  // how many sessions the process has had
    std::int64_t serial = 0;  // the last one used
  };

  static Operation read_of(std::uint64_t key) { return {"read", std::to_string(key), Nil{}}; }

  Map draw_increment(checker::Process process) {
    Session& session = sessions_[process];
    if (session.serial == spec_.operations_per_session) session = {.number = session.number + 1, .serial = 0};
    ++session.serial;
    Map increment{{"delta", 1},
                  {"session", std::to_string(process) + "-" + std::to_string(session.number)},
                  {"serial", session.serial}};
    if (below(engine_, 100) < static_cast<std::uint64_t>(spec_.again_percent)) {
      increment.emplace_back("again", below(engine_, late_one_in) == 0 ? late_ms : std::int64_t{0});
    }
    return increment;
  }

  const CounterSpec spec_;
  std::mt19937_64 engine_;
  std::vector<ActiveKey> active_;
  std::unordered_map<checker::Process, Session> sessions_;
  std::uint64_t next_key_ = 0;
};

}  // namespace

std::unique_ptr<Generator> CounterSpec::generator(std::uint64_t seed) const {
  return std::make_unique<CounterGenerator>(*this, seed);
}

std::vector<Example> CounterSpec::examples() {
  return {{.operation = {"increment", "3", Map{{"delta", 1}, {"session", "1-1"}, {"serial", 1}}}},
          {.operation = {"read", "3", Nil{}}, .seen = 1}};
}

}  // namespace ordeal::workloads
