// Texts as users have them, and the events that the readers find in them.

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "checker/formats/byte_source.h"
#include "checker/formats/history_stream.h"

namespace ordeal::checker {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

// "0 invoke write x=5"; an error stands behind a '!'.
std::string shown(const Event& event) {
  const char* const types[] = {"invoke", "ok", "fail", "info"};
  return fmt::format("{} {} {} {}{}{}", event.process == nemesis_process ? "nemesis" : std::to_string(event.process),
                     types[static_cast<int>(event.type)], event.f, event.key ? *event.key + "=" : "",
                     to_string(event.value), event.error.empty() ? "" : " !" + event.error);
}

struct Understood {
  std::string format;
  std::vector<std::string> events, warnings;
};

Understood understood(const std::string& text, Keyed keyed = Keyed::automatic) {
  TextBytes bytes(text);
  const auto history = open_history(bytes, "h", keyed);
  Understood out{.format = history->format(), .events = {}, .warnings = {}};
  history->for_each([&](const Event& event) {
    out.events.push_back(shown(event));
    return true;
  });
  out.warnings = history->warnings();
  // The stream that a check reads gives the same events.
  std::size_t of_clients = 0;
  for (auto batch = history->next(); !batch.empty(); batch = history->next()) of_clients += batch.size();
  EXPECT_EQ(of_clients, static_cast<std::size_t>(std::count_if(out.events.begin(), out.events.end(), [](const auto& e) {
              return !e.starts_with("nemesis");
            })));
  return out;
}

std::vector<std::string> events_of_text(const std::string& text, Keyed keyed = Keyed::automatic) {
  return understood(text, keyed).events;
}

std::string refusal_of(const std::string& text) {
  try {
    return fmt::format("understood: {}", fmt::join(events_of_text(text), "; "));
  } catch (const FormatError& error) {
    return error.what();
  }
}

struct TextCase {
  std::string what, text;
  std::vector<std::string> events;
};

void expect_understood(const std::vector<TextCase>& cases) {
  for (const TextCase& c : cases) {
    SCOPED_TRACE(c.what);
    EXPECT_THAT(refusal_of(c.text), HasSubstr("understood")) << c.text;
    if (refusal_of(c.text).starts_with("understood")) {
      EXPECT_EQ(events_of_text(c.text), c.events);
    }
  }
}

TEST(UnderstoodTexts, AreJsonInAllItsLayouts) {
  const std::vector<std::string> write = {"0 invoke write 3", "0 ok write 3"};
  const std::string call = R"({"process":0,"type":"invoke","f":"write","value":3})",
                    answer = R"({"process":0,"type":"ok","f":"write","value":3})";
  expect_understood({
      {"a line each", call + "\n" + answer + "\n", write},
      {"the last newline is missing", call + "\n" + answer, write},
      {"carriage returns", call + "\r\n" + answer + "\r\n", write},
      {"carriage returns alone", call + "\r" + answer + "\r", write},
      {"a byte-order mark", "\xef\xbb\xbf" + call + "\n" + answer + "\n", write},
      {"an array", "[" + call + "," + answer + "]", write},
      {"an array over lines", "[\n  " + call + ",\n  " + answer + "\n]\n", write},
      {"an array without brackets", call + ",\n" + answer + "\n", write},
      {"objects over lines",
       "{\n  \"process\" : 0,\n  \"type\" : \"invoke\",\n  \"f\" : \"write\",\n  \"value\" : 3\n}\n" + answer, write},
      {"client for process", R"([{"client":0,"type":"invoke","f":"write","value":3}])", {"0 invoke write 3"}},
      {"op for f", R"([{"process":0,"type":"invoke","op":"write","value":3}])", {"0 invoke write 3"}},
      {"keywords of EDN that kept their colon",
       R"({"process":":nemesis","type":":info","f":":kill","value":null}
{"process":1,"type":":invoke","f":":txn","value":[[":r","x",null]]})",
       {"nemesis info kill nil", R"(1 invoke txn [["r", "x", nil]])"}},
      {"a cas that was answered with false",
       R"({"process":0,"type":"ok","f":"cas","value":false})",
       {"0 fail cas false !mismatch"}},
      {"a cas with named values",
       R"({"process":0,"type":"invoke","f":"cas","value":{"old":1,"new":2}})",
       {"0 invoke cas [1, 2]"}},
      {"words in upper case", R"({"PROCESS":4,"type":"INVOKE","F":"READ","value":null})", {"4 invoke read nil"}},
      {"all of its fields as texts",
       R"({"index":"0","process":"4","type":"invoke","f":"read"})",
       {"4 invoke read nil"}},
      {"an empty array", "[]", {}},
  });
}

