package kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.alipay.remoting.rpc.RpcServer;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcServer;
import com.alipay.sofa.jraft.util.Utils;
import com.google.protobuf.Message;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A SOFAJRaft node with its RocksDB log and Bolt transport. */
final class Replica {
  private record Member(int id, String address, boolean voter) {}

  private final Store store = new Store();
  private final Storage storage = new Storage();
  // The Node interface lists the members only on the leader.
  private final NodeImpl node;

  Replica(Flags flags) throws IOException {
    var self = peer(flags.id(), flags.cluster().get(flags.id()));
    node = new NodeImpl("kv", self) {
      // A granted vote must survive a restart, whether or not the storage has reported it.
      @Override
      public Message handleRequestVoteRequest(RequestVoteRequest request) {
        var response = super.handleRequestVoteRequest(request);
        if (response instanceof RequestVoteResponse vote && vote.getGranted()) {
          int candidate = PeerId.parsePeer(request.getServerId()).getIdx();
          Events.print("vote", Map.of("term", vote.getTerm(), "for", candidate));
        }
        return response;
      }
    };
    var options = new NodeOptions();
    options.setServiceFactory(storage);
    options.setFsm(new Machine(store, storage, flags.snapshotEntries(),
        () -> Utils.runInThread(() -> node.snapshot(status -> {}))));
    options.setElectionTimeoutMs(flags.electionTimeoutMs());
    // By default, both equal the election timeout. A candidate holds its lock while it connects,
    // so a longer connect timeout would let one unreachable peer fail every election.
    options.getRaftOptions().setMaxElectionDelayMs(flags.electionTimeoutMs());
    options.setRpcConnectTimeoutMs(flags.electionTimeoutMs());
    options.getRaftOptions().setMaxEntriesSize(flags.batchEntries());
    options.getRaftOptions().setMaxReplicatorInflightMsgs(flags.maxInflight());
    options.setLogUri(directory(flags, "log"));
    options.setRaftMetaUri(directory(flags, "meta"));
    options.setSnapshotUri(directory(flags, "snapshots"));
    if (!flags.join()) {
      flags.cluster().forEach((id, address) -> options.getInitialConf().addPeer(peer(id, address)));
    }
    // RaftGroupService takes the same steps, but listens on all interfaces.
    var transport = new BoltRpcServer(new RpcServer(self.getIp(), self.getPort(), true));
    RaftRpcServerFactory.addRaftRequestProcessors(transport);
    NodeManager.getInstance().addAddress(self.getEndpoint());
    if (!node.init(options) || !transport.init(null)) {
      throw new IOException("SOFAJRaft failed to start; its log has the reason");
    }
  }

  boolean isLeader() {
    return node.isLeader();
  }

  String read(String key) throws Exception {
    Done.await(done -> node.readIndex(new byte[0], new ReadIndexClosure() {
      @Override
      public void run(Status status, long index, byte[] context) {
        done.run(status);
      }
    }));
    return store.get(key);
  }

  boolean write(Store.Command command) throws Exception {
    var entry = ByteBuffer.wrap(Store.JSON.toJson(command).getBytes(UTF_8));
    return Done.await(done -> node.apply(new Task(entry, done)));
  }

  void addLearner(int id, String address) throws Exception {
    Done.await(done -> node.addLearners(List.of(peer(id, address)), done));
  }

  /** Takes two changes, because the library rejects a change from learner to voter. */
  void promote(int id) throws Exception {
    var learner = find(node.listLearners(), id).orElseThrow();
    if (!node.listAliveLearners().contains(learner)) {
      // The second change would fail, and leave the server outside the cluster.
      throw new IOException("learner " + id + " is unreachable");
    }
    Done.await(done -> node.removeLearners(List.of(learner), done));
    Done.await(done -> node.addPeer(learner, done));
  }

  void remove(int id) throws Exception {
    Done.await(done -> find(node.listLearners(), id).ifPresentOrElse(
        learner -> node.removeLearners(List.of(learner), done),
        () -> node.removePeer(find(node.listPeers(), id).orElseThrow(), done)));
  }

  void transfer(int id) throws Exception {
    var successor = find(node.listPeers(), id).orElseThrow();
    Done.await(done -> done.run(node.transferLeadershipTo(successor)));
  }

  Map<String, Object> status() {
    var configuration = node.getCurrentConf();
    var learners = configuration.getLearners();
    long term;
    String role;
    do { // No call returns both.
      term = storage.term();
      role = switch (node.getNodeState()) {
        case STATE_LEADER, STATE_TRANSFERRING -> "leader";
        case STATE_CANDIDATE -> "candidate";
        default -> learners.contains(node.getServerId()) ? "learner" : "follower";
      };
    } while (term != storage.term());
    var members = Stream.concat(configuration.getPeers().stream(), learners.stream())
        .map(p -> new Member(p.getIdx(), p.getEndpoint().toString(), !learners.contains(p)))
        .toList();
    long base = storage.logBase();
    // The library's index also counts entries that the store never sees. It must be read first.
    long processed = node.getLastAppliedLogIndex();
    var version = store.version();
    long applied = Math.max(processed, version.index());
    // The log's indexes lag behind while a snapshot is installed.
    return Map.of("role", role, "term", term, "members", members, "log_base", base,
        "applied_index", applied, "state_hash", version.hash(),
        "commit_index", Math.max(applied, node.getLastCommittedIndex()),
        "last_log_index", Math.max(applied, node.getLastLogIndex()));
  }

  /** Creates a directory durably. The library syncs only the contents of its directories. */
  private static String directory(Flags flags, String name) throws IOException {
    var path = Files.createDirectories(flags.data().resolve(name));
    Utils.fsync(flags.data().toFile());
    return path.toString();
  }

  /** Uses the ID as the peer's index, which distinguishes servers that reuse an address. */
  private static PeerId peer(int id, String address) {
    return PeerId.parsePeer(address + ":" + id);
  }

  private static Optional<PeerId> find(Collection<PeerId> peers, int id) {
    return peers.stream().filter(peer -> peer.getIdx() == id).findAny();
  }
}
