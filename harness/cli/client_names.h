// Puts the names that a history gives its clients back into the evidence. Pure; any thread.
//
// Checks know only process numbers. Where these differ from the names in the file (HistoryNotes::clients), "process 2"
// becomes "client alice".

#pragma once

#include <map>
#include <string>
#include <string_view>

#include "checker/verdict.h"

namespace ordeal::harness {

using ClientNames = std::map<checker::Process, std::string>;

// Text between two quotation marks on a line is a value from the history, and stays unchanged.
std::string with_client_names(std::string_view text, const ClientNames& names);

void name_clients(checker::Finding& finding, const ClientNames& names);

}  // namespace ordeal::harness
