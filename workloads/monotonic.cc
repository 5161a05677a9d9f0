// The monotonic workload, as in Jepsen's tests of CockroachDB and FaunaDB
//
// Clients take numbers that only grow. Those of a sequence are spread over several keys, its tables, so that no single
// key tells which number was last: a client reads all tables in one transaction, and then sets one of them to the next
// number if no table has changed meanwhile (`cas-all`). If one has, it starts again.
//
//   inc     read both tables: 6, 5     table 1: 5 -> 7, if table 0 still holds 6     ok 7
//   read    read both tables: 6, 7                                                   ok 7
//
// Nobody may be told a smaller number than before, and no two clients may get the same one.

#include "workloads/monotonic.h"

#include <algorithm>
#include <cassert>
#include <random>
#include <utility>

#include "workloads/argument.h"
#include "workloads/compare_and_set.h"
#include "workloads/draw.h"
#include "workloads/newest.h"

namespace ordeal::workloads {
namespace {

using checker::EventType;
using checker::List;
using checker::Map;
using checker::Nil;
using checker::Value;

Operation reading_of_tables(const Operation& operation) {
  List accesses;
  for (std::int64_t table = 0; table < number_in(operation.value, "tables"); ++table) {
    accesses.push_back(List{"r", operation.key + "." + std::to_string(table), Nil{}});
  }
  return {"txn", "", std::move(accesses)};
}

// The number in one of the accesses that an answer holds. A table that was never written holds 0, and so does one whose
// value no client can have written; the numbers that are told will reveal that.
std::int64_t number_held(const Value& access) {
  const std::int64_t* number = (*access.get_if<List>())[2].get_if<std::int64_t>();
  return number != nullptr ? *number : 0;
}

std::int64_t largest_in(const Outcome& read) {
  std::int64_t largest = 0;
  for (const Value& access : *read.value.get_if<List>()) largest = std::max(largest, number_held(access));
  return largest;
}

Step step_of_number_read(const Operation& operation, const std::vector<Outcome>& answers) {
  if (answers.empty()) return reading_of_tables(operation);
  const Outcome& read = answers.back();
  if (read.type != EventType::ok) return Outcome{EventType::fail, operation.value, read.error};
  return Outcome{EventType::ok, largest_in(read), ""};
}

Step step_of_inc(const Operation& operation, const std::vector<Outcome>& answers) {
  if (is_to_read_all(answers)) return reading_of_tables(operation);
  const Outcome& last = answers.back();
  if (last.type != EventType::ok) return end_after(operation, answers);
  if (answers.size() % 2 == 0) return Outcome{EventType::ok, largest_in(answers[answers.size() - 2]) + 1, ""};
  // The tables that keep their number are set to it, so that a change in between is noticed.
  List changes;
  for (const Value& access : *last.value.get_if<List>()) {
    const bool is_chosen = static_cast<std::int64_t>(changes.size()) == number_in(operation.value, "table");
    changes.push_back(List{(*access.get_if<List>())[1], (*access.get_if<List>())[2],
                           is_chosen ? largest_in(last) + 1 : number_held(access)});
  }
  return Operation{"cas-all", "", std::move(changes)};
}

Operation inc_of(const std::string& sequence, std::int64_t tables, std::int64_t table) {
  return {"inc", sequence, Map{{"tables", tables}, {"table", table}}, step_of_inc};
}

Operation read_of_number(const std::string& sequence, std::int64_t tables) {
  return {"read", sequence, Map{{"tables", tables}}, step_of_number_read};
}

class MonotonicGenerator : public Generator {
 public:
  MonotonicGenerator(const MonotonicSpec& spec, std::uint64_t seed)
      : spec_(spec), engine_(seed), active_(static_cast<std::size_t>(spec.keys)) {
    assert(spec.keys >= 1 && spec.operations_per_key >= 1 && spec.tables >= 1 && spec.inc_share >= 1);
    for (Active& one : active_) one.name = sequences_++;
  }

  Operation next(checker::Process) override {
    Active& one = active_[drawn_key(engine_, active_.size(), spec_.hot_percent)];
    const std::string name = std::to_string(one.name);
    if (++one.operations == spec_.operations_per_key) one = {.name = sequences_++};
    if (!is_drawn(engine_, spec_.inc_share, spec_.read_share)) return read_of_number(name, spec_.tables);
    const std::uint64_t table = below(engine_, static_cast<std::uint64_t>(spec_.tables));
    return inc_of(name, spec_.tables, static_cast<std::int64_t>(table));
  }

  std::vector<Operation> final_reads() const override {
    return newest(sequences_, [this](const std::string& sequence) { return read_of_number(sequence, spec_.tables); });
  }
  Operation probe() const override { return read_of_number("0", spec_.tables); }

 private:
  struct Active {
    std::uint64_t name = 0;
    int operations = 0;
  };

  const MonotonicSpec spec_;
  std::mt19937_64 engine_;
  std::vector<Active> active_;
  std::uint64_t sequences_ = 0;  // how many were used so far
};

}  // namespace

std::unique_ptr<Generator> MonotonicSpec::generator(std::uint64_t seed) const {
  return std::make_unique<MonotonicGenerator>(*this, seed);
}

std::vector<Example> MonotonicSpec::examples() {
  return {{.operation = inc_of("80", 2, 1), .seen = 1},
          {.operation = inc_of("80", 2, 0), .seen = 2},
          {.operation = read_of_number("80", 2), .seen = 2}};
}

}  // namespace ordeal::workloads
