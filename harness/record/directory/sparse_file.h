// Turns the zeros in a file into holes, which need no disk. It keeps its length and reads as before. Nodes allocate
// their logs in advance, so that most of a failed run's folder is zeros. Any thread.

#pragma once

#include <filesystem>

namespace ordeal::harness {

// Does nothing if the file cannot be opened for writing, or where the file system knows no holes.
void make_sparse(const std::filesystem::path& file);

}  // namespace ordeal::harness
