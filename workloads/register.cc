// The register workload
//
// A few keys are in use at a time. Each gets a fixed number of operations and is then replaced by a new key, since the
// search for a linearization grows with the number of operations on one key. Keys are numbers that count up, so the
// newest is the largest. Every written value is unique in the run, so a read tells which write it saw.
//
// Three out of four times, a compare-and-set expects the value that was seen last, so that many succeed. Otherwise it
// expects an older value, or one whose write ended as info: only an operation that succeeds on top of such a write
// proves that it took effect. A key of which nothing was seen yet is expected to be absent (nil).
//
// Readers are the processes 0 to readers - 1, and never change anything. If a node is cut off, its other clients are
// soon stuck in writes with an unknown outcome. Readers go on, so they can catch a deposed leader that still answers.
// Their reads end as ok or fail, never as info, so they always keep their process numbers.

#include "workloads/register.h"

#include <algorithm>
#include <cassert>
#include <unordered_map>
#include <utility>

#include "workloads/draw.h"
#include "workloads/newest.h"

namespace ordeal::workloads {
namespace {

// The values that a key may hold, the most likely first.
class Candidates {
 public:
  void seen(const checker::Value& value) { insert(value, values_.begin()); }
  void uncertain(const checker::Value& value) {
    insert(value, values_.empty() ? values_.begin() : values_.begin() + 1);
  }

  checker::Value draw(std::mt19937_64& engine) const {
    if (values_.empty()) return checker::Nil{};
    if (values_.size() == 1 || below(engine, 4) < 3) return values_.front();
    return values_[1 + below(engine, values_.size() - 1)];
  }

 private:
  static constexpr std::size_t most = 4;

  void insert(const checker::Value& value, std::vector<checker::Value>::iterator position) {
    const auto known = std::find(values_.begin(), values_.end(), value);
    if (known != values_.end()) {
      if (known > position) std::rotate(position, known, known + 1);
      return;
    }
    values_.insert(position, value);
    if (values_.size() > most) values_.pop_back();
  }

  std::vector<checker::Value> values_;
};

class RegisterGenerator : public Generator {
 public:
  RegisterGenerator(const RegisterSpec& spec, std::uint64_t seed)
      : spec_(spec), engine_(seed), active_(static_cast<std::size_t>(spec.keys)) {
    assert(spec.keys >= 1 && spec.operations_per_key >= 1);
    assert(spec.read_share >= 0 && spec.write_share >= 0 && spec.cas_share >= 0 && total_share() > 0);
  }

  Operation next(checker::Process process) override {
    ActiveKey& key = active_[drawn_key(engine_, active_.size(), spec_.hot_percent)];
    if (key.name.empty()) open(key);
    Operation operation = process < spec_.readers ? Operation{"read", key.name, checker::Nil{}} : draw_operation(key);
    if (++key.drawn == spec_.operations_per_key) retire(key);
    return operation;
  }

  void returned(const checker::Event& completion) override {
    if (!completion.key) return;
    const auto found = by_name_.find(*completion.key);
    if (found == by_name_.end()) return;  // retired: no further operation will use it
    Candidates& candidates = found->second->candidates;
    const checker::Value* value = after(completion);
    if (value == nullptr) return;
    // Clients send only integers. The checker reports the read that returned anything else.
    if (!value->is_nil() && value->get_if<std::int64_t>() == nullptr) return;
    if (completion.type == checker::EventType::ok) candidates.seen(*value);
    if (completion.type == checker::EventType::info) candidates.uncertain(*value);
  }

  std::vector<std::string> take_retired_keys() override { return std::exchange(retired_, {}); }

  std::vector<Operation> final_reads() const override {
    return newest(next_key_, [](const std::string& key) { return Operation{"read", key, checker::Nil{}}; });
  }

  Operation probe() const override {
    return {"read", std::to_string(next_key_ == 0 ? 0 : next_key_ - 1), checker::Nil{}};
  }

 private:
  struct ActiveKey {
    std::string name;  // empty: not in use yet
    int drawn = 0;
    Candidates candidates;
  };

  std::uint64_t total_share() const {
    return static_cast<std::uint64_t>(spec_.read_share) + static_cast<std::uint64_t>(spec_.write_share) +
           static_cast<std::uint64_t>(spec_.cas_share);
  }

  void open(ActiveKey& key) {
    key.name = std::to_string(next_key_++);
    by_name_[key.name] = &key;
  }

  void retire(ActiveKey& key) {
    by_name_.erase(key.name);
    retired_.push_back(key.name);
    key = ActiveKey{};
  }

  Operation draw_operation(const ActiveKey& key) {
    const std::uint64_t share = below(engine_, total_share());
    const auto reads = static_cast<std::uint64_t>(spec_.read_share);
    const auto writes = static_cast<std::uint64_t>(spec_.write_share);
    if (share < reads) return {"read", key.name, checker::Nil{}};
    if (share < reads + writes) return {"write", key.name, next_value_++};
    const checker::Value expected = key.candidates.draw(engine_);
    return {"cas", key.name, checker::List{expected, next_value_++}};
  }

  // What the key held after `completion` if the operation took effect; nullptr: it tells nothing.
  static const checker::Value* after(const checker::Event& completion) {
    if (completion.f == "write") return &completion.value;
    if (completion.f == "read") return completion.type == checker::EventType::ok ? &completion.value : nullptr;
    const auto* expected_and_new = completion.value.get_if<checker::List>();
    if (completion.f != "cas" || expected_and_new == nullptr || expected_and_new->size() != 2) return nullptr;
    return &expected_and_new->back();
  }

  RegisterSpec spec_;
  std::mt19937_64 engine_;
  std::vector<ActiveKey> active_;  // never resized, since by_name_ points to its elements
  std::unordered_map<std::string, ActiveKey*> by_name_;
  std::vector<std::string> retired_;
  std::uint64_t next_key_ = 0;
  std::int64_t next_value_ = 1;
};

}  // namespace

std::unique_ptr<Generator> RegisterSpec::generator(std::uint64_t seed) const {
  return std::make_unique<RegisterGenerator>(*this, seed);
}

std::vector<std::string> RegisterSpec::requests() const {
  std::vector<std::string> requests{"read"};  // needed for the final reads, even if no client reads
  if (write_share > 0) requests.emplace_back("write");
  if (cas_share > 0) requests.emplace_back("cas");
  return requests;
}

std::vector<Example> RegisterSpec::examples() {
  using checker::EventType;
  using checker::List;
  return {{.operation = {"write", "1", 1}},
          {.operation = {"read", "1", checker::Nil{}}, .seen = 1},
          {.operation = {"cas", "1", List{1, 2}}},
          {.operation = {"cas", "1", List{1, 3}}, .type = EventType::fail},
          {.operation = {"read", "1", checker::Nil{}}, .seen = 2}};
}

std::optional<std::string> RegisterSpec::mistake(int clients) const {
  if (readers < clients) return std::nullopt;
  return "readers: " + std::to_string(readers) + " of " + std::to_string(clients) +
         " clients would only read; lower readers or raise clients, so that at least one client writes";
}

}  // namespace ordeal::workloads
