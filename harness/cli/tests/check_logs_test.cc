// `ordeal check` on the logs of other programs: a right verdict, or a question.

#include <cstdlib>
#include <string_view>
#include <tuple>

#include "harness/cli/testing/ordeal_check.h"

namespace ordeal::check_tests {
namespace {

TEST_F(OrdealCheck, UnderstandsOrNamesEveryOutcomeInOtherProgramsLogs) {
  // Puts a, puts b with the given response, and gets with the given response.
  const auto log = [](const std::string& first, const std::string& second, const std::string& get) {
    return porcupine(
        {{R"("Op":"put","Value":"a")", first}, {R"("Op":"put","Value":"b")", second}, {R"("Op":"get")", get}});
  };
  const std::string a = R"("Value":"a")", b = R"("Value":"b")", table = "client,op,value,start,end,";
  const std::string coded = porcupine({{R"("Op":1,"Value":"a")", ""}, {R"("Op":0)", a}});
  std::string timeouts;
  for (int client = 1; client <= 10; ++client) timeouts += std::to_string(client) + ",get,,3,4,timeout\n";
  const std::string sessions = R"([[{"events":[{"Write":{"variable":0,"version":1}}],"committed":true},
    {"events":[{"Read":{"variable":0,"version":null}}],"committed":true}]])";
  const std::vector<Case> cases = {
      {"false, without effect", "", log(R"("Ok":true)", R"("Ok":false)", a), 0, "valid"},
      {"false, with effect", "", log(R"("Ok":true)", R"("Ok":false)", b), 254,
       "--field outcome=Output.Ok:false=MEANING"},
      {"false, declared to be indeterminate", "--field outcome=Output.Ok:false=info", log("", R"("Ok":false)", b), 0,
       "valid"},
      {"false for a read", "", log("", "", R"("Ok":false)"), 254, "--field outcome=Output.Ok:false=MEANING"},
      {"false, declared to be a failure", "--field outcome=Output.Ok:false=fail", log("", R"("Ok":false)", b), 1,
       "failed, and a failed"},
      {"a definite error", "", log(R"("Err":"OK")", R"("Err":"ErrVersion")", b), 1, "failed, and a failed"},
      {"an indefinite error", "", log(R"("Err":"OK")", R"("Err":"ErrMaybe")", b), 0, "valid"},
      {"a missing key", "", log("", "", R"("Value":"","Err":"ErrNoKey")"), 1, "get of nil"},
      {"found is false after a timeout", "", log("", "", R"("Found":false,"Err":"timeout")"), 0, "valid"},
      {"an unknown field", "", log(R"("Code":0)", R"("Code":7)", a), 254, "--field ROLE=Output.Code"},
      {"that field, declared", "--field outcome=Output.Code:0=ok,7=info", log(R"("Code":0)", R"("Code":7)", a), 0,
       "valid"},
      {"that field, ignored", "--field ignore=Output.Code", log(R"("Code":0)", R"("Code":7)", a), 1,
       "cannot be linearized"},
      {"a misspelled field", "--field outcome=Output.Oc", log("", "", a), 254, "no record has this field"},
      {"numbered operations", "", coded, 254, "--field op=Input.Op:0=MEANING,1=MEANING"},
      {"numbered operations, declared", "--field op=Input.Op:0=get,1=put", coded, 0, "valid"},
      {"a cas in two fields", "",
       porcupine({{R"("Op":"put","Value":"a")", ""}, {R"("Op":"cas","From":"a","To":"b")", ""}, {R"("Op":"get")", b}}),
       0, "valid"},
      {"a result that is a status", "", table + "result\n0,put,a,1,2,ok\n1,get,a,3,4,ok\n", 0, "initially nil"},
      {"a flag that could explain a violation", "",
       table + "good\n0,put,a,1,2,true\n0,put,b,3,4,false\n0,get,a,5,6,true\n", 254, "--field ROLE=good"},
      {"clients with names", "", table + "err\nbob,put,a,1,2,OK\nbob,put,b,3,4,OK\neve,get,a,5,6,OK\n", 1,
       "Stale read: client eve read"},
      {"times in an unknown unit", "", table + "err\n0,put,a,1,2,\n0,put,b,3,4,\n1,get,a,5,6,\n", 1,
       "event 4 process 1 get"},
      {"a second client that misses its own write within one tick", "",
       table +
           "key\na,put,1,9,9,x\na,put,2,10,10,x\na,get,2,10,10,x\nb,put,1,9,9,y\nb,put,2,10,10,y\nb,get,1,10,10,y\n",
       1, "client b read"},
      {"two clients whose operations interleave within one tick", "",
       table +
           "key\nc,put,0,8,9,x\na,put,1,10,10,x\na,get,2,10,10,x\nb,get,1,10,10,x\nb,put,2,10,10,x\nc,get,2,11,12,x\n",
       0, "valid"},
      {"a first read of a value that nobody wrote", "", table + "err\n0,get,99,1,2,\n0,put,1,3,4,\n1,get,1,5,6,\n", 2,
       "guessed initial state: 99"},
      {"that value, declared", "--initial 99", table + "err\n0,get,99,1,2,\n0,put,1,3,4,\n1,get,1,5,6,\n", 0, "valid"},
      {"no read that succeeds", "", table + "err\n0,put,a,1,2,\n" + timeouts, 2, "no read succeeded"},
      {"a table without rows", "", table + "err\n", 2, "contains no operations"},
      {"our own fields with a result", "", R"({"process":0,"type":"invoke","f":"write","value":1}
{"process":0,"type":"ok","f":"write","value":1}
{"process":0,"type":"invoke","f":"read"}
{"process":0,"type":"ok","f":"read","result":1})",
       0, "valid"},
      {"dbcop's sessions", "", sessions, 1, "not strong-session-serializable"},
      {"dbcop has no times", "--consistency-model strict-serializable", sessions, 254, "has no times"},
      {"Porcupine's visualization", "", R"({"Partitions":[{"History":[{"ClientId":0}],"PartialLinearizations":[]}]})",
       254, "Porcupine's visualization"},
  };
  expect_each(cases);
}

