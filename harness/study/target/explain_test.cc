#include "harness/study/target/explain.h"

#include <gmock/gmock.h>

namespace ordeal::harness {
namespace {

using testing::AllOf;
using testing::HasSubstr;

TEST(Explain, SaysInWordsWhatTheFileOfRaftdSays) {
  EXPECT_THAT(
      explain(load_target("raftd", ORDEAL_CONFIGS)),
      AllOf(HasSubstr("  binary       raftd\n"), HasSubstr("--cluster=${nodes:{id}={ip}:7100}"),
            HasSubstr("when GET http://${ip}:8100/status returns 200, within 10 s\n"),
            HasSubstr("when GET http://${ip}:8100/status returns `role` equal to leader; the term is in `term`"),
            HasSubstr("can be listed, added, removed and promoted"), HasSubstr("connect to TCP port 7100"),
            HasSubstr("upgrade      the same binary, with --no-pre-vote"),
            HasSubstr("knob         timing: fast, slow, tight, usual"), HasSubstr("stop-signal  SIGTERM")));
}

TEST(Explain, SaysHowTheProgramsOfANodeAreRecognised) {
  EXPECT_THAT(explain(load_target("redis-sentinel", ORDEAL_CONFIGS)),
              HasSubstr("program      sentinel: processes that match ^\\S*-sentinel ; if killed separately, the node's "
                        "own supervisor restarts it"));
}

TEST(Explain, SaysWhatAFileDoesNotSay) {
  EXPECT_THAT(explain(parse_target("name: x\nbinary: x\ncommand: [x]\nready: {tcp: \"${ip}:1\"}\nclient: raftd\n"
                                   "endpoint: ${ip}:1\nstop-signal: SIGINT\n"
                                   "setup: [{when: first-ready, command: [x, init], matches: done}]\n",
                                   "x.yaml")),
              AllOf(HasSubstr("when connecting to ${ip}:1 succeeds"), HasSubstr("no probe; inferred from traffic"),
                    HasSubstr("the `membership` fault is unavailable"), HasSubstr("node logs are not checked"),
                    HasSubstr("when the first node is ready, before the others start: wait until x init exits with "
                              "status 0 and the output matches done (timeout 10 s)"),
                    HasSubstr("stop-signal  SIGINT")));
}

}  // namespace
}  // namespace ordeal::harness
