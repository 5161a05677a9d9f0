#include "checker/counter/adds_and_reads.h"

#include <algorithm>
#include <functional>
#include <limits>
#include <map>
#include <queue>
#include <set>
#include <utility>

namespace ordeal::checker {
namespace {

constexpr std::uint64_t unanswered_forever = std::numeric_limits<std::uint64_t>::max();
constexpr std::size_t most_shown = 8;               // adds that are listed as evidence
constexpr std::size_t most_combined = 12;           // adds of which every subset is tried ...
constexpr std::size_t most_looked_at = 20'000'000;  // ... if finding them takes no more steps than this

std::uint64_t returned(const CounterAdd& add) {
  return add.certain ? add.place.completion : unanswered_forever;
}

// The smallest value that the read may see: all adds that had returned before its call, and all possible decrements.
CounterFault below_acknowledged(const CounterHistory& counter, const CounterRead& read) {
  CounterFault fault{.kind = CounterFault::Kind::below_acknowledged, .read = read, .bound = counter.initial};
  for (const CounterAdd& add : counter.adds) {
    if (add.place.call > read.place.completion) break;
    const bool certain = returned(add) < read.place.call;
    fault.bound += certain ? add.delta : std::min<std::int64_t>(add.delta, 0);
    if (certain) fault.others.push_back(add.place);
  }
  return fault;
}

// The largest value that the read may see.
CounterFault above_called(const CounterHistory& counter, const CounterRead& read) {
  CounterFault fault{.kind = CounterFault::Kind::above_called, .read = read, .bound = counter.initial};
  for (const CounterAdd& add : counter.adds) {
    if (add.place.call > read.place.completion) break;
    fault.bound += returned(add) < read.place.call ? add.delta : std::max<std::int64_t>(add.delta, 0);
    fault.others.push_back(add.place);
  }
  return fault;
}

// The largest lower bound that an earlier read proves: what it saw, plus the adds that lie between the two reads.
CounterFault below_seen(const CounterHistory& counter, const CounterRead& read) {
  CounterFault best{
      .kind = CounterFault::Kind::below_seen, .read = read, .bound = std::numeric_limits<std::int64_t>::min()};
  const CounterRead* proof = nullptr;
  std::int64_t between = 0;
  auto add = counter.adds.rbegin();
  for (auto earlier = counter.reads.rbegin(); earlier != counter.reads.rend(); ++earlier) {
    if (earlier->place.completion > read.place.call) continue;
    for (; add != counter.adds.rend() && add->place.call > earlier->place.completion; ++add) {
      if (returned(*add) < read.place.call) between += add->delta;
    }
    if (proof != nullptr && earlier->value + between <= best.bound) continue;
    proof = &*earlier;
    best.bound = earlier->value + between;
  }
  if (proof == nullptr) return best;
  best.others.push_back(proof->place);
  for (const CounterAdd& one : counter.adds) {
    const bool is_between = one.place.call > proof->place.completion && returned(one) < read.place.call;
    if (is_between) best.others.push_back(one.place);
  }
  return best;
}

// Picks the simplest explanation for a read that is too low.
CounterFault too_low(const CounterHistory& counter, const CounterRead& read) {
  CounterFault fault = below_acknowledged(counter, read);
  if (read.value < fault.bound) return fault;
  fault = below_seen(counter, read);
  if (read.value < fault.bound) return fault;
  return {.kind = CounterFault::Kind::no_order, .read = read};
}

// A call or return of an add or a read.
struct CounterMoment {
  enum class What : std::uint8_t { add_called, add_returned, read_called, read_returned };
  std::uint64_t event = 0;
  What what = What::add_called;
  std::size_t which = 0;
};

std::vector<CounterMoment> moments(const CounterHistory& counter) {
  std::vector<CounterMoment> out;
  out.reserve(2 * (counter.adds.size() + counter.reads.size()));
  for (std::size_t i = 0; i < counter.adds.size(); ++i) {
    out.push_back({counter.adds[i].place.call, CounterMoment::What::add_called, i});
    if (counter.adds[i].certain)
      out.push_back({counter.adds[i].place.completion, CounterMoment::What::add_returned, i});
  }
  for (std::size_t i = 0; i < counter.reads.size(); ++i) {
    out.push_back({counter.reads[i].place.call, CounterMoment::What::read_called, i});
    out.push_back({counter.reads[i].place.completion, CounterMoment::What::read_returned, i});
  }
  std::sort(out.begin(), out.end(), [](const CounterMoment& a, const CounterMoment& b) { return a.event < b.event; });
  return out;
}

std::optional<CounterFault> fault_with_one_size(const CounterHistory& counter) {
  using Deadline = std::pair<std::uint64_t, std::size_t>;  // when an add returns, and its index
  std::priority_queue<Deadline, std::vector<Deadline>, std::greater<>> waiting;
  std::vector<bool> counted(counter.adds.size(), false);
  std::vector<std::int64_t> at_call(counter.reads.size(), 0);
  const std::int64_t size = counter.adds.empty() ? 1 : counter.adds.front().delta;
  std::int64_t count = 0;
  for (const CounterMoment& moment : moments(counter)) {
    switch (moment.what) {
      case CounterMoment::What::add_called:
        waiting.emplace(returned(counter.adds[moment.which]), moment.which);
        break;
      case CounterMoment::What::add_returned:
        if (!counted[moment.which]) ++count;
        counted[moment.which] = true;
        break;
      case CounterMoment::What::read_called:
        at_call[moment.which] = count;
        break;
      case CounterMoment::What::read_returned: {
        const CounterRead& read = counter.reads[moment.which];
        const std::int64_t sum = read.value - counter.initial;
        if (sum % size != 0) return CounterFault{.kind = CounterFault::Kind::no_sum, .read = read};
        if (sum / size < at_call[moment.which]) return too_low(counter, read);
        while (count < sum / size) {
          while (!waiting.empty() && counted[waiting.top().second]) waiting.pop();
          if (waiting.empty()) return above_called(counter, read);
          counted[waiting.top().second] = true;
          ++count;
        }
        break;
      }
    }
  }
  return std::nullopt;
}

// Whether some subset of `deltas` sums up to `sum`.
bool is_sum_of(const std::vector<std::int64_t>& deltas, std::int64_t sum) {
  std::set<std::int64_t> sums{0};
  for (const std::int64_t delta : deltas) {
    std::set<std::int64_t> more = sums;
    for (const std::int64_t one : sums) more.insert(one + delta);
    sums = std::move(more);
  }
  return sums.contains(sum);
}

// The adds that the read may or may not have counted; nullopt: too many to try all subsets.
std::optional<std::vector<std::int64_t>> in_question(const CounterHistory& counter, OperationPlace read) {
  std::vector<std::int64_t> deltas;
  for (const CounterAdd& add : counter.adds) {
    if (add.place.call > read.completion) break;
    if (returned(add) < read.call) continue;
    if (deltas.size() == most_combined) return std::nullopt;
    deltas.push_back(add.delta);
  }
  return deltas;
}

struct Bounds {
  std::int64_t least = 0, most = 0;
};

std::optional<CounterFault> fault_with_many_sizes(const CounterHistory& counter) {
  const bool only_grows =
      std::all_of(counter.adds.begin(), counter.adds.end(), [](const CounterAdd& add) { return add.delta >= 0; });
  const bool combines = counter.adds.size() <= most_looked_at / std::max<std::size_t>(counter.reads.size(), 1);
  std::int64_t certain = counter.initial, certain_up = 0, certain_down = 0, up = 0, down = 0;
  std::int64_t highest = std::numeric_limits<std::int64_t>::min();
  struct AtCall {
    std::int64_t certain, up, down, highest;
  };
  std::vector<AtCall> at_call(counter.reads.size());
  for (const CounterMoment& moment : moments(counter)) {
    switch (moment.what) {
      case CounterMoment::What::add_called: {
        const std::int64_t delta = counter.adds[moment.which].delta;
        (delta > 0 ? up : down) += delta;
        break;
      }
      case CounterMoment::What::add_returned: {
        const std::int64_t delta = counter.adds[moment.which].delta;
        (delta > 0 ? certain_up : certain_down) += delta;
        certain += delta;
        break;
      }
      case CounterMoment::What::read_called:
        at_call[moment.which] = {certain, certain_up, certain_down, highest};
        break;
      case CounterMoment::What::read_returned: {
        const CounterRead& read = counter.reads[moment.which];
        const AtCall& then = at_call[moment.which];
        if (read.value > then.certain + up - then.up) return above_called(counter, read);
        if (read.value < then.certain + down - then.down) return too_low(counter, read);
        if (only_grows && read.value < then.highest) return below_seen(counter, read);
        const auto deltas = combines ? in_question(counter, read.place) : std::nullopt;
        if (deltas && !is_sum_of(*deltas, read.value - then.certain)) {
          return CounterFault{.kind = CounterFault::Kind::no_sum, .read = read, .bound = then.certain};
        }
        highest = std::max(highest, read.value);
        break;
      }
    }
  }
  return std::nullopt;
}

// The first read that no delay explains: it is not the sum of any adds that were called before it returned.
std::optional<CounterFault> fault_at_any_lag(const CounterHistory& counter) {
  Bounds possible{counter.initial, counter.initial};
  std::set<std::int64_t> sums{counter.initial};  // of every subset, while there are few adds
  std::size_t called = 0;
  for (const CounterRead& read : counter.reads) {
    for (; called < counter.adds.size() && counter.adds[called].place.call < read.place.completion; ++called) {
      const std::int64_t delta = counter.adds[called].delta;
      (delta > 0 ? possible.most : possible.least) += delta;
      if (called >= most_combined) continue;
      for (const std::int64_t sum : std::vector(sums.begin(), sums.end())) sums.insert(sum + delta);
    }
    if (read.value > possible.most) return above_called(counter, read);
    if (read.value < possible.least || (called <= most_combined && !sums.contains(read.value))) {
      return CounterFault{.kind = CounterFault::Kind::no_sum, .read = read};
    }
  }
  return std::nullopt;
}

// Keeps only the last of many pieces of evidence.
std::optional<CounterFault> shortened(std::optional<CounterFault> fault) {
  if (!fault || fault->others.size() <= most_shown) return fault;
  // For this kind the first piece is the earlier read, which the explanation needs.
  const std::ptrdiff_t kept = fault->kind == CounterFault::Kind::below_seen ? 1 : 0;
  fault->others.erase(fault->others.begin() + kept,
                      fault->others.end() - static_cast<std::ptrdiff_t>(most_shown) + kept);
  return fault;
}

}  // namespace

bool has_one_size(const CounterHistory& counter) {
  return std::all_of(counter.adds.begin(), counter.adds.end(),
                     [&](const CounterAdd& add) { return add.delta == counter.adds.front().delta && add.delta > 0; });
}

std::optional<CounterFault> linearizability_fault(const CounterHistory& counter) {
  return shortened(has_one_size(counter) ? fault_with_one_size(counter) : fault_with_many_sizes(counter));
}

LastReads judge_last_reads(const CounterHistory& counter) {
  std::uint64_t ended = 0;
  Bounds sum{counter.initial, counter.initial};
  std::vector<std::int64_t> uncertain;
  std::int64_t certain = counter.initial;
  for (const CounterAdd& add : counter.adds) {
    ended = std::max(ended, add.place.completion == OperationPlace::nowhere ? add.place.call : add.place.completion);
    if (add.certain) certain += add.delta;
    if (!add.certain) uncertain.push_back(add.delta);
    if (add.certain || add.delta < 0) sum.least += add.delta;
    if (add.certain || add.delta > 0) sum.most += add.delta;
  }
  std::map<std::int64_t, const CounterRead*> last;  // by process
  for (const CounterRead& read : counter.reads) {
    if (read.place.call > ended && !read.is_superseded) last[read.process] = &read;
  }
  LastReads out{.judged = last.size(), .fault = {}};
  for (const auto& [process, read] : last) {
    const bool is_sum = uncertain.size() > most_combined || is_sum_of(uncertain, read->value - certain);
    if (read->value >= sum.least && read->value <= sum.most && is_sum) continue;
    if (out.fault && out.fault->read.place.completion < read->place.completion) continue;
    out.fault = read->value < sum.least ? below_acknowledged(counter, *read)
                : read->value > sum.most
                    ? above_called(counter, *read)
                    : CounterFault{.kind = CounterFault::Kind::no_sum, .read = *read, .bound = certain};
  }
  out.fault = shortened(out.fault ? std::move(out.fault) : fault_at_any_lag(counter));
  return out;
}

}  // namespace ordeal::checker
