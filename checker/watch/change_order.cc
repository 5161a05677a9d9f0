#include "checker/watch/change_order.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace ordeal::checker {
namespace {

// The changes of the first revision in `reported`, which is not empty.
std::span<const ReportedChange> first_revision(std::span<const ReportedChange> reported) {
  const auto end = std::ranges::find_if(
      reported, [&](const ReportedChange& one) { return one.revision != reported.front().revision; });
  return reported.first(static_cast<std::size_t>(end - reported.begin()));
}

}  // namespace

ChangeOrder::ChangeOrder(const Vocabulary& vocabulary, const std::vector<Written>& held) : vocabulary_(&vocabulary) {
  for (const Written& one : held) held_[one.key] = one.value;
}

// --- What clients change ---------------------------------------------------------------------------------------------

std::size_t ChangeOrder::called(Process process, std::uint64_t call, const std::vector<Written>& written) {
  changes_.push_back({.process = process,
                      .place = {.call = call},
                      .after = newest_,
                      .first = written_.size(),
                      .count = written.size()});
  written_.insert(written_.end(), written.begin(), written.end());
  for (const Written& one : written) {
    Writers& writers = writers_[one];
    ++writers.calls;
    writers.last = changes_.size() - 1;
  }
  return changes_.size() - 1;
}

// A change that only deletes may have found nothing, and so made no revision.
bool ChangeOrder::sets_anything(const Change& change) const {
  return std::ranges::any_of(written_by(change), [](const Written& one) { return !one.value.is_nil(); });
}

void ChangeOrder::acknowledged(std::size_t number, std::uint64_t completion, RevisionNumber revision) {
  Change& change = changes_[number];
  change.place.completion = completion;
  newest_ = std::max(newest_, revision);
  if (violation_) return;
  const RevisionNumber reported_as = std::exchange(change.revision, revision);
  if (reported_as != 0 && reported_as != revision) {
    return complain("revision",
                    fmt::format("revision mismatch: process {}'s change was acknowledged at revision {}, but delivered "
                                "to a watcher at revision {}",
                                change.process, revision, reported_as),
                    change.place, {});
  }
  if (reported_as != 0 || !sets_anything(change)) return;
  if (revision <= change.after) {
    return complain("order",
                    fmt::format("revision out of order: process {}'s change was acknowledged at revision {}, but "
                                "revision {} existed before the change began",
                                change.process, revision, change.after),
                    change.place, {});
  }
  if (revision > end_) {
    const auto [other, is_new] = promised_.emplace(revision, number);
    if (is_new) return;
    return complain(
        "revision",
        fmt::format("duplicate revision: the changes of processes {} and {} were both acknowledged at revision {}",
                    change.process, changes_[other->second].process, revision),
        change.place, {changes_[other->second].place});
  }
  // The order has already passed this revision.
  const auto next = std::ranges::lower_bound(order_, revision, {}, &Entry::revision);
  const bool is_other = next->revision == revision;
  if (is_other && has_set(change, reported_at(*next))) return;  // other changes set the same, so the writer was unknown
  complain(is_other ? "revision" : "lost",
           fmt::format("{}: process {} {} revision {}, at which process {}'s change was acknowledged",
                       is_other ? "revision mismatch" : "lost watch event", next->process,
                       is_other ? "received different changes for" : "never received", revision, change.process),
           next->by, {change.place});
}

bool ChangeOrder::has_set(const Change& change, Piece piece) const {
  return std::ranges::all_of(written_by(change), [&](const Written& one) {
    return one.value.is_nil() || std::ranges::find(piece, one, &ReportedChange::written) != piece.end();
  });
}

void ChangeOrder::failed(std::size_t number, std::uint64_t completion) {
  Change& change = changes_[number];
  change.place.completion = completion;
  if (violation_) return;
  for (const Written& one : written_by(change)) {
    Writers& writers = writers_[one];
    ++writers.failures;
    if (writers.reported + writers.failures <= writers.calls) continue;
    const auto reported = std::ranges::find(reported_, one, &ReportedChange::written);
    const auto entry = std::ranges::lower_bound(order_, reported->revision, {}, &Entry::revision);
    return complain("failed",
                    fmt::format("failed change delivered: process {} was notified that {} at revision {}, but that "
                                "change, by process {}, failed",
                                entry->process, in_words(one), reported->revision, change.process),
                    entry->by, {change.place});
  }
}

// --- What watchers are told ------------------------------------------------------------------------------------------

void ChangeOrder::watched(Watch watch) {
  if (violation_ || !is_orderly(watch) || !has_true_progress(watch) || !was_possible(watch)) return;
  if (watch.reported.empty()) return;
  newest_ = std::max(newest_, watch.reported.back().revision);
  if (watch.from > end_) {
    ahead_.emplace(watch.from, std::move(watch));
    return;
  }
  join(watch);
  while (!violation_ && !ahead_.empty() && ahead_.begin()->first <= end_) {
    join(ahead_.extract(ahead_.begin()).mapped());
  }
}

