// A field of an event's value, if it has the expected type: reports must cope with any history. Pure; any thread.

#pragma once

#include <string>

#include "checker/value.h"

namespace ordeal::harness {

// nullptr: `map` is no map, has no such field, or that has another type.
template <typename T>
const T* field_if(const checker::Value& map, const std::string& name) {
  const checker::Value* value = map.find(name);
  return value == nullptr ? nullptr : value->get_if<T>();
}

template <typename T>
T field_or(const checker::Value& map, const std::string& name, const T& otherwise = T()) {
  const T* found = field_if<T>(map, name);
  return found == nullptr ? otherwise : *found;
}

}  // namespace ordeal::harness
