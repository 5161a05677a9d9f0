// Histories that people recorded without knowing this program.

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "checker/formats/byte_source.h"
#include "checker/formats/derived/event_order.h"
#include "checker/formats/history_stream.h"

namespace ordeal::checker {
namespace {

// "0 invoke write x=5; 0 ok write x=5"
std::string foreign_events(HistoryStream& history) {
  std::vector<std::string> events;
  history.for_each([&](const Event& event) {
    const char* const types[] = {"invoke", "ok", "fail", "info"};
    events.push_back(fmt::format("{} {} {} {}{}", event.process, types[static_cast<int>(event.type)], event.f,
                                 event.key ? *event.key + "=" : "", to_string(event.value)));
    return true;
  });
  return fmt::format("{}", fmt::join(events, "; "));
}

// Or why it cannot be read.
std::string read_foreign_text(const std::string& text) {
  TextBytes bytes(text);
  try {
    return foreign_events(*open_history(bytes, "h", Keyed::automatic));
  } catch (const FormatError& error) {
    return error.what();
  }
}

struct ForeignCase {
  std::string about, text, events;
};

void expect_each(const std::vector<ForeignCase>& cases) {
  for (const ForeignCase& one : cases)
    EXPECT_EQ(read_foreign_text(one.text), one.events) << one.about << "\n" << one.text;
}

TEST(ForeignHistories, HaveOtherWordsForTheSame) {
  const std::string write = "0 invoke write 3; 0 ok write 3";
  expect_each({
      {"other fields and types",
       R"({"client_id":7,"event":"call","op":"write","value":3}
{"client_id":7,"event":"return","op":"write","value":3})",
       "7 invoke write 3; 7 ok write 3"},
      {"a return that names no operation",
       R"({"thread":"T-1","phase":"start","action":"get","key":"x"}
{"thread":"T-1","phase":"end","result":3})",
       "0 invoke get x=nil; 0 ok get x=3"},
      {"clients with names",
       R"({"process":"bob","type":"invoke","f":"write","value":3}
{"process":"eve","type":"invoke","f":"read"}
{"process":"bob","type":"ok","f":"write","value":3}
{"process":"eve","type":"ok","f":"read","value":3})",
       "0 invoke write 3; 1 invoke read nil; 0 ok write 3; 1 ok read 3"},
      {"functions in capitals, and Redis' word for write",
       R"({"process":0,"type":"call","f":"SET","value":3}
{"process":0,"type":"return","f":"Write","value":3})",
       write},
      {"only the key has another name",
       R"({"process":0,"type":"invoke","f":"write","value":3,"k":"x"}
{"process":0,"type":"ok","f":"write","value":3,"k":"x"})",
       "0 invoke write x=3; 0 ok write x=3"},
      {"the same in EDN",
       "{:process 0 :type :invoke :f :write :value 3 :k :x} {:process 0 :type :ok :f :write :value 3 :k :x}",
       "0 invoke write x=3; 0 ok write x=3"},
      {"Jepsen's key takes precedence",
       "{:process 0 :type :invoke :f :read :key :x :k 1} {:process 0 :type :ok :f :read :k 1 :key :x :value 3}",
       "0 invoke read x=nil; 0 ok read x=3"},
      {"a key both in a field and in Jepsen's tuple",
       "{:process 0 :type :invoke :f :read :k 7 :value [7 nil]} {:process 0 :type :ok :f :read :k 7 :value [7 3]}",
       "0 invoke read 7=nil; 0 ok read 7=3"},
      {"a pair that is no tuple, because it begins with another key",
       "{:process 0 :type :invoke :f :read :k 7 :value [8 nil]} {:process 0 :type :ok :f :read :k 7 :value [8 3]}",
       "0 invoke read 7=[8, nil]; 0 ok read 7=[8, 3]"},
      {"a timeout, and a client that goes on",
       R"({"process":0,"type":"invoke","f":"write","value":3}
{"process":0,"type":"timeout","f":"write","value":3}
{"process":0,"type":"invoke","f":"read"})",
       "0 invoke write 3; 0 info write 3; 1 invoke read nil"},
      {"a lock that was not to be had",
       R"({"client":0,"type":"call","f":"lock"}
{"client":0,"type":"return","f":"lock","result":false})",
       "0 invoke lock nil; 0 fail lock nil"},
      {"a change that was refused without a reason",
       R"({"client":0,"type":"call","f":"write","value":3}
{"client":0,"type":"return","ok":false})",
       "0 invoke write 3; 0 fail write 3"},
      {"keywords of EDN", "{:client-id 7 :event :call :op :write :value 3}{:client-id 7 :event :return}",
       "7 invoke write 3; 7 ok write 3"},
  });
}

