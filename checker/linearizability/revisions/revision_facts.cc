#include "checker/linearizability/revisions/revision_facts.h"

#include <algorithm>

namespace ordeal::checker {

RevisionFacts::RevisionFacts(const OrderQuestion& question) {
  const List& parts = *question.vocabulary.named(question.initial).get_if<List>();
  first_ = last_ = *parts[0].get_if<std::int64_t>();
  if (collect(question) && lay_out()) respects_real_time();
}

bool RevisionFacts::collect(const OrderQuestion& question) {
  // The revisions that open changes were answered with, as the store counts them.
  std::vector<std::pair<std::int64_t, std::size_t>> claims;
  for (const KeyOperation& operation : question.key.operations) {
    if (operation.called >= question.cut) break;
    if (operation.kind == KeyOperation::Kind::nothing) continue;
    if (operation.kind != KeyOperation::Kind::steps) {
      return cannot_say("an operation without a revision");
    }
    const Effect& effect = question.key.steps[operation.more];
    const bool is_open = operation.returned >= question.cut || operation.returned == KeyOperation::forever;
    if (!is_open) {
      if (!add_answered(effect, operation.called, operation.returned, question.vocabulary)) return false;
    } else if (!effect.reads_only) {
      open.push_back({.key = effect.key, .f = effect.f, .called = operation.called});
      if (effect.f == verb::cas) open.back().expects = effect.argument;
      if (effect.f != verb::remove) open.back().makes = effect.f == verb::cas ? effect.second : effect.argument;
      keys = std::max(keys, effect.key + 1);
      const std::int64_t claim = effect.result.is_absent()
                                     ? AnsweredRevisions::unsaid
                                     : answered_revisions(question.vocabulary.named(effect.result)).revision;
      if (claim != AnsweredRevisions::unsaid) claims.emplace_back(claim, open.size() - 1);
    }
  }
  // An open change whose answer names a revision that nobody saw before the cut may have taken effect by then, or not.
  for (const auto& [claim, i] : claims) {
    const bool may_count = claim > first_ && claim <= last_;
    open[i].claim = may_count ? static_cast<Revision>(claim - first_) : 0;
  }
  std::erase_if(open, [](const StoreChange& change) { return change.claim == 0; });
  return true;
}

bool RevisionFacts::add_answered(const Effect& effect, std::uint32_t called, std::uint32_t returned,
                                 const Vocabulary& vocabulary) {
  if (effect.result.is_absent()) return cannot_say("a response without a revision");
  const AnsweredRevisions answer = answered_revisions(vocabulary.named(effect.result));
  if (answer.revision == AnsweredRevisions::unsaid) {
    return cannot_say("a response without a revision");
  }
  if (answer.revision < first_) return contradicts({called});
  last_ = std::max(last_, answer.revision);
  keys = std::max(keys, effect.key + 1);
  // Revisions are counted from the first one. lay_out() refuses a number that is too large.
  const auto revision = static_cast<Revision>(std::min<std::int64_t>(answer.revision - first_, StoreChange::any - 1));
  if (!effect.reads_only && effect.f != verb::remove) {
    const bool is_cas = effect.f == verb::cas;
    certain.push_back({.key = effect.key,
                       .f = effect.f,
                       .expects = is_cas ? effect.argument : Atom::absent(),
                       .makes = is_cas ? effect.second : effect.argument,
                       .called = called,
                       .returned = returned,
                       .claim = revision});
    return revision > 0 || contradicts({called});
  }
  return add_seen(effect, answer,
                  {.key = effect.key, .f = effect.f, .revision = revision, .called = called, .returned = returned},
                  vocabulary);
}

bool RevisionFacts::add_seen(const Effect& effect, const AnsweredRevisions& answer, StoreObservation seen,
                             const Vocabulary& vocabulary) {
  if (effect.f == verb::cas) seen.value = effect.argument;
  if (effect.f == verb::get && answer.value != nullptr) {
    const std::optional<Atom> value = vocabulary.known_atom(*answer.value);
    if (!value) return contradicts({seen.called});  // nobody ever wrote this value
    seen.value = *value;
  }
  if (effect.f == verb::get && answer.mod_revision != AnsweredRevisions::unsaid) {
    if (answer.mod_revision > answer.revision || (answer.mod_revision > 0 && answer.mod_revision <= first_)) {
      return contradicts({seen.called});
    }
    seen.modified = answer.mod_revision == 0 ? 0 : static_cast<Revision>(answer.mod_revision - first_);
  }
  observations.push_back(seen);
  return true;
}

bool RevisionFacts::lay_out() {
  const auto deletes = static_cast<std::size_t>(
      std::count_if(observations.begin(), observations.end(), [](const auto& o) { return o.f == verb::remove; }));
  // Each revision needs a change of its own.
  if (static_cast<std::uint64_t>(last_ - first_) > certain.size() + deletes + open.size()) {
    return contradicts({});
  }
  const auto revisions = static_cast<std::size_t>(last_ - first_) + 1;
  makers.resize(revisions, nobody);
  first_return_from.resize(revisions + 1, StoreChange::forever);
  for (std::uint32_t i = 0; i < certain.size(); ++i) {
    const Revision revision = certain[i].claim;
    if (makers[revision] != nobody) return contradicts({certain[makers[revision]].called, certain[i].called});
    makers[revision] = i;
    first_return_from[revision] = certain[i].returned;
  }
  std::stable_sort(observations.begin(), observations.end(),
                   [](const auto& a, const auto& b) { return a.revision < b.revision; });
  observations_from.resize(revisions + 1, 0);
  for (const StoreObservation& seen : observations) {
    ++observations_from[seen.revision + 1];
    std::uint32_t& first_return = first_return_from[seen.revision];
    first_return = std::min(first_return, seen.returned);
  }
  for (std::size_t i = 0; i < revisions; ++i) observations_from[i + 1] += observations_from[i];
  for (std::size_t i = revisions; i-- > 0;) {
    first_return_from[i] = std::min(first_return_from[i], first_return_from[i + 1]);
  }
  return true;
}

// Whether no operation returned before one with a lower revision was called. Of equal ones, the change comes first.
bool RevisionFacts::respects_real_time() {
  std::uint32_t last_call = 0;
  for (Revision revision = 0; revision <= last(); ++revision) {
    if (makers[revision] != nobody) {
      const StoreChange& maker = certain[makers[revision]];
      if (maker.returned < last_call) return contradicts({maker.called, last_call});
      last_call = std::max(last_call, maker.called);
    }
    std::uint32_t last_of_these = last_call;
    for (std::uint32_t i = observations_from[revision]; i < observations_from[revision + 1]; ++i) {
      if (observations[i].returned < last_call) return contradicts({observations[i].called, last_call});
      last_of_these = std::max(last_of_these, observations[i].called);
    }
    last_call = last_of_these;
  }
  return true;
}

}  // namespace ordeal::checker
