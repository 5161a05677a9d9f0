#include "checker/sessions/value_order.h"

#include "checker/testing/small_histories.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <numeric>
#include <random>
#include <set>
#include <string>
#include <utility>

namespace ordeal::checker {
namespace {

// Random operations of a few processes, right or wrong. Written values count up from 1, and 0 is the initial value.
// What is read or expected is one of these, sometimes one that is written only later.
RegisterOperations drawn_register(std::mt19937& engine) {
  const auto below = [&](std::uint64_t n) { return std::uniform_int_distribution<std::uint64_t>(0, n - 1)(engine); };
  Vocabulary vocabulary;
  RegisterLog log;
  std::map<Process, CompactEvent> open;
  std::int64_t written = 0;
  Process fresh = 3;
  std::vector<Process> processes{0, 1, 2};
  const std::size_t operations = 2 + below(6);
  std::size_t called = 0;
  for (std::uint64_t index = 0; called < operations || !open.empty(); ++index) {
    Process& process = processes[below(processes.size())];
    const auto is_open = open.find(process);
    CompactEvent event{.index = index, .process = process};
    if (is_open == open.end()) {
      if (called == operations) continue;
      ++called;
      const std::uint64_t kind = below(10);
      event.f = kind < 5 ? verb::read : kind < 8 ? verb::write : verb::cas;
      if (event.f == verb::write) event.value = Atom::integer(++written);
      if (event.f == verb::cas) {
        event.value = Atom::integer(static_cast<std::int64_t>(below(static_cast<std::uint64_t>(written) + 1)));
        event.second = Atom::integer(++written);
      }
      open[process] = event;
    } else {
      event = is_open->second;
      event.index = index;
      const std::uint64_t end = below(12);
      event.type = end == 0 ? EventType::fail : end <= 2 ? EventType::info : EventType::ok;
      if (event.f == verb::read) {
        const std::uint64_t later = below(10) == 0 ? 2 : 1;
        event.value = Atom::integer(static_cast<std::int64_t>(below(static_cast<std::uint64_t>(written) + later)));
      }
      open.erase(is_open);
      if (event.type == EventType::info) process = fresh++;
    }
    log.observe(event, vocabulary);
  }
  return log.registers().begin()->second;
}

// Facts about such a register, found by plain search.
struct Facts {
  explicit Facts(const RegisterOperations& all) : operations(all) {
    for (std::size_t i = 0; i < all.size(); ++i) {
      if (!all[i].left.is_absent() && !all[i].failed) writer[all[i].left.as_integer()] = i;
    }
    for (std::size_t i = 0; i < all.size(); ++i) {
      if (!all[i].failed && all[i].place.completion != OperationPlace::nowhere) happened(i, all[i].place.completion);
    }
  }

  // Operation i took effect, and so did the write of the value that it found. Both had been seen at the event `when`.
  void happened(std::size_t i, std::uint64_t when) {
    took_effect.insert(i);
    impossible = impossible || operations[i].place.call > when;
    if (operations[i].found.is_absent() || operations[i].found == Atom::integer(0)) return;
    const auto found = writer.find(operations[i].found.as_integer());
    if (found == writer.end()) {
      impossible = true;
    } else {
      // The limit ends circles of cas operations that replace only each other's values.
      if (depth++ < 20) happened(found->second, when);
      --depth;
    }
  }

