// Several workloads at once
//
// Some bugs show only in one workload: a retry that counts twice only with counters, a lost write sooner with
// registers. Others need the company of different operations. Here each operation is drawn from one of several
// workloads, so a single run can find all of these.
//
//   register  write 5 to 12             ->  write 5 to register.12
//   counter   increment 12              ->  increment counter.12
//   txn       [["w", "4", 1]]           ->  [["w", "txn.4", 1]]
//
// The name of the key tells to which workload an operation belongs, and each check looks only at its own. Only a bank
// has no such keys: its accounts are recognised by themselves.

#include "workloads/mixed.h"

#include <algorithm>
#include <cassert>
#include <utility>

#include "workloads/bank.h"
#include "workloads/causal_reverse.h"
#include "workloads/counter.h"
#include "workloads/draw.h"
#include "workloads/list_append.h"
#include "workloads/lock.h"
#include "workloads/long_fork.h"
#include "workloads/monotonic.h"
#include "workloads/queue.h"
#include "workloads/register.h"
#include "workloads/set.h"
#include "workloads/txn.h"

namespace ordeal::workloads {
namespace {

using checker::List;
using checker::Value;

// A workload that can be part of a mixture.
struct Ingredient {
  std::string_view name, check;
  int MixedSpec::* share;
  std::unique_ptr<Generator> (*generator)(const MixedSpec& mixed, std::uint64_t seed);
  std::vector<std::string> (*requests)();
};

template <typename Spec>
Ingredient ingredient(int MixedSpec::* share) {
  return {.name = Spec::name,
          .check = Spec::check,
          .share = share,
          .generator =
              []([[maybe_unused]] const MixedSpec& mixed, std::uint64_t seed) {
                Spec spec;
                if constexpr (requires { spec.readers; }) spec.readers = mixed.readers;
                return spec.generator(seed);
              },
          .requests = [] { return Spec().requests(); }};
}

// The first one that is in the mix tells whether a node serves.
const std::vector<Ingredient>& ingredients() {
  static const std::vector<Ingredient> all{ingredient<RegisterSpec>(&MixedSpec::register_share),
                                           ingredient<CounterSpec>(&MixedSpec::counter_share),
                                           ingredient<SetSpec>(&MixedSpec::set_share),
                                           ingredient<QueueSpec>(&MixedSpec::queue_share),
                                           ingredient<LockSpec>(&MixedSpec::lock_share),
                                           ingredient<TxnSpec>(&MixedSpec::txn_share),
                                           ingredient<ListAppendSpec>(&MixedSpec::list_append_share),
                                           ingredient<BankSpec>(&MixedSpec::bank_share),
                                           ingredient<LongForkSpec>(&MixedSpec::long_fork_share),
                                           ingredient<CausalReverseSpec>(&MixedSpec::causal_reverse_share),
                                           ingredient<MonotonicSpec>(&MixedSpec::monotonic_share)};
  return all;
}

// The workload that a key names: "counter" for "counter.12"; nullptr: none.
const Ingredient* named_by(std::string_view key) {
  const std::size_t end = key.find('.');
  if (end == std::string_view::npos) return nullptr;
  const auto found = std::ranges::find(ingredients(), key.substr(0, end), &Ingredient::name);
  return found == ingredients().end() ? nullptr : &*found;
}

// The key of a transaction's first access; empty: this is no transaction.
std::string_view first_key_in(const Value& accesses) {
  const List* list = accesses.get_if<List>();
  const List* access = list == nullptr || list->empty() ? nullptr : list->front().get_if<List>();
  const std::string* key = access == nullptr || access->size() < 2 ? nullptr : (*access)[1].get_if<std::string>();
  return key == nullptr ? std::string_view() : *key;
}

const Ingredient* workload_of(const checker::Event& event) {
  if (event.key) return named_by(*event.key);
  if (event.f == "txn") return named_by(first_key_in(event.value));
  const bool is_of_bank = event.f == "transfer" || event.f == "read";
  return is_of_bank ? &*std::ranges::find(ingredients(), BankSpec::name, &Ingredient::name) : nullptr;
}

std::string key_in(std::string_view workload, const std::string& key) {
  return std::string(workload) + "." + key;
}

// The operation on the keys that this workload has in a mixture.
Operation of_workload(std::string_view workload, Operation operation) {
  if (!operation.key.empty()) operation.key = key_in(workload, operation.key);
  if (operation.f != "txn") return operation;
  List accesses = *operation.value.get_if<List>();
  for (Value& item : accesses) {
    List access = *item.get_if<List>();
    access[1] = key_in(workload, *access[1].get_if<std::string>());
    item = std::move(access);
  }
  operation.value = std::move(accesses);
  return operation;
}

class MixedGenerator : public Generator {
 public:
  MixedGenerator(const MixedSpec& spec, std::uint64_t seed) : readers_(spec.readers), engine_(seed) {
    for (const Ingredient& one : ingredients()) {
      ++seed;
      if (spec.*one.share == 0) continue;
      parts_.push_back({one.name, static_cast<std::uint64_t>(spec.*one.share), one.generator(spec, seed)});
      total_ += parts_.back().share;
    }
    assert(!parts_.empty());
  }

