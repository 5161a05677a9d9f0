// Do numbers that only grow ever go back? Clients take the next number, and read the last one.  Pure; one thread at a
// time.
//
//   process 1: inc → 4, read → 5, read → 4      what a process is told never falls
//   process 1: inc → 4    process 2: inc → 4    nobody is given a number that another one has
//
// This is less than linearizability: a process may be told an old number, as long as it has not seen a newer one. The
// key names the sequence of numbers; `inc` or `add` takes the next number, `read` returns the last one. Each may also
// be answered with the time that the database's clock showed, as Jepsen's tests of FaunaDB and CockroachDB do:
//
//   inc → ["12:00:05Z", 4]                 by that clock, too, numbers and times never fall: what was taken at a later
//   read-at → ["12:00:07Z", 5]             time, or read as of that time, is no smaller
//   add → {val: 4, sts: 1205, ...}         a row that was added to a table
//   read → [{val: 4, sts: 1205}, ...]      the whole table by time: the numbers rise, each is there once, and none is
//                                          missing that was acknowledged before the read began. With a field `proc`
//                                          only the rows of one client must rise, since their clocks may differ
//
// Each answer is compared with its neighbours by process and by time, so it all takes one pass.

#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "checker/event_check.h"
#include "checker/evidence.h"

namespace ordeal::checker {

class MonotonicCheck final : public ObjectCheck {
 public:
  void begin_with(const Value&) override {}  // nothing follows from it
  void observe(const Event& event) override;
  const std::optional<std::string>& violation() const override { return violation_; }
  Finding finding(const History& history) const override;  // not_exercised: no number was told
  NamedViolations anomalies() const override { return anomalies_; }
  std::size_t bytes() const override;
  std::string initially() const override { return "any number"; }

 private:
  // A time on the database's clock, so that an earlier one is smaller: the number of digits and the digits, or 0 and a
  // text such as "2018-12-05T22:15:09.143".
  using Moment = std::pair<std::size_t, std::string>;
  struct Reported {
    std::int64_t number = 0;
    std::optional<Moment> at;
    OperationPlace place;
  };
  struct Row {
    Reported reported;
    std::string client;  // who added it; empty: not recorded
  };
  struct Sequence {
    std::unordered_map<Process, Reported> last;                // what each process was told last
    std::map<std::int64_t, OperationPlace> taken;              // by whom each number was taken
    std::map<Moment, std::pair<Reported, Reported>> by_clock;  // the smallest and the largest number of each time
  };
  struct Open {
    std::uint64_t call;
    std::string f;
  };
  struct Violation {
    std::string sentence;
    std::optional<std::string> key;
    OperationPlace culprit;
    std::vector<OperationPlace> others;
  };

  static std::optional<Moment> moment_in(const Value& value);
  static std::optional<Row> row_in(const Value& value);
  static std::optional<Reported> reported_in(const Value& value);

  void was_told(const Event& event, const Open& call, const Reported& reported);
  void compare_by_clock(const Event& event, Sequence& sequence, const Reported& reported);
  void was_read(const Event& read, const Open& call, const List& rows);
  void complain(const Event& event, OperationPlace culprit, std::string anomaly, std::string sentence,
                std::vector<OperationPlace> others);

  std::map<std::string, Sequence> sequences_;  // by key; in a history without keys there is one, with the key ""
  std::unordered_map<Process, Open> open_;
  std::size_t reported_ = 0, wrong_ = 0;
  std::optional<Violation> first_;
  NamedViolations anomalies_;
  std::optional<std::string> violation_;  // its sentence
};

}  // namespace ordeal::checker
