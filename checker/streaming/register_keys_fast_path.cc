// The fast path for calls of writes and oks of reads and writes, which make up nearly every history.
//
// The call of a write only tells that its value may be read from now on. So between two other events all calls of
// writes are processed first, and then all oks. A read counts as too early if the write of its value comes after it
// (is_early). What remains is the work of see() for an ok, done without asking whether it is a read or a write, and
// whether its value is seen for the first time: these cases are equally likely, so no branch on them could be
// predicted. Rare cases are detected by one test and left to complete().

#include <algorithm>

#include "checker/streaming/register_keys.h"
#include "checker/streaming/register_keys_steps.h"

namespace ordeal::checker {

void RegisterKeys::add_fast(std::span<const PairedEvent> writes, std::span<const PairedEvent> oks) {
  for (const PairedEvent& event : writes) {
    Key& key = keys_[event.key];
    if (key.status != Status::followed || write(key, event, event.value, Atom::absent())) [[likely]]
      continue;
    const auto later = std::find_if(oks.begin(), oks.end(), [&](const auto& ok) { return ok.now > event.now; });
    add_oks({oks.begin(), later});
    oks = {later, oks.end()};
    give_up_repeated(key, event);
  }
  add_oks(oks);
}

void RegisterKeys::add_oks(std::span<const PairedEvent> oks) {
  for (const PairedEvent& event : oks) {
    Key& key = keys_[event.key];
    if (key.status != Status::followed) [[unlikely]] {
      complete({.event = event});
      continue;
    }
    const StageId id = find(key, event.key, event.value);
    Stage& stage = table_[id];
    // Added up as integers, so that there is one branch instead of four.
    const int odd = int{id == no_stage} | int{is_early(stage, event.now)} | int{!stage.is_plain()} |
                    (int{nil_reads_say_nothing_} & int{event.value.is_nil()});
    if (odd != 0) [[unlikely]] {
      complete({.event = event});
      continue;
    }
    stage.open &= event.f == verb::read;
    stage.first_return = std::min(stage.first_return, event.now);
    const bool is_raised = event.called > stage.last_call;
    stage.last_call = std::max(stage.last_call, event.called);
    note_call(key, id, stage.last_call);
    if (is_raised & (last_call_of_others(key, id) >= stage.first_return)) [[unlikely]] {
      now_ = event.now;
      called_ = event.called;
      check_raised(key, id, event.called);
    }
  }
}

}  // namespace ordeal::checker
