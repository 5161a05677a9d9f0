// The set workload
//
// It looks for acknowledged adds that get lost. So adds must be cheap, must not disturb each other, and must all be
// read again. Hence every element has a key of its own (element 172 of set 3 is the key "3.172"), an add is a blind
// write of that key, and reading the set means reading each element's key. An alternative would be one key that holds a
// list and is changed by compare-and-set. In comparison, adds here never collide, each is a single request with a clear
// outcome, and no later add hides the loss of an earlier one.
//
// Reading takes one request for each element, so there are many small sets. Elements are numbers that count up over the
// run, and set k contains those from k*n+1 to k*n+n. So a read asks for a range instead of naming every element. During
// the run every set is read soon after it was filled, again and again until a read succeeds. So elements that a
// failover has lost are noticed as soon as the new leader serves. Of the remaining reads, half go to the newest sets
// and half to any set. At the end every set is read.
//
// Only a few reads are open at a time. A leader that was cut off may still acknowledge adds, which its own clients must
// notice. But it answers no linearizable reads, and a client that waits for such an answer adds nothing.
//
// A read asks for every element whose add was drawn, including adds that failed: these must not be there.

#include "workloads/set.h"

#include <algorithm>
#include <cassert>
#include <deque>
#include <string>
#include <utility>

#include "workloads/argument.h"
#include "workloads/draw.h"

namespace ordeal::workloads {
namespace {

constexpr std::uint64_t newest_sets = 32;
constexpr std::uint64_t most_open_reads = 2;
constexpr std::uint64_t lag = 4;          // how many newer sets there must be before a filled one is due
constexpr std::uint64_t free_one_in = 4;  // this share of the reads goes to a random set, even if another one is due

Step step_of_add(const Operation& add, const std::vector<Outcome>& answers) {
  if (!answers.empty()) return answers.back();
  return Operation{"write", add.key + "." + to_string(add.value), add.value};
}

// Reads the key of every element in the range. The result is the list of those that exist.
Step step_of_elements(const Operation& read, const std::vector<Outcome>& answers) {
  if (!answers.empty() && answers.back().type != checker::EventType::ok) {
    return Outcome{answers.back().type, read.value, answers.back().error};
  }
  const std::int64_t next = number_in(read.value, "from") + static_cast<std::int64_t>(answers.size());
  const std::int64_t last = number_in(read.value, "to");
  if (next <= last) return Operation{"read", read.key + "." + std::to_string(next), checker::Nil{}};
  checker::List elements;
  for (const Outcome& answer : answers) {
    if (!answer.value.is_nil()) elements.push_back(answer.value);
  }
  return Outcome{checker::EventType::ok, std::move(elements), ""};
}

class SetGenerator : public Generator {
 public:
  SetGenerator(const SetSpec& spec, std::uint64_t seed)
      : spec_(spec), engine_(seed), size_(static_cast<std::uint64_t>(spec.elements_per_set)) {
    assert(spec.elements_per_set >= 1 && spec.add_share >= 1 && spec.read_share >= 0);
  }

  Operation next(checker::Process) override {
    const bool reads = is_drawn(engine_, spec_.read_share, spec_.add_share);
    if (reads && drawn_ > 0 && open_reads_ < most_open_reads) {
      ++open_reads_;
      return read_of(next_set());
    }
    const std::uint64_t element = ++drawn_;
    if (element % size_ == 0) due_.push_back(element / size_ - 1);
    return add_to_set(std::to_string((element - 1) / size_), static_cast<std::int64_t>(element));
  }

  // If a read of a set failed, the set is due again.
  void returned(const checker::Event& completion) override {
    if (completion.f != "read" || !completion.key) return;
    --open_reads_;
    if (completion.type == checker::EventType::ok) return;
    due_.push_front(std::stoull(*completion.key));
  }

  std::vector<Operation> final_reads() const override {
    std::vector<Operation> reads;
    for (std::uint64_t set = sets(); set > 0; --set) reads.push_back(read_of(set - 1));
    return reads;
  }

  Operation probe() const override { return read_of_set("0", 1, 1); }

 private:
  std::uint64_t sets() const { return (drawn_ + size_ - 1) / size_; }

  std::uint64_t next_set() {
    if (due_.empty() || due_.front() + lag >= sets() || below(engine_, free_one_in) == 0) return draw_set();
    const std::uint64_t set = due_.front();
    due_.pop_front();
    return set;
  }

  std::uint64_t draw_set() {
    return below(engine_, 2) == 0 ? below(engine_, sets()) : among_newest(engine_, sets(), newest_sets);
  }

  Operation read_of(std::uint64_t set) const {
    return read_of_set(std::to_string(set), static_cast<std::int64_t>(set * size_ + 1),
                       static_cast<std::int64_t>(std::min(drawn_, (set + 1) * size_)));
  }

  const SetSpec spec_;
  std::mt19937_64 engine_;
  const std::uint64_t size_;
  std::uint64_t drawn_ = 0;  // the highest element so far
  std::uint64_t open_reads_ = 0;
  std::deque<std::uint64_t> due_;  // filled sets that must still be read, the next one first
};

}  // namespace

Operation add_to_set(const std::string& set, std::int64_t element) {
  return {"add", set, element, step_of_add};
}

Operation read_of_set(const std::string& set, std::int64_t from, std::int64_t to) {
  return {"read", set, checker::Map{{"from", from}, {"to", to}}, step_of_elements};
}

std::unique_ptr<Generator> SetSpec::generator(std::uint64_t seed) const {
  return std::make_unique<SetGenerator>(*this, seed);
}

std::vector<Example> SetSpec::examples() {
  return {{.operation = add_to_set("2", 1)}, {.operation = read_of_set("2", 1, 2), .seen = checker::List{1}}};
}

}  // namespace ordeal::workloads
