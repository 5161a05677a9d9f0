// Prints a document so that parse_document() reads the same values. Pure; any thread.

#pragma once

#include <string>

#include "harness/spec/schema/document.h"

namespace ordeal::harness {

std::string document_yaml(const YamlNode& root);

}  // namespace ordeal::harness
