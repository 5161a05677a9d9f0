// Opens the place where a history is written: a file or standard output. If the name ends in .gz or .zst, the history
// is compressed. One thread.

#pragma once

#include <memory>
#include <string>

#include "checker/formats/byte_source.h"

namespace ordeal::harness {

// "-" is standard output. An existing file is overwritten. Throws std::system_error that names the file if it cannot be
// written; so does writing.
std::unique_ptr<checker::ByteSink> open_sink(const std::string& path);

}  // namespace ordeal::harness