void ChangeOrder::close_gaps() {
  while (!violation_ && !ahead_.empty()) {
    const Watch watch = std::move(ahead_.extract(ahead_.begin()).mapped());
    if (watch.from > end_) {
      end_ = watch.from;
      held_.clear();
      knows_all_keys_ = false;
      promised_.erase(promised_.begin(), promised_.upper_bound(end_));
    }
    join(watch);
  }
}

// Is the watch consistent in itself? Its revisions must rise from where it began, and each revision must name a key
// only once. Sorts the changes of each revision by key.
bool ChangeOrder::is_orderly(Watch& watch) {
  RevisionNumber last = watch.from;
  for (std::span<ReportedChange> rest = watch.reported; !rest.empty();) {
    const RevisionNumber revision = rest.front().revision;
    if (revision <= last) {
      complain(
          "unordered",
          fmt::format(
              "watch event out of order: process {} watched for changes after revision {} and received revision {}{}",
              watch.process, watch.from, revision, last == watch.from ? "" : fmt::format(" after revision {}", last)),
          watch.place, {});
      return false;
    }
    const std::span<ReportedChange> piece = rest.first(first_revision(rest).size());
    std::ranges::sort(piece, {}, [](const ReportedChange& one) { return one.written.key; });
    const auto same = std::ranges::adjacent_find(piece, {}, [](const ReportedChange& one) { return one.written.key; });
    if (same != piece.end()) {
      complain("twice",
               fmt::format("duplicate watch event: process {} received revision {} of key {} twice", watch.process,
                           revision, *vocabulary_->key_name(same->written.key)),
               watch.place, {});
      return false;
    }
    last = revision;
    rest = rest.subspan(piece.size());
  }
  return true;
}

// A client resumes from the revision of a notification, so that revision must be neither too high nor too low.
bool ChangeOrder::has_true_progress(const Watch& watch) {
  for (const auto& [revision, before] : watch.progress) {
    const RevisionNumber reached = before == 0 ? watch.from : watch.reported[before - 1].revision;
    if (revision < reached) {
      complain("progress-behind",
               fmt::format(
                   "watch progress went back: process {} had reached revision {}, and was then notified of revision {}",
                   watch.process, reached, revision),
               watch.place, {});
    } else if (before < watch.reported.size() && watch.reported[before].revision <= revision) {
      complain(
          "progress-ahead",
          fmt::format("premature watch progress: process {} was notified of revision {} before it received revision {}",
                      watch.process, revision, watch.reported[before].revision),
          watch.place, {});
    }
  }
  return !violation_;
}

// Had a client called for each change before the watch was told of it?
bool ChangeOrder::was_possible(const Watch& watch) {
  for (const ReportedChange& one : watch.reported) {
    if (writers_.contains(one.written)) continue;
    complain("made-up",
             fmt::format("unexpected watch event: process {} was notified that {} at revision {} before any client had "
                         "requested that change",
                         watch.process, in_words(one.written), one.revision),
             watch.place, {});
    return false;
  }
  return true;
}

void ChangeOrder::join(const Watch& watch) {
  Piece rest = watch.reported;
  auto known = std::ranges::upper_bound(order_, watch.from, {}, &Entry::revision);
  for (; known != order_.end() && !rest.empty(); ++known) {
    const Piece piece = first_revision(rest);
    const RevisionNumber revision = piece.front().revision;
    if (known->revision != revision) {
      const bool has_missed = known->revision < revision;
      return complain("lost",
                      fmt::format("lost watch event: process {} never received revision {}, but process {} did",
                                  has_missed ? watch.process : known->process, has_missed ? known->revision : revision,
                                  has_missed ? known->process : watch.process),
                      has_missed ? watch.place : known->by, {has_missed ? known->by : watch.place});
    }
    if (!std::ranges::equal(piece, reported_at(*known), &ReportedChange::agrees_with)) {
      const auto written = &ReportedChange::written;
      const bool same_writes = std::ranges::equal(piece, reported_at(*known), {}, written, written);
      return complain("disagreement",
                      fmt::format("watchers disagree: processes {} and {} received different {} for revision {}",
                                  known->process, watch.process, same_writes ? "previous values" : "changes", revision),
                      watch.place, {known->by});
    }
    rest = rest.subspan(piece.size());
  }
  while (!violation_ && !rest.empty()) {
    const Piece piece = first_revision(rest);
    append(watch, piece);
    rest = rest.subspan(piece.size());
  }
}

