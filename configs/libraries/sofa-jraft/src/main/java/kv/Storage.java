package kv;

import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import com.alipay.sofa.jraft.storage.impl.LocalRaftMetaStorage;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import com.google.gson.JsonNull;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Observes the default storage, because a Node exposes neither its term, its vote nor its log. */
final class Storage extends DefaultJRaftServiceFactory {
  private final Map<Long, List<Integer>> votersByCandidacy = new ConcurrentHashMap<>();
  private volatile long storedTerm;
  private LogStorage log;
  private RaftMetaStorage meta;

  long term() {
    return storedTerm;
  }

  long logBase() {
    return log.getFirstLogIndex() - 1;
  }

  /** Returns the voters with which this node began its election in the term. */
  List<Integer> voters(long term) {
    return votersByCandidacy.get(term);
  }

  @Override
  public LogStorage createLogStorage(String uri, RaftOptions options) {
    // An append implies its truncation, whose own event could follow that of a later snapshot.
    log = new RocksDBLogStorage(uri, options) {
      @Override
      public int appendEntries(List<LogEntry> entries) {
        int synced = super.appendEntries(entries);
        entries.stream().limit(synced).map(LogEntry::getId).forEach(
            id -> Events.print("append", Map.of("index", id.getIndex(), "term", id.getTerm())));
        return synced;
      }
    };
    return log;
  }

  @Override
  public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions options) {
    meta = new LocalRaftMetaStorage(uri, options) {
      private NodeImpl node;

      @Override
      public boolean init(RaftMetaStorageOptions metaOptions) {
        node = metaOptions.getNode();
        return super.init(metaOptions);
      }

      @Override
      public boolean setVotedFor(PeerId peer) {
        return report(super.setVotedFor(peer));
      }

      @Override
      public boolean setTermAndVotedFor(long term, PeerId peer) {
        if (peer.equals(node.getServerId())) {
          var voters = node.getCurrentConf().getPeers();
          votersByCandidacy.put(term, voters.stream().map(PeerId::getIdx).toList());
        }
        return report(super.setTermAndVotedFor(term, peer));
      }

      private boolean report(boolean synced) {
        if (synced) {
          storedTerm = getTerm();
          if (getVotedFor().isEmpty()) {
            Events.print("term", Map.of("term", storedTerm));
          } else {
            Events.print("vote", Map.of("term", storedTerm, "for", getVotedFor().getIdx()));
          }
        }
        return synced;
      }
    };
    return meta;
  }

  /** A node opens this storage last, and before it loads the snapshot. */
  @Override
  public SnapshotStorage createSnapshotStorage(NodeOptions options) {
    return new LocalSnapshotStorage(options.getSnapshotUri(), options.getSnapshotTempUri(),
        options.getRaftOptions()) {
      @Override
      public boolean init(Void none) {
        if (!super.init(none)) {
          return false;
        }
        try (var reader = open()) {
          var saved = reader == null ? SnapshotMeta.getDefaultInstance() : reader.load();
          reportStart(new LogId(saved.getLastIncludedIndex(), saved.getLastIncludedTerm()));
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
        return true;
      }
    };
  }

  private void reportStart(LogId snapshot) {
    var last = new LogId(log.getLastLogIndex(), termAt(log.getLastLogIndex()));
    long atSnapshot = termAt(snapshot.getIndex());
    // The library discards a log that conflicts with the snapshot, and leaves an entry of term 0.
    if (last.getIndex() <= snapshot.getIndex() || last.getTerm() == 0
        || atSnapshot != 0 && atSnapshot != snapshot.getTerm()) {
      last = snapshot;
    }
    storedTerm = meta.getTerm();
    Object vote = meta.getVotedFor().isEmpty() ? JsonNull.INSTANCE : meta.getVotedFor().getIdx();
    Events.print("start", Map.of("term", storedTerm, "for", vote,
        "last_index", last.getIndex(), "last_term", last.getTerm()));
  }

  private long termAt(long index) {
    var entry = log.getEntry(index);
    return entry == null ? 0 : entry.getId().getTerm();
  }
}
