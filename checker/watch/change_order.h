// Puts together the one order of all changes of a store from what its watchers were told. Whatever does not fit into
// that order is a violation.  Pure; one thread at a time.
//
// The idea: revisions are the order, so no search is needed. The first watch that tells of revisions after the end of
// the order extends it; every other one is compared with it, revision by revision:
//
//   known up to 812 · watch from 812: 813, 815   known up to 815, and 814 does not exist
//   watch from 810: 811, 812, 813                the same as before: fine
//   watch from 813: 814                          contradicts the first watch: a violation
//   a change is acknowledged as revision 814     the first watch has missed it: a violation
//
// A watch that begins after the end of the order waits until the order gets there. So each watch is processed once, and
// no step takes longer in a longer history, except for finding the place where a watch begins.
//
// What extends the order must also fit the changes that clients made. Each of these takes effect at most once, as a
// whole, not before its call, not if it failed, and at a higher revision than all that were acknowledged or told before
// its call. And the previous value of a key must be the one that it got last. This works for unanswered changes, too:
// the values show whose change it was, unless several wrote the same. A change that only deletes may be missing, since
// it may have found nothing to delete.

#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "checker/evidence.h"
#include "checker/watch/reported_changes.h"

namespace ordeal::checker {

class ChangeOrder {
 public:
  struct Violation {
    std::string anomaly;   // its kind: "lost", for example
    std::string sentence;  // begins with the word "process"
    OperationPlace culprit;
    std::vector<OperationPlace> others;
  };

  struct Watch {
    Process process = 0;
    RevisionNumber from = 0;  // it asked for what comes after this revision
    OperationPlace place;
    std::vector<ReportedChange> reported{};
    std::vector<ReportedProgress> progress{};
  };

  // `vocabulary` must outlive it. `held`: the keys that exist before revision 1.
  explicit ChangeOrder(const Vocabulary& vocabulary, const std::vector<Written>& held = {});

  // Call these in the order of the history. Whatever follows the first violation is ignored. called() returns the
  // number of the change.
  std::size_t called(Process process, std::uint64_t call, const std::vector<Written>& written);
  void acknowledged(std::size_t change, std::uint64_t completion, RevisionNumber revision);
  void failed(std::size_t change, std::uint64_t completion);
  void watched(Watch watch);

  // Call this at the end of the history. Watches that still wait for the order to reach them are then judged without
  // what came before them.
  void close_gaps();
  bool has_gaps() const { return !ahead_.empty(); }

  const std::optional<Violation>& violation() const { return violation_; }
  std::size_t revisions() const { return order_.size(); }   // how many were told
  std::size_t changes() const { return reported_.size(); }  // of single keys in them
  std::size_t bytes() const;

 private:
  struct Change {
    Process process = 0;
    OperationPlace place;
    RevisionNumber after = 0;          // the newest revision known at its call; its own must be higher
    RevisionNumber revision = 0;       // 0: not known
    std::size_t first = 0, count = 0;  // in written_
  };
  struct Entry {
    RevisionNumber revision = 0;
    std::size_t first = 0, count = 0;  // in reported_
    // The watch that added it. If anything lies between the previous entry and this one, this watch has missed it.
    Process process = 0;
    OperationPlace by;
  };
  // Counts the changes that set a key to a certain value: those called, those failed, and those that were told.
  struct Writers {
    std::uint32_t calls = 0, failures = 0, reported = 0;
    std::size_t last = 0;  // the number of the last such change
  };
  struct WrittenHash {
    std::size_t operator()(const Written& one) const { return AtomHash()(one.value) * 31 + one.key; }
  };

  using Piece = std::span<const ReportedChange>;  // all changes of one revision
  std::span<const Written> written_by(const Change& change) const { return {&written_[change.first], change.count}; }
  Piece reported_at(const Entry& entry) const { return {&reported_[entry.first], entry.count}; }
  bool sets_anything(const Change& change) const;
  bool has_set(const Change& change, Piece piece) const;

  bool is_orderly(Watch& watch);
  bool has_true_progress(const Watch& watch);
  bool was_possible(const Watch& watch);
  void join(const Watch& watch);
  void append(const Watch& watch, Piece piece);
  bool fits_previous(const Watch& watch, Piece piece);
  bool fits_writers(const Watch& watch, Piece piece);
  bool fits_change(const Watch& watch, Piece piece, Change& change);
  std::optional<std::size_t> writer_of(Piece piece) const;

  std::string in_words(const Written& written) const;
  void complain(std::string anomaly, std::string sentence, OperationPlace culprit, std::vector<OperationPlace> others);

  const Vocabulary* vocabulary_;
  std::vector<Change> changes_;
  std::vector<Written> written_;
  std::unordered_map<Written, Writers, WrittenHash> writers_;
  std::map<RevisionNumber, std::size_t> promised_;  // acknowledged changes after the end of the order
  std::vector<Entry> order_;
  std::vector<ReportedChange> reported_;
  RevisionNumber end_ = 0;                      // the order is known up to here
  std::unordered_map<KeyId, Atom> held_;        // what the keys hold there
  bool knows_all_keys_ = true;                  // a key that is not in held_ is absent
  std::multimap<RevisionNumber, Watch> ahead_;  // watches that begin after end_, by where they begin
  RevisionNumber newest_ = 0;                   // the highest that was acknowledged or told
  std::optional<Violation> violation_;
};

}  // namespace ordeal::checker
