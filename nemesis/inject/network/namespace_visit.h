// Puts the calling thread into another network namespace for the lifetime of this object. What it opens or spawns
// meanwhile belongs to that namespace for good. Other threads are not affected.

#pragma once

#include <string>

#include "os/descriptor.h"

namespace ordeal::nemesis {

class NamespaceVisit {
 public:
  // If the namespace cannot be entered, throws std::runtime_error with the name `node`.
  NamespaceVisit(int network_namespace, const std::string& node);
  ~NamespaceVisit();
  NamespaceVisit(const NamespaceVisit&) = delete;
  NamespaceVisit& operator=(const NamespaceVisit&) = delete;

 private:
  os::Descriptor home_;
};

// Returns what `action` returns in that namespace.
auto in_namespace(int network_namespace, const std::string& node, const auto& action) {
  const NamespaceVisit visit(network_namespace, node);
  return action();
}

}  // namespace ordeal::nemesis
