#include "checker/formats/derived/keyed_values.h"

#include <fmt/format.h>

#include <unordered_map>
#include <utility>

#include "checker/formats/derived/derived_stream.h"
#include "checker/formats/jepsen/edn_forms.h"

namespace ordeal::checker {
namespace {

constexpr std::size_t enough_events = 100'000;

struct ValueForm {
  bool has_keys = false, has_versions = false;
};

bool is_key(const Value& value) {
  return value.get_if<std::string>() != nullptr || value.get_if<std::int64_t>() != nullptr ||
         value.get_if<List>() != nullptr;
}

const List* pair_in(const Value& value) {
  const List* list = value.get_if<List>();
  return list != nullptr && list->size() == 2 ? list : nullptr;
}

// The value as a tuple: [key value], or for a cas [key [old new]] or [key old new]; nullptr: it is none.
const List* tuple_in(const Event& event) {
  const List* tuple = event.value.get_if<List>();
  if (tuple == nullptr || tuple->size() < 2 || !is_key(tuple->front())) return nullptr;
  if (event.f != "cas") return tuple->size() == 2 ? tuple : nullptr;
  const bool holds_two = tuple->size() == 3 || (tuple->size() == 2 && pair_in((*tuple)[1]) != nullptr);
  return holds_two || event.type != EventType::invoke ? tuple : nullptr;
}

// A call that also has a key in a field is a tuple only if the two keys agree.
const List* tuple_in_call(const Event& call) {
  const List* tuple = tuple_in(call);
  return tuple != nullptr && call.key && *call.key != name_of(tuple->front()) ? nullptr : tuple;
}

Value value_of_pair(const List& tuple) {
  return tuple.size() == 3 ? Value(List{tuple[1], tuple[2]}) : Value(tuple[1]);
}

// Whether the value of a call is [nil value]: a caller cannot know the version.
bool has_version(const Value& value) {
  const List* pair = pair_in(value);
  return pair != nullptr && pair->front().is_nil();
}

struct FormWords {
  std::string_view parts, shape;
};
FormWords words_of(ValueForm form) {
  if (!form.has_versions) return {"keys", "[key value]"};
  return form.has_keys ? FormWords{"keys and versions", "[key [version value]]"}
                       : FormWords{"versions", "[version value]"};
}

class KeyedStream final : public DerivedStream {
 public:
  KeyedStream(std::unique_ptr<HistoryStream> history, ValueForm form, std::string file_name)
      : DerivedStream(*history),
        history_(std::move(history)),
        form_(form),
        file_name_(std::move(file_name)),
        format_(fmt::format("{} with {} in its values, {}", history_->format(), words_of(form).parts,
                            words_of(form).shape)) {}

  const std::string& format() const override { return format_; }

  void rewind() override {
    DerivedStream::rewind();
    called_.clear();
  }

  std::optional<Event> next_in_full() override {
    std::optional<Event> event = history_->next_in_full();
    if (event && !take(*event)) {
      throw FormatError(fmt::format(
          "{}: event {}: found process {}'s {} invoked with {}; expected {} as in the other invocations; if the values "
          "contain no keys, pass --keyed no",
          file_name_, event->index, event->process, event->f, to_string(event->value), words_of(form_).shape));
    }
    return event;
  }

 private:
  HistoryStatistics read_statistics() override { return history_->statistics(); }
  bool take(Event& event);

  std::unique_ptr<HistoryStream> history_;
  ValueForm form_;
  std::string file_name_, format_;
  std::unordered_map<Process, std::string> called_;  // the key of each process's open call
};

// Removes the key and the version from the value. False: the call does not have this form.
bool KeyedStream::take(Event& event) {
  if (event.process == nemesis_process) return true;
  const bool is_call = event.type == EventType::invoke;
  if (form_.has_keys) {
    const List* tuple = is_call ? tuple_in_call(event) : tuple_in(event);
    const auto call = is_call ? called_.end() : called_.find(event.process);
    if (is_call && tuple == nullptr) return false;
    if (!is_call && call == called_.end()) return true;  // a completion without a call, which the checker reports
    std::string key = is_call ? name_of(tuple->front()) : std::move(call->second);
    if (tuple != nullptr && (is_call || name_of(tuple->front()) == key)) event.value = value_of_pair(*tuple);
    if (is_call) {
      called_[event.process] = key;
    } else {
      called_.erase(call);
    }
    event.key = std::move(key);
  }
  if (!form_.has_versions) return true;
  if (is_call && !has_version(event.value)) return false;
  if (const List* pair = pair_in(event.value)) event.value = Value((*pair)[1]);
  return true;
}

ValueForm value_form(HistoryStream& history) {
  ValueForm all{.has_keys = true, .has_versions = true}, shown;  // what all calls have; what some read proves
  std::size_t left = enough_events;
  history.for_each([&](const Event& event) {
    if (event.process == nemesis_process || event.type != EventType::invoke) return --left > 0;
    const List* tuple = tuple_in_call(event);
    const Value value = tuple == nullptr ? event.value : value_of_pair(*tuple);
    all.has_keys = all.has_keys && tuple != nullptr;
    all.has_versions = all.has_versions && has_version(value);
    if (event.f != "cas") {
      const bool reads_version = has_version(value) && (*pair_in(value))[1].is_nil();
      shown.has_versions = shown.has_versions || reads_version;
      shown.has_keys = shown.has_keys || (tuple != nullptr && (value.is_nil() || reads_version));
    }
    return (all.has_keys || all.has_versions) && --left > 0;
  });
  return {.has_keys = all.has_keys && shown.has_keys, .has_versions = all.has_versions && shown.has_versions};
}

}  // namespace

std::unique_ptr<HistoryStream> with_keys(std::unique_ptr<HistoryStream> history, Keyed keyed, std::string file_name) {
  if (keyed == Keyed::no) return history;
  ValueForm form = value_form(*history);
  form.has_keys = form.has_keys || keyed == Keyed::tuples;
  if (!form.has_keys && !form.has_versions) return history;
  return std::make_unique<KeyedStream>(std::move(history), form, std::move(file_name));
}

}  // namespace ordeal::checker
