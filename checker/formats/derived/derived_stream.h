// A history whose events are computed, one at a time, from those of another history. Pure; one thread at a time.

#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "checker/formats/history_stream.h"

namespace ordeal::checker {

// Makes its compact events from those of next_in_full().
class FullEventStream : public HistoryStream {
 public:
  const Vocabulary& vocabulary() const override { return vocabulary_; }
  Vocabulary& vocabulary() override { return vocabulary_; }
  std::span<const CompactEvent> next() override;

 private:
  Vocabulary vocabulary_;
  std::vector<CompactEvent> batch_;
};

// Subclasses implement next_in_full() by reading from the source's next_in_full().
class DerivedStream : public FullEventStream {
 public:
  // `source` must outlive this stream.
  explicit DerivedStream(HistoryStream& source) : source_(source) { source_.rewind_in_full(); }

  const std::string& format() const override { return source_.format(); }
  bool nil_reads_say_nothing() const override { return source_.nil_reads_say_nothing(); }
  const HistoryNotes& notes() const override { return source_.notes(); }
  std::vector<std::string> warnings() const override { return source_.warnings(); }
  void rewind() override { source_.rewind_in_full(); }

 private:
  HistoryStream& source_;
};

// The events of `source` for which `wanted` holds. They keep their indices.
std::unique_ptr<HistoryStream> selected_events(HistoryStream& source, std::function<bool(const Event&)> wanted);

}  // namespace ordeal::checker
