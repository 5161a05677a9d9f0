// The temporary folder of the nemesis' tests, which may not include the harness, under the harness' name.

#pragma once

#include "nemesis/inject/testing/temporary_directory.h"

namespace ordeal::harness {

using nemesis::content_of;
using nemesis::TemporaryDirectory;

}  // namespace ordeal::harness
