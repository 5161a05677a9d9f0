#include "checker/streaming/open_calls.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <iterator>
#include <string>

namespace ordeal::checker {
namespace {

// Below this size the table always doubles. Rebuilding it again and again for processes that come and go would cost
// more than the memory.
constexpr std::size_t small_size = 64;

std::string key_words(const Vocabulary& vocabulary, KeyId key) {
  const std::optional<std::string> text = vocabulary.key_name(key);
  return text ? fmt::format("key \"{}\"", *text) : "no key";
}

}  // namespace

std::size_t OpenCalls::free_place(Process process) const {
  std::size_t i = place(process);
  while (!entries_[i].is_empty()) i = behind(i);
  return i;
}

OpenCalls::Entry& OpenCalls::find_elsewhere(Process process) {
  std::size_t i = place(process);
  for (; !entries_[i].is_empty(); i = behind(i)) {
    if (entries_[i].call.event.process == process) return entries_[i];
  }
  // The process is new, or was forgotten.
  if (2 * (used_ + 1) > entries_.size()) {
    make_room();
    i = free_place(process);
  }
  ++used_;
  CompactEvent& settled = entries_[i].call.event;
  settled.process = process;
  settled.type = retired_.contains(process) ? EventType::info : EventType::ok;
  return entries_[i];
}

// For a call that ended as info: its process never comes again, and needs no place.
OpenCalls::Call& OpenCalls::retire(Entry& entry) {
  retired_.add(entry.call.event.process);
  last_retired_ = entry.call;
  last_retired_.event.type = EventType::info;
  remove(entry);
  return last_retired_;
}

// Moves the entries after it up where a search would otherwise no longer find them.
void OpenCalls::remove(const Entry& entry) {
  const std::size_t mask = entries_.size() - 1;
  auto hole = static_cast<std::size_t>(&entry - entries_.data());
  for (std::size_t i = behind(hole); !entries_[i].is_empty(); i = behind(i)) {
    // How far it is from the place where a search for it begins.
    const std::size_t way = i - place(entries_[i].call.event.process);
    if ((way & mask) < ((i - hole) & mask)) continue;
    entries_[hole] = entries_[i];
    hole = i;
  }
  entries_[hole] = Entry();
  --used_;
}

// Drops idle and retired processes. Doubles the table if it is small, or is still more than a quarter full.
void OpenCalls::make_room() {
  std::vector<Entry> open;
  std::copy_if(entries_.begin(), entries_.end(), std::back_inserter(open), [](const Entry& e) { return e.is_open(); });
  std::size_t size = entries_.size();
  if (size < small_size || 4 * open.size() > size) size *= 2;
  many_.assign(size, Entry());
  entries_ = many_;
  shift_ = 64 - static_cast<unsigned>(std::countr_zero(size));
  used_ = open.size();
  for (const Entry& entry : open) entries_[free_place(entry.call.event.process)] = entry;
}

std::vector<OpenCalls::Call*> OpenCalls::open_calls() {
  std::vector<Call*> calls;
  calls.reserve(open());
  for (Entry& entry : entries_) {
    if (entry.is_open()) calls.push_back(&entry.call);
  }
  std::sort(calls.begin(), calls.end(), [](const Call* a, const Call* b) { return a->event.index < b->event.index; });
  return calls;
}

void OpenCalls::refuse_index(const CompactEvent& event) const {
  throw MalformedHistory(
      event.index,
      fmt::format("the previous event has index {}; indices must be strictly increasing", next_index_ - 1));
}

void OpenCalls::refuse_process(const CompactEvent& event) {
  throw MalformedHistory(event.index, fmt::format("invalid process {}; processes are numbered from 0", event.process));
}

void OpenCalls::refuse_call(const Entry& entry, const CompactEvent& event) const {
  if (event.process < 0) refuse_process(event);
  const std::string& f = vocabulary_.verb_name(event.f);
  if (entry.is_open()) {
    throw MalformedHistory(
        event.index,
        fmt::format("process {} invokes {} while its {} of event {} is still pending; a process runs one operation at "
                    "a time: complete the first with ok, fail or info, or use another process number",
                    event.process, f, vocabulary_.verb_name(entry.call.event.f), entry.call.event.index));
  }
  throw MalformedHistory(event.index, fmt::format("process {} invokes {} although one of its operations ended as info "
                                                  "and may still be running; continue with a new process number",
                                                  event.process, f));
}

void OpenCalls::refuse_completion(const Entry& entry, const CompactEvent& event) const {
  if (event.process < 0) refuse_process(event);
  const std::string& f = vocabulary_.verb_name(event.f);
  const CompactEvent& call = entry.call.event;
  if (entry.is_open()) {
    throw MalformedHistory(event.index,
                           fmt::format("process {} completes {} with {}, but the invocation at event {} was {} with "
                                       "{}; a completion must have the same f and key as its invocation",
                                       event.process, f, key_words(vocabulary_, event.key), call.index,
                                       vocabulary_.verb_name(call.f), key_words(vocabulary_, call.key)));
  }
  throw MalformedHistory(
      event.index,
      fmt::format("process {} completes {} without a pending invocation{}; each completion needs its own invoke event "
                  "before it",
                  event.process, f, entry.is_retired() ? " (its last operation ended as info, which is final)" : ""));
}

}  // namespace ordeal::checker