TEST(ForeignHistories, NeedAMeaningForATypeThatMayBeAFailureOrATimeout) {
  const std::string question = read_foreign_text(R"({"process":0,"type":"invoke","f":"write","value":3}
{"process":0,"type":"error","f":"write","value":3})");
  EXPECT_NE(question.find("--field type=type:error=MEANING"), std::string::npos) << question;
}

TEST(ForeignHistories, HaveARecordForEachOperation) {
  const std::string both = "0 invoke write 3; 1 invoke read nil; 0 ok write 3; 1 ok read 3";
  expect_each({
      {"seconds",
       R"({"client":"b","op":"read","value":3,"start":1700000000.25,"end":1700000001}
{"client":"a","op":"write","value":3,"start":1700000000,"end":1700000000.5})",
       both},
      {"dates, with and without fractions",
       R"({"client":"a","op":"write","value":3,"start":"2026-03-01T10:00:00Z","end":"2026-03-01 10:00:01.5+00:00"}
{"client":"b","op":"read","value":3,"start":"2026-03-01T11:00:00.5+01:00","end":"2026-03-01T10:00:02Z"})",
       both},
      {"nanoseconds, as Porcupine has them",
       R"([{"ClientId":4,"Input":{"Op":"write","Value":3},"Call":1700000000000000001,"Output":{},"Return":1700000000000000003},
{"ClientId":9,"Input":{"Op":"read"},"Call":1700000000000000002,"Output":{"Value":3},"Return":1700000000000000004}])",
       "4 invoke write 3; 9 invoke read nil; 4 ok write 3; 9 ok read 3"},
      {"at equal times they overlap",
       R"({"client":0,"op":"write","value":3,"start":5,"end":7}
{"client":1,"op":"read","value":3,"start":7,"end":9})",
       both},
      {"no end, and an error: nobody knows, and the client goes on as another process",
       R"({"client":0,"op":"write","value":3,"start":1,"end":null}
{"client":0,"op":"write","value":4,"start":2,"end":3,"error":"timeout"}
{"client":0,"op":"read","value":3,"start":4,"end":5})",
       "0 invoke write 3; 1 invoke write 4; 1 info write 4; 2 invoke read nil; 2 ok read 3"},
      {"the operation as type, and whether it succeeded",
       R"({"client":0,"type":"write","value":3,"start":1,"end":2,"ok":false}
{"client":1,"type":"read","value":false,"start":3,"end":4,"ok":true})",
       "0 invoke write 3; 0 fail write 3; 1 invoke read nil; 1 ok read false"},
      {"an end before the begin", R"({"client":0,"op":"read","value":3,"start":4,"end":3})",
       "h:1:1: found an end time before the start time; expected both times to come from the same clock"},
  });
}

