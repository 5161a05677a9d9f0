#include "checker/fuzz/fuzzed_engines.h"

#include <algorithm>
#include <array>

#include "checker/fuzz/fuzzed_witnesses.h"
#include "checker/linearizability/appends/append_first_look.h"
#include "checker/linearizability/appends/append_order.h"
#include "checker/linearizability/frontier/frontier.h"
#include "checker/linearizability/judge_object.h"
#include "checker/linearizability/response_order.h"
#include "checker/linearizability/search/depth_first.h"
#include "checker/linearizability/search/failing_prefix.h"
#include "checker/linearizability/search/quick_walk.h"
#include "checker/linearizability/search/search_workspace.h"
#include "checker/linearizability/zones/zones.h"
#include "checker/streaming/register_stream.h"
#include "checker/testing/generator.h"

namespace ordeal::checker {

void FuzzedHistory::fill(const SmallHistory& history) {
  model_ = &model_of(history.model);
  options_ = options_of(history);
  events_.clear();
  append_compact(history, words_, events_);
  collect();
}

void FuzzedHistory::fill(std::span<const CompactEvent> events, const LinearizableOptions& options) {
  model_ = &model_of(options.model);
  options_ = options;
  events_.assign(events.begin(), events.end());
  collect();
}

void FuzzedHistory::collect() {
  problem_.reset();
  operations_.operations.clear();
  operations_.seconds.clear();
  operations_.steps.clear();
  struct Open {
    const CompactEvent* call = nullptr;
    std::uint32_t slot = 0;
  };
  std::vector<Open> open(64);  // by process
  const auto leave = [this](const Open& call, const CompactEvent* completion) {
    const auto effect = effect_of(compact_operation(*call.call, completion), *model_, options_, words_);
    if (!effect) return;
    if (completion == nullptr || completion->type == EventType::info) {
      operations_.leave_open(call.slot, *effect);
    } else {
      operations_.complete(call.slot, static_cast<std::uint32_t>(completion->index), *effect);
    }
  };
  for (const CompactEvent& event : events_) {
    const auto process = static_cast<std::size_t>(event.process);
    if (process >= open.size()) open.resize(2 * process);
    Open& of_process = open[process];
    if (event.type == EventType::invoke) {
      of_process = {.call = &event, .slot = operations_.call(static_cast<std::uint32_t>(event.index))};
    } else {
      leave(of_process, &event);
      of_process = {};
    }
  }
  for (const Open& call : open) {
    if (call.call != nullptr) leave(call, nullptr);
  }
  initial_ = words_.atom(model_->initial(options_.initial));
  problem_.emplace(prepare_compact(operations_, *model_, initial_, words_));
}

namespace {

using Answer = FuzzedAnswer::Answer;

Budget plenty() {
  return {{}, {}, std::size_t{1} << 30};
}

FuzzedAnswer with_failing_return(FuzzedHistory& history, std::uint32_t reached) {
  Budget budget = plenty();
  SearchWorkspace workspace;
  const auto failing = first_failing_return(history.problem().problem(), budget, workspace, reached);
  return {.answer = Answer::invalid, .failing = failing};
}

FuzzedAnswer answer_of(FuzzedHistory& history, const SearchResult& result) {
  if (result.answer == SearchResult::Answer::unknown) return {};
  if (result.answer == SearchResult::Answer::linearizable) return {.answer = Answer::valid};
  if (result.reached_is_first_failure) return {.answer = Answer::invalid, .failing = result.reached};
  return with_failing_return(history, result.reached);
}

FuzzedAnswer by_search(FuzzedHistory& history) {
  Budget budget = plenty();
  return answer_of(history, search(history.problem().problem(), budget));
}

FuzzedAnswer by_search_for_the_first_failure(FuzzedHistory& history) {
  Budget budget = plenty();
  const SearchOptions options{.first_failure = true, .workspace = &history.workspace()};
  return answer_of(history, search(history.problem().problem(), budget, options));
}

FuzzedAnswer by_depth_first(FuzzedHistory& history) {
  Budget budget = plenty();
  return answer_of(history, search_depth_first(history.problem().problem(), budget));
}

// What a single walk of the frontier proves, and nothing more.
FuzzedAnswer by_walk(FuzzedHistory& history, const FrontierOptions& options) {
  Outline& outline = history.workspace().outline;
  if (!outline.lay_out(history.problem().problem())) return {};
  Budget budget = plenty();
  const FrontierResult walk = walk_frontier(outline, history.workspace().frontier, budget, options);
  if (walk.end == FrontierResult::End::reached_the_end && !walk.merged) return {.answer = Answer::valid};
  if (walk.end != FrontierResult::End::empty || walk.dropped) return {};
  if (walk.foresaw || walk.merged) return {.answer = Answer::invalid};
  return {.answer = Answer::invalid, .failing = walk.reached};
}

FuzzedEngine frontier_engine(std::string_view name, const FrontierOptions& options) {
  return {.name = name, .may_be_silent = true, .judge = [options](FuzzedHistory& history) {
            return by_walk(history, options);
          }};
}

FuzzedAnswer answer_of(const QuickWalkResult& result) {
  if (result.answer == SearchResult::Answer::unknown) return {};
  if (result.answer == SearchResult::Answer::linearizable) return {.answer = Answer::valid};
  return {.answer = Answer::invalid, .failing = result.reached};
}

FuzzedAnswer by_quick_walk(FuzzedHistory& history) {
  Budget budget = plenty();
  return answer_of(walk_quickly(history.operations(), history.initial(), budget));
}

FuzzedEngine quick_walk_engine(std::string_view name, const QuickWalkOptions& options) {
  const auto judge = [options](FuzzedHistory& history) {
    Budget budget = plenty();
    return answer_of(walk_quickly(history.operations(), history.initial(), budget, options));
  };
  return {.name = name, .may_be_silent = true, .judge = judge};
}

FuzzedAnswer by_portfolio(FuzzedHistory& history) {
  const ObjectToJudge object{.operations = history.operations(),
                             .model = history.model(),
                             .initial = history.initial(),
                             .vocabulary = history.words()};
  Budget budget = plenty();
  const ObjectVerdict verdict = judge_object(object, budget);
  if (verdict.answer == SearchResult::Answer::unknown) return {};
  if (verdict.answer == SearchResult::Answer::linearizable) return {.answer = Answer::valid};
  return {.answer = Answer::invalid, .failing = failing_position(object, verdict, budget)};
}

FuzzedAnswer by_zones(FuzzedHistory& history) {
  Budget budget = plenty();
  const Problem problem = history.problem().problem();
  const ZonesResult result = judge_by_zones(problem, budget);
  if (result.answer == ZonesResult::Answer::not_applicable) return {};
  if (result.answer == ZonesResult::Answer::linearizable) return {.answer = Answer::valid};
  const FirstFailing first = first_failing_by_zones(problem, budget);
  if (first.answer == ZonesResult::Answer::not_applicable) return {.answer = Answer::invalid};
  return {.answer = Answer::invalid, .failing = first.position};
}

OrderQuestion question_of(FuzzedHistory& history) {
  return {.key = history.operations(),
          .model = history.model(),
          .initial = history.initial(),
          .vocabulary = history.words()};
}

FuzzedAnswer by_order(FuzzedHistory& history) {
  if (history.model().order == OrderShownBy::nothing) return {};
  const OrderQuestion question = question_of(history);
  const OrderResult result = judge_by_order(question);
  if (result.answer == OrderResult::Answer::not_applicable) return {};
  if (result.answer == OrderResult::Answer::linearizable) return {.answer = Answer::valid};
  return {.answer = Answer::invalid, .failing = first_failure_by_order(question)};
}

FuzzedAnswer answer_of(const OrderResult& result) {
  if (result.answer == OrderResult::Answer::not_applicable) return {};
  return {.answer = result.answer == OrderResult::Answer::linearizable ? Answer::valid : Answer::invalid};
}

// The two parts of the order of appends are tested separately.
FuzzedAnswer by_appends_at_first_sight(FuzzedHistory& history) {
  if (history.model().order != OrderShownBy::appends) return {};
  return answer_of(append_first_look(question_of(history)));
}

FuzzedAnswer by_appends_in_full(FuzzedHistory& history) {
  if (history.model().order != OrderShownBy::appends) return {};
  return answer_of(append_order_in_full(question_of(history)));
}

bool is_register(const Model& model) {
  return model.name == ModelName::register_ || model.name == ModelName::cas_register;
}

FuzzedAnswer verdict_of(const RegisterStream& stream) {
  if (!stream.undecided().empty()) return {};
  if (stream.violations().empty()) return {.answer = Answer::valid};
  return {.answer = Answer::invalid, .failing = stream.violations().front().event};
}

FuzzedAnswer by_stream(FuzzedHistory& history) {
  if (!is_register(history.model())) return {};
  RegisterStream stream(history.words(), history.options());
  stream.add(history.events());
  return verdict_of(stream);
}

// The streaming check as it runs beside a test: it forgets as much as it can, and must report a violation exactly at
// its event.
FuzzedAnswer by_stream_online(FuzzedHistory& history) {
  if (!is_register(history.model())) return {};
  RegisterStream stream(history.words(), history.options(), {.forget_after = 1, .events_between_horizons = 1});
  std::optional<std::uint64_t> shown;
  for (const CompactEvent& event : history.events()) {
    stream.add(event);
    if (!shown && !stream.violations().empty()) shown = event.index;
  }
  FuzzedAnswer answer = verdict_of(stream);
  if (answer.answer == Answer::invalid) answer.failing = shown;
  return answer;
}

// The events are given in batches of one, two, ... events, and the horizon lags.
FuzzedAnswer by_stream_in_batches(FuzzedHistory& history) {
  if (!is_register(history.model())) return {};
  RegisterStream stream(history.words(), history.options(), {.forget_after = 1, .events_between_horizons = 5});
  std::span<const CompactEvent> left = history.events();
  for (std::size_t batch = 1; !left.empty(); ++batch) {
    const std::size_t count = std::min(batch, left.size());
    stream.add(left.first(count));
    left = left.subspan(count);
  }
  return verdict_of(stream);
}

// Gives the events in batches of one, two, ... events, so that no engine can rely on the size of a batch.
class SmallSource final : public EventSource {
 public:
  explicit SmallSource(FuzzedHistory& history) : history_(history) {}

