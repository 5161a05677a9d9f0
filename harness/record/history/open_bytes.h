// Opens the bytes of a history from outside: a file, standard input, or the folder of another tool
// (history_directory.h); plain, gzip or zstd. One thread.
//
// Compression is recognised by the first bytes, not by the name. Input that cannot be read twice (standard input, a
// pipe) is kept as it is read: up to a mebibyte in memory, beyond that in an unnamed temporary file.

#pragma once

#include <memory>
#include <string>

#include <vector>
#include "checker/formats/byte_source.h"

namespace ordeal::harness {

// "-" is standard input. Throws std::system_error that names the file if it cannot be opened. Reading throws the same
// if the file cannot be read, and checker::FormatError if compressed data is cut off or damaged.
std::unique_ptr<checker::ByteSource> open_bytes(const std::string& path);

// The files or directories that the clients of one test wrote; see ByteSource::files().
std::unique_ptr<checker::ByteSource> open_joined(const std::vector<std::string>& paths);

// The name for messages: "standard input" for "-", else the path.
std::string shown_name(const std::string& path);

}  // namespace ordeal::harness
