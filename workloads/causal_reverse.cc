// The causal-reverse workload, as in Jepsen's test of that name
//
// It looks for a write that is seen without another one that had ended before it began. So elements are written one by
// one, each under a key of its own as those of a set (element 172 of table 8 is the key "8.172"), and all elements of a
// table are read in one transaction. Tables are small, and a new one begins when the last one is full. Most reads go to
// the newest table, since a reverse can only be seen until the missing write shows, too.

#include "workloads/causal_reverse.h"

#include <algorithm>
#include <cassert>
#include <random>
#include <utility>

#include "workloads/argument.h"
#include "workloads/draw.h"
#include "workloads/newest.h"
#include "workloads/set.h"

namespace ordeal::workloads {
namespace {

using checker::EventType;
using checker::List;
using checker::Map;
using checker::Nil;
using checker::Value;

Operation write_to_table(const std::string& table, std::int64_t element) {
  Operation write = add_to_set(table, element);
  write.f = "write";
  return write;
}

// Reads the keys of all elements in the range at once. The result is the list of those that exist.
Step step_of_table_read(const Operation& read, const std::vector<Outcome>& answers) {
  if (answers.empty()) {
    List accesses;
    for (std::int64_t element = number_in(read.value, "from"); element <= number_in(read.value, "to"); ++element) {
      accesses.push_back(List{"r", read.key + "." + std::to_string(element), Nil{}});
    }
    return Operation{"txn", "", std::move(accesses)};
  }
  const Outcome& answer = answers.back();
  if (answer.type != EventType::ok) return Outcome{EventType::fail, read.value, answer.error};
  List elements;
  for (const Value& access : *answer.value.get_if<List>()) {
    const Value& seen = (*access.get_if<List>())[2];
    if (!seen.is_nil()) elements.push_back(seen);
  }
  return Outcome{EventType::ok, std::move(elements), ""};
}

Operation read_of_table(const std::string& table, std::int64_t from, std::int64_t to) {
  return {"read", table, Map{{"from", from}, {"to", to}}, step_of_table_read};
}

class CausalReverseGenerator : public Generator {
 public:
  CausalReverseGenerator(const CausalReverseSpec& spec, std::uint64_t seed)
      : spec_(spec), engine_(seed), size_(static_cast<std::uint64_t>(spec.elements_per_table)) {
    assert(spec.elements_per_table >= 1 && spec.write_share >= 1 && spec.read_share >= 0);
  }

  Operation next(checker::Process) override {
    if (drawn_ > 0 && is_drawn(engine_, spec_.read_share, spec_.write_share)) {
      const std::uint64_t older = below(engine_, 4) == 0 ? std::min<std::uint64_t>(tables() - 1, 1) : 0;
      return read_of(tables() - 1 - older);
    }
    const std::uint64_t element = ++drawn_;
    return write_to_table(std::to_string((element - 1) / size_), static_cast<std::int64_t>(element));
  }

  std::vector<Operation> final_reads() const override {
    return newest(tables(), [this](const std::string& table) { return read_of(std::stoull(table)); });
  }
  Operation probe() const override { return read_of_set("0", 1, 1); }

 private:
  std::uint64_t tables() const { return (drawn_ + size_ - 1) / size_; }
  Operation read_of(std::uint64_t table) const {
    return read_of_table(std::to_string(table), static_cast<std::int64_t>(table * size_ + 1),
                         static_cast<std::int64_t>(std::min(drawn_, (table + 1) * size_)));
  }

  const CausalReverseSpec spec_;
  std::mt19937_64 engine_;
  const std::uint64_t size_;
  std::uint64_t drawn_ = 0;  // the highest element so far
};

}  // namespace

std::unique_ptr<Generator> CausalReverseSpec::generator(std::uint64_t seed) const {
  return std::make_unique<CausalReverseGenerator>(*this, seed);
}

std::vector<Example> CausalReverseSpec::examples() {
  return {{.operation = write_to_table("60", 1)}, {.operation = read_of_table("60", 1, 2), .seen = List{1}}};
}

}  // namespace ordeal::workloads
