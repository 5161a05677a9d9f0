#include "checker/formats/history_reader.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <limits>

#include "checker/formats/history_stream.h"
#include "checker/formats/jepsen/edn.h"
#include "checker/formats/json/json_lines.h"
#include "checker/testing/histories.h"

namespace ordeal::checker {
namespace {

std::string error_of(std::string_view text) {
  try {
    read_history(text, "h");
  } catch (const FormatError& error) {
    return error.what();
  }
  return "accepted";
}

const char* const json =
    R"({"index":12,"time":1250034100,"process":3,"type":"invoke","f":"cas","key":"7","value":[41,42],"node":"n2"}
{"index":13,"time":1253100400,"process":3,"type":"info","f":"cas","key":"7","value":[41,42],"node":"n2","error":"timeout"}
{"index":14,"time":1300000000,"process":"nemesis","type":"info","f":"partition","value":{"id":4,"grudge":{"n1":["n2"]}}}
)";

TEST(HistoryReader, ReadsJsonLines) {
  const HistoryFile file = read_history(json, "h");
  EXPECT_EQ(file.format, "JSON Lines");
  ASSERT_EQ(file.events.size(), 3U);
  EXPECT_EQ(file.events[0], (Event{.index = 12,
                                   .time = std::chrono::nanoseconds(1250034100),
                                   .process = 3,
                                   .type = EventType::invoke,
                                   .f = "cas",
                                   .key = "7",
                                   .value = List{41, 42},
                                   .node = "n2",
                                   .error = ""}));
  EXPECT_EQ(file.events[1].error, "timeout");
  EXPECT_EQ(file.events[2].process, nemesis_process);
  EXPECT_EQ(*file.events[2].value.find("id"), Value(4));
}

TEST(HistoryReader, ReadsEdnVectorsListsAndLines) {
  for (const std::string text :
       {"[{:process 4, :type :invoke, :f :write, :value 2}\n ; a comment\n {:process 4 :type :ok, :f :write, :value "
        "2}]",
        "({:process 4, :type :invoke, :f :write, :value 2} #_ gone {:process 4 :type :ok, :f :write, :value 2})\n",
        "{:process 4, :type :invoke, :f :write, :value 2}\n{:process 4 :type :ok, :f :write, :value 2}\n"}) {
    SCOPED_TRACE(text);
    const HistoryFile file = read_history(text, "h");
    EXPECT_EQ(file.format, "EDN");
    EXPECT_TRUE(file.nil_reads_say_nothing);
    ASSERT_EQ(file.events.size(), 2U);
    EXPECT_EQ(file.events[1].index, 1U);
    EXPECT_EQ(file.events[1].f, "write");
    EXPECT_EQ(file.events[1].value, Value(2));
  }
}

TEST(HistoryReader, ReadsJepsensTextLog) {
  const HistoryFile file = read_history(
      "INFO  jepsen.core - Running test\nINFO  jepsen.util - 4\t:invoke\t:cas\t[3 0]\n"
      "INFO  jepsen.util - 12  :invoke :write  1\nINFO  jepsen.util - 4   :info   :cas    :timed-out\n"
      "INFO  jepsen.util - :nemesis\t:info\t:start\tnil\n",
      "h");
  EXPECT_EQ(file.format, "Jepsen's text log");
  ASSERT_EQ(file.events.size(), 4U);
  EXPECT_EQ(file.events[0].value, Value(List{3, 0}));
  EXPECT_EQ(file.events[1].process, 12);
  EXPECT_EQ(file.events[2].error, "timed-out");
  EXPECT_TRUE(file.events[2].value.is_nil());
  EXPECT_EQ(file.events[3].process, nemesis_process);
  EXPECT_THAT(file.warnings, testing::ElementsAre("h: ignored lines that are not operations: 1"));
}

TEST(HistoryReader, TakesStringAndNumberKeys) {
  for (const std::string text :
       {R"({:process 0, :type :invoke, :f :get, :key "7"})", "{:process 0, :type :invoke, :f :get, :key 7}",
        R"({"process":0,"type":"invoke","f":"get","key":7})"}) {
    EXPECT_EQ(read_history(text, "h").events.at(0).key, "7") << text;
  }
}

TEST(HistoryReader, ChecksUpToALastLineThatWasCutShort) {
  const std::string whole = json;
  for (std::size_t cut = whole.rfind("{\"index\"") + 1; cut + 2 < whole.size(); ++cut) {
    const HistoryFile file = read_history(std::string_view(whole).substr(0, cut), "h");
    EXPECT_EQ(file.events.size(), 2U);
    ASSERT_EQ(file.warnings.size(), 1U);
    EXPECT_THAT(file.warnings[0],
                testing::HasSubstr("the file is truncated in its last line, 3; events read before the cut: 2"));
  }
}

TEST(HistoryReader, SaysWhereAndWhatIsBroken) {
  struct Case {
    std::string text;
    std::string message;
  };
  const std::string any_history =
      "a history: JSON, EDN, Jepsen's log, or a table with a header such as process,type,f,value (declare other names "
      "with --field ROLE=NAME)";
  const auto line = [](const std::string& text) { return text + "\n"; };
  const std::string ok = line(R"({"process":0,"type":"ok","f":"read"})");
  const std::vector<Case> cases = {
      {ok + "{\"process\":0,\n", "h:2:14: found the end of the input; expected a string in double quotes"},
      {ok + line(R"({"process":-1,"type":"ok","f":"read"})"),
       "h:2:12: found -1; expected a process: a non-negative integer, or nemesis"},
      {line(R"({"process":0,"type":"okay","f":"read"})"),
       R"(h:1:21: found "okay"; expected a type: invoke, ok, fail or info)"},
      {line(R"({"process":0,"f":"read"})"),
       "h:1:1: found an event without type; expected each event to have process, type and f"},
      {line(R"({"process":0,"process":1})"), R"(h:1:14: found "process" a second time; expected unique field names)"},
      {line(R"({"procces":0})"),
       "h:1:1: found an event without process; expected each event to have process, type and f"},
      {line(R"({"process":0,"type":"ok","f":"read","value":tru})"), "h:1:45: found 'tru}'; expected a JSON value"},
      {line(R"({"process":0,"type":"ok","f":"read","value":01})"),
       "h:1:45: found the number 01; expected a number without leading zeros"},
      {line(R"({"process":0,"type":"ok","f":"read","value":1e999})"),
       "h:1:45: found the number 1e999; expected a number between -1.8e308 and 1.8e308"},
      {line(R"({"process":0,"type":"ok","f":"re)"),
       "h:1:30: found an unterminated string; expected a closing double quote"},
      {line(R"({"process":0,"type":"ok","f":"read"}})"),
       "h:1:37: found '}'; expected the end of the line after the event's '}'"},
      {line(R"({"process":0,"type":"ok","f":"\q"})"),
       "h:1:32: found 'q\"}'; expected one of \" \\ / b f n r t u after a backslash"},
      {line(R"({"index":1.5})"), "h:1:10: found 1.5; expected an integer as the index"},
      {"[{:process 0, :type :ok, :f :read]", "h:1:34: found ']'; expected '}' to close the map first"},
      {"[{:process 0, :type :ok, :f}]", "h:1:28: found '}]'; expected the value of f"},
      {"[{:process :n1, :type :ok, :f :read}]",
       R"(h:1:12: found "n1"; expected a process: a non-negative integer, or nemesis)"},
      {"[7]", "h:1:2: found '7]'; expected an event: a map like {:process 0, :type :invoke, :f :read, :value nil}"},
      {"INFO  jepsen.util - 4\t:invoke\n", "h:1:30: found the end of the line; expected the name of an operation"},
      {"INFO  jepsen.util - 4 :invoke :read nil nil\n", "h:1:41: found 'nil'; expected the end of the line"},
      {"Hello\n", "h:1:1: found \"Hello\"; expected " + any_history},
      {std::string("ELF\0", 4),
       "h:1:4: found the byte 0x00, as in binary data or UTF-16 text; expected UTF-8; convert the file with iconv -f "
       "UTF-16 -t UTF-8 FILE > NEW-FILE"},
      {"7\n", "h:1:1: found \"7\"; expected " + any_history},
  };
  for (const Case& c : cases) {
    SCOPED_TRACE(c.text);
    EXPECT_EQ(error_of(c.text), c.message);
  }
}

TEST(HistoryReader, RefusesNestingThatWouldExhaustTheStack) {
  const std::string deep(1'000'000, '[');
  EXPECT_THAT(error_of(R"({"value":)" + deep + "\n"), testing::HasSubstr("at most 100 levels of nesting"));
  EXPECT_THAT(error_of("[{:value " + deep), testing::HasSubstr("at most 100 levels of nesting"));
  std::string discards = "[";
  for (int i = 0; i < 100'000; ++i) discards += "#_ ";
  EXPECT_THAT(error_of(discards), testing::HasSubstr("at most 100 levels of nesting"));
  std::string tags = "[{:value ";
  for (int i = 0; i < 100'000; ++i) tags += "#a ";
  EXPECT_THAT(error_of(tags), testing::HasSubstr("at most 100 levels of nesting"));
}

TEST(HistoryReader, TakesAnEmptyFileWithAWarning) {
  EXPECT_TRUE(read_history("", "h").events.empty());
  EXPECT_THAT(read_history("\n", "h").warnings, testing::ElementsAre("h: the file is empty"));
}

// No input may crash the reader; with the sanitizers this test finds more.
TEST(HistoryReader, SurvivesEveryMutationOfGoodInput) {
  std::mt19937_64 random(1);
  const std::string inputs[] = {
      json,
      "[{:process 4, :type :invoke, :f :cas, :value [2 -3.5e1]} ; c\n #_ x {:process 4 :type "
      ":ok, :f \"a\\u00e9\\ud83d\\ude00\", :value #{1 :a}}]",
      "INFO  jepsen.util - 4\t:invoke\t:cas\t[3 0]\nINFO  jepsen.util - 4   :info   :cas :timed-out\n"};
  std::size_t accepted = 0, refused = 0;
  for (int i = 0; i < 60'000; ++i) {
    std::string text = inputs[draw(random, 3)];
    for (std::uint64_t changes = 1 + draw(random, 4); changes > 0; --changes) {
      const std::size_t at = draw(random, text.size());
      const std::uint64_t kind = draw(random, 4);
      if (kind == 0) text[at] = static_cast<char>(draw(random, 256));
      if (kind == 1) text.erase(at, 1 + draw(random, 5));
      if (kind == 2) text.insert(at, text.substr(draw(random, text.size()), draw(random, 20)));
      if (kind == 3) text[at] = "{}[]()\"\\:,#_0-;"[draw(random, 15)];
      if (text.empty()) text = " ";
    }
    (error_of(text) == "accepted" ? accepted : refused) += 1;
  }
  EXPECT_GT(accepted, 1000U);
  EXPECT_GT(refused, 1000U);
}

TEST(JsonLines, WriteWhatTheyRead) {
  const std::vector<Value> values = {Nil(),
                                     true,
                                     false,
                                     0,
                                     -7,
                                     std::numeric_limits<std::int64_t>::max(),
                                     std::numeric_limits<std::int64_t>::min(),
                                     1.5,
                                     1.0,
                                     -0.0,
                                     1e300,
                                     -1e300,
                                     5e-324,
                                     LargeInteger{"9223372036854775808"},
                                     LargeInteger{"-18446744073709551616"},
                                     "",
                                     "a \"quoted\" \\ line\nnext\ttab \x01 \xc3\xa9 \xf0\x9f\x98\x80",
                                     List{1, List{}, Map{}},
                                     Map{{"a", 1}, {"b c", List{Nil(), "x"}}}};
  for (const Value& value : values) {
    const Event event{.index = 3,
                      .time = std::chrono::nanoseconds(17),
                      .process = 2,
                      .type = EventType::fail,
                      .f = "cas",
                      .key = "k\"",
                      .value = value,
                      .node = "n1",
                      .error = "mismatch"};
    const std::string line = write_json_line(event);
    SCOPED_TRACE(line);
    const HistoryFile file = read_history(line + "\n", "h");
    ASSERT_EQ(file.events.size(), 1U);
    EXPECT_EQ(file.events[0], event);
  }
  EXPECT_EQ(write_json_line({.index = 14,
                             .time = std::chrono::nanoseconds(5),
                             .process = nemesis_process,
                             .type = EventType::info,
                             .f = "kill"}),
            R"({"index":14,"time":5,"process":"nemesis","type":"info","f":"kill"})");
}

TEST(JsonLines, ReplaceWhatIsNoUtf8) {
  const Event event{.process = 0,
                    .f = "x",
                    .value =
                        "a\xff\xc3(\xed\xa0\x80"
                        "b"};
  EXPECT_THAT(write_json_line(event), testing::HasSubstr(R"("a\ufffd\ufffd(\ufffd\ufffd\ufffdb")"));
}

TEST(Numbers, AreWhatTheyAreWorth) {
  const auto number = [](const std::string& text) {
    return read_history(R"({"process":1,"type":"ok","f":"read","value":)" + text + "}\n", "h").events.at(0).value;
  };
  const std::vector<std::vector<std::string>> equals = {
      {"1", "1.0", "1e0", "10e-1", "0.1e1", "1.000"},
      {"0", "-0", "0.0", "-0.0", "0e5"},
      {"1.5", "15e-1", "1.50"},
      {"9223372036854775807"},
      {"9223372036854775808", "9223372036854775808.0", "9.223372036854775808e18"},
      {"9223372036854775809"},
      {"-9223372036854775808"},
      {"-9223372036854775809"},
      {"18446744073709551615"},
      {"1e300", "1.0E+300", "10e299"},
      {"0.1", "1e-1"},
      {"\"1\""},
  };
  for (std::size_t i = 0; i < equals.size(); ++i) {
    for (const std::string& one : equals[i]) {
      for (std::size_t j = 0; j < equals.size(); ++j) {
        for (const std::string& other : equals[j]) {
          EXPECT_EQ(number(one) == number(other), i == j) << one << " and " << other;
          if (i == j) {
            EXPECT_EQ(ValueHash()(number(one)), ValueHash()(number(other))) << one << " and " << other;
          }
        }
      }
    }
  }
  EXPECT_EQ(number("NaN"), number("NaN"));
  EXPECT_EQ(number("-Infinity"), Value("##-Inf"));
  EXPECT_EQ(number("9007199254740993.0"), Value(std::int64_t{9007199254740993}));
}

TEST(Values, AreEqualWhateverTheOrderOfTheirFields) {
  const Value one = Map{{"a", 1}, {"b", List{Map{{"c", 1}, {"d", 2}}}}},
              other = Map{{"b", List{Map{{"d", 2}, {"c", 1}}}}, {"a", 1}};
  EXPECT_EQ(one, other);
  EXPECT_EQ(ValueHash()(one), ValueHash()(other));
  EXPECT_FALSE(one == Value(Map{{"a", 1}, {"b", 2}}));
  EXPECT_FALSE(Value(Map{{"a", 1}}) == Value(Map{{"a", 1}, {"b", 2}}));
}

TEST(ParseValue, ReadsWhatAPersonTypes) {
  EXPECT_EQ(parse_value("nil"), Value());
  EXPECT_EQ(parse_value("0"), Value(0));
  EXPECT_EQ(parse_value(" -4 "), Value(-4));
  EXPECT_EQ(parse_value("1.5"), Value(1.5));
  EXPECT_EQ(parse_value("\"\""), Value(""));
  EXPECT_EQ(parse_value("\"a b\""), Value("a b"));
  EXPECT_EQ(parse_value("free"), Value("free"));
  EXPECT_EQ(parse_value("true"), Value(true));
  EXPECT_EQ(parse_value("[1, 2]"), Value(List{1, 2}));
  EXPECT_THROW(parse_value(""), FormatError);
  EXPECT_THROW(parse_value("a b"), FormatError);
}

// Each level quoted the quotes of the level inside, so a line of 400 bytes needed 2^100 bytes of memory.
TEST(Edn, RefusesNamesThatGrowWithEveryLevelOfNesting) {
  std::string text = "{:process 0, :type :ok, :f :read, :value ";
  for (int i = 0; i < 90; ++i) text += "{";
  text += "\"\"";
  for (int i = 0; i < 90; ++i) text += " 1}";
  EXPECT_THAT(error_of(text + "}"),
              testing::HasSubstr("found a list or map as the name of a field; expected a name of at most"));
  EXPECT_EQ(read_history("{:process 0, :type :ok, :f :read, :value {[1 {2 3}] 4}}", "h").events[0].value,
            Value(Map{{"[1, {\"2\": 3}]", 4}}));
}

// When each field was compared with all others, these inputs took minutes.
TEST(HistoryReader, FindsTheSecondOfManyFields) {
  for (const std::string format : {"json", "edn"}) {
    for (const int fields : {10, 16, 17, 18, 100'000}) {
      std::string map;
      for (int i = 0; i < fields; ++i) {
        map += (i > 0 ? "," : "") + ("\"k" + std::to_string(i)) + (format == "json" ? "\":1" : "\" 1");
      }
      const auto read = [&](const std::string& rest) {
        const std::string line = format == "json"
                                     ? R"({"process":0,"type":"ok","f":"read","value":{)" + map + rest + "}}\n"
                                     : "{:process 0, :type :ok, :f :read, :value {" + map + rest + "}}\n";
        return read_history(line, "h").events.size();
      };
      EXPECT_EQ(read(""), 1U);
      for (const int again : {0, fields / 2, fields - 1}) {
        EXPECT_THROW(read(",\"k" + std::to_string(again) + (format == "json" ? "\":1" : "\" 1")), FormatError);
      }
    }
  }
}

TEST(HistoryReader, ReadsATimeInQuotes) {
  const auto time_in = [](const std::string& text) {
    const std::string line = R"({"process":0,"type":"invoke","f":"read","time":")" + text + "\"}\n";
    TextBytes bytes(line);
    return open_history(bytes, "h")->next_in_full()->time;
  };
  EXPECT_EQ(time_in("105").count(), 105);
  EXPECT_EQ(time_in("2026-01-01T00:00:03.5Z") - time_in("2026-01-01T00:00:01.5Z"), std::chrono::seconds(2));
}

TEST(HistoryReader, ReadsALineBreakInAQuotedCell) {
  TextBytes bytes("client,op,key,value,start,end\n1,put,k,\"a\nb\",1,2\n1,get,k,\"a\nb\",3,4\n");
  const History events = read_in_full(*open_history(bytes, "h.csv")).events;
  ASSERT_EQ(events.size(), 4U);
  EXPECT_EQ(events.back().value, Value("a\nb"));
}

TEST(HistoryReader, StreamsEdnAcrossPiecesAndLocatesAnError) {
  std::string text = "[";
  for (int i = 0; i < 20'000; ++i) text += "{:process " + std::to_string(i) + ", :type :invoke,\n :f :read} ; {\n";
  TextBytes bytes(text);
  const HistoryFile file = read_in_full(*stream_edn(bytes, "h", {}));
  ASSERT_EQ(file.events.size(), 20'000U);
  for (const Event& event : file.events) ASSERT_EQ(event.process, static_cast<Process>(event.index));
  EXPECT_THAT(file.warnings, testing::ElementsAre(testing::HasSubstr("never closed")));
  EXPECT_THAT([&] { read_history(text + " 7]", "h"); },
              testing::ThrowsMessage<FormatError>(testing::StartsWith("h:40001:2:")));
}

}  // namespace
}  // namespace ordeal::checker
