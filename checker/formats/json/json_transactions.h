// Parses lines with transactions straight into atoms, without creating Events or Values.  Not thread-safe.
//
//   {"index":13,"process":3,"type":"ok","f":"txn","value":[["r",7,[1,2]],["append",7,3]]}\n
//
// Accepts the fields in any order, one blank after a colon or comma, as Python writes them, whole numbers from 0, null,
// and strings without escapes. It refuses every other line, valid or not, and the caller then uses the parser of
// json_lines.h. What it accepts it reads as that parser does; a test compares the two.

#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

#include "checker/transactions/plain_transaction.h"
#include "checker/vocabulary.h"

namespace ordeal::checker {

class JsonTransactions {
 public:
  // Parses the line at `at` and returns where the next one begins; nullptr: refused. `transaction` is valid until the
  // next call; its index is 0 if the line has none. New words go into `vocabulary`. A zero byte must end the text, and
  // PieceReader::padding bytes from there on must be readable.
  const char* scan(const char* at, PlainTransaction& transaction, Vocabulary& vocabulary);
  // Further fields of the line that was scanned last.
  std::uint64_t time() const { return time_; }
  std::string_view error() const { return error_; }

 private:
  const char* scan_accesses(const char* at, Vocabulary& vocabulary);
  const char* scan_access(const char* at, Vocabulary& vocabulary);
  const char* scan_list(const char* at, Vocabulary& vocabulary);

  struct Part {  // a range of elements_
    std::size_t begin, size;
  };
  std::vector<PlainAccess> accesses_;
  std::vector<Part> lists_;  // the lists that each access read
  std::vector<Atom> elements_;
  std::uint64_t time_ = 0;
  std::string_view error_;
};

}  // namespace ordeal::checker