TEST(ForeignHistories, StandInAllKindsOfFiles) {
  const std::string write = "0 invoke write 3; 0 ok write 3";
  const std::string call = R"({"process":0,"type":"invoke","f":"write","value":3})",
                    answer = R"({"process":0,"type":"ok","f":"write","value":3})";
  expect_each({
      {"a table", "process,type,f,value\r\n0,invoke,write,3\r\n0,ok,write,3\r\n", write},
      {"with carriage returns alone, and empty lines at the end",
       "process,type,f,value\r0,invoke,write,3\r0,ok,write,3\r\r\r", write},
      {"with semicolons, a title, and empty rows and columns",
       "My test;;;;\n;;;;\nProcess;Type;F;Value;\n0;invoke;write;3;\n0;ok;write;3;\n;;;;\n", write},
      {"with tabs, quotes and a byte-order mark",
       "\xef\xbb\xbf\"process\"\t\"type\"\t\"f\"\t\"value\"\n0\tinvoke\twrite\t\"[1, 2]\"\n", "0 invoke write [1, 2]"},
      {"a cell too many", "process,type,f,value\n0,invoke,write,3,4\n0,ok,write,3\n",
       "h:2:1: found 5 cells; expected 4, one for each column; quote any cell that contains the separator"},
      {"in a field of an object", R"({"test":"mine","history":[)" + call + "," + answer + "]}", write},
      {"there, with nested requests and without clients",
       R"({"version":1,"operations":[{"call":1,"return":2,"input":{"kind":"write","value":3}}]})", write},
      {"the same in EDN",
       "{:test \"mine\" :history [{:process 0 :type :invoke :f :write :value 3}{:process 0 :type :ok :f :write}]}",
       write},
      {"behind a header, and in front of a word",
       R"({"test":"mine","nodes":["n1"]})"
       "\n" +
           call + "\n" + answer + "\ndone\n",
       write},
      {"behind what a logger writes",
       "2026-03-01 10:00:00,100 INFO test: " + call + "\n2026-03-01 10:00:00,200 INFO test: " + answer + "\n", write},
      {"as Python prints it",
       "{'process': 0, 'type': 'invoke', 'f': 'write', 'value': (1, 2, None)}\n"
       "{'process': 0, 'type': 'ok', 'f': 'write', 'node': \"it's\"}\n",
       "0 invoke write [1, 2, nil]; 0 ok write [1, 2, nil]"},
      {"joined by Windows, with a mark in the middle", call + "\r\n\xef\xbb\xbf" + answer + "\r\n", write},
  });
}

// A read that shows a violation would be left out.
TEST(ForeignHistories, AreRefusedIfTheirLastLineIsWrongAndNotCut) {
  const std::string call = R"({"process":0,"type":"invoke","f":"read"})",
                    wrong = R"({"process":0,"type":"ok","value":1,})";
  for (const char* end : {"", "\n", "\n\n"}) {
    EXPECT_TRUE(read_foreign_text(call + "\n" + wrong + end).starts_with("h:2:"))
        << read_foreign_text(call + "\n" + wrong + end);
  }
  EXPECT_EQ(read_foreign_text(call + "\n" + R"({"process":0,"type":"o)" + "\n"), "0 invoke read nil");
}

TEST(EventOrder, GivesAClientANewNumberAfterAnIndeterminateOperation) {
  HistoryFile file = read_history(
      "0\t:invoke\t:write\t3\n0\t:info\t:write\t3\n5\t:invoke\t:read\tnil\n0\t:invoke\t:read\tnil\n0\t:ok\t:read\t3\n",
      "h");
  ASSERT_TRUE(order_events(file, {0, 1, 2, 3, 4}));
  EXPECT_EQ(file.notes.clients.at(6), "0");
  EXPECT_EQ(foreign_events(*held(file)),
            "0 invoke write 3; 0 info write 3; 5 invoke read nil; 6 invoke read nil; 6 ok read 3");
}

TEST(EventOrder, LetsOnlyDifferentClientsOverlapAtEqualRanksAndRejectsOneThatEndsBeforeItBegins) {
  HistoryFile file = read_history("0 :invoke :write 3\n0 :ok :write 3\n0 :invoke :read nil\n0 :ok :read 3\n", "h");
  EXPECT_FALSE(order_events(file, {1, 2, 4, 3}));
  HistoryFile of_two = file;
  of_two.events[2].process = of_two.events[3].process = 1;
  ASSERT_TRUE(order_events(file, {1, 2, 2, 3}) && order_events(of_two, {1, 2, 2, 3}));
  EXPECT_EQ(foreign_events(*held(file)), "0 invoke write 3; 0 ok write 3; 0 invoke read nil; 0 ok read 3");
  EXPECT_EQ(foreign_events(*held(of_two)), "0 invoke write 3; 1 invoke read nil; 0 ok write 3; 1 ok read 3");
}

}  // namespace
}  // namespace ordeal::checker
