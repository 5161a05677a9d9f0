#include "checker/transactions/cycle_proof.h"

#include <algorithm>
#include <map>

namespace ordeal::checker {
namespace {

struct Transaction {
  const Event* call = nullptr;
  const Event* answer = nullptr;  // nullptr: there is none, or it is not ok
  bool failed = false;
};

struct ValuedAccess {  // one access with its value
  bool reads = false, appends = false;
  const Value* object = nullptr;
  const Value* value = nullptr;
};

std::vector<ValuedAccess> accesses(const Transaction& transaction) {
  std::vector<ValuedAccess> all;
  const Event& event = transaction.answer != nullptr ? *transaction.answer : *transaction.call;
  const List* list = event.value.get_if<List>();
  if (list == nullptr) return all;
  static const Value nil;
  for (const Value& item : *list) {
    const List& access = *item.get_if<List>();
    const std::string& f = *access[0].get_if<std::string>();
    const bool reads = f == "r" || f == "read";
    if (reads && transaction.answer == nullptr) continue;
    all.push_back({.reads = reads,
                   .appends = f == "append",
                   .object = &access[1],
                   .value = access.size() > 2 ? &access[2] : &nil});
  }
  return all;
}

std::ptrdiff_t position(const Value& list, const Value& element) {
  const List* elements = list.get_if<List>();
  if (elements == nullptr) return -1;
  const auto found = std::find(elements->begin(), elements->end(), element);
  return found == elements->end() ? -1 : found - elements->begin();
}

class Proof {
 public:
  explicit Proof(const History& events) {
    std::map<Process, std::uint64_t> open;
    for (const Event& event : events) {
      if (event.type == EventType::invoke) {
        open[event.process] = event.index;
        transactions_[event.index].call = &event;
      } else if (const auto call = open.find(event.process); call != open.end()) {
        Transaction& transaction = transactions_[call->second];
        if (event.type == EventType::ok) transaction.answer = &event;
        transaction.failed = event.type == EventType::fail;
        open.erase(call);
      }
    }
  }

  bool holds(const ShownStep& step) const {
    const auto from = transactions_.find(step.from), to = transactions_.find(step.to);
    if (from == transactions_.end() || to == transactions_.end() || step.from == step.to) return false;
    const Transaction &a = from->second, &b = to->second;
    const bool in_time = a.answer != nullptr && a.answer->index < b.call->index;
    if (step.why == Dependency::realtime) return in_time;
    if (step.why == Dependency::process) return in_time && a.call->process == b.call->process;
    if (a.failed || b.failed) return false;
    if (step.why == Dependency::seen) return was_read_over(step.from, a, b);
    for (const ValuedAccess& x : accesses(a)) {
      for (const ValuedAccess& y : accesses(b)) {
        if (*x.object != *y.object) continue;
        if (step.why == Dependency::wr && !x.reads && y.reads && saw(*y.value, *x.value)) return true;
        if (step.why == Dependency::ww && !x.reads && !y.reads && came_before(x, *x.value, y, b)) return true;
        if (step.why == Dependency::rw && x.reads && !y.reads && missed(x, y, b)) return true;
      }
    }
    return false;
  }

 private:
  static bool saw(const Value& read, const Value& written) { return read == written || position(read, written) >= 0; }

  // Whether somebody who had seen `a`, by reads and within sessions, read what `b` wrote to an object of both.
  bool was_read_over(std::uint64_t index_of_a, const Transaction& a, const Transaction& b) const {
    std::vector<std::uint64_t> reached{index_of_a};
    for (std::size_t at = 0; at < reached.size(); ++at) {
      for (const auto& [index, reader] : transactions_) {
        const bool sees =
            holds({reached[at], index, Dependency::wr}) || holds({reached[at], index, Dependency::process});
        if (!sees || std::ranges::find(reached, index) != reached.end()) continue;
        reached.push_back(index);
        for (const ValuedAccess& x : accesses(a)) {
          for (const ValuedAccess& y : accesses(b)) {
            if (!x.reads && !y.reads && *x.object == *y.object && read_by(reader, *y.object, *y.value)) return true;
          }
        }
      }
    }
    return false;
  }

