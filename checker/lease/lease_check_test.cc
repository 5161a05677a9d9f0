#include "checker/lease/lease_check.h"

#include <gmock/gmock.h>

#include <algorithm>

#include "checker/testing/judged.h"

namespace ordeal::checker {
namespace {

// An operation on the key of one lease with a TTL of 2 s, or else the span of a fault.
struct LeaseCall {
  std::string f;
  double from, to;
  EventType type = EventType::ok;
  bool finds_key = false;
  std::string error{};
};

LeaseCall denied_at(double time) {
  return {"renew", time, time + 0.01, EventType::fail, false, "lease-expired"};
}

LeaseCall finds_key_at(double time) {
  return {"read", time, time + 0.01, EventType::ok, true};
}

LeaseCall misses_key_at(double time) {
  return {"read", time, time + 0.01};
}

History lease_history(std::vector<LeaseCall> calls, const Value& grant = Map{{"lease", 7}, {"ttl", 2}}) {
  const auto time_of = [](double seconds) {
    return std::chrono::nanoseconds(static_cast<std::int64_t>(seconds * 1e9));
  };
  calls.insert(calls.begin(), {"grant", 1, 1.1});
  History history;
  for (std::int64_t number = 0; const LeaseCall& call : calls) {
    ++number;
    const Value result = call.f == "grant" ? grant : call.finds_key ? Value(1) : Value();
    Event begin{.time = time_of(call.from), .process = number, .f = call.f, .key = "0"};
    Event end{.time = time_of(call.to), .process = number, .type = call.type, .f = call.f, .key = "0", .value = result};
    end.error = call.error;
    if (call.f == "clock" || call.f == "pause") {
      begin = {.time = begin.time, .process = nemesis_process, .type = EventType::info, .f = call.f};
      end = begin;
      end.time = time_of(call.to);
      begin.value = Map{{"id", number}, {"affects", Map{{"nodes", List{Value("n1")}}}}};
      end.value = Map{{"id", number}, {"affects", Map{}}};
    }
    history.insert(history.end(), {begin, end});
  }
  std::ranges::stable_sort(history, {}, &Event::time);
  for (std::uint64_t index = 0; Event & event : history) event.index = index++;
  return history;
}

TEST(LeaseCheck, AKeyLastsForItsTtlAndEndsForGood) {
  using enum EventType;
  using enum Verdict;
  const struct {
    std::string about;
    std::vector<LeaseCall> calls;
    Verdict verdict;
    std::string says;
  } cases[] = {
      {"still held", {finds_key_at(2)}, not_exercised, "no lease was seen to expire"},
      {"in time", {finds_key_at(2), misses_key_at(3)}, valid, "of which 1 expired"},
      {"early", {misses_key_at(2)}, invalid, "expired early: its key was gone 1.010 s after it was granted"},
      {"a slow read", {{"read", 2, 3.1}}, valid, ""},
      {"a read during the grant", {{"read", 1.05, 1.2}}, not_exercised, ""},
      {"early after a renewal", {{"renew", 2, 2.1}, misses_key_at(3.5)}, invalid, "after it was renewed"},
      {"a renewal that completes last", {{"renew", 3, 3.6}, misses_key_at(3.5)}, invalid, "after it was renewed"},
      {"an indeterminate renewal", {{"renew", 2, 2.1, info}, misses_key_at(3.5)}, valid, ""},
      {"early under a clock fault", {{"clock", 1.5, 1.6}, misses_key_at(2)}, valid, ""},
      {"early under another fault", {{"pause", 1.5, 1.6}, misses_key_at(2)}, invalid, "expired early"},
      {"perhaps revoked", {{"revoke", 1.5, 1.6, info}, misses_key_at(2)}, not_exercised, ""},
      {"certainly not revoked", {{"revoke", 1.5, 1.6, fail}, misses_key_at(2)}, invalid, "expired early"},
      {"renewed after expiry", {misses_key_at(3), {"renew", 4, 4.1}}, invalid, "renewed after it had expired"},
      {"renewed after revocation", {{"revoke", 2, 2.1}, {"renew", 2.2, 2.3}}, invalid, "after it had been revoked"},
      {"renewed during revocation", {{"revoke", 2, 2.2}, {"renew", 2.1, 2.3}}, not_exercised, ""},
      {"denied early", {denied_at(2)}, invalid, "reported as expired 1.010 s after it was granted"},
      {"denied after a renewal", {{"renew", 2, 2.1}, denied_at(3.5)}, invalid, "1.510 s after it was renewed"},
      {"denied before the key is deleted", {denied_at(3), finds_key_at(3.1), misses_key_at(3.2)}, valid, ""},
      {"denied during a revocation", {{"revoke", 1.9, 2.2}, denied_at(2)}, not_exercised, ""},
      {"denied under a clock fault", {{"clock", 1.5, 1.6}, denied_at(2)}, not_exercised, ""},
      {"a renewal with another error", {{"renew", 2, 2.1, fail, false, "no-leader"}}, not_exercised, ""},
      {"back again", {misses_key_at(3), finds_key_at(4)}, invalid, "a key was read after its lease had expired"},
      {"late", {finds_key_at(2), finds_key_at(15)}, invalid, "did not expire within 13.0 s"},
      {"late after a fault", {finds_key_at(2), {"pause", 5, 6}, finds_key_at(15)}, not_exercised, ""},
      {"late just before a fault", {finds_key_at(2), finds_key_at(15), {"pause", 15.5, 16}}, not_exercised, ""},
      {"late again after that",
       {finds_key_at(2), finds_key_at(15), {"pause", 15.5, 16}, finds_key_at(17), finds_key_at(31)},
       invalid,
       "did not expire within 14.0 s"},
      {"late after an attempt to renew", {finds_key_at(2), {"renew", 5, 6, info}, finds_key_at(15)}, not_exercised, ""},
  };
  for (const auto& one : cases) {
    SCOPED_TRACE(one.about);
    expect_finding(judged(LeaseCheck(), lease_history(one.calls)), one.verdict, one.says);
  }
}

TEST(LeaseCheck, WithoutTimesFindsOnlyWhatTheOrderShows) {
  const auto without_times = [](std::vector<LeaseCall> calls) {
    History history = lease_history(std::move(calls));
    for (Event& event : history) event.time = {};
    return judged(LeaseCheck(), history);
  };
  expect_finding(without_times({misses_key_at(2)}), Verdict::unknown, "the history has no times");
  expect_finding(without_times({misses_key_at(2), finds_key_at(3)}), Verdict::invalid, "after its lease had expired");
}

TEST(LeaseCheck, ATtlMayHaveAFractionAndIsNeverGuessed) {
  const auto with_ttl = [](const Value& ttl, std::vector<LeaseCall> calls) {
    return judged(LeaseCheck(), lease_history(std::move(calls), Map{{"lease", 7}, {"ttl", ttl}}));
  };
  for (const Value& ttl : {Value(2.5), Value("2.5")}) {
    expect_finding(with_ttl(ttl, {misses_key_at(3.2)}), Verdict::invalid, "a TTL of 2.5 s expired early");
    expect_finding(with_ttl(ttl, {misses_key_at(3.5)}), Verdict::valid, "");
  }
  for (const Value& ttl : {Value(), Value("soon"), Value(""), Value(-1), Value(1e300)}) {
    expect_finding(with_ttl(ttl, {finds_key_at(2), finds_key_at(60), misses_key_at(61)}), Verdict::unknown, "no `ttl`");
  }
  History only_requested = lease_history({misses_key_at(2)}, Map{{"lease", 7}});
  only_requested.front().value = Map{{"ttl", 3}};
  expect_finding(judged(LeaseCheck(), only_requested), Verdict::invalid, "a TTL of 3 s expired early");
}

}  // namespace
}  // namespace ordeal::checker
