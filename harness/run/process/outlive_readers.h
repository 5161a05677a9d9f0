// Lets a run go on to its verdict when the reader of its output leaves, as in `ordeal run ... | head`.

#pragma once

namespace ordeal::harness {

// From now on, output to a reader that has left is dropped. By default SIGPIPE would end the program. Programs that are
// started later keep that default. Call it while there is only one thread.
void outlive_readers();

}  // namespace ordeal::harness
