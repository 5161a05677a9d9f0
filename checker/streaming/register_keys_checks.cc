// Blocks and zones (Gibbons and Korach, SICOMP 1997; zones.cc explains the theorem), applied one event at a time.
//
// Every value is written only once, so a read tells whose value it saw. Everything that concerns one value is a
// *stage*. A cas from u to v puts the stage of v directly after that of u. Such a chain is a *block*, and a block
// stands together in any linearization. Only values that were *seen* count: those of a write or cas that returned ok,
// that a read returned, or that a seen cas expected. What was not seen may as well not have happened.
//
//   first return f   of a block: when the first of its operations returned
//   last call s      of a block: when the last of its operations was called, including writers
//   A precedes B     f(A) < s(B): an operation of A returned before one of B was called
//
// The events so far are linearizable exactly if no two blocks precede each other, and if within each block no operation
// of a later stage returned before one of an earlier stage was called (next_return, below).
//
// At each event, the present moment is later than every f and s. So
//   * a value that is seen for the first time (see_first) gets f = now, and its presence contradicts nothing. It may
//     still be impossible because the value that its cas expected does not exist, was already replaced by another cas,
//     or depends on this one;
//   * if a value is seen again (see), the call of the reader may raise its block's s. Only then is there something to
//     check, and only for this block (raise). Usually the last call on all other blocks was before this block's f,
//     which settles it;
//   * next_return of a stage is the first return in any later stage of its chain. It is set once, when the first
//     operation of a later stage returns. A read of the stage that was called after that is a contradiction.
//
// Forgetting. Let `oldest` be the first call among the reads and cas that are open: whatever returns later and tells
// something about a block was called at or after it. (A write tells only that its own value was written, which is known
// once that value was seen.) Now let f(D) < oldest, and let there be a block E with f(E) < oldest and s(E) > f(D). Then
// every further operation on D is called at or after oldest > f(E), so D and E would precede each other. Hence D can be
// dropped, and not finding it later is a contradiction. Of its zone only s(D) matters, since f(D) < oldest <= any s
// that is raised later; the largest such s is kept. In the same way a stage is dropped when its next_return < oldest.
// When and how thoroughly such D are looked for affects only time and memory.
//
// A failed cas that saw another value than u (forbid) belongs to no block. Let it be called at c and return now. It has
// a place in a linearization unless the stage of u begins before c and ends after now. Take the order of blocks that is
// found in the end, and let every operation take effect as late as that order permits, that is, at the first return
// among itself and everything after it. Then the stage of u begins before c and ends after now only if something in it
// returned before c (if only something after it had, u would have ended before c), and nothing after it returned before
// now. So the failed cas is satisfied
//   * if u was not seen to return before c, or was dropped, or has next_return <= now;
//   * if u precedes some block: f(u) < s(E).
// Otherwise u was there at c, and must have been replaced by now, by a value that was written and that does not precede
// u. If there is no such value, that is a contradiction. If there is exactly one, it is there now in every
// linearization, as if it had been read. If there are several, the key is undecided.

#include <algorithm>

#include "checker/streaming/register_keys.h"

