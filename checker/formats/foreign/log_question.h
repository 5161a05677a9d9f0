// The rule for another program's log: a verdict needs a mapping that accounts for every field that varies, and for
// every outcome word. This collects what is left, and writes the question that is asked instead. Pure; one thread.
//
//   h.jsonl: no verdict, because ordeal does not know what a part of this log means.
//     Mapping:   client=process op=kind value=value outcome=status start=invoke_ns end=complete_ns
//     Line 3:    process=1 kind="read" observed=4 status="HIT" invoke_ns=30 complete_ns=40
//     Read as:   client 1: read → ?
//     Left:      the field observed, with values such as 0, 4
//                "HIT" in the field status
//     Settle it: --field ROLE=observed --field outcome=status:HIT=MEANING
//
// The flags have placeholders where only the user can know, so none of them can change a verdict without a decision.

#pragma once

#include <map>
#include <set>
#include <string>

#include "checker/formats/foreign/log_fields.h"

namespace ordeal::checker {

class LogQuestion {
 public:
  // The columns and rows must outlive this object.
  void leave_role(Role role) { missing_roles_.insert(role); }
  void leave_field(const LogColumn& column, const LogRow& row);
  void leave_word(const LogCell& cell, const LogRow& row);

  bool is_open() const { return sample_ != nullptr || !missing_roles_.empty(); }
  bool lacks_role() const { return !missing_roles_.empty(); }
  const LogRow* sample() const { return sample_; }  // a row in which something is left; nullptr: none
  bool sample_has_word() const { return sample_has_word_; }

  // The lines that follow the first one. `understood` describes the operation of the sample; empty: there is none.
  std::string text(const LogFields& fields, const std::string& understood) const;

 private:
  struct Left {
    const LogColumn* column = nullptr;
    std::set<std::string> words = {};  // empty: the whole field is left
  };

  std::set<Role> missing_roles_;
  std::map<std::string, Left> left_;  // by path
  const LogRow* sample_ = nullptr;
  bool sample_has_word_ = false;
};

}  // namespace ordeal::checker
