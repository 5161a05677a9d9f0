package kv;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.AtomicFileOutputStream;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.MD5FileUtil;

/** Connects the store to the callbacks of Ratis. */
final class Machine extends BaseStateMachine {
  private final SimpleStateMachineStorage snapshots = new SimpleStateMachineStorage();
  private final Store store;
  private DivisionInfo info;

  Machine(Store store) {
    this.store = store;
  }

  @Override
  public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage)
      throws IOException {
    super.initialize(server, group, storage);
    info = server.getDivision(group).getInfo();
    snapshots.init(storage);
    reinitialize();
  }

  @Override
  public SimpleStateMachineStorage getStateMachineStorage() {
    return snapshots;
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    var entry = transaction.getLogEntry();
    boolean written = store.apply(entry.getIndex(), entry.getTerm(),
        entry.getStateMachineLogEntry().getLogData().toStringUtf8());
    updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
    return CompletableFuture.completedFuture(Message.valueOf(Boolean.toString(written)));
  }

  @Override
  public CompletableFuture<Message> query(Message key) {
    String value = store.get(key.getContent().toStringUtf8());
    return CompletableFuture.completedFuture(Message.valueOf(value));
  }

  @Override
  public synchronized long takeSnapshot() throws IOException {
    if (getLifeCycleState() == LifeCycle.State.PAUSED) {
      return RaftLog.INVALID_LOG_INDEX; // Ratis is replacing the snapshot directory.
    }
    var last = getLastAppliedTermIndex();
    var file = snapshots.getSnapshotFile(last.getTerm(), last.getIndex());
    try (var out = new AtomicFileOutputStream(file)) {
      try {
        out.write(store.save());
      } catch (IOException e) {
        out.abort(); // Closing would publish the partial file.
        throw e;
      }
    }
    var saved = new FileInfo(file.toPath(), MD5FileUtil.computeAndSaveMd5ForFile(file));
    // The renames must be durable before Ratis purges the log.
    try (var directory = FileChannel.open(file.toPath().getParent())) {
      directory.force(true);
    }
    snapshots.updateLatestSnapshot(new SingleFileSnapshotInfo(saved, last));
    return last.getIndex();
  }

  @Override
  public synchronized void pause() {
    if (getLifeCycle().compareAndTransition(LifeCycle.State.RUNNING, LifeCycle.State.PAUSING)) {
      getLifeCycle().transition(LifeCycle.State.PAUSED);
    }
  }

  @Override
  public synchronized void reinitialize() throws IOException {
    getLifeCycle().transition(LifeCycle.State.STARTING);
    var snapshot = snapshots.loadLatestSnapshot();
    if (snapshot != null) {
      var path = snapshot.getFile().getPath();
      var digest = snapshot.getFile().getFileDigest();
      if (digest != null && !digest.equals(MD5FileUtil.computeMd5ForFile(path.toFile()))) {
        throw new IOException("snapshot does not match its MD5 file: " + path);
      }
      store.load(snapshot.getIndex(), Files.readString(path));
      setLastAppliedTermIndex(snapshot.getTermIndex());
    }
    getLifeCycle().transition(LifeCycle.State.RUNNING);
  }

  @Override
  public void notifyLeaderChanged(RaftGroupMemberId self, RaftPeerId leader) {
    // A new leader holds the server's lock during this call, so the term cannot have advanced.
    if (self.getPeerId().equals(leader)) {
      Events.print("leader", Map.of("term", info.getCurrentTerm()));
    }
  }

  @Override
  public void notifyLogFailed(Throwable cause, LogEntryProto entry) {
    Server.fatal(cause);
  }
}
