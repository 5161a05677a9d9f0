// Was a write seen without another one that had ended before it began? Clients write elements to a table, and read the
// whole table in one transaction.  Pure; one thread at a time.
//
//   write 1 → ok     write 2 → ok     read → [2]
//
// 2 was written after the write of 1 had returned, so whoever sees 2 must see 1, too. That 1 is missing is called a
// causal reverse, after Jepsen's test of that name. Some databases whose transactions are all serializable show it,
// because they order transactions by clocks that differ. A read may be old: [] and [1] would be right.
//
//   write 7           adds the element 7; each element is written once, and never removed
//   read → [1, 2, 7]  all elements that the table holds
//
// The elements that a read must see follow from the latest call among the writes that it saw: all those whose writes
// had returned before that. So a read costs no more than its length.

#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "checker/event_check.h"
#include "checker/evidence.h"

namespace ordeal::checker {

class CausalReverseCheck final : public ObjectCheck {
 public:
  void begin_with(const Value& initial) override;  // nil or a list of elements
  void observe(const Event& event) override;
  const std::optional<std::string>& violation() const override { return violation_; }
  Finding finding(const History& history) const override;  // not_exercised: no read saw an element
  NamedViolations anomalies() const override { return anomalies_; }
  std::size_t bytes() const override { return written_ * 160; }
  std::string initially() const override { return began_with_.is_nil() ? "empty" : to_string(began_with_); }

 private:
  struct Write {
    OperationPlace place;
    OperationPlace seen_by{};       // the last read that saw it
    bool has_other_source = false;  // it was there from the start, or was written again
  };
  using Writes = std::unordered_map<Value, Write, ValueHash>;
  struct Table {
    Writes writes;                                        // those that may have taken effect, by their element
    std::vector<const Writes::value_type*> acknowledged;  // in the order of their returns
    std::unordered_map<Value, OperationPlace, ValueHash> failed;
  };
  struct Open {
    std::uint64_t call;
    Value value;
  };
  struct Violation {
    std::string anomaly, sentence;
    std::optional<std::string> key;
    OperationPlace read;
    std::vector<OperationPlace> writes;
  };

  bool began_with(const Value& element) const;
  void wrote(const Event& event, const Open& call);
  void was_read(const Event& read, OperationPlace place);
  void complain_of_dirty_read(const Value& element, const std::optional<std::string>& key, OperationPlace read,
                              OperationPlace write);
  void complain(Violation violation);

  Value began_with_;
  std::map<std::string, Table> tables_;  // by key; in a history without keys there is one, with the key ""
  std::unordered_map<Process, Open> open_;
  std::size_t written_ = 0, reads_ = 0, wrong_ = 0;
  std::optional<Violation> first_;
  NamedViolations anomalies_;
  std::optional<std::string> violation_;  // its sentence
};

}  // namespace ordeal::checker
