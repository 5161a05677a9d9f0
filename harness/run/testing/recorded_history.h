// For tests: a recorder, and the events that it has written, as a reader of its file sees them.

#pragma once

#include <gtest/gtest.h>

#include "checker/event.h"
#include "harness/cluster/testing/temporary_folder.h"
#include "harness/run/record/history_tail.h"
#include "harness/run/record/recorder.h"

namespace ordeal::harness {

inline checker::History rest_of(HistoryTail& tail) {
  checker::History all;
  while (true) {
    const checker::History& piece = tail.next();
    if (piece.empty()) return all;
    all.insert(all.end(), piece.begin(), piece.end());
  }
}

inline checker::History recorded(const Recorder& recorder) {
  HistoryTail tail(recorder.file());
  return rest_of(tail);
}

class RecordingTest : public ::testing::Test {
 protected:
  const TemporaryFolder folder_;
  Recorder recorder_{folder_.path() / "history.jsonl"};
};

}  // namespace ordeal::harness
