#include "harness/report/text/consistency_words.h"

#include <gtest/gtest.h>

#include "checker/pipeline/catalogue.h"

namespace ordeal::harness {
namespace {

TEST(PromiseWords, AreThereForWhateverJudgesAHistory) {
  for (const checker::Judge& judge : checker::judges()) {
    const std::string words = promise_words(judge.name);
    EXPECT_TRUE(words.ends_with('.')) << judge.name << ": " << words;
  }
  EXPECT_EQ(promise_words("monotonic-reads"),
            "Per key: a process never reads a value older than one that it has already read.");
  EXPECT_EQ(promise_words("no such check"), "");
}

}  // namespace
}  // namespace ordeal::harness