TEST_F(OrdealCheck, IsNeverValidAfterDiscardingDataThatCouldMatter) {
  const std::string put = R"({"client":0,"op":"put","value":"a","start":1,"end":2})";
  const std::string conditional =
      porcupine({{R"("Op":"put","Value":"a","IfAbsent":true)", ""}, {R"("Op":"get")", R"("Value":"a")"}});
  const std::string with_old = porcupine({{R"("Op":"put","Value":"a","Old":"b")", ""}});
  const auto swap = [](const char* to) { return fmt::format(R"("Op":"cas","From":"a","To":"{}")", to); };
  expect_each({
      {"an unknown argument", "", conditional, 254, "the field Input.IfAbsent, with values such as true"},
      {"in JSON", "--json", with_old, 2, R"("not_checked":[{"item":"condition","count":1,)"},
      {"ignored on request", "--field ignore=Input.IfAbsent", conditional, 0, "valid"},
      {"fields that do not vary", "", porcupine({{R"("Op":"put","Value":"a","Seq":4,"IfAbsent":false)", ""}}), 0,
       "valid"},
      {"a conditional put", "", with_old, 2, "1 condition"},
      {"the result of an append", "", porcupine({{R"("Op":"append","Value":"a")", R"("Value":"b")"}}), 254,
       "--field result=Output.Value:b=MEANING"},
      {"a torn line", "", put + "\nvalue\":\"b\"}\n", 2, "damaged line"},
      {"a second list", "", fmt::format(R"({{"a":[{0}],"b":[{0}]}})", put), 254, "second list"},
      {"a record without a client", "", put + R"({"value":"b","start":3,"end":4})", 2, "neither a client"},
      {"a named process", "", "0 :invoke :write 1\n0 :ok :write 1\nc1 :invoke :read nil\n", 2,
       "1 operation: the process"},
      {"no values", "", "client,op,call_ns,return_ns\n1,put,1,2\n1,get,3,4\n", 2, "no read or write has a value"},
      {"an omitted false", "",
       porcupine({{R"("Op":"put","Value":"a")", ""}, {swap("b"), R"("Swapped":true)"}, {swap("c"), ""}}), 0, "valid"},
      {"times in a table", "",
       "client,type,op,value,time\n0,call,put,1,1\n0,ok,put,1,2\n0,call,get,,5\n0,ok,get,1,6\n"
       "1,call,put,2,3\n1,ok,put,2,4\n",
       2, "contradicts their timestamps"},
  });
}

