// Puts the calling thread into another network namespace for the lifetime of this object. What it opens or spawns
// meanwhile belongs to that namespace for good. Other threads are not affected.

#pragma once

#include <string>

#include "nemesis/inject/descriptor.h"

namespace ordeal::nemesis {

class NamespaceVisit {
 public:
  // If the namespace cannot be entered, throws std::runtime_error with the name `node`.
  NamespaceVisit(int network_namespace, const std::string& node);
  ~NamespaceVisit();
  NamespaceVisit(const NamespaceVisit&) = delete;
  NamespaceVisit& operator=(const NamespaceVisit&) = delete;

 private:
  Descriptor home_;
};

}  // namespace ordeal::nemesis