TEST(UnderstoodTexts, HaveFurtherFieldsThatAreAccountedFor) {
  const auto with = [](const char* first, const char* second) {
    return fmt::format(R"({{"process":1,"type":"invoke","f":"write","value":3,{}}})"
                       "\n"
                       R"({{"process":1,"type":"ok","f":"write","value":3,{}}})",
                       first, second);
  };
  const std::vector<std::string> write = {"1 invoke write 3", "1 ok write 3"};
  expect_understood({{"an id", with(R"("op_id":2)", R"("op_id":2)"), write},
                     {"a constant", with(R"("run":7)", R"("run":7)"), write},
                     {"a nested node", with(R"("meta":{"node":"n2"})", R"("meta":null)"), write}});
  EXPECT_THAT(refusal_of(with(R"("run":7)", R"("run":8)")), HasSubstr("--field ROLE=run"));
}

TEST(UnderstoodTexts, AreStreamedIfAFurtherFieldIsTheSameInEveryLine) {
  const auto with_run = [](const char* run) {
    return fmt::format(R"({{"process":1,"type":"invoke","f":"read","run":7}})"
                       "\n"
                       R"({{"process":1,"type":"ok","f":"read","value":3{}}})",
                       run);
  };
  std::string lines;
  for (int i = 0; i < 5000; ++i) lines += with_run(R"(,"run":7)") + "\n";
  EXPECT_EQ(understood(lines).format, "JSON Lines");
  for (const char* run : {R"(,"run":70)", ""}) {
    for (const char* end : {"", "\n"})
      EXPECT_THAT(refusal_of(lines + with_run(run) + end), HasSubstr("ROLE=run")) << run;
  }
}

// More than 4 MiB of operations; `time` formats the number of an event.
std::string long_lines(const char* time, const char* f = "write") {
  std::string text;
  for (int event = 0; event < 80'000; ++event) {
    text += fmt::format(R"({{"process":0,"type":"{}","f":"{}","value":1,{}}}{})", event % 2 == 0 ? "invoke" : "ok", f,
                        fmt::format(fmt::runtime(time), event), event % 3 == 0 ? " \n" : "\n");  // for both parsers
  }
  return text;
}