// Each log puts "one" and then "two", and then gets the value {0}.
TEST_F(OrdealCheck, AsksAboutWhatIsLeftAndGivesBothTwinsTheirVerdictOnceItIsSettled) {
  const struct {
    std::string about, log, proposal, answer;
  } table[] = {
      {"a result in an unknown field",
       "client,op,value,seen,start,end\n0,put,one,,1,2\n0,put,two,,3,4\n1,get,,{0},5,6\n", "--field ROLE=seen",
       "--field result=seen"},
      {"an unknown status",
       "client,op,input_value,output_value,status,start,end\n0,put,one,,OK,1,2\n0,put,two,,OK,3,4\n1,get,,{0},FOUND,5,"
       "6\n"
       "1,get,,{0},FOUND,7,8\n",
       "--field outcome=status:FOUND=MEANING", "--field outcome=status:FOUND=ok"},
      {"a status where a result is expected",
       "client,op,value,output,output_value,start,end\n0,put,one,OK,,1,2\n0,put,two,OK,,3,4\n1,get,,FOUND,{0},5,6\n",
       "--field ROLE=output --field ROLE=output_value", "--field outcome=output:FOUND=ok --field result=output_value"},
      {"a status beside the value of a read",
       "client,op,value,result,start,end\n0,put,one,,1,2\n0,put,two,,3,4\n1,get,{0},HIT,5,6\n", "--field ROLE=result",
       "--field outcome=result:HIT=ok"},
      {"words in the results",
       "client,op,value,result,start,end\n0,put,one,STORED,1,2\n0,put,two,OK,3,4\n1,get,,{0},5,6\n1,get,,BUSY,7,8\n",
       "--field result=result:BUSY=MEANING,STORED=MEANING", "--field result=result:BUSY=fail,STORED=ok"},
      {"an unknown error",
       "client,op,value,error,start,end\n0,put,one,,1,2\n0,put,two,,3,4\n1,get,{0},,5,6\n1,get,,rpc: code = 14,7,8\n",
       "--field 'outcome=error:rpc: code = 14=MEANING'", "--field 'outcome=error:rpc: code = 14=info'"},
      {"errors with one beginning",
       "client,op,value,error,start,end\n0,put,one,,1,2\n0,put,two,,3,4\n1,get,{0},,5,6\n1,get,,\"dial\n10.1\",7,8\n",
       "--field 'outcome=error:dial*=MEANING'", "--field 'outcome=error:dial*=info'"},
      {"a missing status",
       "client,op,value,status,start,end\n0,put,one,ok,1,2\n0,put,two,ok,3,4\n1,get,{0},ok,5,6\n1,get,,,7,8\n",
       "--field outcome=status:=MEANING", "--field outcome=status:=info"},
      {"an id that is the key",
       "client,op,id,value,start,end\n0,put,a,one,1,2\n0,put,a,two,3,4\n0,put,b,x,5,6\n1,get,a,{0},7,8\n",
       "--field ROLE=id", "--field key=id"},
      {"unknown names in a request and a response",
       R"({{"client":0,"op":"put","input":{{"data":"one"}},"start":1,"end":2}}
          {{"client":0,"op":"put","input":{{"data":"two"}},"start":3,"end":4}}
          {{"client":1,"op":"get","output":{{"got":"{0}"}},"start":5,"end":6}})",
       "--field ROLE=input.data --field ROLE=output.got", "--field value=input.data --field result=output.got"},
      {"a latency", "client,op,value,took,start,end\n0,put,one,1,1,2\n0,put,two,2,3,5\n1,get,{0},1,6,7\n",
       "--field ROLE=took", "--field ignore=took"},
      {"unknown operations", "client,op,value,start,end\n0,store,one,1,2\n0,store,two,3,4\n1,load,{0},5,6\n",
       "--field op=op:load=MEANING,store=MEANING", "--field op=op:load=read,store=write"},
      {"unknown times", "client,op,value,t0,t1\n0,put,two,3,4\n0,put,one,1,2\n1,get,{0},5,6\n",
       "--field ROLE=t0 --field ROLE=t1", "--field start=t0 --field end=t1"},
  };
  for (const auto& [about, log, proposal, answer] : table) {
    for (const auto& [read, exit_code] : {std::pair("two", 0), std::pair("one", 1)}) {
      const std::string text = fmt::format(fmt::runtime(log), read);
      expect_each({{about, "", text, 254, proposal},
                   {about + ", with the placeholders", proposal, text, 254, "--field: "},
                   {about + ", settled", answer, text, exit_code, exit_code == 0 ? "VALID" : "Stale read"}});
    }
  }
}

