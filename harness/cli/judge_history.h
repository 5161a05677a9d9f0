// Judges a bare history by what the flags say, and by what they leave open and the history itself tells: its model,
// what it began with, and in which order its lines are to be read.

#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>

#include "checker/formats/history_stream.h"
#include "checker/linearizable.h"
#include "checker/pipeline/catalogue.h"
#include "checker/transactions/consistency.h"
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
  std::string_view stricter;               // a judge that the history may also be meant for; empty: none
  bool starts_empty = false;               // no initial value may be inferred
  bool begins_differ = false;              // no single initial value is right for all keys
  std::string read_as;                     // the format in which the file was read
};

struct HistoryAnswer {
  Assumed assumptions;
  checker::LinearizableResult result;
};

// What is known about a history from outside its events. The user's flags override it.
struct Background {
  std::string_view model = {};         // empty: unknown
  std::string reason = {};             // for the model: "the store directory records ..."
  bool may_guarantee_less = false;     // the system may guarantee only the weaker variant of the model
  std::string consistency_model = {};  // used only for transactions; empty: unknown
  bool starts_empty = false;
  std::optional<std::int64_t> total_amount = {};  // used only for a bank
  bool negative_balances = false;
};

// An interrupt ends the check with what is known by then. Throws MalformedHistory and ConfigError.
HistoryAnswer answer_to(const CheckFlags& flags, const Background& background, checker::HistoryStream& history);

// Makes the verdict unknown, and gives the reason first.
void leave_open(checker::Finding& finding, std::string why);

}  // namespace ordeal::harness
