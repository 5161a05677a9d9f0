// The causality curve of a deterministic run, as a section of its report. Pure; any thread.

#pragma once

#include "harness/report/html/markup.h"
#include "harness/verdict/diagnosis/causality.h"

namespace ordeal::harness {

Markup causality_section(const CausalityCurve& curve, const HistoryDigest& history);  // empty without points

}  // namespace ordeal::harness
