// `ordeal check` on the logs of other programs: a right verdict, or a question.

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
  const std::string sessions = R"([[{"events":[{"Write":{"variable":0,"version":1}}],"committed":true},
    {"events":[{"Read":{"variable":0,"version":null}}],"committed":true}]])";
  const std::vector<Case> cases = {
      {"false, without effect", "", log(R"("Ok":true)", R"("Ok":false)", a), 0, "valid"},
      {"false, with effect", "", log(R"("Ok":true)", R"("Ok":false)", b), 2, "--field outcome=Output.Ok:false=fail"},
      {"false, declared to be a failure", "--field outcome=Output.Ok:false=fail", log("", R"("Ok":false)", b), 1,
       "failed, and a failed"},
      {"a definite error", "", log(R"("Err":"OK")", R"("Err":"ErrVersion")", b), 1, "failed, and a failed"},
      {"an indefinite error", "", log(R"("Err":"OK")", R"("Err":"ErrMaybe")", b), 0, "valid"},
      {"a missing key", "", log("", "", R"("Value":"","Err":"ErrNoKey")"), 1, "get of nil"},
      {"found is false after a timeout", "", log("", "", R"("Found":false,"Err":"timeout")"), 0, "valid"},
      {"an unknown field", "", log(R"("Code":0)", R"("Code":7)", a), 254, "--field outcome=Output.Code:0=ok,7=info"},
      {"that field, declared", "--field outcome=Output.Code:0=ok,7=info", log(R"("Code":0)", R"("Code":7)", a), 0,
       "valid"},
      {"that field, ignored", "--field ignore=Output.Code", log(R"("Code":0)", R"("Code":7)", a), 1,
       "cannot be linearized"},
      {"a misspelled field", "--field outcome=Output.Oc", log("", "", a), 254, "no record has this field"},
      {"numbered operations", "", coded, 254, "--field op=Input.Op:0=get,1=put,2=append"},
      {"numbered operations, declared", "--field op=Input.Op:0=get,1=put", coded, 0, "valid"},
      {"a cas in two fields", "",
       porcupine({{R"("Op":"put","Value":"a")", ""}, {R"("Op":"cas","From":"a","To":"b")", ""}, {R"("Op":"get")", b}}),
       0, "valid"},
      {"a result that is a status", "", table + "result\n0,put,a,1,2,ok\n1,get,a,3,4,ok\n", 0, "initially nil"},
      {"a flag that could explain a violation", "",
       table + "good\n0,put,a,1,2,true\n0,put,b,3,4,false\n0,get,a,5,6,true\n", 254, "--field ignore=good"},
      {"clients with names", "", table + "err\nbob,put,a,1,2,OK\nbob,put,b,3,4,OK\neve,get,a,5,6,OK\n", 1,
       "Stale read: client eve read"},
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
  const std::string conditional = porcupine({{R"("Op":"put","Value":"a","IfAbsent":true)", ""}});
  const auto swap = [](const char* to) { return fmt::format(R"("Op":"cas","From":"a","To":"{}")", to); };
  expect_each({
      {"an unknown argument", "", conditional, 2, "not checked 1 value: the field Input.IfAbsent was not read"},
      {"in JSON", "--json", conditional, 2, R"("not_checked":[{"item":"value","count":1,)"},
      {"ignored on request", "--field ignore=Input.IfAbsent", conditional, 0, "valid"},
      {"bookkeeping", "", porcupine({{R"("Op":"put","Value":"a","Seq":4,"IfAbsent":false)", ""}}), 0, "valid"},
      {"a conditional put", "", porcupine({{R"("Op":"put","Value":"a","Old":"b")", ""}}), 2, "1 condition"},
      {"the result of an append", "", porcupine({{R"("Op":"append","Value":"a")", R"("Value":"b")"}}), 2, "1 result"},
      {"a torn line", "", put + "\nvalue\":\"b\"}\n", 2, "damaged line"},
      {"a second list", "", fmt::format(R"({{"a":[{0}],"b":[{0}]}})", put), 2, "second list"},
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
      {"reads without versions", "", porcupine({a, get("a", 0)}), 0, ""},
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
  EXPECT_NE(finished.out.find("event 5 completed before event 2 was invoked"), std::string::npos) << finished.out;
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
