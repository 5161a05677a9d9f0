#include "checker/audit/rebuilt_state.h"

#include <fmt/format.h>

namespace ordeal::checker {

std::string moment_words(WriteLog::Time time) {
  return fmt::format("{:.3f} s", std::chrono::duration<double>(time).count());
}

std::optional<WrongState> wrong_state(const WriteLog& log, const std::vector<KeyState>& keys,
                                      const StateSource& source) {
  WriteLog::Window newest{.from = WriteLog::Time::min()}, oldest;
  const KeyState *newest_key = nullptr, *oldest_key = nullptr;
  const auto holds = [](const KeyState& one) { return fmt::format("key {} holds {}", one.key, in_words(one.value)); };
  for (const KeyState& one : keys) {
    if (!log.follows(one.key)) continue;
    const std::optional<WriteLog::Window> window = log.window_of(one.key, one.value, source.others);
    if (!window)
      return WrongState{fmt::format("unexpected value: {}, which no write can have stored", holds(one)),
                        {one.key},
                        {},
                        /*is_unknown_value=*/true};
    if (window->from > newest.from) newest = *window, newest_key = &one;
    if (window->until() < oldest.until()) oldest = *window, oldest_key = &one;
  }
  const auto too_new = [&] {
    return fmt::format("{}, whose write began at {}", holds(*newest_key), moment_words(newest.from));
  };
  const auto outdated = [&] {
    return fmt::format(
        "{}, although {} was acknowledged at {}", holds(*oldest_key),
        oldest.next.value.is_nil() ? "its deletion" : "the later write of " + in_words(oldest.next.value),
        moment_words(oldest.until()));
  };
  if (oldest.until() < source.from) {
    return WrongState{
        fmt::format("lost write: {}, before {} at {}", outdated(), source.from_words, moment_words(source.from)),
        {oldest_key->key},
        {oldest.place, oldest.next.place}};
  }
  if (newest.from > source.to)
    return WrongState{fmt::format("{}, after {} at {}", too_new(), source.to_words, moment_words(source.to)),
                      {newest_key->key},
                      {newest.place}};
  if (newest.from <= oldest.until() || !source.is_atomic) return std::nullopt;
  return WrongState{fmt::format("the lost writes are not a suffix: {}, yet {}", outdated(), too_new()),
                    {newest_key->key, oldest_key->key},
                    {oldest.place, oldest.next.place, newest.place}};
}

}  // namespace ordeal::checker