  Operation next(checker::Process process) override {
    auto part = parts_.begin();
    if (process >= readers_) {
      std::uint64_t drawn = below(engine_, total_);
      while (drawn >= part->share) drawn -= (part++)->share;
    }
    return of_workload(part->name, part->generator->next(process));
  }

  void returned(const checker::Event& completion) override {
    const Ingredient* workload = workload_of(completion);
    if (workload == nullptr) return;
    const auto part = std::ranges::find(parts_, workload->name, &Part::name);
    if (part == parts_.end()) return;
    checker::Event own = completion;
    if (own.key) own.key = completion.key->substr(part->name.size() + 1);
    part->generator->returned(own);
  }

  std::vector<std::string> take_retired_keys() override {
    std::vector<std::string> retired;
    for (const Part& part : parts_) {
      for (const std::string& key : part.generator->take_retired_keys()) retired.push_back(key_in(part.name, key));
    }
    return retired;
  }

  std::vector<Operation> final_reads() const override {
    std::vector<Operation> reads;
    for (const Part& part : parts_) {
      for (Operation& read : part.generator->final_reads()) reads.push_back(of_workload(part.name, std::move(read)));
    }
    return reads;
  }

  Operation probe() const override { return of_workload(parts_.front().name, parts_.front().generator->probe()); }

 private:
  struct Part {
    std::string_view name;
    std::uint64_t share;
    std::unique_ptr<Generator> generator;
  };

  const int readers_;
  std::mt19937_64 engine_;
  std::vector<Part> parts_;  // registers come first, if there are any
  std::uint64_t total_ = 0;
};

void add_new(std::vector<std::string>& all, std::string_view one) {
  if (std::ranges::find(all, one) == all.end()) all.emplace_back(one);
}

}  // namespace

std::unique_ptr<Generator> MixedSpec::generator(std::uint64_t seed) const {
  return std::make_unique<MixedGenerator>(*this, seed);
}

std::vector<std::string> MixedSpec::requests() const {
  std::vector<std::string> all;
  for (const Ingredient& one : ingredients()) {
    if (this->*one.share == 0) continue;
    for (const std::string& request : one.requests()) add_new(all, request);
  }
  return all;
}

std::vector<std::string> MixedSpec::checks() const {
  std::vector<std::string> all;
  for (const Ingredient& one : ingredients()) {
    if (this->*one.share > 0) add_new(all, one.check);
  }
  return all;
}

std::vector<Example> MixedSpec::examples() {
  std::vector<Example> examples = RegisterSpec::examples();
  for (Example& one : CounterSpec::examples()) examples.push_back(std::move(one));
  return examples;
}

std::optional<std::string> MixedSpec::mistake(int) const {
  if (readers == 0 || register_share > 0) return std::nullopt;
  return "readers only read registers, but the mix has no registers; set mix.register above 0, or remove readers";
}

std::string_view check_of_event(const checker::Event& event) {
  const Ingredient* workload = workload_of(event);
  return workload == nullptr ? std::string_view() : workload->check;
}

}  // namespace ordeal::workloads
