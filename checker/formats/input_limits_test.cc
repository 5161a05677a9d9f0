#include "checker/formats/input_limits.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "checker/formats/history_stream.h"

namespace ordeal::checker {
namespace {

// A text followed by `filler`, repeated without end.
class EndlessBytes final : public ByteSource {
 public:
  EndlessBytes(std::string start, const std::string& filler) : text_(std::move(start)), loop_(text_.size()) {
    while (text_.size() < mebibyte) text_ += filler;
  }
  std::size_t read(std::span<char> into) override {
    if (at_ == text_.size()) at_ = loop_;
    const std::size_t size = text_.copy(into.data(), into.size(), at_);
    at_ += size;
    return size;
  }
  void rewind() override { at_ = 0; }

 private:
  std::string text_;
  std::size_t loop_, at_ = 0;
};

std::string limit_reached_by(ByteSource&& bytes, std::size_t memory) {
  try {
    open_history(bytes, "h", Keyed::no, {}, ReadMemory(memory))->for_each([](const Event&) { return true; });
    return "none";
  } catch (const InputTooLarge& error) {
    return error.what();
  }
}

TEST(InputLimits, EndTheReadingOfEndlessInput) {
  const std::string event = R"({"process":0,"type":"invoke","f":"read"})";
  EXPECT_THAT(limit_reached_by(EndlessBytes("", "a"), 100 * mebibyte),
              testing::StartsWith("h:1: a line exceeds the limit of 64 MiB"));
  EXPECT_THAT(limit_reached_by(EndlessBytes(event + "\n{\"value\":\"", "a"), 100 * mebibyte),
              testing::StartsWith("h:2: a line exceeds"));
  EXPECT_THAT(limit_reached_by(EndlessBytes("", "y\n"), 0),
              testing::StartsWith("h: reading this file needs more than the memory limit of 64 MiB"));
}

TEST(InputLimits, KeepAValueWithinTheMemoryLimitInEveryTextFormat) {
  std::string list = "[";
  for (std::size_t i = 0; i < ReadMemory(0).elements(); ++i) list += "1,";
  list += "1]";
  for (const auto& [before, after] :
       std::vector<std::pair<std::string, std::string>>{{R"({"process":0,"type":"invoke","f":"write","value":)", "}\n"},
                                                        {R"([{"process":0,"type":"invoke","f":"write","value":)", "}]"},
                                                        {"{:process 0, :type :invoke, :f :write, :value ", "}\n"},
                                                        {"0\t:invoke\t:write\t", "\n"},
                                                        {"process,type,f,value\n0,invoke,write,\"", "\"\n"}}) {
    const std::string text = before + list + after;
    EXPECT_THAT(limit_reached_by(TextBytes(text), 0), testing::HasSubstr("needs more than the memory limit")) << before;
    EXPECT_EQ(limit_reached_by(TextBytes(text), 256 * mebibyte), "none") << before;
  }
}

TEST(InputLimits, AllowAnyExpansionOfSmallDataAndUsualExpansionOfLargeData) {
  EXPECT_NO_THROW(check_expansion("h", 100, free_expansion));
  EXPECT_NO_THROW(check_expansion("h", free_expansion, 100 * free_expansion));
  EXPECT_THROW(check_expansion("h", free_expansion / 1025, free_expansion + 1), InputTooLarge);
}

}  // namespace
}  // namespace ordeal::checker