TEST_F(OrdealCheck, AsksWhetherAValueThatNobodyWroteStandsForAMissingKey) {
  const std::string table = "client,op,value,expected,start,end\n", deleted = table + "0,put,1,,1,2\n0,delete,,,3,4\n";
  const std::string created = table + "0,get,,,1,2\n0,cas,1,0,3,4\n";
  expect_each({
      {"a number", "", deleted + "1,get,-1,,5,6\n", 254, "--field value=value:-1=MEANING"},
      {"a string", "", deleted + "1,get,(nil),,5,6\n", 254, "--field 'value=value:(nil)=MEANING'"},
      {"it does", "--field value=value:-1=absent", deleted + "1,get,-1,,5,6\n", 0, "VALID"},
      {"it does not", "--field value=value:-1=ok", deleted + "1,get,-1,,5,6\n", 1, "unexpected value"},
      {"a lost write", "--field value=value:-1=absent", deleted + "0,put,2,,5,6\n1,get,-1,,7,8\n", 1, "get of nil"},
      {"an initial value", "", table + "1,get,0,,1,2\n0,put,1,,3,4\n1,get,0,,5,6\n", 1, "stale read"},
      {"a cas that creates its key", "", created, 254, "--field expected=expected:0=MEANING"},
      {"that cas, declared", "--field expected=expected:0=absent", created, 0, "VALID"},
  });
}

TEST_F(OrdealCheck, ChecksWhatAFailedOperationObserved) {
  const std::string put = "client,op,value,expected,result,status,start,end\n0,put,a,,,ok,1,2\n";
  expect_each({
      {"a delete misses the key", "", put + "1,delete,,,,not_found,3,4\n", 1, "read of nil"},
      {"a second delete misses it", "", put + "1,delete,,,,ok,3,4\n1,delete,,,,not_found,5,6\n", 0, "VALID"},
      {"a cas misses the key", "", put + "1,cas,b,z,,not_found,3,4\n", 1, "read of nil"},
      {"a cas sees another value", "", put + "1,cas,b,z,,mismatch,3,4\n", 0, "VALID"},
      {"and returns it", "", put + "1,cas,b,z,old,mismatch,3,4\n", 254, "result=result:old=MEANING"},
      {"a read failed", "", put + "1,get,,,,failed,3,4\n", 254, "outcome=status:failed=MEANING"},
      {"a write failed", "", put + "0,put,b,,,failed,3,4\n1,get,a,,,ok,5,6\n", 0, "VALID"},
      {"and took effect", "", put + "0,put,b,,,failed,3,4\n1,get,b,,,ok,5,6\n", 254, "outcome=status:failed=MEANING"},
      {"an error that mentions a timeout", "",
       "client,op,value,error,start,end\n0,put,a,,1,2\n1,get,,no key timeout_1,3,4\n", 254, "no key timeout_1=MEANING"},
      {"data in a flag", "", R"({"client":0,"op":"put","value":"a","result":{"Ok":null},"start":1,"end":2}
                                {"client":0,"op":"get","result":{"Ok":"a"},"start":3,"end":4})",
       254, "--field ROLE=result.Ok"},
      {"writes without values", "--field op=in:-=read,a=write", "client,in,output,start,end\n0,a,,1,2\n0,-,a,3,4\n",
       254, "no field has the role value"},
  });
}