namespace ordeal::checker {

// Handles a value that nobody has seen before.
void RegisterKeys::see_first(Key& key, StageId id, Moment called) {
  Stage& stage = table_[id];
  if (!stage.expected.is_absent()) return see_chain(key, id, called);
  if (stage.chain == set_aside) take_back(key, id);
  stage.first_return = now_;
  stage.last_call = std::max(called, stage.last_call);
  note_call(key, id, stage.last_call);
}

// Has no branches, as nobody can predict which block comes next.
void RegisterKeys::note_call(Key& key, BlockId block, Moment called) {
  const Moment top = key.top_call;
  const Moment unless_it_is_the_top = Moment{block == key.top_block} - 1;
  key.second_call = std::max(key.second_call, std::min(top, called) & unless_it_is_the_top);
  const BlockId if_later = BlockId{0} - BlockId{called > top};
  key.top_block ^= (key.top_block ^ block) & if_later;
  key.top_call = std::max(top, called);
}

// Notes that an operation on the block of this value was called at `called`.
void RegisterKeys::raise(Key& key, StageId id, Moment called) {
  Stage& stage = table_[id];
  Moment& last_call = stage.chain == no_chain ? stage.last_call : chains_[stage.chain].last_call;
  if (called <= last_call) return;
  last_call = called;
  note_call(key, block_id_of(id), called);
  if (last_call_of_others(key, block_id_of(id)) >= block_of(id).first_return) check_raised(key, id, called);
}

// Handles the return of an operation on this value.
void RegisterKeys::see(Key& key, KeyId id, Atom value, Moment called) {
  const StageId found = find(key, id, value);
  if (found == no_stage) return violate_missing(key, id, value, called);
  Stage& stage = table_[found];
  if (!stage.is_seen()) return see_first(key, found, called);
  if (called > stage.next_return) return violate_chain(key, id, found);
  stage.first_return = std::min(stage.first_return, now_);
  raise(key, found, called);
}

// For a read of a value whose chain had gone on before the read was called.
void RegisterKeys::violate_chain(Key& key, KeyId id, StageId found) {
  const Stage& stage = table_[found];
  violate(key, {.kind = StreamViolation::Kind::chain, .key = id, .events = {stage.written, stage.next_return}});
}

// For a value that a cas wrote: follows its chain back to a value that was seen, or to a plain write.
void RegisterKeys::see_chain(Key& key, StageId id, Moment called) {
  const KeyId key_id = table_[id].key;
  path_.clear();
  Moment last_call = called;
  StageId before = no_stage;
  for (StageId at = id;;) {
    path_.push_back(at);
    last_call = std::max(last_call, table_[at].written);
    before = no_stage;
    if (table_[at].expected.is_absent()) break;
    before = find(key, key_id, table_[at].expected);
    if (before == no_stage) return violate_missing(key, key_id, table_[at].expected, table_[at].written);
    const bool is_seen = table_[before].is_seen();
    if (!is_seen && path_.size() <= key.values.size() + key.aside.size()) {
      at = before;
      continue;
    }
    if (is_seen && block_of(before).tail == before) break;
    violate(key, {.kind = is_seen ? StreamViolation::Kind::two_cas : StreamViolation::Kind::cas_cycle,
                  .key = key_id,
                  .events = {table_[before].written, table_[before].next_return, table_[at].written}});
    return;
  }
  const ChainId chain = chain_with(key, before);
  for (StageId at = before; at != no_stage && table_[at].next_return == never; at = table_[at].previous) {
    table_[at].next_return = now_;
  }
  for (std::size_t i = path_.size(); i-- > 0;) {
    Stage& stage = table_[path_[i]];
    if (stage.chain == set_aside) take_back(key, path_[i]);
    stage.chain = chain;
    stage.previous = before;
    before = path_[i];
    if (i > 0) stage.next_return = now_;
  }
  table_[id].first_return = now_;
  chains_[chain].tail = id;
  raise(key, id, last_call);
}

// The chain to which this value belongs, or a new one.
ChainId RegisterKeys::chain_with(Key& key, StageId id) {
  if (id != no_stage && table_[id].chain != no_chain) return table_[id].chain;
  if (free_chains_.empty()) {
    free_chains_.push_back(static_cast<ChainId>(chains_.size()));
    chains_.emplace_back();
  }
  const ChainId chain = free_chains_.back();
  free_chains_.pop_back();
  ++key.chains;
  chains_[chain] = id == no_stage ? Block{.first_return = now_} : block_of(id);
  chains_[chain].id = chain | chain_bit;
  if (id != no_stage) {
    table_[id].chain = chain;
    if (key.top_block == id) key.top_block = chain | chain_bit;
  }
  return chain;
}

// Checks whether another block both precedes and follows the block of this value.
void RegisterKeys::check_raised(Key& key, StageId id, Moment called) {
  const Block block = block_of(id);
  const Stage& stage = table_[block.tail];
  if (key.dead_call > block.first_return) {
    violate(key, {.kind = StreamViolation::Kind::two_values,
                  .key = stage.key,
                  .events = {stage.written, block.first_return, called, key.dead_call}});
    return;
  }
  Block other{.first_return = called};  // the one with the earliest first return
  for (const StageId value : key.values) {
    const Block its = block_of(value);
    if (its.first_return < other.first_return && its.last_call >= block.first_return && its.id != block.id) other = its;
  }
  if (other.id == no_block) return;
  const Stage& its = table_[other.tail];
  violate(key,
          {.kind = StreamViolation::Kind::two_values,
           .key = stage.key,
           .events = {stage.written, block.first_return, called, its.written, other.first_return, other.last_call}});
}

void RegisterKeys::forbid(Key& key, KeyId id, Atom value, Moment called) {
  const StageId found = find(key, id, value);
  if (found == no_stage) return;
  const Stage& stage = table_[found];
  if (stage.first_return > called || stage.next_return != never) return;
  const Block block = block_of(found);
  if (last_call_of_others(key, block.id) > block.first_return) return;
  const auto may_follow = [&](StageId seen) {
    const Block its = block_of(seen);
    return its.id != block.id && its.first_return > block.last_call;
  };
  const auto is_candidate = [&](StageId other) {
    if (table_[other].is_seen()) return block_of(other).tail == other && may_follow(other);
    if (table_[other].expected.is_absent()) return true;
    const StageId before = find(key, id, table_[other].expected);
    return before != no_stage && (!table_[before].is_seen() || before == found || may_follow(before));
  };
  std::size_t candidates = key.dead_return > block.last_call ? 2 : 0;
  StageId candidate = no_stage;
  for (const std::vector<StageId>* some : {&key.values, &key.aside}) {
    for (std::size_t i = 0; i < some->size() && candidates < 2; ++i) {
      if (!is_candidate((*some)[i])) continue;
      ++candidates;
      candidate = (*some)[i];
    }
  }
  if (candidates == 0) {
    violate(key, {.kind = StreamViolation::Kind::failed_cas, .key = id, .events = {stage.written, stage.first_return}});
  } else if (candidates > 1) {
    give_up(id, "a failed cas may have observed any of several values");
  } else if (table_[candidate].is_seen()) {
    raise(key, candidate, called);
  } else {
    see_first(key, candidate, called);
  }
}

// For a value that is not found: nobody has called its write, or it was dropped.
void RegisterKeys::violate_missing(Key& key, KeyId id, Atom value, Moment called) {
  const bool was_written = key.written.contains(value);
  StreamViolation violation{
      .kind = was_written ? StreamViolation::Kind::overwritten : StreamViolation::Kind::never_written, .key = id};
  if (was_written) {
    violation.events = {key.dead_call};
    Moment last = key.dead_call;
    for (const StageId stage : key.values) {
      const Block block = block_of(stage);
      if (block.first_return > called || block.last_call < last) continue;
      last = block.last_call;
      violation.events = {table_[block.tail].written, block.first_return, block.last_call};
    }
  }
  violate(key, std::move(violation));
}

void RegisterKeys::violate(Key& key, StreamViolation violation) {
  violation.event = now_ - 1;
  violation.call = called_ - 1;
  std::erase_if(violation.events, [](Moment moment) { return moment == before_all || moment == never; });
  for (std::uint64_t& moment : violation.events) --moment;  // from moments to indices
  violation.events.push_back(violation.call);
  violation.events.push_back(violation.event);
  std::sort(violation.events.begin(), violation.events.end());
  violation.events.erase(std::unique(violation.events.begin(), violation.events.end()), violation.events.end());
  violations_.push_back(std::move(violation));
  stop(key, Status::violated);
}

}  // namespace ordeal::checker
