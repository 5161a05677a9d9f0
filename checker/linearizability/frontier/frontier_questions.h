// What a walk of the frontier asks about a state all the time: who may still make it, need it or look at it.  Pure.

#pragma once

#include "checker/linearizability/frontier/frontier_shelf.h"

namespace ordeal::checker {

template <std::size_t Words>
class FrontierQuestions {
 public:
  using Configuration = FrontierConfiguration<Words>;

  explicit FrontierQuestions(const OpenOperations& open) : open_(open) {}

  // Whether an operation of this class was called that the configuration has not used.
  bool has_left(const Outline::Class& k, const Configuration& c) const { return c.used_of(k) < k.called; }
  // Whether an optional operation that needs the state was called and is unused.
  bool optional_needer_called(StateId state, const Configuration& c) const {
    return any_needer(state, [&](const Outline::Class& k) { return has_left(k, c); });
  }
  // Whether a required operation that needs the state may still be linearized.
  bool someone_needs(StateId state, const Configuration& c) const {
    const Outline::Row& r = open_.row(state);
    return r.future_needs > 0 || ((r.observers | r.cas) & ~c.linearized) != 0;
  }
  // Rule 6 of frontier.cc: somebody needs the state, but once it is left nobody can make it again.
  bool is_lost(StateId state, const Configuration& c) const {
    if (!someone_needs(state, c)) return false;
    const Outline::Row& r = open_.row(state);
    return r.future_makes == 0 && (r.makers & ~c.linearized) == 0 && !optional_maker_left(state, c);
  }
  // `now` is the position of the present return.
  bool may_be_looked_at(StateId state, const Configuration& c, std::uint32_t now) const {
    return open_.outline().last_forbidding_return > now || someone_needs(state, c) ||
           any_needer(state, [&](const Outline::Class& k) { return c.used_of(k) < k.total; });
  }
  // Whether an operation that was already called would look at the state.
  bool worth_making(StateId state, const Configuration& c) const {
    const Outline::Row& r = open_.row(state);
    return ((r.observers | r.cas | (open_.forbidders() & ~r.forbidders)) & ~c.linearized) != 0 ||
           optional_needer_called(state, c);
  }

 private:
  template <typename Holds>
  bool any_needer(StateId state, const Holds& holds) const {
    if constexpr (Words > 0) {
      const auto& classes = open_.outline().classes;
      for (std::uint32_t i = open_.row(state).first_needer; i != Outline::none; i = classes[i].next_needer) {
        if (holds(classes[i])) return true;
      }
    }
    return false;
  }
  bool optional_maker_left(StateId state, const Configuration& c) const {
    if constexpr (Words > 0) {
      const auto& classes = open_.outline().classes;
      for (std::uint32_t i = open_.row(state).first_maker; i != Outline::none; i = classes[i].next_maker) {
        if (c.used_of(classes[i]) < classes[i].total) return true;
      }
    }
    return false;
  }

  const OpenOperations& open_;
};

}  // namespace ordeal::checker