TEST(UnderstoodTexts, AreStreamedWhateverTheNameAndTheFormOfTheirTimes) {
  const struct {
    const char* time;
    std::int64_t first, step;
  } table[] = {{R"("timestamp":17900000000000{:05})", 1'790'000'000'000'000'000, 1},
               {R"("time":1790000000.0000{:05})", 1'790'000'000'000'000'000, 1},
               {R"("ts":1790000000000.{:05})", 1'790'000'000'000'000'000, 10},
               {R"("timestamp":"1970-01-01T00:00:01.{:05}Z")", 1'000'000'000, 10'000}};
  for (const auto& [time, first, step] : table) {
    const std::string text = long_lines(time);
    TextBytes bytes(text);
    const auto history = open_history(bytes, "h");
    EXPECT_EQ(history->format(), "JSON Lines") << time;
    std::int64_t right = 0;
    history->for_all([&, first = first, step = step](const Event& event) {
      right += event.time.count() == first + right * step ? 1 : 0;
    });
    EXPECT_EQ(right, 80'000) << time;
  }
  EXPECT_EQ(understood(long_lines(R"("ts":1{:05})", "set")).events.front(), "0 invoke write 1");
}

TEST(UnderstoodTexts, AreWhatJepsenLogsAsJson) {
  EXPECT_THAT(understood(R"({"message":"0\t:invoke\t:write\t3","logger_name":"jepsen.util"}
{"message":"1\t:invoke\t:read\tnil\n2\t:invoke\t:read\tnil","logger_name":"demo.db"}
{"message":"0\t:ok\t:write\t3","logger_name":"jepsen.util"}
{"message":"0\t:inv)")
                  .events,
              ElementsAre("0 invoke write 3", "0 ok write 3"));
}

TEST(UnderstoodTexts, NumberTheirEventsThemselvesOrNot) {
  const auto indices = [](const std::string& text) {
    TextBytes bytes(text);
    const auto history = open_history(bytes, "h");
    std::vector<std::uint64_t> in_full, compact;
    history->for_each([&](const Event& event) {
      in_full.push_back(event.index);
      return true;
    });
    for (auto batch = history->next(); !batch.empty(); batch = history->next()) {
      for (const CompactEvent& event : batch) compact.push_back(event.index);
    }
    EXPECT_EQ(in_full, compact);
    return in_full;
  };
  const auto lines = [](const std::vector<std::string>& numbers) {
    std::string text;
    for (const std::string& number : numbers) {
      text += R"({"index":)" + number +
              R"(,"time":5,"process":1,"type":"ok","f":"read","key":"1","value":3,"node":"n1"})"
              "\n";
    }
    return text;
  };
  EXPECT_THAT(indices(lines({"0", "0", "0", "0", "0", "0"})), ElementsAre(0, 1, 2, 3, 4, 5));
  EXPECT_THAT(indices(lines({"-1", "-1", "null"})), ElementsAre(0, 1, 2));
  EXPECT_THAT(indices(lines({"7", "9", "12"})), ElementsAre(7, 9, 12));
}

TEST(UnderstoodTexts, SayTimesInManyWays) {
  for (const auto& [time, nanoseconds] : std::vector<std::pair<std::string, std::int64_t>>{
           {"-1", 0}, {"null", 0}, {"1.7E12", 1'700'000'000'000}, {"12.75", 12'750'000'000}, {"7", 7}}) {
    const std::string text = R"({"time":)" + time + R"(,"process":1,"type":"ok","f":"read"})";
    TextBytes bytes(text);
    EXPECT_EQ(open_history(bytes, "h")->next_in_full()->time.count(), nanoseconds) << time;
  }
  EXPECT_THAT(refusal_of(R"({"time":"12:00","process":1,"type":"ok","f":"read"})"),
              HasSubstr(R"(found the time "12:00" in the field time; expected a number)"));
}

TEST(UnderstoodTexts, AreEdnWhole) {
  const auto value = [](const std::string& text) {
    return refusal_of("{:process 0, :type :ok, :f :read, :value " + text + "}");
  };
  const std::vector<std::pair<std::string, std::string>> values = {
      {R"(\a)", R"("a")"},
      {R"(\newline)", R"("\n")"},
      {R"(\u0041)", R"("A")"},
      {"\\)", "\")\""},
      {"3/2", "1.5"},
      {"4/2", "2"},
      {"-3/2", "-1.5"},
      {"0x7f00aa10", "2130749968"},
      {"-0x10", "-16"},
      {"017", "15"},
      {"2r101", "5"},
      {"36rZZ", "1295"},
      {"0xffffffffffffffffff", "4722366482869645213695"},
      {"12N", "12"},
      {"1.50M", "1.5"},
      {"1e3", "1000"},
      {"1E-2", "0.01"},
      {"+5", "5"},
      {"18446744073709551615N", "18446744073709551615"},
      {"##Inf", R"("##Inf")"},
      {"##-Inf", R"("##-Inf")"},
      {"##NaN", R"("##NaN")"},
      {"\"two\nlines\"", R"("two\nlines")"},
      {"\"\x1b[31mred\"", R"("\u001b[31mred")"},
      {"#{3 1 2}", "[1, 2, 3]"},
      {"#{:b \"a\"}", R"(["a", "b"])"},
      {"#inst \"2026-03-01\"", R"("2026-03-01")"},
      {"#uuid \"f81d\"", R"("f81d")"},
      {"#my.Record{:a 1}", R"({"a": 1})"},
      {"#object[java.lang.Object 0x5 \"x\"]", R"(["java.lang.Object", 5, "x"])"},
      {"#<Timeout <1> x>", R"("Timeout <1> x")"},
      {"#:user{:a 1 :b/c 2}", R"({"user/a": 1, "b/c": 2})"},
      {"#\"a+\"", R"("a+")"},
      {"^{:line 3} [1]", "[1]"},
      {"^String x", R"("x")"},
      {"[1 #_ #_ 2 3 4]", "[1, 4]"},
      {"[1 ;; no\r 2]", "[1, 2]"},
      {"{1 :a, \"1\" :b}", R"({"1": "a", "1 as text": "b"})"},
  };
  for (const auto& [text, expected] : values) EXPECT_EQ(value(text), "understood: 0 ok read " + expected) << text;
  EXPECT_THAT(value("09"),
              HasSubstr("found the number 09; expected an integer, or a number within the range of a double"));
  EXPECT_THAT(value("7f00"), HasSubstr("found the number 7f00"));
  EXPECT_THAT(value("1/0"), HasSubstr("found the number 1/0"));
}

TEST(UnderstoodTexts, NeedNoProcessesIfTheirOperationsDoNotOverlap) {
  const std::string read = "{:type :invoke :f :read}", answer = "{:type :ok :f :read :value 1}";
  EXPECT_THAT(events_of_text(read + answer + read + answer),
              ElementsAre("0 invoke read nil", "0 ok read 1", "1 invoke read nil", "1 ok read 1"));
  EXPECT_THAT(refusal_of(read + read + answer), HasSubstr("is still pending"));
  EXPECT_THAT(refusal_of(read + answer + answer), HasSubstr("has no pending operation"));
}

TEST(UnderstoodTexts, AreWhatJepsenPrints) {
  expect_understood({
      {"its records",
       "#jepsen.history.Op{:index 0, :time 1, :type :invoke, :process 0, :f :write, :value 1}\n"
       "#jepsen.history.Op{:index 1, :type :info, :process :nemesis, :f nil, :value nil}\n",
       {"0 invoke write 1", "nemesis info nil nil"}},
      {"transactions without a name",
       "[{:type :invoke, :process 0, :value [[:append 1 5] [:r 2 nil]]}]",
       {R"(0 invoke txn [["append", 1, 5], ["r", 2, nil]])"}},
      {"history.txt",
       "0\t:invoke\t:write\t5\n:nemesis\t:info\t:start\t[:isolated {\"a\" #{\"b\"}}]\n0\t:info\t:write\t5\t:timeout\n"
       "1\t:ok\t:read\t:a\n",
       {"0 invoke write 5", R"(nemesis info start ["isolated", {"a": ["b"]}])", "0 info write 5 !timeout",
        R"(1 ok read "a")"}},
      {"the first logs",
       "INFO  jepsen.util - 4\t:invoke\t:cas\t[3 0]\nINFO  jepsen.util - 4   :info   :cas    :timed-out\n",
       {"4 invoke cas [3, 0]", "4 info cas nil !timed-out"}},
      {"logs since 2016",
       "2016-03-01 10:00:00,100{GMT}\tINFO\t[jepsen worker 0] jepsen.util: 0\t:invoke\t:write\t3\n"
       "2016-03-01 10:00:00,200{GMT}\tWARN\t[jepsen worker 0] jepsen.core: Process 0 crashed\njava.lang.Exception: x\n"
       "\tat clojure.core$eval.invoke(core.clj:1)\n",
       {"0 invoke write 3"}},
      {"logs since 2018",
       "INFO [2026-03-01 10:00:00,200] jepsen worker 0 - jepsen.util 0\t:invoke\t:write\t1\n",
       {"0 invoke write 1"}},
      {"a console with colours",
       "\x1b[32mINFO\x1b[0m\t[jepsen worker 0] jepsen.util: 0\t:ok\t:write\t3\n",
       {"0 ok write 3"}},
      {"an error that is a sentence",
       "0\t:fail\t:write\t3\tConnection refused (by n1)\n",
       {"0 fail write 3 !Connection refused (by n1)"}},
      {"a text over lines",
       "0\t:invoke\t:write\t\"a\nb\"\n0\t:ok\t:write\t\"a\nb\"\n",
       {R"(0 invoke write "a\nb")", R"(0 ok write "a\nb")"}},
      {"what the nemesis says to people",
       "0\t:ok\t:read\t3\n:nemesis\t:info\t:start\tCut off {:n1 #{\n",
       {"0 ok read 3", R"(nemesis info start "Cut off {:n1 #{")"}},
      {"carriage returns", "0\t:invoke\t:write\t5\r\n0\t:ok\t:write\t5\r\n", {"0 invoke write 5", "0 ok write 5"}},
  });
}

TEST(UnderstoodTexts, AreCutWhereTheirWriterWasKilled) {
  const std::string call = R"({"process":0,"type":"invoke","f":"write","value":3})";
  for (const std::string& text : std::vector<std::string>{"[" + call + ",", "[" + call + R"(,{"process":0,"ty)",
                                                          "{\n" + call.substr(1) + "\n{\n\"pro",
                                                          "[{:process 0, :type :invoke, :f :write, :value 3}",
                                                          "{:process 0, :type :invoke, :f :write, :value 3}\n{:pro",
                                                          std::string("0\t:invoke\t:write\t3\n0\t:ok\t:wri\t\"")}) {
    const Understood cut = understood(text);
    EXPECT_THAT(cut.events, ElementsAre("0 invoke write 3")) << text;
    EXPECT_EQ(cut.warnings.size(), 1U) << text;
  }
}

TEST(KeyedValues, AreToldByReadsThatAreCalledWithAKey) {
  const std::string keyed =
      "{:process 0, :type :invoke, :f :write, :value [7 1]}\n{:process 0, :type :ok, :f :write, :value [7 1]}\n"
      "{:process 1, :type :invoke, :f :cas, :value [\"b\" [1 2]]}\n{:process 1, :type :ok, :f :cas, :value [\"b\" [1 "
      "2]]}\n"
      "{:process 0, :type :invoke, :f :cas, :value [7 1 3]}\n{:process 0, :type :fail, :f :cas, :value [7 1 3]}\n"
      "{:process 2, :type :info, :process :nemesis, :f :start, :value [1 2]}\n"
      "{:process 0, :type :invoke, :f :read, :value [7 nil]}\n{:process 0, :type :ok, :f :read, :value [7 [7 1]]}\n"
      "{:process 0, :type :invoke, :f :read, :value [7 nil]}\n{:process 0, :type :info, :f :read, :value nil}\n";
  const Understood history = understood(keyed);
  EXPECT_EQ(history.format, "EDN with keys in its values, [key value]");
  EXPECT_THAT(history.events,
              ElementsAre("0 invoke write 7=1", "0 ok write 7=1", "1 invoke cas b=[1, 2]", "1 ok cas b=[1, 2]",
                          "0 invoke cas 7=[1, 3]", "0 fail cas 7=[1, 3]", "nemesis info start [1, 2]",
                          "0 invoke read 7=nil", "0 ok read 7=[7, 1]", "0 invoke read 7=nil", "0 info read 7=nil"));
  EXPECT_THAT(events_of_text(keyed, Keyed::no)[0], "0 invoke write [7, 1]");
}

TEST(KeyedValues, AreNoPairsThatARegisterHolds) {
  for (const std::string text : {
           ("{:process 0, :type :invoke, :f :write, :value [7 1]}\n{:process 0, :type :ok, :f :write, :value [7 1]}\n"
            "{:process 0, :type :invoke, :f :read, :value nil}\n{:process 0, :type :ok, :f :read, :value [7 1]}\n"),
           "{:process 0, :type :invoke, :f :write, :value [7 nil]}\n{:process 0, :type :invoke, :f :read}\n",
           "{:process 0, :type :invoke, :f :cas, :value [1 nil]}\n{:process 0, :type :ok, :f :cas, :value [1 nil]}\n",
           "{:process 0, :type :invoke, :f :write, :value [7 1]}\n{:process 0, :type :ok, :f :write, :value [7 1]}\n",
           "{:process 0, :type :invoke, :f :txn, :value [[:r 1 nil] [:w 2 3]]}\n",
       }) {
    EXPECT_EQ(understood(text).format, "EDN") << text;
  }
  EXPECT_THAT(events_of_text("{:process 0, :type :invoke, :f :write, :value [7 1]}\n", Keyed::tuples),
              ElementsAre("0 invoke write 7=1"));
}

TEST(KeyedValues, MayHoldVersionsThatNoModelKnows) {
  const Understood keyed = understood(
      "{:process 0, :type :invoke, :f :write, :value [7 [nil 4]]}\n{:process 0, :type :ok, :f :write, :value [7 [1 "
      "4]]}\n"
      "{:process 0, :type :invoke, :f :cas, :value [7 [nil [4 5]]]}\n{:process 0, :type :ok, :f :cas, :value [7 [2 [4 "
      "5]]]}\n"
      "{:process 0, :type :invoke, :f :read, :value [7 [nil nil]]}\n{:process 0, :type :ok, :f :read, :value [7 [2 "
      "5]]}\n");
  EXPECT_EQ(keyed.format, "EDN with keys and versions in its values, [key [version value]]");
  EXPECT_THAT(keyed.events, ElementsAre("0 invoke write 7=4", "0 ok write 7=4", "0 invoke cas 7=[4, 5]",
                                        "0 ok cas 7=[4, 5]", "0 invoke read 7=nil", "0 ok read 7=5"));
  EXPECT_THAT(events_of_text("{:process 0, :type :invoke, :f :read, :value [nil nil]}\n"
                             "{:process 0, :type :ok, :f :read, :value [3 4]}\n"),
              ElementsAre("0 invoke read nil", "0 ok read 4"));
}

TEST(KeyedValues, AreReadInPiecesToo) {
  std::string lines;
  for (int i = 0; i < 20'000; ++i) {
    const std::string process = std::to_string(i % 5), key = std::to_string(i % 13), value = std::to_string(i);
    const bool reads = i % 3 == 0;
    const std::string f = reads ? "read" : "write";
    lines += R"({"process":)" + process + R"(,"type":"invoke","f":")" + f + R"(","value":[)" + key + "," +
             (reads ? "null" : value) + "]}\n" + R"({"process":)" + process + R"(,"type":"ok","f":")" + f +
             R"(","value":[)" + key + "," + value + "]}\n";
  }
  TextBytes bytes(lines);
  const auto history = open_history(bytes, "h", Keyed::automatic);
  EXPECT_EQ(history->format(), "JSON Lines with keys in its values, [key value]");
  std::size_t events = 0;
  for (auto batch = history->next(); !batch.empty(); batch = history->next()) events += batch.size();
  EXPECT_EQ(events, 40'000U);
  EXPECT_EQ(history->vocabulary().keys(), 13U);
  EXPECT_LT(history->vocabulary().bytes(), 10'000U);
  const History fetched = history->fetch([](const CompactEvent& event) { return event.index == 30'001; }, 30'001);
  ASSERT_EQ(fetched.size(), 1U);
  EXPECT_EQ(shown(fetched[0]), "0 ok read 11=15000");
}

TEST(KeyedValues, NameTheCallThatHasNoKey) {
  EXPECT_THAT(
      [] {
        return events_of_text(
            "{:process 0, :type :invoke, :f :write, :value [7 1]}\n{:process 1, :type :invoke, :f :read, :value 5}\n",
            Keyed::tuples);
      },
      testing::ThrowsMessage<FormatError>(
          HasSubstr("h: event 1: found process 1's read invoked with 5; expected [key value]")));
}

TEST(Refusals, NameTheRealCause) {
  const std::vector<std::pair<std::string, std::string>> cases = {
      {std::string("\xff\xfe{\0\"\0", 6),
       "h:1:1: found UTF-16 text; expected UTF-8; convert the file with iconv -f UTF-16"},
      {std::string("{\0\"\0p\0", 6), "binary data or UTF-16 text; expected UTF-8"},
      {"<!DOCTYPE html>\n<html>", "h:1:1: found a web page or XML; expected a history; if you saved a page"},
      {"who,what,when\n0,write,3\n",
       "a table with a header such as process,type,f,value (declare other names with --field"},
      {"0,invoke,write,3\n",
       R"(found "0,invoke,write,3"; expected a history: JSON, EDN, Jepsen's log, or a table with a header)"},
      {"PK\x03\x04zip", "found a zip archive or a spreadsheet"},
      {"JEPSEN\x01", "found Jepsen's binary format; expected the history.edn"},
      {"nodes: 3\n", R"(h:1:1: found "nodes: 3"; expected a history: JSON)"},
      {R"([{"ClientId":1,"Input":{"op":1},"Call":1,"Output":{},"Return":2}])", "--field op=Input.op:1=MEANING"},
  };
  for (const auto& [text, cause] : cases) EXPECT_THAT(refusal_of(text), HasSubstr(cause)) << text;
  for (const std::string blank : {"", "\r\r", "\n", "  \t"}) {
    EXPECT_THAT(understood(blank).events, IsEmpty());
    EXPECT_THAT(understood(blank).warnings, ElementsAre("h: the file is empty"));
  }
}

}  // namespace
}  // namespace ordeal::checker
