package kv;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** A Ratis server with its segmented log and gRPC transport. Ratis calls learners listeners. */
final class Replica {
  private record Member(String id, String address, boolean voter) {}

  private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(0, 1));

  private final ClientId client = ClientId.randomId();
  private final Store store = new Store();
  private final RaftServer server;
  private final RaftServer.Division node;

  Replica(Flags flags) throws IOException {
    var peers = new ArrayList<RaftPeer>();
    if (flags.join()) {
      // A server takes the listener role only at startup. With an empty group instead, Ratis 3.3.0
      // leaves an added listener in the state STARTING, even after its promotion.
      peers.add(peer(flags.id(), flags.cluster().get(flags.id()), RaftPeerRole.LISTENER));
    } else {
      flags.cluster().forEach((id, address) -> peers.add(peer(id, address, RaftPeerRole.FOLLOWER)));
    }
    server = RaftServer.newBuilder()
        .setServerId(peerId(flags.id()))
        .setGroup(RaftGroup.valueOf(GROUP, peers))
        .setOption(RaftStorage.StartupOption.RECOVER) // Also formats an empty directory.
        .setProperties(properties(flags))
        .setStateMachine(new Machine(store))
        .build();
    server.start();
    node = server.getDivision(GROUP);
  }

  private static RaftProperties properties(Flags flags) {
    var properties = new RaftProperties();
    var address = URI.create("grpc://" + flags.cluster().get(flags.id()));
    GrpcConfigKeys.Server.setHost(properties, address.getHost());
    GrpcConfigKeys.Server.setPort(properties, address.getPort());
    RaftServerConfigKeys.setStorageDir(properties, List.of(flags.data().toFile()));
    var timeout = TimeDuration.valueOf(flags.electionTimeoutMs(), MILLISECONDS);
    RaftServerConfigKeys.Rpc.setTimeoutMin(properties, timeout);
    RaftServerConfigKeys.Rpc.setTimeoutMax(properties, timeout.multiply(2));
    RaftServerConfigKeys.Log.Appender.setBufferElementLimit(properties, flags.batchEntries());
    GrpcConfigKeys.Server.setLeaderOutstandingAppendsMax(properties, flags.maxInflight());
    RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
    RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
    RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, flags.snapshotEntries());
    RaftServerConfigKeys.Snapshot.setRetentionFileNum(properties, 2);
    // Ratis purges whole segments. With its defaults, no short test would ever send a snapshot.
    var segment = SizeInBytes.valueOf(Math.max(1024, 64L * flags.snapshotEntries()));
    RaftServerConfigKeys.Log.setSegmentSizeMax(properties, segment);
    RaftServerConfigKeys.Log.setPreallocatedSize(properties, segment);
    RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
    RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
    return properties;
  }

  /** Returns when Ratis has closed the node, after its removal or an error. */
  void awaitClose() throws InterruptedException {
    while (node.getInfo().isAlive()) {
      Thread.sleep(200);
    }
  }

  boolean isLeader() {
    // A new leader rejects writes until it is ready. A 421 keeps them from being indeterminate.
    return node.getInfo().isLeaderReady();
  }

  String read(String key) throws Exception {
    return submit(RaftClientRequest.readRequestType(), key);
  }

  boolean write(Store.Command command) throws Exception {
    return Boolean.parseBoolean(
        submit(RaftClientRequest.writeRequestType(), Store.JSON.toJson(command)));
  }

  void addLearner(int id, String address) throws Exception {
    reconfigure(id, (voters, learners) -> learners.add(peer(id, address, RaftPeerRole.LISTENER)));
  }

  void promote(int id) throws Exception {
    String address = node.getRaftConf()
        .getPeer(peerId(id), RaftPeerRole.LISTENER, RaftPeerRole.FOLLOWER).getAddress();
    reconfigure(id, (voters, learners) -> voters.add(peer(id, address, RaftPeerRole.FOLLOWER)));
  }

  void remove(int id) throws Exception {
    reconfigure(id, (voters, learners) -> {});
  }

  void transfer(int id) throws Exception {
    await(server.transferLeadershipAsync(new TransferLeadershipRequest(client, server.getId(),
        GROUP, CallId.getAndIncrement(), peerId(id), node.properties().minRpcTimeoutMs())));
  }

  Map<String, Object> status() {
    long term;
    String role;
    do { // No call returns both for every role.
      term = node.getInfo().getCurrentTerm();
      role = node.getInfo().getCurrentRole().name().toLowerCase(Locale.ROOT);
    } while (term != node.getInfo().getCurrentTerm());
    var configuration = node.getRaftConf();
    var members = new ArrayList<Member>();
    for (var kind : List.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)) {
      configuration.getCurrentPeers(kind).forEach(peer -> members.add(
          new Member(peer.getId().toString(), peer.getAddress(), kind == RaftPeerRole.FOLLOWER)));
    }
    // The library's index also counts entries that the store never sees. It must be read first.
    long processed = node.getInfo().getLastAppliedIndex();
    var version = store.version();
    long applied = Math.max(processed, version.index());
    // The log's indexes lag behind while a snapshot is installed.
    var log = node.getRaftLog();
    return Map.of("role", role.replace("listener", "learner"), "term", term, "members", members,
        "applied_index", applied, "state_hash", version.hash(),
        "commit_index", Math.max(applied, log.getLastCommittedIndex()),
        "last_log_index", Math.max(applied, log.getNextIndex() - 1),
        "log_base", Math.min(applied, Math.max(0, log.getStartIndex() - 1)));
  }

  /** Takes a server out of the voters and learners, and lets {@code insert} give it a new role. */
  private void reconfigure(int id, BiConsumer<List<RaftPeer>, List<RaftPeer>> insert)
      throws Exception {
    var current = node.getRaftConf();
    var voters = new ArrayList<>(current.getCurrentPeers(RaftPeerRole.FOLLOWER));
    var learners = new ArrayList<>(current.getCurrentPeers(RaftPeerRole.LISTENER));
    final var change = SetConfigurationRequest.Arguments.newBuilder()
        .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
        .setServersInCurrentConf(List.copyOf(voters))
        .setListenersInCurrentConf(List.copyOf(learners));
    voters.removeIf(peer -> peer.getId().equals(peerId(id)));
    learners.removeIf(peer -> peer.getId().equals(peerId(id)));
    insert.accept(voters, learners);
    change.setServersInNewConf(voters).setListenersInNewConf(learners);
    await(server.setConfigurationAsync(new SetConfigurationRequest(client, server.getId(), GROUP,
        CallId.getAndIncrement(), change.build())));
  }

  // RaftClient would redirect and retry, but ordeal chooses the node for each request.
  private String submit(RaftClientRequest.Type type, String message) throws Exception {
    var request = RaftClientRequest.newBuilder()
        .setClientId(client).setCallId(CallId.getAndIncrement())
        .setServerId(server.getId()).setGroupId(GROUP)
        .setType(type).setMessage(Message.valueOf(message))
        .build();
    return await(server.submitClientRequestAsync(request)).getMessage().getContent().toStringUtf8();
  }

  private static RaftClientReply await(Future<RaftClientReply> future) throws Exception {
    var reply = future.get(5, SECONDS);
    if (!reply.isSuccess()) {
      throw new IOException(reply.getException());
    }
    return reply;
  }

  private static RaftPeerId peerId(int id) {
    return RaftPeerId.valueOf(Integer.toString(id));
  }

  private static RaftPeer peer(int id, String address, RaftPeerRole role) {
    return RaftPeer.newBuilder().setId(peerId(id)).setAddress(address).setStartupRole(role).build();
  }
}
