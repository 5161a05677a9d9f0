// Explains to a person why a register's values cannot be put into one order.  Pure; any thread.

#pragma once

#include <string>
#include <vector>

#include "checker/evidence.h"
#include "checker/sessions/value_order.h"
#include "checker/vocabulary.h"

namespace ordeal::checker {

// "7 came before 9, as process 1 read 7 (events 2 to 3) and then 9 (events 8 to 9). 9 came before 7, as ..."
std::string in_words(const OrderFault& fault, const RegisterOperations& operations, const Vocabulary& vocabulary);

// The operations that prove the fault.
std::vector<OperationPlace> places_of(const OrderFault& fault, const RegisterOperations& operations);

}  // namespace ordeal::checker