TEST_F(OrdealCheck, KeepsTheOrderOfOneClientWhenItsClockIsCoarse) {
  const std::string table = "client,op,value,start,end\n", writes = table + "0,put,a,1,2\n0,put,b,2,3\n";
  expect_each({
      {"its own stale read", "", writes + "0,get,a,3,4\n", 1, "stale read"},
      {"its own fresh read", "", writes + "0,get,b,3,4\n", 0, "VALID"},
      {"another client's read", "", writes + "1,get,a,3,4\n", 0, "VALID"},
      {"a client with threads", "", writes + "0,get,a,3,4\n0,get,b,2,9\n", 0, "VALID"},
      {"two named units", "", "client,op,value,start_ms,end_us\n0,put,a,1,2000\n", 254,
       "a time in us in the field end_us"},
      {"local times among others", "", table + "0,put,a,2026-03-01 12:00:01,2026-03-01T12:00:02Z\n", 254,
       "with a zone"},
      {"rounded times", "", table + "0,put,a,1.7E+18,1.7E+18\n1,get,a,1.7E+18,1.7E+18\n", 2, "all of them overlap"},
      {"two units", "", table + "0,put,a,1,2000\n0,put,b,3,4000\n1,get,a,5,6000\n", 2, "all of them overlap"},
  });
}

TEST_F(OrdealCheck, ShowsTheMappingAndAnOperationInItsQuestion) {
  const std::string log = R"({"client":0,"op":"put","value":"a","status":"OK","start":1,"end":2}
{"client":1,"op":"get","seen":"a","status":"HIT","start":3,"end":4})";
  expect_each({{"the manual's example", "", log, 254,
                R"(Mapping: client=client op=op value=value outcome=status start=start end=end )"
                R"(Line 2: client=1 op="get" seen="a" status="HIT" start=3 end=4 Read as: client 1: get → ? )"
                R"(Left: the field seen, with values such as "a" "HIT" in the field status )"
                R"(Settle it: --field ROLE=seen --field outcome=status:HIT=MEANING)"},
               {"its answer", "--field result=seen --field outcome=status:HIT=ok", log, 0, "VALID"},
               {"a result that does not vary", "", "client,op,value,seen,start,end\n0,put,4,4,1,2\n1,get,,4,3,4\n", 254,
                "--field ROLE=seen"}});
}

// Writes 1 to a and 2 to b, and reads a. `format` has the places for a type, an f, a key and a value.
std::string two_keys(std::string_view format, int read) {
  std::string text;
  for (const auto& [f, key, value] : {std::tuple("write", "a", 1), {"write", "b", 2}, {"read", "a", read}}) {
    for (const char* type : {"invoke", "ok"}) text += fmt::format(fmt::runtime(format), type, f, key, value) + "\n";
  }
  return text;
}

TEST_F(OrdealCheck, AsksAboutAKeyWithAnUnknownNameInJepsensFields) {
  for (const std::string_view format : {R"({{"process":0,"type":"{}","f":"{}","path":"{}","value":{}}})",
                                        R"({{:process 0 :type :{} :f :{} :path "{}" :value {}}})"}) {
    expect_each({{"correct", "", two_keys(format, 1), 254, "--field ROLE=path"},
                 {"correct, with its key", "--field key=path", two_keys(format, 1), 0, "2 keys"},
                 {"another key's value", "", two_keys(format, 2), 254, "--field ROLE=path"},
                 {"another key's value, with its key", "--field key=path", two_keys(format, 2), 1, "INVALID"},
                 {"as one register", "--field ignore=path", two_keys(format, 2), 0, "1 object"}});
  }
}