void ChangeOrder::append(const Watch& watch, Piece piece) {
  const RevisionNumber revision = piece.front().revision;
  const auto promised = promised_.begin();
  if (promised != promised_.end() && promised->first < revision) {
    const Change& change = changes_[promised->second];
    return complain(
        "lost",
        fmt::format(
            "lost watch event: process {} never received revision {}, at which process {}'s change was acknowledged",
            watch.process, promised->first, change.process),
        watch.place, {change.place});
  }
  if (!fits_previous(watch, piece) || !fits_writers(watch, piece)) return;
  for (const ReportedChange& one : piece) held_[one.written.key] = one.written.value;
  promised_.erase(revision);
  order_.push_back({.revision = revision,
                    .first = reported_.size(),
                    .count = piece.size(),
                    .process = watch.process,
                    .by = watch.place});
  reported_.insert(reported_.end(), piece.begin(), piece.end());
  end_ = revision;
}

bool ChangeOrder::fits_previous(const Watch& watch, Piece piece) {
  for (const ReportedChange& one : piece) {
    const auto held = held_.find(one.written.key);
    if (held == held_.end() && !knows_all_keys_) continue;
    const Atom before = held == held_.end() ? Atom() : held->second;
    const bool is_deleted_again = before.is_nil() && one.written.value.is_nil();
    if (one.previous.value_or(before) == before && !is_deleted_again) continue;
    complain(
        "previous",
        fmt::format("wrong previous value: process {} was notified that {} at revision {} with the previous value {}, "
                    "but the key had held {}",
                    watch.process, in_words(one.written), one.revision,
                    checker::in_words(vocabulary_->value(one.previous.value_or(before))),
                    checker::in_words(vocabulary_->value(before))),
        watch.place, {});
    return false;
  }
  return true;
}

bool ChangeOrder::fits_writers(const Watch& watch, Piece piece) {
  for (const ReportedChange& one : piece) {
    Writers& writers = writers_[one.written];
    if (++writers.reported + writers.failures <= writers.calls) continue;
    const Change& last = changes_[writers.last];
    complain(writers.failures == 0 ? "twice" : "failed",
             fmt::format("{}: process {} was notified that {} at revision {}, but that change {}",
                         writers.failures == 0 ? "duplicate watch event" : "failed change delivered", watch.process,
                         in_words(one.written), one.revision,
                         writers.failures == 0 ? "had already been delivered" : "had failed"),
             watch.place, {last.place});
    return false;
  }
  const std::optional<std::size_t> writer = writer_of(piece);
  return !writer || fits_change(watch, piece, changes_[*writer]);
}

// The client's change that made this revision; nullopt: unknown, since several wrote the same values.
std::optional<std::size_t> ChangeOrder::writer_of(Piece piece) const {
  const auto promised = promised_.find(piece.front().revision);
  if (promised != promised_.end()) return promised->second;
  for (const ReportedChange& one : piece) {
    const Writers& writers = writers_.find(one.written)->second;
    if (writers.calls == 1) return writers.last;
  }
  return std::nullopt;
}

bool ChangeOrder::fits_change(const Watch& watch, Piece piece, Change& change) {
  const RevisionNumber revision = piece.front().revision;
  auto reported = piece.begin();
  const auto is_whole = [&] {
    for (const Written& one : written_by(change)) {
      if (reported != piece.end() && reported->written == one) {
        ++reported;
        continue;
      }
      if (!one.value.is_nil()) return false;
      const auto held = held_.find(one.key);
      const bool was_there = held != held_.end() && !held->second.is_nil();
      if (was_there) return false;
    }
    return reported == piece.end();
  };
  if (!is_whole()) {
    complain("partial",
             fmt::format("wrong watch events: the changes that process {} received for revision {} differ from those "
                         "that process {} requested",
                         watch.process, revision, change.process),
             watch.place, {change.place});
  } else if (change.revision != 0 && change.revision != revision) {
    complain("revision",
             fmt::format("revision mismatch: process {} received a change at revision {}, but the change was "
                         "acknowledged at revision {}",
                         watch.process, revision, change.revision),
             watch.place, {change.place});
  } else if (revision <= change.after) {
    complain("order",
             fmt::format("revision out of order: process {} received a change at revision {}, but revision {} existed "
                         "before the change began",
                         watch.process, revision, change.after),
             watch.place, {change.place});
  }
  change.revision = revision;
  return !violation_;
}

// --- Words -----------------------------------------------------------------------------------------------------------

std::string ChangeOrder::in_words(const Written& written) const {
  const std::string key = *vocabulary_->key_name(written.key);
  if (written.value.is_nil()) return fmt::format("key {} was deleted", key);
  return fmt::format("key {} was set to {}", key, checker::in_words(vocabulary_->value(written.value)));
}

void ChangeOrder::complain(std::string anomaly, std::string sentence, OperationPlace culprit,
                           std::vector<OperationPlace> others) {
  if (violation_) return;
  violation_ = {std::move(anomaly), std::move(sentence), culprit, std::move(others)};
}

std::size_t ChangeOrder::bytes() const {
  return changes_.size() * sizeof(Change) + written_.size() * (sizeof(Written) + sizeof(Writers) + 32) +
         order_.size() * sizeof(Entry) + reported_.size() * sizeof(ReportedChange);
}

}  // namespace ordeal::checker