  const RegisterOperations& operations;
  std::map<std::int64_t, std::size_t> writer;
  std::set<std::size_t> took_effect;
  bool impossible = false;  // a value was seen before its write was called
  int depth = 0;
};

bool asks(const Demands& demands, Demand demand) {
  return demands[static_cast<std::size_t>(demand)];
}

// Does this order of the values meet the demands? Checked by their definition, for any two accesses.
bool keeps(const Facts& facts, const Demands& demands, const std::map<std::int64_t, std::size_t>& place) {
  struct Access {
    std::size_t operation, place;
    bool writes;
  };
  std::vector<Access> accesses;
  for (const std::size_t i : facts.took_effect) {
    const RegisterOperation& operation = facts.operations[i];
    const bool is_cas = !operation.found.is_absent() && !operation.left.is_absent();
    if (!operation.found.is_absent()) accesses.push_back({i, place.at(operation.found.as_integer()), false});
    if (!operation.left.is_absent()) accesses.push_back({i, place.at(operation.left.as_integer()), true});
    if (is_cas && asks(demands, Demand::atomic_cas) && accesses.back().place != accesses.end()[-2].place + 1)
      return false;
  }
  for (std::size_t one = 0; one < accesses.size(); ++one) {
    for (std::size_t other = 0; other < accesses.size(); ++other) {
      const Access &a = accesses[one], &b = accesses[other];
      const RegisterOperation &first = facts.operations[a.operation], &second = facts.operations[b.operation];
      const bool before = a.operation != b.operation && first.place.completion < second.place.call;
      if (asks(demands, Demand::real_time) && before && b.writes && a.place >= b.place) return false;
      if (one >= other || first.process != second.process) continue;
      const Demand demand = a.writes   ? b.writes ? Demand::monotonic_writes : Demand::read_your_writes
                            : b.writes ? Demand::writes_follow_reads
                                       : Demand::monotonic_reads;
      if (asks(demands, demand) && a.place > b.place) return false;
    }
  }
  return true;
}

bool some_order_keeps(const Facts& facts, const Demands& demands) {
  if (facts.impossible) return false;
  std::vector<std::int64_t> values;
  for (const std::size_t i : facts.took_effect) {
    if (!facts.operations[i].left.is_absent()) values.push_back(facts.operations[i].left.as_integer());
  }
  std::ranges::sort(values);
  do {
    std::map<std::int64_t, std::size_t> place{{0, 0}};
    for (const std::int64_t value : values) place.emplace(value, place.size());
    if (keeps(facts, demands, place)) return true;
  } while (std::ranges::next_permutation(values).found);
  return false;
}

// Another definition of the same: all operations take effect one by one, those of each process in their order, and each
// finds what the one before it left. With `in_time` a write comes after all operations that returned before its call.
bool can_play(const Facts& facts, bool in_time) {
  if (facts.impossible) return false;
  std::set<std::pair<std::set<std::size_t>, std::int64_t>> tried;
  const auto play = [&](const auto& self, const std::set<std::size_t>& done, std::int64_t value) -> bool {
    if (done.size() == facts.took_effect.size()) return true;
    if (!tried.emplace(done, value).second) return false;
    return std::ranges::any_of(facts.took_effect, [&](std::size_t i) {
      const RegisterOperation& next = facts.operations[i];
      if (done.contains(i) || (!next.found.is_absent() && next.found != Atom::integer(value))) return false;
      const bool too_early = std::ranges::any_of(facts.took_effect, [&](std::size_t j) {
        const RegisterOperation& other = facts.operations[j];
        const bool before = other.process == next.process
                                ? j < i
                                : in_time && !next.left.is_absent() && other.place.completion < next.place.call;
        return before && !done.contains(j);
      });
      if (too_early) return false;
      std::set<std::size_t> now = done;
      now.insert(i);
      return self(self, now, next.left.is_absent() ? value : next.left.as_integer());
    });
  };
  return play(play, {}, 0);
}

std::string in_text(const RegisterOperations& operations) {
  std::string text;
  const auto shown = [](Atom atom) { return atom.is_absent() ? std::string("-") : std::to_string(atom.as_integer()); };
  for (const RegisterOperation& operation : operations) {
    text += "process " + std::to_string(operation.process) + " found " + shown(operation.found) + " left " +
            shown(operation.left) + ", events " + std::to_string(operation.place.call) + " to " +
            (operation.place.completion == OperationPlace::nowhere ? "?" : std::to_string(operation.place.completion)) +
            (operation.failed ? " failed" : "") + "\n";
  }
  return text;
}

std::vector<Demands> unions_of_promises() {
  std::set<unsigned long> all;
  const std::vector<SessionPromise>& promises = session_promises();
  for (unsigned selection = 1; selection < 1U << promises.size(); ++selection) {
    Demands demands;
    for (std::size_t i = 0; i < promises.size(); ++i) {
      if ((selection >> i & 1U) != 0) demands |= promises[i].demands;
    }
    all.insert(demands.to_ulong());
  }
  return {all.begin(), all.end()};
}

TEST(ValueOrder, IsThereExactlyWhenSomeOrderKeepsThePromises) {
  std::mt19937 engine(20);
  const std::vector<Demands> all = unions_of_promises();
  std::map<bool, int> seen;
  for (int round = 0; round < small_histories(4'000); ++round) {
    const RegisterOperations operations = drawn_register(engine);
    const Facts facts(operations);
    for (const Demands& demands : all) {
      const bool kept = !order_fault(operations, Atom::integer(0), demands);
      ++seen[kept];
      ASSERT_EQ(kept, some_order_keeps(facts, demands)) << demands << "\n" << in_text(operations);
    }
  }
  EXPECT_GT(seen[true], 10'000);
  EXPECT_GT(seen[false], 10'000);
}

TEST(ValueOrder, IsThereExactlyWhenTheOperationsCanBePlayedOneByOne) {
  std::mt19937 engine(21);
  for (int round = 0; round < small_histories(10'000); ++round) {
    const RegisterOperations operations = drawn_register(engine);
    const Facts facts(operations);
    for (const auto& [name, in_time] : {std::pair("sequential", false), std::pair("ordered-sequential", true)}) {
      const Demands& demands = session_promise_named(name)->demands;
      ASSERT_EQ(!order_fault(operations, Atom::integer(0), demands), can_play(facts, in_time)) << name << "\n"
                                                                                               << in_text(operations);
    }
  }
}

TEST(ValueOrder, OnceMissingStaysMissing) {
  std::mt19937 engine(22);
  for (int round = 0; round < 2'000; ++round) {
    const RegisterOperations operations = drawn_register(engine);
    for (const SessionPromise& promise : session_promises()) {
      bool is_missing = false;
      for (std::uint64_t end = 0; end < 20; ++end) {
        const bool now = order_fault(operations, Atom::integer(0), promise.demands, end).has_value();
        ASSERT_GE(now, is_missing) << promise.name << " before event " << end << "\n" << in_text(operations);
        is_missing = now;
      }
    }
  }
}

}  // namespace
}  // namespace ordeal::checker
