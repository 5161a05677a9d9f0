package kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Connects the store to the callbacks of SOFAJRaft, which all run on one thread. */
final class Machine extends StateMachineAdapter {
  private static final String FILE = "store.json";

  private final Store store;
  private final Storage storage;
  private final int snapshotEntries;
  private final Runnable requestSnapshot;
  private int sinceSnapshot;
  private long leaderTerm;

  Machine(Store store, Storage storage, int snapshotEntries, Runnable requestSnapshot) {
    this.store = store;
    this.storage = storage;
    this.snapshotEntries = snapshotEntries;
    this.requestSnapshot = requestSnapshot;
  }

  @Override
  public void onApply(Iterator entries) {
    for (; entries.hasNext(); entries.next()) {
      // Replicators share the buffer, so its position must not move.
      String entry = UTF_8.decode(entries.getData().duplicate()).toString();
      boolean written = store.apply(entries.getIndex(), entries.getTerm(), entry);
      if (entries.done() instanceof Done done) {
        done.complete(written);
      }
      sinceSnapshot++;
    }
    // The library itself takes snapshots only on a timer.
    if (sinceSnapshot >= snapshotEntries) {
      sinceSnapshot = 0;
      requestSnapshot.run();
    }
  }

  @Override
  public void onSnapshotSave(SnapshotWriter writer, Closure done) {
    try {
      // The library syncs the directory and its own metadata, but not this file.
      Files.write(Path.of(writer.getPath(), FILE), store.save(), CREATE_NEW, SYNC);
      writer.addFile(FILE);
      System.err.println("wrote a local snapshot");
      done.run(Status.OK());
    } catch (IOException e) {
      done.run(new Status(RaftError.EIO, "cannot save the snapshot: %s", e));
    }
  }

  @Override
  public boolean onSnapshotLoad(SnapshotReader reader) {
    try {
      String snapshot = Files.readString(Path.of(reader.getPath(), FILE));
      var meta = reader.load();
      store.load(meta.getLastIncludedIndex(), snapshot);
      Events.print("snapshot", Map.of("index", meta.getLastIncludedIndex(),
          "term", meta.getLastIncludedTerm(), "hash", store.version().hash()));
      return true;
    } catch (IOException | RuntimeException e) {
      e.printStackTrace();
      return false;
    }
  }

  @Override
  public void onLeaderStart(long term) {
    if (term != leaderTerm) { // A failed transfer repeats this call.
      leaderTerm = term;
      Events.print("configuration", Map.of("voters", storage.voters(term)));
      Events.print("leader", Map.of("term", term));
    }
  }

  /** Only a restart recovers from an error. The delay lets peers see what the failed node sends. */
  @Override
  public void onError(RaftException error) {
    CompletableFuture.delayedExecutor(200, MILLISECONDS).execute(() -> Server.fatal(error));
  }
}
