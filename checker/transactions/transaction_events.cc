#include "checker/transactions/transaction_events.h"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "checker/history.h"

namespace ordeal::checker {
namespace {

constexpr std::string_view wanted =
    "it must be a list of [\"r\", object, value], [\"w\", object, value] and [\"append\", object, element]";

// nullopt: the value is not an access.
std::optional<Access::Kind> access_kind(const Value& value) {
  const List* access = value.get_if<List>();
  if (access == nullptr || access->size() < 2 || access->size() > 3) return std::nullopt;
  const std::string* f = (*access)[0].get_if<std::string>();
  if (f == nullptr) return std::nullopt;
  if (*f == "r" || *f == "read") return Access::Kind::read;
  if (*f == "append") return Access::Kind::append;
  return *f == "w" || *f == "write" ? std::optional(Access::Kind::write) : std::nullopt;
}

bool is_access(const Value& value) {
  return access_kind(value).has_value();
}

const List& accesses_in(const Event& event) {
  static const List nothing;
  if (event.value.is_nil()) return nothing;
  const List* list = event.value.get_if<List>();
  if (list == nullptr || !std::ranges::all_of(*list, is_access)) {
    throw MalformedHistory(event.index,
                           fmt::format("the value of a transaction is {}; {}", in_words(event.value), wanted));
  }
  return *list;
}

}  // namespace

void TransactionEvents::begin_with(const Value& initial) {
  if (const List* list = initial.get_if<List>(); list != nullptr && !list->empty()) {
    throw std::invalid_argument(fmt::format("the initial value is {}, but lists must start empty", in_words(initial)));
  }
  initial_ = vocabulary_.atom(initial);
}

ObjectId TransactionEvents::object_of(Atom atom) {
  const auto next = static_cast<ObjectId>(names_.size());
  constexpr std::int64_t most_numbered = 1 << 20;
  ObjectId object = 0;
  if (atom.is_integer() && atom.as_integer() >= 0 && atom.as_integer() < most_numbered) {
    const auto number = static_cast<std::size_t>(atom.as_integer());
    if (number >= numbered_.size()) numbered_.resize(number + 1, nobody);
    if (numbered_[number] == nobody) numbered_[number] = next;
    object = numbered_[number];
  } else {
    object = objects_.try_emplace(atom, next).first->second;
  }
  if (object == next) {
    names_.push_back(atom);
    kinds_.push_back(Kind::unknown);
  }
  return object;
}

void TransactionEvents::observe(const Event& event) {
  if (event.process == nemesis_process) return;
  const List& accesses = accesses_in(event);
  plain_.clear();
  if (lists_.size() < accesses.size()) lists_.resize(accesses.size());
  for (std::size_t i = 0; i < accesses.size(); ++i) {
    const List& parts = *accesses[i].get_if<List>();
    PlainAccess& access = plain_.emplace_back();
    access.kind = *access_kind(accesses[i]);
    access.object = vocabulary_.atom(event.key && !event.key->empty() ? Value(List{*event.key, parts[1]}) : parts[1]);
    if (parts.size() < 3) continue;
    const List* list = access.kind == Access::Kind::read ? parts[2].get_if<List>() : nullptr;
    if (list == nullptr) {
      access.value = vocabulary_.atom(parts[2]);
      continue;
    }
    lists_[i].clear();
    for (const Value& element : *list) lists_[i].push_back(vocabulary_.atom(element));
    access.kind = Access::Kind::read_list;
    access.list = lists_[i];
  }
  observe({.index = event.index,
           .process = event.process,
           .type = event.type,
           .accesses = plain_,
           .has_value = !event.value.is_nil()});
}

void TransactionEvents::observe(const PlainTransaction& event) {
  Call& call = calls_[event.process];
  if (event.type == EventType::invoke) {
    read_call(event, call);
    return;
  }
  if (!call.is_open) throw MalformedHistory(event.index, "this transaction completes without having been invoked");
  call.is_open = false;
  --open_calls_;
  accesses_.clear();
  if (event.type == EventType::ok) read_answer(event, call);
  add(event, call);
  if (event.type == EventType::info) calls_.erase(event.process);  // its process is never used again
}

// Calls that write tell whether an object is a list or a register, before anybody can have read it.
void TransactionEvents::read_call(const PlainTransaction& event, Call& call) {
  if (!call.is_open) ++open_calls_;
  call.is_open = true;
  call.index = event.index;
  call.accesses.clear();
  for (const PlainAccess& access : event.accesses) {
    const bool reads = is_read(access.kind);
    const ObjectId object = object_of(access.object);
    call.accesses.push_back(
        {.kind = reads ? Access::Kind::read : access.kind, .object = object, .value = reads ? Atom() : access.value});
    if (reads) continue;
    Kind& kind = kinds_[object];
    const Kind now = access.kind == Access::Kind::append ? Kind::list : Kind::register_;
    if (kind != Kind::unknown && kind != now) {
      throw MalformedHistory(event.index,
                             fmt::format("{} is both written and appended to; it must be either a register or a list",
                                         to_string(vocabulary_.value(access.object))));
    }
    kind = now;
  }
}

// An answer repeats the accesses of its call, with what was read. An answer without a value tells nothing.
void TransactionEvents::read_answer(const PlainTransaction& event, const Call& call) {
  if (!event.has_value) return;
  bool same = call.accesses.empty() || call.accesses.size() == event.accesses.size();
  for (std::size_t i = 0; i < event.accesses.size() && same; ++i) {
    const PlainAccess& access = event.accesses[i];
    const ObjectId object = object_of(access.object);
    const bool reads = is_read(access.kind);
    if (!call.accesses.empty()) {
      const Asked& asked = call.accesses[i];
      same = asked.object == object &&
             (reads ? asked.kind == Access::Kind::read : asked.kind == access.kind && asked.value == access.value);
    }
    accesses_.push_back(reads ? read_of(event, object, access)
                              : Access{.kind = access.kind, .object = object, .value = access.value});
  }
  if (same) return;
  List asked, answered;
  for (const Asked& one : call.accesses) asked.push_back(in_full(one.kind, names_[one.object], one.value, {}));
  for (const PlainAccess& one : event.accesses) {
    answered.push_back(in_full(one.kind, one.object, one.value, one.list));
  }
  throw MalformedHistory(
      event.index, fmt::format("the completion {} does not match its invocation at event {}, {}; a completion must "
                               "repeat the invocation's reads and writes, with the results of the reads filled in",
                               in_words(answered), call.index, in_words(asked)));
}

Value TransactionEvents::in_full(Access::Kind kind, Atom object, Atom value, std::span<const Atom> list) const {
  const char* f = is_read(kind) ? "r" : kind == Access::Kind::write ? "w" : "append";
  return List{f, vocabulary_.value(object),
              kind == Access::Kind::read_list ? Value(values_of(list)) : vocabulary_.value(value)};
}

List TransactionEvents::values_of(std::span<const Atom> list) const {
  List values;
  for (const Atom element : list) values.push_back(vocabulary_.value(element));
  return values;
}

// Adds the transaction with the accesses of its answer. Without them it wrote what was asked; its reads are unknown.
void TransactionEvents::add(const PlainTransaction& event, const Call& call) {
  if (accesses_.empty()) {
    for (const Asked& asked : call.accesses) {
      if (asked.kind == Access::Kind::read) continue;
      accesses_.push_back({.kind = asked.kind, .object = asked.object, .value = asked.value});
    }
  }
  for (const Access& access : accesses_) {
    if (!is_read(access.kind) && access.value.is_nil()) {
      throw MalformedHistory(
          event.index,
          "the transaction writes nil, which is indistinguishable from an unwritten object; write a non-nil value");
    }
  }
  const auto session = static_cast<std::uint32_t>(sessions_.size());
  log_.add({.called = call.index,
            .returned = event.index,
            .session = sessions_.try_emplace(event.process, session).first->second,
            .outcome = event.type},
           accesses_);
}

Access TransactionEvents::read_of(const PlainTransaction& event, ObjectId object, const PlainAccess& access) {
  const bool is_list = access.kind == Access::Kind::read_list;
  if (is_list && kinds_[object] != Kind::register_) {
    return {.kind = Access::Kind::read_list, .object = object, .list = access.list};
  }
  const Atom value = is_list ? vocabulary_.atom(values_of(access.list)) : access.value;
  if (kinds_[object] == Kind::list && !value.is_nil()) {
    throw MalformedHistory(event.index, fmt::format("the transaction read {} from {}, but other transactions append to "
                                                    "that object, so the result must be a list",
                                                    in_words(vocabulary_.value(value)), name(object)));
  }
  return {.kind = Access::Kind::read, .object = object, .value = initial_ == value ? Atom() : value};
}

void TransactionEvents::add_open_calls() {
  std::vector<std::pair<Process, const Call*>> open;
  for (const auto& [process, call] : calls_) {
    if (call.is_open) open.emplace_back(process, &call);
  }
  std::ranges::sort(open, {}, [](const auto& one) { return one.second->index; });
  for (const auto& [process, call] : open) {
    accesses_.clear();
    add({.index = call->index, .process = process, .type = EventType::info, .accesses = {}}, *call);
  }
}

TransactionLog TransactionEvents::so_far() {
  TransactionLog returned = log_;
  add_open_calls();
  return std::exchange(log_, std::move(returned));
}

TransactionLog TransactionEvents::finish() {
  add_open_calls();
  calls_.clear();
  open_calls_ = 0;
  return std::move(log_);
}

std::string TransactionEvents::name(ObjectId object) const {
  return unquoted(vocabulary_.value(names_[object]));
}

std::string TransactionEvents::text(Atom value) const {
  return in_words(vocabulary_.value(value));
}

std::size_t TransactionEvents::bytes() const {
  return log_.bytes() + vocabulary_.bytes() + names_.size() * 64 + calls_.size() * 256;
}

}  // namespace ordeal::checker
