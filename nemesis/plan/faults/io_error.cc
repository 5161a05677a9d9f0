#include "nemesis/plan/faults/io_error.h"

namespace ordeal::nemesis {

const Words<DiskCall>& words(DiskCall) {
  static const Words<DiskCall> table{
      {DiskCall::write, "write", "Calls that write, truncate or extend a file"},
      {DiskCall::fsync, "fsync", "Calls that sync a file or directory"},
      {DiskCall::rename, "rename", "Calls that rename a file"},
      {DiskCall::read, "read", "Calls that read a file"},
      {DiskCall::unlink, "unlink", "Calls that remove a file or directory"},
  };
  return table;
}

const Words<DiskError>& words(DiskError) {
  static const Words<DiskError> table{
      {DiskError::eio, "EIO", "Input/output error"},
      {DiskError::enospc, "ENOSPC", "No space left on device"},
  };
  return table;
}

std::vector<IoError> IoErrorSpec::choices() const {
  std::vector<IoError> all;
  for (const DiskError error : errors)
    for (const DiskCall call : calls)
      for (const Selector& target : targets)
        all.push_back({target, call, call == DiskCall::read ? DiskError::eio : error, once});
  return all;
}

}  // namespace ordeal::nemesis
