package kv;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.microraft.MembershipChangeMode;
import io.microraft.Ordered;
import io.microraft.QueryPolicy;
import io.microraft.RaftConfig;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.RaftRole;
import io.microraft.report.RaftGroupMembers;
import io.microraft.report.RaftLogStats;
import io.microraft.report.RaftNodeReport;
import io.microraft.report.RaftNodeReport.RaftNodeReportReason;
import java.util.ArrayList;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import kv.Network.Peer;

/** One Raft node. Any thread may call it, and waits for the result. */
final class Replica {
  private final Peer self;
  private final RaftNode node;

  Replica(Flags flags) throws Exception {
    self = new Peer(flags.id(), flags.cluster().get(flags.id()));
    var config = RaftConfig.newBuilder().setLeaderHeartbeatPeriodSecs(1)
        .setLeaderHeartbeatTimeoutSecs(2).setLeaderElectionTimeoutMillis(500)
        .setCommitCountToTakeSnapshot(flags.snapshotEntries())
        .setAppendEntriesRequestBatchSize(flags.batchEntries()).build();
    var journal = new Journal(flags.data());
    var network = new Network();
    var builder = RaftNode.newBuilder().setGroupId("kv").setConfig(config).setStore(journal)
        .setTransport(network).setStateMachine(new Machine())
        .setRaftNodeReportListener(Replica::observe);
    var members = new ArrayList<RaftEndpoint>();
    flags.cluster().forEach((id, address) -> members.add(new Peer(id, address)));
    if (flags.join()) {
      members.remove(self); // A node that is not an initial member starts as a learner.
    }
    journal.restored().ifPresentOrElse(builder::setRestoredState,
        () -> builder.setLocalEndpoint(self).setInitialGroupMembers(members));
    node = builder.build();
    result(node.start());
    network.listen(self, node::handle);
  }

  private static void observe(RaftNodeReport report) {
    if (report.getReason() == RaftNodeReportReason.ROLE_CHANGE
        && report.getRole() == RaftRole.LEADER) {
      Events.print("leader", Map.of("term", report.getTerm().getTerm()));
    }
  }

  boolean isLeader() {
    return self.equals(node.getTerm().getLeaderEndpoint());
  }

  String read(String key) throws Exception {
    return result(node.query(new Machine.Read(key), QueryPolicy.LINEARIZABLE, Optional.empty(),
        Optional.empty()));
  }

  boolean write(Machine.Command command) throws Exception {
    return result(node.replicate(command));
  }

  void addLearner(int id, String address) throws Exception {
    change(new Peer(id, address), MembershipChangeMode.ADD_LEARNER);
  }

  void promote(int id) throws Exception {
    change(member(id), MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER);
  }

  void remove(int id) throws Exception {
    change(member(id), MembershipChangeMode.REMOVE_MEMBER);
  }

  void transfer(int id) throws Exception {
    result(node.transferLeadership(member(id)));
  }

  Map<String, Object> status() throws Exception {
    RaftNodeReport report = result(node.getReport());
    RaftLogStats log = report.getLog();
    RaftGroupMembers group = report.getCommittedMembers();
    var members = group.getMembers().stream().map(Peer.class::cast).map(peer -> Map.of(
        "id", peer.id(), "address", peer.address(),
        "voter", group.getVotingMembers().contains(peer))).toList();
    return Map.of("role", report.getRole().name().toLowerCase(Locale.ROOT),
        "term", report.getTerm().getTerm(), "commit_index", log.getCommitIndex(),
        "last_log_index", log.getLastLogOrSnapshotIndex(), "log_base", log.getLastSnapshotIndex(),
        "members", members);
  }

  private void change(RaftEndpoint peer, MembershipChangeMode mode) throws Exception {
    result(node.changeMembership(peer, mode, node.getCommittedMembers().getLogIndex()));
  }

  private RaftEndpoint member(int id) {
    return node.getCommittedMembers().getMembers().stream()
        .filter(peer -> peer.getId().equals(id)).findAny().orElseThrow();
  }

  private static <T> T result(CompletableFuture<Ordered<T>> future) throws Exception {
    return future.get(10, SECONDS).getResult();
  }
}