TEST_F(OrdealCheck, NeedsNoFlagForTheFurtherFieldsOfJepsensTests) {
  std::string events;
  for (int i = 0; i < 20; ++i)
    events +=
        fmt::format("0 invoke write {0} :op-index {0}; 0 ok write {0} :debug {{:revision {0}}} :attempts {0}; ", i);
  expect_each(
      {{"correct", "", edn(events + "1 invoke read nil :final? true; 1 ok read 19 :leader :n2"), 0, "EDN;"},
       {"stale", "", edn(events + "1 invoke read nil :final? true; 1 ok read 18 :leader :n2"), 1, "EDN;"},
       {"results in a further field", "", edn(events + "1 invoke read; 1 ok read nil :seen 18"), 254, "ROLE=seen"}});
}

TEST_F(OrdealCheck, AsksAboutAFieldThatFirstOccursInTheLastLineOfALongFile) {
  std::string log;
  for (int i = 0; i < 3000; ++i) {
    for (const char* type : {"invoke", "ok"})
      log += fmt::format(R"({{"process":0,"type":"{}","f":"write","value":{}}})"
                         "\n",
                         type, i);
  }
  log += R"({"process":0,"type":"invoke","f":"read"})"
         "\n"
         R"({"process":0,"type":"ok","f":"read","seen":2999})";
  expect_each({{"unknown", "", log, 254, "Line 6002:"}, {"declared", "--field result=seen", log, 0, "VALID"}});
  const std::string convert =
      fmt::format("{0} convert {1}/log {1}/out.jsonl 2>/dev/null", ORDEAL_PROGRAM, folder_.string());
  EXPECT_EQ(WEXITSTATUS(std::system(convert.c_str())), 254);
  EXPECT_FALSE(fs::exists(folder_ / "out.jsonl"));
}

// Client 0 writes 1 and 2, and client 1 reads 1 either between the writes or after them.
TEST_F(OrdealCheck, UsesTimesAtTheirFullPrecision) {
  for (const std::string_view time :
       {"1700000000.{}", R"("1700000000.{}")", "1700000000.00000000{}", "1700000000000.00000{}", "-17.{}",
        R"("2026-03-01 10:00:00,00{}")", R"("2026-03-01T10:00:00.00000000{}+01:00")", R"("2026-03-01T10:00:00.{}Z")"}) {
    const auto operation = [&](int process, const char* f, int value, int begin) {
      std::string text;
      for (const char* type : {"invoke", "ok"}) {
        text += fmt::format(R"({{"process":{},"type":"{}","f":"{}","value":{},"timestamp":{}}})"
                            "\n",
                            process, type, f, value,
                            fmt::format(fmt::runtime(time), time.starts_with('-') ? 9 - begin : begin));
        ++begin;
      }
      return text;
    };
    const std::string writes = operation(0, "write", 1, 1) + operation(0, "write", 2, 5);
    std::ofstream(folder_ / "writes") << writes;
    for (const auto& [begin, exit_code] : {std::pair(3, 0), std::pair(7, 1)}) {
      const std::string read = operation(1, "read", 1, begin), about = fmt::format("{} at {}", time, begin);
      expect_each({{about + ", in two files", folder_ / "writes", read, exit_code, "merged by time"},
                   {about + ", in one", "--field time=timestamp", read + writes, exit_code, "JSON"},
                   {about + ", in either order", "", writes + read, exit_code == 0 ? 2 : 1, "JSON"}});
    }
  }
  expect_each({{"a decimal comma", "", "client;op;value;start;end\n0;put;1;1,5;2,5\n", 254,
                R"(the time "1,5" in the field start)"}});
}

