// Reads gzip and zstd data as the bytes that it contains, and writes bytes as such data. One thread.

#pragma once

#include <memory>
#include <string>

#include "checker/formats/byte_source.h"

namespace ordeal::harness {

// `compressed` must be at its beginning. Data of several members (gzip) or frames (zstd) is read to its end. If it is
// cut off or damaged, reading throws checker::FormatError with name and byte; if it expands beyond the
// limit of checker/formats/input_limits.h, checker::InputTooLarge.
std::unique_ptr<checker::ByteSource> gunzipped(std::unique_ptr<checker::ByteSource> compressed, std::string name);
std::unique_ptr<checker::ByteSource> unzstded(std::unique_ptr<checker::ByteSource> compressed, std::string name);

std::unique_ptr<checker::ByteSink> gzipped(std::unique_ptr<checker::ByteSink> out);
std::unique_ptr<checker::ByteSink> zstded(std::unique_ptr<checker::ByteSink> out);

}  // namespace ordeal::harness
