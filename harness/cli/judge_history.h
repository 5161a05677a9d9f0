// Judges a bare history by what the flags say, and by what they leave open and the history itself tells: its model,
// what it began with, and in which order and under which processes its lines are to be read.

#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>

#include "checker/catalogue.h"
#include "checker/formats/history_stream.h"
#include "checker/linearizable.h"
#include "harness/cli/check_history.h"

namespace ordeal::harness {

// Reading a larger history once more, event by event, takes longer than judging it.
inline constexpr std::size_t most_read_again = 100'000;

// By which judge and assumptions a history is judged, and why.
struct Assumed {
  checker::Judge judge;
  checker::LinearizableOptions options;    // for other judges only their limits count
  std::optional<checker::Value> reported;  // the value of --initial
  std::string initial;                     // the initial value, as it is shown
  std::string why;                         // empty: the user chose it
  bool begins_differ = false;              // no single initial value is right for all keys
  std::string read_as;                     // the format in which the file was read
};

struct HistoryAnswer {
  Assumed assumptions;
  checker::LinearizableResult result;
};

// An interrupt ends the check with what is known by then. If processes go on after an `info`, they get new numbers, and
// `history` is replaced by that version.
HistoryAnswer answer_to(const CheckFlags& flags, std::unique_ptr<checker::HistoryStream>& history);

}  // namespace ordeal::harness