TEST_F(OrdealCheck, BlamesTheReadThatIsStaleByTheTimesInJoinedLogs) {
  const std::string log =
      edn("0 invoke write 11 :time 10; 0 ok write 11 :time 15; 0 invoke write 22 :time 30; 0 ok write 22 :time 35; "
          "0 invoke write 33 :time 50; 0 ok write 33 :time 55; 1 invoke read nil :time 20; 1 ok read 11 :time 25; "
          "1 invoke read nil :time 70; 1 ok read 22 :time 75");
  const std::string logged_at_the_end =
      edn("0 invoke write 1 :time 1; 0 ok write 1 :time 2; 0 invoke write 2 :time 20; "
          "0 ok write 2 :time 30; 1 invoke read nil :time 10; 1 ok read 1 :time 40");
  std::string prefixed;
  for (const auto& [second, event] : {std::pair(1, R"(0,"type":"invoke","f":"write","value":1)"),
                                      {2, R"(0,"type":"ok")"},
                                      {5, R"(0,"type":"invoke","f":"write","value":2)"},
                                      {6, R"(0,"type":"ok")"},
                                      {3, R"(1,"type":"invoke","f":"read")"},
                                      {4, R"(1,"type":"ok","value":1)"}})
    prefixed += fmt::format("2026-03-01 10:00:0{},000 INFO {{\"process\":{}}}\n", second, event);
  expect_each({{"two reads", "", log, 1, "read → 22 ← impossible"},
               {"both events were written at the completion", "", logged_at_the_end, 2, "contradicts their timestamps"},
               {"the times of a logger", "", prefixed, 2, "--field time=logger-time"}});
}

TEST_F(OrdealCheck, ChecksTheVersionsOfVersionedPuts) {
  const auto put = [](const char* value, int version, const char* error) {
    return std::pair(fmt::format(R"("Op":"put","Value":"{}","Version":{})", value, version),
                     fmt::format(R"("Version":0,"Err":"{}")", error));
  };
  const auto get = [](const char* value, int version, const char* error = "OK") {
    return std::pair(std::string(R"("Op":"get","Version":0)"),
                     fmt::format(R"("Value":"{}","Version":{},"Err":"{}")", value, version, error));
  };
  const auto a = put("a", 0, "OK"), maybe = put("b", 1, "ErrMaybe");
  expect_each({
      {"correct errors", "",
       porcupine({get("", 0, "ErrNoKey"), put("x", 3, "ErrNoKey"), a, put("b", 0, "ErrVersion"), get("a", 1)}), 0,
       "versioned puts"},
      {"one version twice", "", porcupine({a, put("b", 0, "OK")}), 1, ""},
      {"a skipped version", "", porcupine({a, put("b", 2, "OK")}), 1, ""},
      {"a wrong version is read", "", porcupine({a, get("a", 2)}), 1, ""},
      {"reads without versions", "", porcupine({a, get("a", 0)}), 2, "no version for the value"},
      {"a matching version is rejected", "", porcupine({a, put("b", 1, "ErrVersion")}), 1, ""},
      {"an existing key is missing", "", porcupine({a, put("b", 1, "ErrNoKey")}), 1, ""},
      {"a key is not created", "", porcupine({put("b", 0, "ErrNoKey")}), 1, ""},
      {"ErrMaybe with effect", "", porcupine({a, maybe, put("c", 1, "ErrMaybe"), put("d", 2, "OK")}), 0, ""},
      {"ErrMaybe without effect", "", porcupine({a, maybe, put("c", 1, "OK"), get("c", 2)}), 0, ""},
      {"ErrMaybe with a stale version", "", porcupine({a, put("c", 1, "OK"), maybe, get("b", 3)}), 1, ""},
  });
}

TEST_F(OrdealCheck, MergesOneFilePerClient) {
  // Each format holds one operation with its name, value, start and end.
  const std::vector<std::string> formats = {
      "op,value,start,end\n{0},{1},{2},{3}\n", "type,op,value,ts\ncall,{0},{1},{2}.5\nreturn,,{1},{3}.5\n",
      R"({{"process":0,"type":"invoke","f":"{0}","value":{1},"time":1700000000.{2}}}
         {{"process":0,"type":"ok","f":"{0}","value":{1},"time":1700000000.{3}}})",
      R"([{{"client":{2},"op":"{0}","value":{1},"start":{2},"end":{3}}}])",
      "{{:process 0 :type :invoke :f :{0} :value {1} :time {2}}}{{:process 0 :type :ok :f :{0} :value {1} :time {3}}}"};
  const std::string others = fmt::format("{0}/a {0}/b", folder_.string());
  for (const std::string& format : formats) {
    std::ofstream(folder_ / "a") << fmt::format(fmt::runtime(format), "write", 2, 3, 4);
    std::ofstream(folder_ / "b") << fmt::format(fmt::runtime(format), "write", 1, 1, 2);
    for (const int read : {1, 2}) {
      const FinishedCheck finished = check("c", fmt::format(fmt::runtime(format), "read", read, 5, 6), others);
      EXPECT_EQ(finished.exit_code, 2 - read) << format << finished.out;
      EXPECT_EQ(check(".", "", "").exit_code, 2 - read) << "the directory of " << format;
    }
  }
  EXPECT_EQ(check("c", edn("0 invoke read; 0 ok read 2"), others).exit_code, 254) << "no timestamps";
  EXPECT_EQ(check("c", "a note", others).exit_code, 254) << "not a history";
}

