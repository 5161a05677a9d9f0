// Checks the registers of all keys. This is the engine of register_stream.h, which explains what it does.
// Not thread-safe.
//
// Memory: the values that may still be read (as many as are written while the oldest read is open), and 110 bytes for
// each indeterminate write that nobody has seen.

#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "checker/compact_event.h"
#include "checker/linearizable.h"
#include "checker/streaming/key_table.h"
#include "checker/streaming/paired_event.h"
#include "checker/streaming/register_findings.h"
#include "checker/streaming/stage_table.h"
#include "checker/streaming/written_values.h"

namespace ordeal::checker {

class RegisterKeys {
 public:
  // The model must be register_ or cas_register, `initial` its initial value. The vocabulary says which are texts.
  RegisterKeys(const Vocabulary& vocabulary, const LinearizableOptions& options, Atom initial, StreamLimits limits);

  void call(const PairedEvent& event);
  void complete(const PairedEvent& event);
  void set_horizon(Horizon horizon) { horizon_ = std::move(horizon); }

  // At most one for each key, in the order of their events. (A violation is withdrawn, and its key becomes undecided,
  // if a write that was seen turns out to have failed. Then a shorter prefix may fail, which only a second look can
  // tell.)
  const std::vector<StreamViolation>& violations() const { return violations_; }
  const std::vector<UndecidedKey>& undecided() const { return undecided_; }
  bool is_undecided(KeyId key) const { return keys_.holds(key) && keys_[key].status == Status::undecided; }
  std::size_t keys() const { return key_count_; }            // that were seen
  std::size_t live_values() const { return table_.size(); }  // that may still be read
  std::size_t bytes() const;                                 // held, as far as it counts them

 private:
  enum class Status : std::uint8_t { unseen, followed, violated, undecided };
  // A block is a set of values that stand together: a single one, or a chain made by cas.
  using BlockId = std::uint32_t;  // the stage of a single value, or the chain
  static constexpr BlockId no_block = std::numeric_limits<BlockId>::max(), chain_bit = BlockId{1} << 31;
  struct Block {
    BlockId id = no_block;
    Moment first_return = never;
    Moment last_call = before_all;
    StageId tail = no_stage;
    bool is_dead = false;  // for a chain: it is to be dropped
  };
  struct alignas(64) Key {
    // Fields that every ok needs are in the first cache line.
    Status status = Status::unseen;
    BlockId top_block = no_block;     // none: that of a value that was dropped
    Moment top_call = before_all;     // the latest calls on two different blocks: on top_block ...
    Moment second_call = before_all;  // ... and the latest on any other
    StageWindow window;               // finds the values that may still be read
    Moment dead_call = before_all;    // the last call and the last first return of all dropped blocks
    Moment dead_return = before_all;
    // Fields that the call of a write needs are in the next one.
    std::vector<StageId> values;  // those that may still be read, in the order of their writes, except ...
    std::vector<StageId> aside;  // ... those whose writes ended as info and were never seen, of which there may be many
    std::uint32_t forget_at = 0;  // the number of values at which unreadable ones are dropped next
    std::uint32_t chains = 0;     // how many of its blocks are chains
    std::uint32_t accounted = 0;  // its part of key_bytes_
    WrittenValues written;
    Moment stopped = before_all;
  };

  // In register_keys.cc: events, and dropping values.
  void complete_stopped(Key& key, const PairedEvent& event);
  bool writes(const PairedEvent& event) const;
  StageId written_by(const Key& key, const PairedEvent& event) const;
  bool write_elsewhere(Key& key, Atom value);
  bool write(Key& key, const PairedEvent& event, Atom value, Atom expected);
  void fail(Key& key, const PairedEvent& event);
  void forget(KeyId key);
  void forget_before(Key& key, Moment oldest);
  void judge_chains(const Key& key, Moment oldest);
  void put_aside(Key& key, StageId id);
  void take_back(Key& key, StageId id);
  void forget_of_chain(Key& key, StageId id);
  static void forget_block(Key& key, const Block& block) {
    key.dead_call = std::max(key.dead_call, block.last_call);
    key.dead_return = std::max(key.dead_return, block.first_return);
    key.top_block = key.top_block == block.id ? no_block : key.top_block;
  }
  Moment oldest_open(KeyId key) const;
  void stop(Key& key, Status status);
  void give_up(KeyId key, std::string reason);
  Key& key_of(KeyId id) { return keys_.holds(id) && keys_[id].status != Status::unseen ? keys_[id] : new_key(id); }
  Key& new_key(KeyId id);
  void account(Key& key);

  // In register_keys_checks.cc: the checks.
  void see(Key& key, KeyId id, Atom value, Moment called);
  void see_first(Key& key, StageId stage, Moment called);
  void see_chain(Key& key, StageId stage, Moment called);
  ChainId chain_with(Key& key, StageId stage);
  void raise(Key& key, StageId stage, Moment called);
  void check_raised(Key& key, StageId stage, Moment called);
  StageId find(const Key& key, KeyId id, Atom value) const { return table_.find(key.window, id, value); }
  BlockId block_id_of(StageId id) const {
    const ChainId chain = table_[id].chain;
    return chain == no_chain ? id : chain | chain_bit;
  }
  Block block_of(StageId id) const {  // for a value that was seen
    const Stage& stage = table_[id];
    if (stage.chain != no_chain) return chains_[stage.chain];
    return {.id = id, .first_return = stage.first_return, .last_call = stage.last_call, .tail = id};
  }
  void forbid(Key& key, KeyId id, Atom value, Moment called);
  Moment last_call_of_others(const Key& key, BlockId block) const {
    return block == key.top_block ? key.second_call : key.top_call;
  }
  void note_call(Key& key, BlockId block, Moment called);
  void violate(Key& key, StreamViolation violation);
  void violate_chain(Key& key, KeyId id, StageId found);
  void violate_missing(Key& key, KeyId id, Atom value, Moment called);

  const Vocabulary& vocabulary_;
  bool has_cas_;
  bool nil_reads_say_nothing_;
  FailedCas failed_cas_;
  Atom initial_;
  StreamLimits limits_;
  StageTable table_;
  std::vector<Block> chains_;         // indexed by ChainId
  std::vector<ChainId> free_chains_;  // unused elements of chains_
  KeyTable<Key> keys_;
  std::size_t key_bytes_ = 0;  // approximate memory that keys hold outside of themselves
  std::vector<StageId> path_;  // used by see_chain()
  std::vector<StageId> gone_;  // used by forget_before()
  Moment now_ = before_all;
  Moment called_ = before_all;  // the call of the operation that completes now
  Horizon horizon_;
  std::size_t key_count_ = 0;
  std::vector<StreamViolation> violations_;
  std::vector<UndecidedKey> undecided_;
};

}  // namespace ordeal::checker
