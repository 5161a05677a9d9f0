#include "checker/pipeline/guess.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "checker/lock/lock_check.h"
#include "checker/log/log_operation.h"
#include "checker/models/model_words.h"
#include "checker/models/mutex.h"
#include "checker/unique/unique_check.h"

namespace ordeal::checker {
namespace {

constexpr std::size_t enough_to_guess = 100'000;

constexpr Verb changes[] = {verb::write, verb::cas, verb::put, verb::remove};  // that change a register or key

// The function of ["append", key, value]; nullptr if the value is no access to a register or list.
const std::string* access_function(const Value& value) {
  const List* triple = value.get_if<List>();
  const std::string* f = triple == nullptr || triple->size() != 3 ? nullptr : (*triple)[0].get_if<std::string>();
  const bool known = f != nullptr && (*f == "r" || *f == "w" || *f == "read" || *f == "write" || *f == "append");
  return known ? f : nullptr;
}

}  // namespace

// Which kinds of functions a history calls.
struct JudgeGuesser::Functions {
  bool kinds[static_cast<std::size_t>(WordKind::past) + 1] = {};
  std::string unknown = {};  // the first function that no judge understands
  bool operator()(WordKind kind) const { return kinds[static_cast<std::size_t>(kind)]; }
};

void JudgeGuesser::Shapes::note(Atom atom, const Vocabulary& vocabulary) {
  if (atom.is_nil() || atom.is_absent()) return;
  if (!atom.is_named()) {
    numbers = true;
    return;
  }
  const Value& value = vocabulary.named(atom);
  const List* list = value.get_if<List>();
  const std::string* f = list == nullptr || list->empty() ? nullptr : access_function(list->front());
  accesses = accesses || f != nullptr;
  appends = appends || (f != nullptr && std::any_of(list->begin(), list->end(), [](const Value& access) {
                          const std::string* function = access_function(access);
                          return function != nullptr && *function == "append";
                        }));
  strings = strings || value.get_if<std::string>() != nullptr;
  lists = lists || list != nullptr;
  const auto is_number = [](const Value& element) { return element.get_if<std::int64_t>() != nullptr; };
  mixed = mixed || (list != nullptr && !std::all_of(list->begin(), list->end(), is_number));
  rows = rows || (list != nullptr && !list->empty() && list->front().find("val") != nullptr &&
                  list->front().find("sts") != nullptr);
  alike = alike || (list != nullptr && list->size() > 1 &&
                    std::all_of(list->begin(), list->end(), [&](const Value& one) { return one == list->front(); }));
  const Map* map = value.get_if<Map>();
  maps = maps || map != nullptr;
  balances =
      balances || (map != nullptr && !map->empty() &&
                   std::all_of(map->begin(), map->end(), [&](const Field& field) { return is_number(field.second); }));
  numbers = numbers || value.get_if<double>() != nullptr || value.get_if<std::int64_t>() != nullptr;
}

void JudgeGuesser::see(const CompactEvent& event, const Vocabulary& vocabulary) {
  if (event.f >= seen_.size()) seen_.resize(std::size_t{event.f} + 1, false);
  seen_[event.f] = true;
  if (event.type == EventType::invoke) {
    if (event.value.is_integer() && vocabulary.verb_name(event.f) == "add") {
      adds_again_ = adds_again_ || event.value == last_added_;
      last_added_ = event.value;
    }
    if (inserts_pairs_ && vocabulary.verb_name(event.f) == "insert") {
      inserts_pairs_ = is_g2_insert(vocabulary.value(event.value));
    }
    if (event.value.is_named()) note_accesses(vocabulary.named(event.value));
    (verb::reads(event.f) ? asked_ : event.f == verb::append ? appended_ : written_).note(event.value, vocabulary);
    return;
  }
  if (event.type != EventType::ok) return;
  if (event.value.is_named() && vocabulary.named(event.value).find("revision") != nullptr) revisions_ = true;
  if (verb::reads(event.f)) read_.note(event.value, vocabulary);
  if (event.value.is_named() && vocabulary.verb_name(event.f) == "inc") {
    times_ = times_ || vocabulary.named(event.value).get_if<List>() != nullptr;
  }
  // The verbs before `acquire` belong to registers, so their names need no comparison.
  if (!tokens_ && event.f >= verb::acquire && acquires_lock(vocabulary.verb_name(event.f)).value_or(false)) {
    const Value answer = vocabulary.value(event.value);
    tokens_ = fencing_token(answer) && (answer.get_if<Map>() != nullptr || !written_.numbers);
  }
}

void JudgeGuesser::note_accesses(const Value& transaction) {
  const List* list = transaction.get_if<List>();
  if (list == nullptr || writes_twice_) return;
  log_transactions_ = log_transactions_ || is_log_transaction(transaction);
  for (const Value& access : *list) {
    const std::string* f = access_function(access);
    if (f == nullptr || *f == "r" || *f == "read") continue;
    inserts_only_ = inserts_only_ && list->size() == 1 && access.get_if<List>()->back() == Value(1);
    if (*f != "append") writes_twice_ = writes_twice_ || !written_accesses_.insert(access).second;
  }
  reads_groups_ = reads_groups_ || list->size() > 1;
}

JudgeGuesser::Functions JudgeGuesser::functions(const Vocabulary& vocabulary) const {
  Functions saw;
  for (std::size_t f = 0; f < seen_.size(); ++f) {
    if (!seen_[f]) continue;
    const std::string& name = vocabulary.verb_name(static_cast<Verb>(f));
    const ModelWord* word = std::ranges::find(model_words, name, &ModelWord::f);
    if (word != std::end(model_words) && (word->kind != WordKind::insert || inserts_pairs_)) {
      saw.kinds[static_cast<std::size_t>(word->kind)] = true;
    } else if (saw.unknown.empty()) {
      saw.unknown = name;
    }
  }
  return saw;
}

namespace {

JudgeGuess chosen(std::string_view name, std::string_view because) {
  return {.judge = judge_named(name), .why = fmt::format("{}, because {}", name, because)};
}

JudgeGuess no_guess(std::string_view because) {
  return {.judge = nullptr,
          .why = fmt::format("cannot detect the model, because {}; specify one with --model", because)};
}

}  // namespace

// Sets and counters use the same function names; the values that were read tell them apart.
JudgeGuess JudgeGuesser::guess_with_adds(const Functions& saw) const {
  if (saw(WordKind::write) || saw(WordKind::store) || saw(WordKind::append) || saw(WordKind::transaction) ||
      saw(WordKind::lock)) {
    return no_guess("no single model supports all operations in the history");
  }
  if (saw(WordKind::count)) return chosen("counter", "the history has increments");
  if ((read_.numbers || read_.strings) && !read_.lists) {
    return chosen("counter", "the history has adds, and reads return numbers");
  }
  if (!read_.lists && adds_again_) return chosen("counter", "the history adds the same number more than once");
  return chosen("set", read_.lists ? "the history has adds, and reads return lists" : "the history adds elements");
}

// For transactions on registers: it must be clear who wrote each value that was read, or only a search can judge.
JudgeGuess JudgeGuesser::guess_transactions() const {
  if (saw_appends_in_transactions()) return chosen("txn", "transactions append to lists");
  if (inserts_only_ && reads_groups_ && !written_accesses_.empty() && !writes_twice_) {
    JudgeGuess guess = chosen("long-fork", "transactions write each register once and read several registers together");
    guess.stricter = "txn";
    return guess;
  }
  if ((asked_.accesses || written_.accesses) && !writes_twice_) {
    return chosen("txn", "transactions read and write registers");
  }
  return chosen("multi-register", writes_twice_
                                      ? "transactions read and write registers, and the written values are not unique"
                                      : "transactions read and write several registers");
}

JudgeGuess JudgeGuesser::guess(const Vocabulary& vocabulary) const {
  const Functions saw = functions(vocabulary);
  if (saw(WordKind::log) || log_transactions_) return chosen("log", "the history sends records to logs and polls them");
  if (!saw.unknown.empty()) {
    return {.judge = nullptr,
            .why = fmt::format(
                "cannot detect the model, because no model supports the operation \"{}\"; `ordeal list models` shows "
                "the operations of each model, and --field op=FIELD:WORD=OPERATION renames one",
                saw.unknown)};
  }
  if (saw(WordKind::generate) || saw(WordKind::insert)) {
    const auto kinds = std::count(std::begin(saw.kinds), std::end(saw.kinds), true);
    if (kinds > (saw(WordKind::insert) && saw(WordKind::read) ? 2 : 1))
      return no_guess("no single model supports all operations in the history");
    return saw(WordKind::insert) ? chosen("adya-g2", "the history inserts pairs of rows, as Jepsen's G2 test does")
                                 : chosen("unique-ids", "the history generates ids");
  }
  if (saw(WordKind::lease)) return chosen("lease", "the history grants, renews or revokes leases");
  if (saw(WordKind::watch)) return chosen("watch", "the history changes and watches keys");
  if (saw(WordKind::transfer)) return chosen("bank", "the history has transfers between accounts");
  if (saw(WordKind::queue)) {
    const bool is_all = std::count(std::begin(saw.kinds), std::end(saw.kinds), true) == 1;
    return is_all ? chosen("queue", "the history has queue operations")
                  : no_guess("no single model supports all operations in the history");
  }
  if (saw(WordKind::count) && (times_ || saw(WordKind::past))) {
    return chosen("monotonic", "the history has increments with timestamps");
  }
  if (saw(WordKind::add) && read_.rows) return chosen("monotonic", "the history adds rows with values and timestamps");
  if (saw(WordKind::past)) return no_guess("no model supports historical reads of these objects");
  if (saw(WordKind::add) || saw(WordKind::count)) return guess_with_adds(saw);
  const bool locks = saw(WordKind::lock), appends = saw(WordKind::append), stores = saw(WordKind::store);
  const bool transactions = saw(WordKind::transaction) || asked_.accesses || written_.accesses;
  const bool registers = saw(WordKind::read) || saw(WordKind::write);
  const bool only_reads_too = saw(WordKind::read) && !saw(WordKind::write) && !stores && !appends && !transactions;
  if (locks && tokens_ && only_reads_too)
    return chosen("lock", "the history acquires a lock and reads the last fencing token");
  if ((locks ? 1 : 0) + (appends ? 1 : 0) + (transactions ? 1 : 0) > 1 || (locks && (stores || registers))) {
    return no_guess("no single model supports all operations in the history");
  }
  if (locks && tokens_) {
    JudgeGuess guess =
        chosen("mutex", "the history has lock operations (--model lock also requires increasing fencing tokens)");
    guess.stricter = "lock";
    return guess;
  }
  if (locks)
    return chosen("mutex", "the history has lock operations (--model owned-mutex also checks who releases the lock)");
  if (revisions_) return chosen("kv-revisions", "responses include revisions");
  if (transactions) return guess_transactions();
  const bool puts = verb::put < seen_.size() && seen_[verb::put];
  if (appends && (puts || (appended_.strings && !read_.lists)))
    return chosen("kv-append", "the history appends to strings");
  if (appends) return chosen("list-append", "the history appends to lists");
  if (asked_.maps && read_.maps)
    return chosen("multi-register", "the history reads and writes maps from registers to values");
  // A register may hold such values too, but then somebody writes them.
  const bool only_reads =
      std::none_of(std::begin(changes), std::end(changes), [&](Verb f) { return f < seen_.size() && seen_[f]; });
  if (only_reads && read_.balances && !asked_.maps) return chosen("bank", "reads return account balances");
  if (only_reads && (read_.maps || read_.lists)) {
    return no_guess(fmt::format("the history has only reads of {}, which could come from a bank, a set or a register",
                                read_.maps ? "maps" : "lists"));
  }
  const bool only_writes = saw(WordKind::write) && !(verb::cas < seen_.size() && seen_[verb::cas]);
  if (only_writes && read_.lists && !read_.mixed && written_.numbers && !written_.lists) {
    // Jepsen's test of dirty reads writes one value to all rows of a table, and reads them.
    if (read_.alike) return no_guess("reads return lists that repeat one value, which a set cannot contain");
    JudgeGuess guess = chosen("set", "the history writes single elements, and reads return lists");
    guess.milder = "causal-reverse";
    return guess;
  }
  if (stores) return chosen("kv", "the history has get, put or delete operations");
  const bool nothing = std::none_of(std::begin(saw.kinds), std::end(saw.kinds), [](bool seen) { return seen; });
  return chosen("cas-register",
                nothing ? "no operation suggests another model" : "the history has read, write or cas operations");
}

JudgeGuess guess_judge(EventSource& source) {
  source.rewind();
  JudgeGuesser guesser;
  std::size_t seen = 0;
  for (std::span<const CompactEvent> batch = source.next(); !batch.empty() && seen < enough_to_guess;
       batch = source.next()) {
    for (const CompactEvent& event : batch) guesser.see(event, source.vocabulary());
    seen += batch.size();
    // Lists take long to read, and no later event makes another judge fit them.
    if (seen >= enough_to_guess / 10 && guesser.saw_appends_in_transactions()) break;
  }
  const JudgeGuess guess = guesser.guess(source.vocabulary());
  source.rewind();
  return guess;
}

}  // namespace ordeal::checker