  std::span<const CompactEvent> next() override {
    const auto events = history_.events().subspan(at_);
    const std::size_t count = std::min(++batch_, events.size());
    at_ += count;
    return events.first(count);
  }
  void rewind() override { at_ = batch_ = 0; }
  const Vocabulary& vocabulary() const override { return history_.words(); }
  Vocabulary& vocabulary() override { return history_.words(); }
  History fetch(const std::function<bool(const CompactEvent&)>& wanted, std::uint64_t last) override {
    History out;
    for (const CompactEvent& event : history_.events()) {
      if (event.index <= last && wanted(event)) out.push_back(full_event(event, history_.words()));
    }
    rewind();
    return out;
  }

 private:
  FuzzedHistory& history_;
  std::size_t at_ = 0;
  std::size_t batch_ = 0;
};

FuzzedAnswer by_whole_check(FuzzedHistory& history) {
  SmallSource source(history);
  const Finding finding = check_linearizable(source, history.options()).finding;
  if (finding.verdict == Verdict::valid) return {.answer = Answer::valid};
  if (finding.verdict != Verdict::invalid || !finding.witness) return {};
  return {.answer = Answer::invalid, .failing = finding.witness->completion.index};
}

}  // namespace

std::span<const FuzzedEngine> fuzzed_engines() {
  static const std::array engines = {
      FuzzedEngine{.name = "search", .judge = by_search},
      FuzzedEngine{.name = "search, first failure", .judge = by_search_for_the_first_failure},
      FuzzedEngine{.name = "depth first", .judge = by_depth_first},
      frontier_engine("frontier", {.width = 1 << 20, .may_drop = false}),
      frontier_engine("frontier, no look-ahead", {.width = 1 << 20, .may_drop = false, .look_ahead = false}),
      frontier_engine("frontier, merging", {.width = 1, .may_drop = false, .merge = true}),
      frontier_engine("frontier, from the middle", {.width = 1 << 20, .may_drop = false, .begin_behind = 1}),
      frontier_engine("frontier, from the middle, merging",
                      {.width = 16, .may_drop = false, .merge = true, .begin_behind = 2, .look_ahead = false}),
      frontier_engine("beam of 1", {.width = 1}),
      frontier_engine("going back", {.width = 1, .go_back = true}),
      frontier_engine("going back, no look-ahead", {.width = 2, .go_back = true, .look_ahead = false}),
      frontier_engine("beam of 3", {.width = 3, .look_ahead = false}),
      FuzzedEngine{.name = "quick walk", .may_be_silent = true, .judge = by_quick_walk},
      quick_walk_engine("quick walk, wide", {.width = 48, .beam = 8}),
      quick_walk_engine("quick walk, narrow", {.width = 2, .beam = 1}),
      FuzzedEngine{.name = "portfolio", .judge = by_portfolio},
      FuzzedEngine{.name = "zones", .may_be_silent = true, .judge = by_zones},
      FuzzedEngine{.name = "order of answers", .may_be_silent = true, .judge = by_order},
      FuzzedEngine{.name = "appends at first sight", .may_be_silent = true, .judge = by_appends_at_first_sight},
      FuzzedEngine{.name = "appends in full", .may_be_silent = true, .judge = by_appends_in_full},
      FuzzedEngine{.name = "register stream", .may_be_silent = true, .judge = by_stream},
      FuzzedEngine{.name = "register stream, online", .may_be_silent = true, .judge = by_stream_online},
      FuzzedEngine{.name = "register stream, in batches", .may_be_silent = true, .judge = by_stream_in_batches},
      FuzzedEngine{.name = "store known in part", .may_be_silent = true, .one_in = 16, .judge = by_partial_store},
      FuzzedEngine{.name = "appends that are seen", .may_be_silent = true, .one_in = 16, .judge = by_seen_appends},
      FuzzedEngine{.name = "whole check", .one_in = 64, .judge = by_whole_check},
  };
  return engines;
}

}  // namespace ordeal::checker
