#include "harness/report/html/witness_timeline.h"

#include <gtest/gtest.h>

#include <string>

#include "harness/record/results/witness_text.h"
#include "harness/report/testing/sample_runs.h"
#include "harness/report/testing/text_parts.h"
#include "harness/report/testing/well_formed.h"

namespace ordeal::harness {
namespace {

using checker::Event;
using checker::EventType;
using checker::Witness;

// The sample's story after `writes` more writes, one after the other by five processes.
Witness long_story(std::size_t writes) {
  Witness witness = sample_witness();
  for (std::size_t at = 0; at < 2 * writes; ++at) {
    witness.operations.push_back({.index = at,
                                  .time = std::chrono::seconds(12) + std::chrono::microseconds(900 * at),
                                  .process = static_cast<checker::Process>(20 + at / 2 % 5),
                                  .type = at % 2 == 0 ? EventType::invoke : EventType::ok,
                                  .f = "write",
                                  .value = static_cast<std::int64_t>(at / 2)});
  }
  return witness;
}

TEST(WitnessTimeline, ADozenOperationsInARowFitThePageSoThatTheImpossibleOneIsSeen) {
  for (const std::size_t writes : {0U, 3U, 7U}) {
    EXPECT_FALSE(contains(witness_timeline(long_story(writes), "w").str(), "from-end")) << writes;
  }
}

TEST(WitnessTimeline, WhatIsWiderThanThePageOpensAtItsEnd) {
  EXPECT_TRUE(contains(witness_timeline(long_story(25), "w").str(), "scroll from-end"));
}

TEST(WitnessTimeline, TheImpossibleOperationIsMarkedEvenWhenTheEvidenceLeavesItOut) {
  Witness witness = sample_witness();
  witness.operations.resize(7);
  const std::string html = witness_timeline(witness, "w").str();
  EXPECT_EQ(why_not_well_formed(html), "");
  EXPECT_TRUE(contains(html, "read → 38 ✗"));
}

TEST(WitnessTimeline, ALaneNamesTheNodesThatRespondedAfterARedirect) {
  Witness witness = long_story(6);  // process 20 writes twice
  for (Event& event : witness.operations) {
    if (event.process < 20) continue;
    event.node = event.type == EventType::invoke ? "n7" : event.index < 10 ? "n8" : "n9";
  }
  const std::string html = witness_timeline(witness, "w").str();
  EXPECT_TRUE(has_parts(html, {">n8</text>", ">n8,n9</text>"}));
  EXPECT_FALSE(contains(html, "n7"));
}

TEST(WitnessTimeline, EvidenceWithoutOperationsDrawsNothing) {
  EXPECT_EQ(witness_timeline(Witness{}, "w").str(), "");
}

// In a document of its own: every text where it belongs, and nothing that a hostile history could smuggle in.
TEST(WitnessSvg, IsAWellFormedDocumentWhateverTheHistoryHolds) {
  const std::string hostile = "</svg><script>alert(1)</script>]]>&\"'\x01\xff";
  Witness witness = sample_witness();
  witness.key = witness.explanation = hostile;
  witness.last_states = {hostile};
  for (Event& event : witness.operations) {
    event.value = hostile;
    event.f = event.node = event.error = hostile;
  }
  const std::string svg = witness_svg(witness);
  EXPECT_EQ(why_not_well_formed(svg), "");
  EXPECT_FALSE(contains(svg, "<script"));
  EXPECT_TRUE(svg.starts_with("<svg xmlns=\"http://www.w3.org/2000/svg\" role=\"img\""));
  EXPECT_TRUE(contains(svg, "prefers-color-scheme: dark"));
}

TEST(WitnessSvg, OfAWitnessWithoutOperationsIsADocumentStill) {
  EXPECT_EQ(why_not_well_formed(witness_svg(Witness{})), "");
}

TEST(WitnessTimeline, NumbersAnOrderOfAllButTheImpossibleOperation) {
  Witness witness = sample_witness();
  witness.order = {};
  EXPECT_FALSE(contains(witness_timeline(witness, "w").str(), "class=\"point\""));
  witness.order = {48'210, 48'213, 48'215};
  const std::string html = witness_timeline(witness, "w").str();
  EXPECT_EQ(why_not_well_formed(html), "");
  EXPECT_TRUE(contains(html, "linearization point 3"));
  EXPECT_FALSE(contains(html, "linearization point 4"));
  EXPECT_TRUE(contains(html, "The numbered dots"));
}

TEST(WitnessText, OfALongAnswerOnlyWhatTheEvidenceIsAboutIsTold) {
  Witness witness = sample_witness();
  witness.operations[0].f = "add";
  witness.operations[0].value = 5;
  const PairedOperation read{.call = &witness.call, .completion = &witness.completion};
  EXPECT_EQ(answer_text(read, witness), "38");
  checker::List elements;
  for (int element = 1; element < 5; ++element) elements.emplace_back(element);
  witness.completion.value = elements;
  EXPECT_EQ(answer_text(read, witness), "[1, 2, 3, 4]");
  for (int element = 6; element < 50; ++element) elements.emplace_back(element);
  witness.completion.value = elements;
  EXPECT_EQ(answer_text(read, witness), "48 elements, without 5");
  elements.emplace_back(5);
  witness.completion.value = elements;
  EXPECT_EQ(answer_text(read, witness), "49 elements, with 5");
}

TEST(WitnessText, KeepsTheOperationsNearestBeforeTheImpossibleOne) {
  const Witness witness = long_story(100);
  checker::History events = evidence(witness);
  EXPECT_EQ(keep_nearest(events, witness, 3), 102U);
  const std::vector<PairedOperation> kept = paired_operations(events);
  ASSERT_EQ(kept.size(), 3U);
  EXPECT_TRUE(is_impossible(kept[2], witness));
  EXPECT_EQ(operation_line(kept[2], true), "  12.049000 s to 12.049870 s  process 3 at n4   read → 38");
  EXPECT_EQ(operation_line(kept[2], false), "  event 48217  process 3 at n4   read → 38");
}

}  // namespace
}  // namespace ordeal::harness
