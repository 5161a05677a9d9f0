// Reads transactions as Jepsen and Elle record them, event by event, into a log.  Pure; one thread at a time.
//
//   {:process 0, :type :invoke, :f :txn, :value [[:append x 1] [:r x nil]]}
//   {:process 0, :type :ok,     :f :txn, :value [[:append x 1] [:r x [1]]]}
//
// An access is ["r", object, what was read], ["w", object, value] for a register, or ["append", object, element] for a
// list; "read" and "write" are accepted, too. `f` is ignored. A call that never returned may have taken effect, like
// one that ended as info.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "checker/event.h"
#include "checker/transactions/plain_transaction.h"
#include "checker/transactions/transaction_log.h"
#include "checker/vocabulary.h"

namespace ordeal::checker {

class TransactionEvents {
 public:
  // Sets the initial value of every register. Throws std::invalid_argument for a list that is not empty.
  void begin_with(const Value& initial);

  // Throws MalformedHistory if the value is not a list of accesses, or does not answer its call.
  void observe(const Event& event);
  // The same with atoms of vocabulary().
  void observe(const PlainTransaction& event);
  Vocabulary& vocabulary() { return vocabulary_; }

  // All transactions so far; open ones count as info.
  TransactionLog so_far();
  TransactionLog finish();  // the same without a copy; must be the last call

  std::string name(ObjectId object) const;  // as the history writes it
  std::string text(Atom value) const;
  std::size_t objects() const { return names_.size(); }
  std::size_t transactions() const { return log_.size() + open_calls_; }
  std::size_t bytes() const;

 private:
  struct Asked {  // an access without what was read
    Access::Kind kind = Access::Kind::read;
    ObjectId object = 0;
    Atom value = {};
  };
  struct Call {
    std::uint64_t index = 0;
    bool is_open = false;  // false: its place is free for the next call of the process
    std::vector<Asked> accesses;
  };
  enum class Kind : std::uint8_t { unknown, list, register_ };

  ObjectId object_of(Atom name);
  void read_call(const PlainTransaction& event, Call& call);
  void read_answer(const PlainTransaction& event, const Call& call);
  void add(const PlainTransaction& event, const Call& call);
  void add_open_calls();
  Access read_of(const PlainTransaction& event, ObjectId object, const PlainAccess& access);
  Value in_full(Access::Kind kind, Atom object, Atom value, std::span<const Atom> list) const;
  List values_of(std::span<const Atom> list) const;

  Vocabulary vocabulary_;
  std::vector<ObjectId> numbered_;  // the objects called 0, 1, 2, ...; nobody: there is none
  std::unordered_map<Atom, ObjectId, AtomHash> objects_;
  std::vector<Atom> names_;
  std::vector<Kind> kinds_;
  std::unordered_map<Process, std::uint32_t> sessions_;
  std::unordered_map<Process, Call> calls_;
  std::size_t open_calls_ = 0;
  std::optional<Atom> initial_;
  TransactionLog log_;
  std::vector<Access> accesses_;  // those of the event that is being read
  std::vector<PlainAccess> plain_;
  std::vector<std::vector<Atom>> lists_;  // what the lists in accesses_ point to
};

}  // namespace ordeal::checker
