// For tests: a recorder, and the events that it has written, as a reader of its file sees them.

#pragma once

#include <gtest/gtest.h>

#include "checker/event.h"
#include "harness/record/events/recorder.h"
#include "harness/record/history/history_source.h"
#include "harness/record/testing/temporary_directory.h"

namespace ordeal::harness {

inline checker::History rest_of(RunHistory& history) {
  checker::History all;
  while (const auto event = history.events.next_complete()) all.push_back(*event);
  return all;
}

inline checker::History recorded(const Recorder& recorder) {
  RunHistory history(recorder.file());
  return rest_of(history);
}

class RecordingTest : public ::testing::Test {
 protected:
  const TemporaryDirectory folder_;
  Recorder recorder_{folder_.path() / "history.jsonl"};
};

}  // namespace ordeal::harness
