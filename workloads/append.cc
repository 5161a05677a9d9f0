// The append workload
//
// It looks for errors in updates that depend on an earlier read. Each append reads its list and replaces it by a longer
// one, if the list has not changed meanwhile. A read then shows every append that took effect, in order. So an append
// that is lost, applied twice or moved cannot be hidden by a later one. The longest read gives the order of all
// appends.
//
// A list has at most nine elements (number_list.h). Hence there are many lists, of which a few grow at a time. Those of
// the last seconds are still read, since a failover may lose appends that were acknowledged well before it.

#include "workloads/append.h"

#include <algorithm>
#include <cassert>

#include "workloads/compare_and_set.h"
#include "workloads/draw.h"
#include "workloads/newest.h"
#include "workloads/number_list.h"

namespace ordeal::workloads {
namespace {

using checker::EventType;
using checker::List;
using checker::Nil;
using checker::Value;

constexpr std::uint64_t lists_still_read = 200;  // how many of the newest lists

Change appended(const Operation& append, const Value& seen) {
  const auto longer = with_element(seen, *append.value.get_if<std::int64_t>());
  if (!longer) return {.kept = seen, .answer = {}, .refusal = "no-list"};
  return {.kept = *longer, .answer = append.value};
}

Step step_of_append(const Operation& append, const std::vector<Outcome>& answers) {
  return step_of_change(append, answers, appended);
}

Step step_of_list_read(const Operation& read, const std::vector<Outcome>& answers) {
  if (answers.empty()) return Operation{"read", read.key, Nil{}};
  Outcome outcome = answers.back();
  if (outcome.type == EventType::ok) outcome.value = elements_of(outcome.value);
  return outcome;
}

class AppendGenerator : public Generator {
 public:
  AppendGenerator(const AppendSpec& spec, std::uint64_t seed)
      : spec_(spec), engine_(seed), growing_(static_cast<std::size_t>(spec.keys)) {
    assert(spec.keys >= 1 && spec.appends_per_key >= 1 && spec.appends_per_key <= 9);
    assert(spec.append_share >= 1 && spec.read_share >= 0);
  }

  Operation next(checker::Process) override {
    const bool reads = !is_drawn(engine_, spec_.append_share, spec_.read_share);
    if (reads && lists_ > 0 && below(engine_, 2) == 0) {
      return read_of_list(std::to_string(among_newest(engine_, lists_, lists_still_read)));
    }
    Growing& list = growing_[drawn_key(engine_, growing_.size(), spec_.hot_percent)];
    if (!list.begun) list = {.begun = true, .name = lists_++};
    if (reads) return read_of_list(std::to_string(list.name));
    const Operation append = append_to_list(std::to_string(list.name), ++list.appends);
    if (list.appends == spec_.appends_per_key) list.begun = false;
    return append;
  }

  std::vector<std::string> take_retired_keys() override {
    std::uint64_t oldest = lists_ - std::min(lists_, lists_still_read);
    for (const Growing& list : growing_) {
      if (list.begun) oldest = std::min(oldest, list.name);
    }
    std::vector<std::string> retired;
    for (; retired_ < oldest; ++retired_) retired.push_back(std::to_string(retired_));
    return retired;
  }

  std::vector<Operation> final_reads() const override { return newest(lists_, read_of_list); }

  Operation probe() const override { return read_of_list(std::to_string(lists_ == 0 ? 0 : lists_ - 1)); }

 private:
  struct Growing {
    bool begun = false;
    std::uint64_t name = 0;
    int appends = 0;  // drawn for this list so far
  };

  const AppendSpec spec_;
  std::mt19937_64 engine_;
  std::vector<Growing> growing_;
  std::uint64_t lists_ = 0;    // how many lists were begun so far
  std::uint64_t retired_ = 0;  // lists with a smaller number are finished
};

}  // namespace

Operation append_to_list(const std::string& list, std::int64_t element) {
  return {"append", list, element, step_of_append};
}

Operation read_of_list(const std::string& list) {
  return {"read", list, Nil{}, step_of_list_read};
}

std::unique_ptr<Generator> AppendSpec::generator(std::uint64_t seed) const {
  return std::make_unique<AppendGenerator>(*this, seed);
}

std::vector<Example> AppendSpec::examples() {
  return {{.operation = append_to_list("4", 2)},
          {.operation = append_to_list("4", 1)},
          {.operation = read_of_list("4"), .seen = List{2, 1}}};
}

}  // namespace ordeal::workloads
