// The long-fork workload, as in Jepsen's test of that name
//
// Some databases show each client its own snapshot of the past, and these need not be parts of the same past:
//
//   T1 writes x     T2 writes y     T3 reads x, but not yet y     T4 reads y, but not yet x
//
// So each key is written only once, always with the value 1, by a transaction that does nothing else, and the keys of a
// group are read together. A client that has written a key reads its group next, to see it before the others do. Half
// of the other operations read a group in which somebody has just written. The keys are read in an order that is drawn,
// in case the target reads them one after the other.

#include "workloads/long_fork.h"

#include <cassert>
#include <iterator>
#include <map>
#include <random>
#include <utility>

#include "workloads/draw.h"
#include "workloads/newest.h"
#include "workloads/txn.h"

namespace ordeal::workloads {
namespace {

using checker::List;
using checker::Nil;

Operation insertion_of(std::uint64_t key) {
  return {"txn", "", List{checker::Value(List{"w", std::to_string(key), 1})}};
}

class LongForkGenerator : public Generator {
 public:
  LongForkGenerator(const LongForkSpec& spec, std::uint64_t seed)
      : group_(static_cast<std::uint64_t>(spec.group)), engine_(seed) {
    assert(spec.group >= 2);
  }

  Operation next(checker::Process process) override {
    const auto own = written_.find(process);
    if (own != written_.end()) {
      const std::uint64_t key = own->second;
      written_.erase(own);
      return read_of_group(key / group_);
    }
    if (!written_.empty() && below(engine_, 2) == 0) {
      const auto other = std::next(written_.begin(), static_cast<std::ptrdiff_t>(below(engine_, written_.size())));
      return read_of_group(other->second / group_);
    }
    written_[process] = keys_;
    return insertion_of(keys_++);
  }

  void returned(const checker::Event& completion) override {
    if (completion.type == checker::EventType::info) written_.erase(completion.process);  // it will not ask again
  }

  std::vector<Operation> final_reads() const override {
    return newest((keys_ + group_ - 1) / group_,
                  [this](const std::string& group) { return Operation{"txn", "", reads_of(std::stoull(group))}; });
  }

  Operation probe() const override { return transaction_that_reads("0"); }

 private:
  List reads_of(std::uint64_t group) const {
    List reads;
    for (std::uint64_t key = group * group_; key < (group + 1) * group_; ++key) {
      reads.push_back(List{"r", std::to_string(key), Nil{}});
    }
    return reads;
  }

  Operation read_of_group(std::uint64_t group) {
    List reads = reads_of(group);
    for (std::size_t left = reads.size(); left > 1; --left) std::swap(reads[left - 1], reads[below(engine_, left)]);
    return {"txn", "", std::move(reads)};
  }

  const std::uint64_t group_;
  std::mt19937_64 engine_;
  std::map<checker::Process, std::uint64_t> written_;  // the key that each process wrote, until it reads its group
  std::uint64_t keys_ = 0;                             // how many were drawn so far
};

}  // namespace

std::unique_ptr<Generator> LongForkSpec::generator(std::uint64_t seed) const {
  return std::make_unique<LongForkGenerator>(*this, seed);
}

std::vector<Example> LongForkSpec::examples() {
  return {{.operation = insertion_of(70)},
          {.operation = {"txn", "", List{List{"r", "71", Nil{}}, List{"r", "70", Nil{}}}},
           .seen = List{List{"r", "71", Nil{}}, List{"r", "70", 1}}}};
}

}  // namespace ordeal::workloads
