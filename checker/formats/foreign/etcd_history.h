// Translates etcd's requests into a history for kv-revisions, for witnesses and `ordeal convert`. Pure; any thread.
//
// A request becomes the operations that it consists of, all at the time of the request, each by a process of its own:
//
//   a read of a range       a get of each key that it shows, and of each that it could have shown
//   a transaction           the branch that was taken; a condition that held is a get at the revision before it
//   a lease is revoked      deletes of the keys that it had
//
// Everything else is left out, so the history cannot prove a report valid; checker/etcd/check_report.h does that.
//
// etcd gives all changes of a transaction the same revision, but in kv-revisions each change has its own. So after a
// transaction of three changes, every revision is two higher here than in the report.

#pragma once

#include <string>

#include "checker/etcd/report.h"
#include "checker/formats/history_reader.h"

namespace ordeal::checker {

// Throws FormatError if most changes were made by unrecorded clients, because then the file is that of a single client.
HistoryFile etcd_history(const etcd::Report& recorded, const std::string& file_name);

}  // namespace ordeal::checker
