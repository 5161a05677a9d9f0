#include "checker/pipeline/assumptions.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "checker/formats/text/cursor.h"
#include "checker/models/initial_value.h"
#include "checker/models/reported_initial.h"
#include "checker/pipeline/guess.h"

namespace ordeal::checker {
namespace {

Judge choose_model(const FileRequest& request, const Background& background, HistoryStream& history,
                   Assumptions& assumed) {
  const Judge* const transactions = judge_named("txn");
  if (!history.notes().has_real_time) {
    if (request.model == nullptr || request.model == transactions) return *transactions;
    throw BadRequest(fmt::format("--model {}: {} holds transactions without times; use --model txn",
                                 request.model->name, history.format()));
  }
  if (request.model != nullptr) {
    // list-append is our name for a single list, and Elle's for transactions on lists.
    const bool is_elles = request.model->model == ModelName::list_append && guess_judge(history).judge == transactions;
    return is_elles ? *transactions : *request.model;
  }
  if (background.model != nullptr) {
    Judge judge = *background.model;
    if (!background.may_guarantee_less) judge.weaker = {};
    assumed.why = fmt::format("{}, because {}", judge.name, background.reason);
    return judge;
  }
  JudgeGuess guess = guess_judge(history);
  if (guess.judge == nullptr) {
    std::vector<std::string_view> names;
    for (const Judge& judge : judges()) names.push_back(judge.name);
    throw BadRequest(fmt::format("{}: {} (--model: {})", request.name, guess.why, fmt::join(names, ", ")));
  }
  if (guess.judge->family == ModelFamily::long_fork && request.consistency) return *transactions;
  assumed.why = std::move(guess.why);
  assumed.stricter = guess.stricter;
  Judge judge = *guess.judge;
  if (!guess.milder.empty()) judge.weaker = guess.milder;
  return judge;
}

Consistency choose_consistency(const FileRequest& request, const Background& background, bool has_real_time,
                               std::string& why) {
  if (const auto asked = request.consistency) {
    if (has_real_time || promised_order(*asked) != PromisedOrder::real_time) return *asked;
    throw BadRequest(
        fmt::format("--consistency-model {}: this history has no times, so real-time order cannot be checked; use a "
                    "model such as strong-session-serializable",
                    to_string(*asked)));
  }
  const auto because = [&](Consistency model, std::string_view reason) {
    why += fmt::format("{}{}, because {}", why.empty() ? "" : "; ", to_string(model), reason);
    return model;
  };
  if (background.consistency_model.empty()) {
    if (has_real_time) return Consistency::strict_serializable;
    return because(Consistency::strong_session_serializable, "the history has sessions but no times");
  }
  if (const auto model = consistency_named(background.consistency_model))
    return because(*model, "jepsen.log records it");
  throw BadRequest(
      fmt::format("{}: jepsen.log records the consistency model {}, which is not supported; choose one with "
                  "--consistency-model",
                  request.name, printable(background.consistency_model)));
}

// Applies the settings of the chosen model, and rejects those of other models.
void configure_model(Assumptions& assumed, const FileRequest& request, const Background& background,
                     bool has_real_time) {
  Judge& judge = assumed.judge;
  if (judge.family == ModelFamily::transactions) {
    const TransactionPromise promise{.model = choose_consistency(request, background, has_real_time, assumed.why),
                                     .options = {.claims = request.claims.value_or(OrderSources()),
                                                 .others_wrote_too = request.claims.has_value(),
                                                 .starts_empty = assumed.starts_empty && !request.claims},
                                     .has_real_time = has_real_time};
    judge.promise = to_string(promise.model);
    judge.event_check = [promise] { return std::make_unique<TransactionCheck>(promise); };
  } else if (request.claims || request.consistency) {
    throw BadRequest(
        fmt::format("--consistency-model, --transaction-order and the --*-keys flags apply only to transactions, but "
                    "the model is {}; remove these flags, or pass --model txn",
                    judge.name));
  }
  BankRules rules = request.bank;
  if (judge.family == ModelFamily::bank) {
    if (!rules.total) rules.total = background.bank.total;
    if (background.bank.may_be_negative) rules.may_be_negative = true;
    judge.event_check = [rules] { return std::make_unique<BankCheck>(rules); };
  } else if (rules.total || !rules.accounts.empty() || rules.may_be_negative) {
    throw BadRequest(
        fmt::format("--total-amount, --accounts and --negative-balances apply only to the bank model, but the model is "
                    "{}; remove these flags, or pass --model bank",
                    judge.name));
  }
}

void choose_initial(Assumptions& assumed, const Model& model, HistoryStream& history) {
  assumed.options.model = model.name;
  const auto seen = assumed.starts_empty || assumed.known_initial ? std::nullopt : initial_value(history, model);
  if (seen) assumed.options.initial = seen->value;
  if (assumed.known_initial) assumed.options.initial = reported_initial(history, model, *assumed.known_initial);
  assumed.begins_differ = seen && !seen->agreed && assumed.judge.model;  // other checks infer a value for each key
  const Value usual[]{Value(std::int64_t{0}), Value(std::string()), Value(false), Value(List())};
  // A store's first revision and a lock's first holder are no content.
  const bool holds_data =
      model.order != OrderShownBy::revisions && model.name != ModelName::mutex && model.name != ModelName::owned_mutex;
  assumed.has_unusual_initial =
      seen && assumed.judge.model && holds_data && std::ranges::count(usual, seen->value) == 0;
  assumed.initial = to_string(assumed.options.initial);
  if (seen) assumed.initial += fmt::format(" (inferred from the value observed at event {})", seen->event);
}

}  // namespace

Assumptions assumptions_for(const FileRequest& request, const Background& background, HistoryStream& history) {
  Assumptions assumed;
  assumed.options = request.options;
  if (request.begin_check) request.begin_check(assumed.options);  // first, because inference takes time and memory too
  const bool starts_empty = background.starts_empty || history.notes().starts_empty;
  assumed.starts_empty = starts_empty && !request.initial;
  assumed.judge = choose_model(request, background, history, assumed);
  configure_model(assumed, request, background, history.notes().has_real_time);
  assumed.options.nil_reads_say_nothing =
      request.ignores_nil_reads.value_or(history.nil_reads_say_nothing() && !starts_empty);
  assumed.options.always_ignores_nil_reads = request.ignores_nil_reads == true;
  assumed.known_initial = assumed.starts_empty ? assumed.judge.empty : request.initial;
  if (const auto model = assumed.judge.first_model()) choose_initial(assumed, model_of(*model), history);
  return assumed;
}

}  // namespace ordeal::checker
