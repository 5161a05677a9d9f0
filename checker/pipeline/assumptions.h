// Decides how to check a history file: by which model, from which initial value. The user's request comes first, then
// what was recorded beside the history, then what its events suggest. Pure; one thread.

#pragma once

#include <functional>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "checker/bank/bank_check.h"
#include "checker/formats/history_stream.h"
#include "checker/pipeline/catalogue.h"
#include "checker/transactions/transaction_check.h"

namespace ordeal::checker {

// The request does not fit the history. The message names the flag of `ordeal check` to change.
class BadRequest : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// What is known about a history from outside its events.
struct Background {
  const Judge* model = nullptr;
  std::string reason{};             // for the model: "the store directory records ..."
  bool may_guarantee_less = false;  // the system may guarantee only the weaker variant of the model
  std::string consistency_model{};  // for transactions, as it was recorded
  bool starts_empty = false;
  BankRules bank{};
};

// Whatever is not set is inferred.
struct FileRequest {
  std::string name{};  // of the file, for messages
  Keyed keyed = Keyed::automatic;
  std::vector<FieldMapping> fields{};
  const Judge* model = nullptr;
  std::optional<Value> initial{};
  std::optional<bool> ignores_nil_reads{};
  std::optional<Consistency> consistency{};
  std::optional<OrderSources> claims{};
  BankRules bank{};
  LinearizableOptions options{};  // the limits, and the meaning of a failed cas

  std::vector<Background> backgrounds{Background()};  // one for each recorded consistency model
  // The model of the workload to which an invocation of a mixed run belongs; nullptr: it is not from such a run.
  std::function<const Judge*(const Event&)> model_of_event{};
  // The model of a key that the steps of a scenario use beside its load; nullptr: any other key.
  std::function<const Judge*(std::string_view)> model_of_step_key{};
  // Supplies a clock, threads and cancellation to a check that begins now. A file may need several checks.
  std::function<void(LinearizableOptions&)> begin_check{};
};

struct Assumptions {
  Judge judge;
  LinearizableOptions options;
  std::optional<Value> known_initial;
  std::string initial;               // the initial value, as it is shown
  std::string why;                   // empty: the user chose the model
  std::string_view stricter;         // a model that the history may also be meant for; empty: none
  bool starts_empty = false;         // no initial value may be inferred
  bool begins_differ = false;        // no single initial value is right for all keys
  bool has_unusual_initial = false;  // it is inferred, and is no value that a new object commonly has
};

// Throws BadRequest, and std::invalid_argument for an impossible initial value.
Assumptions assumptions_for(const FileRequest& request, const Background& background, HistoryStream& history);

}  // namespace ordeal::checker
