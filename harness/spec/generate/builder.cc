#include "harness/spec/generate/builder.h"

#include "harness/spec/script/syntax.h"

namespace ordeal::harness::generate {

script::Expectation any_outcome() {
  return {.types = {checker::EventType::ok, checker::EventType::fail, checker::EventType::info}};
}

Heal Builder::add_named(char prefix, script::Inject inject) {
  inject.name = name(prefix);
  add(inject);
  return {.names = {inject.name}};
}

Heal Builder::kill(const Names& nodes) {
  add(script::Inject{.fault = nemesis::Kill{}, .nodes = nodes});
  return {Heal::Kind::start, nodes};
}

Heal Builder::pause(const Names& nodes) {
  add(script::Inject{.fault = nemesis::Pause{}, .nodes = nodes});
  return {Heal::Kind::resume, nodes};
}

Heal Builder::fail_power(const Names& nodes, bool torn) {
  return inject(nemesis::PowerFailure{.selector = {}, .torn = torn ? nemesis::Torn::yes : nemesis::Torn::no}, nodes);
}

Heal Builder::inject(const nemesis::Fault& fault, const Names& nodes) {
  return add_named('f', {.fault = fault, .nodes = nodes});
}

Heal Builder::inject(const nemesis::Packets& fault, const script::Links& links) {
  return add_named('d', {.fault = fault, .links = links});
}

Heal Builder::cut(const Names& some, const Names& others) {
  return add_named('c', {.fault = nemesis::Partition{}, .links = script::Links{some, others, /*both_ways=*/true}});
}

Heal Builder::drop(const Names& from, const Names& to) {
  return add_named('c', {.fault = nemesis::Partition{}, .links = script::Links{from, to}});
}

Heal Builder::delay(const Names& from, const Names& to, Duration by, bool reorder) {
  return inject(script::constant_delay(by, reorder), script::Links{from, to});
}

void Builder::interrupt(std::string_view activity, const std::optional<nemesis::Trigger>& point) {
  auto& inject = std::get<script::Inject>(steps_.back().action);
  inject.during = activity;
  inject.when = point;
}

void Builder::heal(const Heal& fault) {
  if (!fault.names.empty()) add(fault);
}

void Builder::heal(std::initializer_list<Heal> faults) {
  Heal all;
  for (const Heal& fault : faults) all.names.insert(all.names.end(), fault.names.begin(), fault.names.end());
  heal(all);
}

script::Receive Builder::send(script::Call call) {
  call.client = name('w');
  add(script::Send{call.client, call});
  return {call.client, any_outcome()};
}

void Builder::transfer(const std::string& from, const std::string& to, Duration timeout) {
  add(script::TransferLeadership{from, to, script::Expect::any, timeout});
}

}  // namespace ordeal::harness::generate