TEST_F(OrdealCheck, NoticesLinesOutOfOrderWhateverTheirTimeIsCalled) {
  constexpr std::string_view in_json = R"({{"process":{0},"type":"invoke","f":"{1}","value":{2},"{3}":{4}0}}
    {{"process":{0},"type":"ok","f":"{1}","value":{2},"{3}":{4}1}}
    )";
  constexpr std::string_view in_edn = R"({{:process {0} :type :invoke :f :{1} :value {2} :{3} {4}0}}
    {{:process {0} :type :ok :f :{1} :value {2} :{3} {4}1}}
    )";
  for (const std::string_view format : {in_json, in_edn}) {
    for (const char* name : {"time", "timestamp", "ts"}) {
      const auto operation = [&](int process, const char* f, int value, int time) {
        return fmt::format(fmt::runtime(format), process, f, value, name, time);
      };
      const std::string writes = operation(0, "write", 1, 1) + operation(0, "write", 2, 3);
      EXPECT_EQ(check("h", writes + operation(1, "read", 1, 2), "").exit_code, 2) << name << " in " << format;
      EXPECT_EQ(check("h", writes + operation(1, "read", 1, 4), "").exit_code, 1) << name << " in " << format;
    }
  }
}

// Logs of clients that were put one behind the other.
TEST_F(OrdealCheck, LeavesOpenWhatDependsOnLinesThatContradictTheirTimes) {
  const std::string logs =
      R"({"process":0,"type":"invoke","f":"write","value":1,"time":100}
{"process":0,"type":"ok","f":"write","value":1,"time":200}
{"process":0,"type":"invoke","f":"write","value":2,"time":500}
{"process":0,"type":"ok","f":"write","value":2,"time":600}
{"process":1,"type":"invoke","f":"read","time":300}
{"process":1,"type":"ok","f":"read","value":1,"time":400}
)";
  const FinishedCheck finished = check("history.jsonl", logs, "");
  EXPECT_EQ(finished.exit_code, 2) << finished.out;
  EXPECT_NE(finished.out.find("event 4 has an earlier timestamp than event 3"), std::string::npos) << finished.out;
  EXPECT_EQ(check("history.jsonl", logs, "--field time=time").exit_code, 0);
  EXPECT_EQ(check("history.jsonl", logs, "--field ignore=time").exit_code, 1);
  const std::string hidden =
      R"({"process":0,"type":"invoke","f":"write","value":1,"time":100}
{"process":0,"type":"ok","f":"write","value":1,"time":200}
{"process":1,"type":"invoke","f":"read","time":700}
{"process":1,"type":"ok","f":"read","value":1,"time":800}
{"process":2,"type":"invoke","f":"write","value":2,"time":500}
{"process":2,"type":"ok","f":"write","value":2,"time":600}
)";
  EXPECT_EQ(check("history.jsonl", hidden, "").exit_code, 2) << "a read that is old only by the times";
  // Here the verdict is the same either way.
  const std::string harmless =
      R"({"process":0,"type":"invoke","f":"write","value":1,"time":100}
{"process":0,"type":"ok","f":"write","value":1,"time":200}
{"process":1,"type":"invoke","f":"read","time":700}
{"process":1,"type":"ok","f":"read","value":1,"time":800}
{"process":2,"type":"invoke","f":"read","time":500}
{"process":2,"type":"ok","f":"read","value":1,"time":600}
)";
  EXPECT_EQ(check("history.jsonl", harmless, "").exit_code, 0);
}

}  // namespace
}  // namespace ordeal::check_tests
