#include "nemesis/plan/fault.h"

#include <fmt/format.h>

#include <functional>

namespace ordeal::nemesis {
namespace {

// The text of a fault's choices, one after the other: "one fsync EIO".
template <typename Fault>
struct ChoicesText : PassOver {
  const Fault& fault;
  std::string text{Fault::name};

  void choice(const About&, auto, auto one) { add(std::invoke(one, fault)); }

 private:
  template <typename T>
  void add(const std::optional<T>& value) {
    if (value) add(*value);
  }
  void add(const auto& value) { text += fmt::format(" {}", word(value)); }
  static std::string word(const std::string& program) { return program; }
  static std::string word(const Selector& selector) { return to_string(selector); }
  static std::string_view word(HasWords auto value) { return name_of(value); }
};

}  // namespace

std::vector<std::string_view> kinds_of_faults() {
  std::vector<std::string_view> names;
  FaultKinds::for_each([&]<typename Spec>(std::type_identity<Spec>) { names.push_back(Spec::Fault::name); });
  return names;
}

std::string_view colour_of(std::string_view kind) {
  std::string_view colour;
  FaultKinds::for_each([&]<typename Spec>(std::type_identity<Spec>) {
    if (Spec::Fault::name == kind) colour = Spec::Fault::colour;
  });
  return colour;
}

Effect effect_of(const Fault& fault) {
  return std::visit([](const auto& one) { return one.effect; }, fault);
}

Effect effect_of(std::string_view kind) {
  Effect effect = Effect::request;
  FaultKinds::for_each([&]<typename Spec>(std::type_identity<Spec>) {
    if (Spec::Fault::name == kind) effect = Spec::Fault::effect;
  });
  return effect;
}

std::string_view area_of(std::string_view kind) {
  std::string_view area = kind;
  FaultKinds::for_each([&]<typename Spec>(std::type_identity<Spec>) {
    if (Spec::Fault::name == kind) area = Spec::Fault::area;
  });
  return area;
}

std::string kind_of(const Fault& fault) {
  return std::visit([](const auto& one) { return std::string(one.name); }, fault);
}

std::string to_string(const Fault& fault) {
  return std::visit(
      []<typename One>(const One& one) {
        if constexpr (requires { one.text(); }) {
          return one.text();
        } else {
          ChoicesText<One> choices{{}, one};
          One::Spec::describe(choices);
          return choices.text;
        }
      },
      fault);
}

Hurts hurts(const Fault& fault) {
  return std::visit(
      []<typename One>(const One&) {
        if constexpr (requires { One::hurts; }) {
          return One::hurts;
        } else {
          return Hurts::while_it_lasts;
        }
      },
      fault);
}

bool strikes_frozen(const Fault& fault) {
  return std::visit([]<typename One>(const One&) { return requires { requires One::strikes_frozen; }; }, fault);
}

bool heals_last(const Fault& fault) {
  return std::visit(
      []<typename One>(const One&) {
        if constexpr (requires { One::heals_last; }) {
          return One::heals_last;
        } else {
          return false;
        }
      },
      fault);
}

Mechanism mechanism_of(const Fault& fault) {
  return std::visit([]<typename One>(const One&) { return mechanism_of<One>(); }, fault);
}

}  // namespace ordeal::nemesis
