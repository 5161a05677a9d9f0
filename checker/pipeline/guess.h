// Chooses the judge that fits a history, for `--model auto`.  Pure; one thread.
//
// It looks only at the names of functions and the shapes of values. If the history does not tell, it prefers the judge
// that forbids least, and it gives its reason, so that a person can disagree. Operations that no judge understands
// are never judged as something else.

#pragma once

#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "checker/event_source.h"
#include "checker/pipeline/catalogue.h"

namespace ordeal::checker {

struct JudgeGuess {
  const Judge* judge = nullptr;  // nullptr: no judge understands these operations
  std::string why = {};          // a sentence without a full stop: "cas-register, because ..."
  // The judge of a milder promise that such a history may be about; empty: the one that the judge itself names.
  std::string_view milder = {};
  // The judge of a stricter guarantee that the history suggests but does not prove; empty: none.
  std::string_view stricter = {};
};

// Call see() for as many events as are cheap to look at, in order, then guess().
class JudgeGuesser {
 public:
  void see(const CompactEvent& event, const Vocabulary& vocabulary);
  JudgeGuess guess(const Vocabulary& vocabulary) const;
  bool saw_appends_in_transactions() const { return asked_.appends || written_.appends; }

 private:
  struct Shapes {  // of the values that were seen
    bool strings = false, numbers = false, lists = false, maps = false;
    bool accesses = false;  // lists of ["read", register, value] and similar ...
    bool appends = false;   // ... with an "append" among them
    bool balances = false;  // maps of numbers
    bool mixed = false;     // lists that contain anything but numbers
    bool rows = false;      // lists of maps like {val: 4, sts: 1205}
    bool alike = false;     // lists that hold one value several times, and nothing else
    void note(Atom atom, const Vocabulary& vocabulary);
  };
  struct Functions;

  Functions functions(const Vocabulary& vocabulary) const;
  JudgeGuess guess_with_adds(const Functions& saw) const;
  JudgeGuess guess_transactions() const;
  void note_accesses(const Value& transaction);

  std::vector<bool> seen_;  // by Verb
  // Arguments of reads; results of reads; arguments of other operations; those of appends.
  Shapes asked_, read_, written_, appended_;
  bool revisions_ = false;     // some answer is a map with a revision
  bool tokens_ = false;        // some acquire returned a number that its call did not have, or a named token
  bool inserts_pairs_ = true;  // every insert looks like one of Jepsen's G2 test
  bool times_ = false;         // some inc returned [time, number]
  Atom last_added_ = Atom::absent();
  bool log_transactions_ = false;
  bool adds_again_ = false;  // the same number was added twice in a row
  // Whether each transaction only reads, or only writes 1 to a single register; and whether one reads several.
  bool inserts_only_ = true, reads_groups_ = false;
  std::unordered_set<Value, ValueHash> written_accesses_;
  bool writes_twice_ = false;  // the same value was written twice to the same register
};

// Looks at the first events of the source, at most a hundred thousand. Rewinds it before and after.
JudgeGuess guess_judge(EventSource& source);

}  // namespace ordeal::checker
