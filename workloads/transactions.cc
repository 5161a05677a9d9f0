#include "workloads/transactions.h"

#include <cassert>
#include <random>
#include <utility>
#include <vector>

#include "workloads/draw.h"
#include "workloads/newest.h"

namespace ordeal::workloads {
namespace {

using checker::List;
using checker::Nil;

constexpr std::uint64_t still_read = 200;  // how many of the newest keys

class Transactions : public Generator {
 public:
  Transactions(const TransactionsSpec& spec, std::uint64_t seed) : spec_(spec), engine_(seed) {
    assert(spec.keys >= 1 && spec.writes_per_key >= 1 && spec.accesses >= 1);
    assert(spec.txn_share >= 1 && spec.read_share >= 0);
    for (int i = 0; i < spec.keys; ++i) active_.push_back({.name = keys_++});
  }

  Operation next(checker::Process) override {
    if (!is_drawn(engine_, spec_.txn_share, spec_.read_share)) {
      const bool is_active = below(engine_, 2) == 0;
      return spec_.read(std::to_string(is_active ? active_[below(engine_, active_.size())].name
                                                 : among_newest(engine_, keys_, still_read)));
    }
    List accesses;
    for (std::uint64_t i = 0, count = 1 + below(engine_, static_cast<std::uint64_t>(spec_.accesses)); i < count; ++i) {
      Active& one = active_[drawn_key(engine_, active_.size(), spec_.hot_percent)];
      const std::string key = std::to_string(one.name);
      if (below(engine_, 2) == 0) {
        accesses.push_back(List{"r", key, Nil{}});
      } else {
        accesses.push_back(List{spec_.write, key, ++one.writes});
      }
      if (one.writes == spec_.writes_per_key) one = {.name = keys_++};
    }
    return spec_.transaction(std::move(accesses));
  }

  std::vector<Operation> final_reads() const override { return newest(keys_, spec_.read); }
  Operation probe() const override { return spec_.read(std::to_string(keys_ - 1)); }

 private:
  struct Active {
    std::uint64_t name = 0;
    std::int64_t writes = 0;
  };

  const TransactionsSpec spec_;
  std::mt19937_64 engine_;
  std::vector<Active> active_;
  std::uint64_t keys_ = 0;  // how many keys were used so far
};

}  // namespace

std::unique_ptr<Generator> transactions(const TransactionsSpec& spec, std::uint64_t seed) {
  return std::make_unique<Transactions>(spec, seed);
}

}  // namespace ordeal::workloads