  // An unanswered transaction took effect only if somebody saw what it wrote.
  bool took_effect(const Transaction& one) const {
    if (one.answer != nullptr) return true;
    const std::vector<ValuedAccess> written = accesses(one);
    return any_read([&](const ValuedAccess& read, const Transaction&) {
      return std::any_of(written.begin(), written.end(), [&](const ValuedAccess& reported) {
        return *reported.object == *read.object && saw(*read.value, *reported.value);
      });
    });
  }

  template <typename Test>
  bool any_read(const Test& test) const {
    for (const auto& [index, transaction] : transactions_) {
      for (const ValuedAccess& reported : accesses(transaction)) {
        if (reported.reads && test(reported, transaction)) return true;
      }
    }
    return false;
  }

  bool missed(const ValuedAccess& read, const ValuedAccess& written, const Transaction& writer) const {
    if (!written.appends) return came_before(read, *read.value, written, writer);
    return position(*read.value, *written.value) < 0 && took_effect(writer);
  }

  // Whether the object of x held `value` before y was written to it.
  bool came_before(const ValuedAccess& x, const Value& value, const ValuedAccess& y, const Transaction& writer) const {
    if (value == *y.value) return false;
    if (y.appends) {
      return any_read([&](const ValuedAccess& read, const Transaction&) {
        if (*read.object != *x.object) return false;
        const std::ptrdiff_t first = position(*read.value, value), second = position(*read.value, *y.value);
        return first >= 0 && (second > first || (second < 0 && took_effect(writer)));
      });
    }
    return value.is_nil() || !is_written(*x.object, value) || read_by(writer, *x.object, value) ||
           was_there_in_time(*x.object, value, *y.value);
  }

  bool is_written(const Value& object, const Value& value) const {
    return std::any_of(transactions_.begin(), transactions_.end(), [&](const auto& one) {
      const std::vector<ValuedAccess> all = accesses(one.second);
      return std::any_of(all.begin(), all.end(), [&](const ValuedAccess& reported) {
        return !reported.reads && *reported.object == object && *reported.value == value;
      });
    });
  }

  static bool read_by(const Transaction& transaction, const Value& object, const Value& value) {
    const std::vector<ValuedAccess> all = accesses(transaction);
    return std::any_of(all.begin(), all.end(), [&](const ValuedAccess& reported) {
      return reported.reads && *reported.object == object && *reported.value == value;
    });
  }

  // What a transaction first found in an object, or last left in it; nullptr: it did not access the object.
  static const Value* touched(const Transaction& transaction, const Value& object, bool first) {
    const Value* value = nullptr;
    for (const ValuedAccess& reported : accesses(transaction)) {
      if (*reported.object == object && (value == nullptr || !first)) value = reported.value;
    }
    return value;
  }

  bool was_there_in_time(const Value& object, const Value& earlier, const Value& later) const {
    for (const auto& [index, a] : transactions_) {
      const Value* left = touched(a, object, false);
      if (a.answer == nullptr || left == nullptr || *left != earlier) continue;
      for (const auto& [other, b] : transactions_) {
        const Value* found = touched(b, object, true);
        if (found != nullptr && *found == later && a.answer->index < b.call->index) return true;
      }
    }
    return false;
  }

  std::map<std::uint64_t, Transaction> transactions_;
};

}  // namespace

std::optional<ShownStep> unproven(const History& events, const std::vector<ShownStep>& steps) {
  const Proof proof(events);
  for (const ShownStep& step : steps) {
    if (!proof.holds(step)) return step;
  }
  return std::nullopt;
}

}  // namespace ordeal::checker
