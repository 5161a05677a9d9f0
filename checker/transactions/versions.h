// The versions that each object had: who wrote each of them, and who read it.  Pure; any thread once made.
//
//   x was read as [1 2], and somebody appended 3:   version 0: [], 1: [1], 2: [1 2], and 3: the append of 3, which is
//                                                   only known to have come later
//
// The versions of a list have the order of its elements. Appends that nobody saw came after all others, in an unknown
// order. The versions of a register have no order here; each of its values is one version.

#pragma once

#include <cstdint>
#include <limits>
#include <span>
#include <vector>

#include "checker/transactions/transaction_log.h"

namespace ordeal::checker {

using Version = std::uint32_t;
inline constexpr Version no_version = std::numeric_limits<Version>::max();

class Versions {
 public:
  // Replaces the value in each entry of the log by its version. Throws MalformedHistory if a value was written to an
  // object twice, since nobody can tell then whose value was read.
  explicit Versions(TransactionLog& log);

  struct Object {
    Version first = 0;                     // the initial one: the empty list, or nil
    Version initial = 0;                   // the same, or the only value of a register that was read but never written
    std::uint32_t ordered = 1, count = 1;  // how many are numbered in their order; how many there are
    Version last_ordered() const { return first + ordered - 1; }
    Version end() const { return first + count; }
  };
  const std::vector<Object>& objects() const { return objects_; }
  std::size_t size() const { return writers_.size(); }

  // Nobody: it is initial, or a value that nobody wrote.
  TransactionId writer(Version version) const { return writers_[version]; }
  Atom value(Version version) const { return values_[version]; }  // what was written; nil for an initial one
  // Ok transactions whose first access to the object read it.
  std::span<const TransactionId> readers(Version version) const {
    return {readers_.data() + first_reader_[version], first_reader_[version + 1] - first_reader_[version]};
  }
  bool was_replaced_within(Version version) const { return replaced_[version]; }  // by its own writer

  // Decides who wrote the values that nobody is known to have written. Must be called once, before anything is
  // inferred.
  //
  //   one such value was read of a register, and never nil      the register began with that value
  //   nobody in the history writes the register at all, or      somebody did who was not recorded: the log gets a
  //   `others_wrote_too` is set                                 transaction for each such value
  //   otherwise                                                 it is a garbage read
  void explain_unwritten(TransactionLog& log, bool others_wrote_too);

  const std::vector<Oddity>& oddities() const { return oddities_; }

 private:
  struct Numbered {  // a value that is in no list, or twice in one
    ObjectId object;
    std::uint32_t number;
    Atom value;
    std::uint32_t same_as = 0;  // the number that the value already had
  };
  using Entry = TransactionLog::Entry;

  std::vector<Numbered> number(TransactionLog& log);
  void number_read_list(const TransactionLog& log, const class ValueNumbers& numbers, Entry& entry) const;
  void make_room(TransactionLog& log, const std::vector<Numbered>& further);
  void collect_writers(TransactionLog& log);
  void claim(const TransactionLog& log, TransactionId id, const Entry& entry);
  void collect_readers(const TransactionLog& log);

  std::vector<Object> objects_;
  std::vector<TransactionId> writers_;
  std::vector<Atom> values_;
  std::vector<std::uint32_t> first_reader_;
  std::vector<TransactionId> readers_;
  std::vector<bool> replaced_;
  std::vector<Oddity> oddities_;
};

}  // namespace ordeal::checker
