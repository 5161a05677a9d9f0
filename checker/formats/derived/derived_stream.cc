#include "checker/formats/derived/derived_stream.h"

#include <utility>

namespace ordeal::checker {
namespace {

class SelectedStream final : public DerivedStream {
 public:
  SelectedStream(HistoryStream& source, std::function<bool(const Event&)> wanted)
      : DerivedStream(source), all_(source), wanted_(std::move(wanted)) {}

  std::optional<Event> next_in_full() override {
    std::optional<Event> event = all_.next_in_full();
    while (event && !wanted_(*event)) event = all_.next_in_full();
    return event;
  }

 private:
  HistoryStream& all_;
  std::function<bool(const Event&)> wanted_;
};

}  // namespace

std::span<const CompactEvent> FullEventStream::next() {
  constexpr std::size_t batch = 1024;
  batch_.clear();
  while (batch_.size() < batch) {
    const std::optional<Event> event = next_in_full();
    if (!event) break;
    if (event->process != nemesis_process) batch_.push_back(compact(*event, vocabulary_));
  }
  return batch_;
}

std::unique_ptr<HistoryStream> selected_events(HistoryStream& source, std::function<bool(const Event&)> wanted) {
  return std::make_unique<SelectedStream>(source, std::move(wanted));
}

}  // namespace ordeal::checker
