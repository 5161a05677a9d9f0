package kv;

import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.alipay.sofa.jraft.storage.impl.LocalRaftMetaStorage;
import java.util.Map;

/** Observes the default storage, because a Node exposes neither its term nor its vote. */
final class Storage extends DefaultJRaftServiceFactory {
  private volatile long storedTerm;
  private LogStorage log;

  long term() {
    return storedTerm;
  }

  long logBase() {
    return log.getFirstLogIndex() - 1;
  }

  @Override
  public LogStorage createLogStorage(String uri, RaftOptions options) {
    log = super.createLogStorage(uri, options);
    return log;
  }

  @Override
  public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions options) {
    return new LocalRaftMetaStorage(uri, options) {
      @Override
      public boolean init(RaftMetaStorageOptions metaOptions) {
        if (!super.init(metaOptions)) {
          return false;
        }
        storedTerm = getTerm();
        return true;
      }

      @Override
      public boolean setVotedFor(PeerId peer) {
        return report(super.setVotedFor(peer));
      }

      @Override
      public boolean setTermAndVotedFor(long term, PeerId peer) {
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
  }
}
