// exchanges.jsonl: the requests and responses of the operations that a run's findings name. Any thread.

#pragma once

#include <filesystem>
#include <vector>

#include "harness/record/results/exchange.h"

namespace ordeal::harness {

class ExchangeLog;
struct Results;

// Saves the operations of each witness, and those whose events a finding cites, with secrets redacted. Writes no file
// if there are none. The most important operations come first, up to about 4 MiB. Throws like write_file().
void save_exchanges(const std::filesystem::path& run, const Results& results, ExchangeLog& log);

// Empty if the file is missing. Skips malformed lines.
std::vector<OperationExchanges> load_exchanges(const std::filesystem::path& run);

}  // namespace ordeal::harness
