#include "checker/streaming/register_keys.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <utility>

#include "checker/models/model.h"

namespace ordeal::checker {
namespace {

bool is_effectless(const PairedEvent& event) {  // a cas from a value to itself counts as a read of it
  return event.f == verb::cas && event.second == event.value;
}

}  // namespace

RegisterKeys::RegisterKeys(const Vocabulary& vocabulary, const LinearizableOptions& options, Atom initial,
                           StreamLimits limits)
    : vocabulary_(vocabulary),
      has_cas_(options.model == ModelName::cas_register),
      nil_reads_say_nothing_(options.ignores_nil_reads()),
      failed_cas_(options.failed_cas),
      initial_(initial),
      limits_(limits) {}

RegisterKeys::Key& RegisterKeys::new_key(KeyId id) {
  keys_.hold(id);
  Key& key = keys_[id];
  ++key_count_;
  key.status = Status::followed;
  key.written.add(initial_);
  key.window = StageTable::window();
  const StageId stage = table_.add(key.window, id, initial_, 0);
  table_[stage].first_return = before_all;
  key.values.push_back(stage);
  key.forget_at = 1 + limits_.forget_after;
  account(key);
  return key;
}

void RegisterKeys::account(Key& key) {
  const auto bytes = static_cast<std::uint32_t>((key.values.capacity() + key.aside.capacity()) * sizeof(StageId) +
                                                key.window.bytes() + key.written.bytes());
  key_bytes_ += bytes;
  key_bytes_ -= key.accounted;
  key.accounted = bytes;
}

void RegisterKeys::call(const PairedEvent& event) {
  Key& key = key_of(event.key);
  now_ = event.now;
  if (key.status != Status::followed || event.f == verb::read || is_effectless(event)) return;
  const bool is_cas = event.f == verb::cas && has_cas_ && !event.second.is_absent();
  if (!is_cas && event.f != verb::write) {
    give_up(event.key, fmt::format("event {} is a {}, which the model does not support", event.now - 1,
                                   vocabulary_.verb_name(event.f)));
    return;
  }
  const Atom value = is_cas ? event.second : event.value, expected = is_cas ? event.value : Atom::absent();
  if (!write(key, event, value, expected)) {
    give_up(event.key, fmt::format("event {} writes a value that may have been written before", event.now - 1));
  }
}

// False: nothing was done, because the value may have been written before.
bool RegisterKeys::write(Key& key, const PairedEvent& event, Atom value, Atom expected) {
  if (!key.written.add_next(value) && !write_elsewhere(key, value)) [[unlikely]]
    return false;
  const StageId id = table_.add(key.window, event.key, value, key.values.size());
  Stage& stage = table_[id];
  stage.expected = expected;
  stage.written = event.now;
  stage.last_call = event.now;
  stage.open = true;
  const bool full = key.values.size() == key.values.capacity();
  key.values.push_back(id);
  if (full) [[unlikely]]
    account(key);
  if (key.values.size() >= key.forget_at) forget(event.key);
  return true;
}

// For a value that is not the successor of the previous one.
bool RegisterKeys::write_elsewhere(Key& key, Atom value) {
  const bool is_new = key.written.add_anywhere(value);
  account(key);
  return is_new;
}

bool RegisterKeys::writes(const PairedEvent& event) const {
  return event.f == verb::write || (event.f == verb::cas && has_cas_ && !is_effectless(event));
}

// The stage that the call of this completion began; no_stage: it wrote nothing, or the stage is gone.
StageId RegisterKeys::written_by(const Key& key, const PairedEvent& event) const {
  if (!writes(event)) return no_stage;
  const StageId id = find(key, event.key, event.f == verb::cas ? event.second : event.value);
  return id != no_stage && table_[id].written == event.called ? id : no_stage;
}

void RegisterKeys::complete(const PairedEvent& event) {
  Key& key = keys_[event.key];
  now_ = event.now;
  called_ = event.called;
  if (key.status != Status::followed) return complete_stopped(key, event);
  if (event.type == EventType::fail) return fail(key, event);
  const StageId id = written_by(key, event);
  if (id != no_stage) table_[id].open = false;
  if (event.type != EventType::ok) return;
  if (event.f == verb::read || is_effectless(event)) {
    const bool says_nothing = event.f == verb::read && nil_reads_say_nothing_ && event.value.is_nil();
    if (!says_nothing) see(key, event.key, event.value, event.called);
  } else if (id != no_stage && !table_[id].is_seen()) {
    see_first(key, id, event.called);
  }
}

// A violation is withdrawn if a write that was seen before it turns out to have failed. Of a violated key, only the
// stages of writes that were open are kept. If the stage of a completing write is missing, it was seen and then
// forgotten.
void RegisterKeys::complete_stopped(Key& key, const PairedEvent& event) {
  const StageId id = written_by(key, event);
  const bool was_seen = id == no_stage ? event.called < key.stopped : table_[id].is_seen();
  if (id != no_stage) table_.release(key.window, id);
  if (key.status == Status::violated && event.type == EventType::fail && writes(event) && was_seen) {
    give_up(event.key, "a suspected violation involves a value whose write failed");
  }
}

// The operation did not take effect, and never will.
void RegisterKeys::fail(Key& key, const PairedEvent& event) {
  if (writes(event)) {
    const StageId id = written_by(key, event);
    if (id == no_stage || table_[id].is_seen()) {  // not found means that it was seen and then forgotten
      give_up(event.key, fmt::format("the write of event {} failed, but its value was seen", event.called - 1));
      return;
    }
    key.written.remove(table_[id].value);
    std::erase(key.values, id);
    table_.release(key.window, id);
  }
  const bool observes = event.f == verb::cas && has_cas_ &&
                        (failed_cas_ == FailedCas::observes || (failed_cas_ == FailedCas::by_error && event.mismatch));
  if (observes) forbid(key, event.key, event.value, event.called);
}

// When the first read or cas that is now open on this key was called, or an earlier moment. (An open write concerns
// only its own value.)
Moment RegisterKeys::oldest_open(KeyId key) const {
  Moment oldest = horizon_.oldest;
  for (const Straggler& straggler : horizon_.stragglers) {
    if (straggler.key == key) oldest = std::min(oldest, straggler.called);
  }
  return oldest;
}

// Drops the values that nobody can read any more.
void RegisterKeys::forget(KeyId id) {
  Key& key = keys_[id];
  forget_before(key, oldest_open(id));
  const auto kept = static_cast<std::uint32_t>(key.values.size());
  key.forget_at = kept + std::max(limits_.forget_after, kept / 2);
  if (kept <= limits_.most_live) return;
  const auto is_seen = [&](StageId stage) { return table_[stage].is_seen(); };
  const auto seen = std::count_if(key.values.begin(), key.values.end(), is_seen);
  if (seen > limits_.most_live) {
    give_up(id, fmt::format(
                    "at event {}, {} values could still be read, because an operation has been pending for a long time",
                    now_ - 1, seen));
  }
}

// Implements "Forgetting" in register_keys_checks.cc. Goes from the newest value to the oldest: a value is nearly
// always made unreadable by a newer one, and if it was an older one, a newer one will follow soon. There are no
// branches, as nobody can predict which values are dropped.
void RegisterKeys::forget_before(Key& key, Moment oldest) {
  if (key.chains > 0) [[unlikely]]
    judge_chains(key, oldest);
  const std::size_t size = key.values.size();
  gone_.resize(size);
  Moment last = key.dead_call;  // of the blocks that returned before `oldest`
  std::size_t gone = 0;
  for (std::size_t i = size; i-- > 0;) {
    const StageId id = key.values[i];
    const Stage& stage = table_[id];
    bool is_gone = stage.first_return < std::min(oldest, last);
    Moment its_call = stage.last_call & (Moment{stage.first_return >= oldest} - 1);
    if (stage.chain != no_chain) [[unlikely]] {
      const Block& chain = chains_[stage.chain];
      is_gone = chain.is_dead || stage.next_return < oldest;
      its_call = chain.tail == id && chain.first_return < oldest ? chain.last_call : before_all;
    }
    last = std::max(last, its_call);
    is_gone |= !stage.open & !stage.is_seen();  // its write ended as info and nobody has seen it, so it is put aside
    gone_[gone] = id;
    key.values[i + gone] = id;
    gone += is_gone;
  }
  key.values.erase(key.values.begin(), key.values.begin() + static_cast<std::ptrdiff_t>(gone));
  for (const StageId id : std::span(gone_).first(gone)) {
    if (!table_[id].is_seen()) [[unlikely]] {
      put_aside(key, id);
      continue;
    }
    if (table_[id].chain != no_chain) [[unlikely]] {
      forget_of_chain(key, id);
    } else {
      forget_block(key, block_of(id));
    }
    table_.release(key.window, id);
  }
}

void RegisterKeys::put_aside(Key& key, StageId id) {
  table_.put_beside(key.window, id);
  table_[id].chain = set_aside;
  table_[id].previous = static_cast<StageId>(key.aside.size());
  const bool full = key.aside.size() == key.aside.capacity();
  key.aside.push_back(id);
  if (full) account(key);
}

// The value was put aside, but now it has been seen.
void RegisterKeys::take_back(Key& key, StageId id) {
  Stage& stage = table_[id];
  const StageId last = key.aside.back();
  key.aside[stage.previous] = last;
  table_[last].previous = stage.previous;
  key.aside.pop_back();
  stage.chain = no_chain;
  stage.previous = no_stage;
  key.values.push_back(id);
  account(key);
}

// Decides which chains are dropped. That removes all their values, wherever they are stored.
void RegisterKeys::judge_chains(const Key& key, Moment oldest) {
  Moment last = key.dead_call, second = before_all;  // of the blocks that returned before `oldest`
  for (const StageId id : key.values) {
    const Block block = block_of(id);
    if (block.tail != id || block.first_return >= oldest) continue;
    second = std::max(second, std::min(last, block.last_call));
    last = std::max(last, block.last_call);
  }
  for (const StageId id : key.values) {
    if (table_[id].chain == no_chain) continue;
    Block& chain = chains_[table_[id].chain];
    chain.is_dead = chain.first_return < std::min(oldest, chain.last_call == last ? second : last);
  }
}

void RegisterKeys::forget_of_chain(Key& key, StageId id) {
  const ChainId its = table_[id].chain;
  const Block& chain = chains_[its];
  if (chain.tail == id) {
    forget_block(key, chain);
    free_chains_.push_back(its);
    --key.chains;
    return;
  }
  for (StageId at = chain.tail; at != no_stage; at = table_[at].previous) {
    if (table_[at].previous == id) table_[at].previous = no_stage;
  }
}

void RegisterKeys::stop(Key& key, Status status) {
  for (const StageId id : key.values) {
    const Stage& stage = table_[id];
    if (stage.chain != no_chain && chains_[stage.chain].tail == id) free_chains_.push_back(stage.chain);
    if (status != Status::violated || !stage.open) table_.release(key.window, id);
  }
  for (const StageId id : key.aside) table_.release(key.window, id);
  if (status != Status::violated && key.status == Status::followed) key.window = StageTable::window();
  key.status = status;
  key.stopped = now_;
  key.chains = 0;
  key.values = {};
  key.aside = {};
  key.written = {};
  account(key);
}

void RegisterKeys::give_up(KeyId id, std::string reason) {
  stop(keys_[id], Status::undecided);
  std::erase_if(violations_, [&](const StreamViolation& violation) { return violation.key == id; });
  undecided_.push_back({.key = id, .reason = std::move(reason)});
}

std::size_t RegisterKeys::bytes() const {
  return horizon_.stragglers.capacity() * sizeof(Straggler) + chains_.capacity() * sizeof(Block) +
         free_chains_.capacity() * sizeof(ChainId) + table_.bytes() + keys_.bytes() + key_bytes_;
}

}  // namespace ordeal::checker
