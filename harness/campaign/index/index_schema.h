// The tables of a store's index, and their upgrades from every earlier version. One thread; several processes may share
// the file.

#pragma once

#include "harness/campaign/index/database.h"

namespace ordeal::harness {

// Creates or upgrades the tables in one transaction. Throws ConfigError if a newer version has written them.
void upgrade_index(Database& database);

// Makes the file smaller if a quarter of it is free, which SQLite never does by itself.
void release_free_pages(Database& database);

}  // namespace ordeal::harness
