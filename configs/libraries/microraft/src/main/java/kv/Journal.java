package kv;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.BaseLogEntry;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.log.SnapshotEntry;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RaftStore;
import io.microraft.persistence.RestoredRaftState;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.Serializable;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Appends every change to one file, and rewrites the file at the start and after a snapshot. A
 * snapshot has a single chunk. Only the library's thread calls it. A failed write ends the process.
 */
final class Journal implements RaftStore {
  private record Truncation(long from) implements Serializable {}

  private interface FileWork {
    void run() throws IOException;
  }

  private final Path path;
  private FileOutputStream file;
  private RaftEndpointPersistentState endpoint;
  private RaftGroupMembersView members;
  private RaftTermPersistentState term =
      new DefaultRaftModelFactory().createRaftTermPersistentStateBuilder().setTerm(0).build();
  private SnapshotChunk snapshot;
  private final TreeMap<Long, LogEntry> entries = new TreeMap<>();
  private final List<Runnable> unsyncedEvents = new ArrayList<>();

  Journal(Path directory) throws IOException, ClassNotFoundException {
    path = directory.resolve("journal");
    byte[] stored = Files.exists(path) ? Files.readAllBytes(path) : new byte[0];
    try (var input = new DataInputStream(new ByteArrayInputStream(stored))) {
      while (true) {
        apply(Codec.decode(input));
      }
    } catch (EOFException end) {
      rewrite(); // Drops a torn record.
    }
    boolean endsInSnapshot = snapshot != null && entries.higherKey(snapshot.getIndex()) == null;
    BaseLogEntry last =
        endsInSnapshot || entries.isEmpty() ? snapshot : entries.lastEntry().getValue();
    Events.print("start", Map.of("term", term.getTerm(),
        "last_index", last == null ? 0 : last.getIndex(),
        "last_term", last == null ? 0 : last.getTerm(),
        "for", term.getVotedFor() == null ? 0 : term.getVotedFor().getId()));
  }

  Optional<RestoredRaftState> restored() {
    if (members == null) {
      return Optional.empty();
    }
    SnapshotEntry entry = snapshot == null ? null : new DefaultRaftModelFactory()
        .createSnapshotEntryBuilder().setIndex(snapshot.getIndex()).setTerm(snapshot.getTerm())
        .setGroupMembersView(snapshot.getGroupMembersView()).setSnapshotChunks(List.of(snapshot))
        .build();
    return Optional.of(
        new RestoredRaftState(endpoint, members, term, entry, new ArrayList<>(entries.values())));
  }

  @Override
  public void persistAndFlushLocalEndpoint(RaftEndpointPersistentState state) {
    append(state);
    flush();
  }

  @Override
  public void persistAndFlushInitialGroupMembers(RaftGroupMembersView view) {
    append(view);
    flush();
  }

  @Override
  public void persistAndFlushTerm(RaftTermPersistentState state) {
    append(state);
    report("term", Map.of("term", state.getTerm()));
    if (state.getVotedFor() != null) {
      report("vote", Map.of("term", state.getTerm(), "for", state.getVotedFor().getId()));
    }
    flush();
  }

  @Override
  public void persistLogEntries(List<LogEntry> added) {
    for (LogEntry entry : added) {
      append(entry);
      report("append", Map.of("index", entry.getIndex(), "term", entry.getTerm()));
    }
  }

  @Override
  public void persistSnapshotChunk(SnapshotChunk chunk) {
    append(chunk);
    report("snapshot", Map.of("index", chunk.getIndex(), "term", chunk.getTerm()));
  }

  @Override
  public void truncateLogEntriesFrom(long index) {
    append(new Truncation(index));
    report("truncate", Map.of("index", index));
  }

  @Override
  public void truncateLogEntriesUntil(long index) {
    entries.headMap(index, true).clear();
    orExit(this::rewrite);
  }

  @Override
  public void deleteSnapshotChunks(long index, int count) {
    // The library calls this only for an incomplete snapshot, and one chunk is always complete.
  }

  @Override
  public void flush() {
    orExit(() -> file.getFD().sync());
    unsyncedEvents.forEach(Runnable::run);
    unsyncedEvents.clear();
  }

  private void report(String kind, Map<String, ?> fields) {
    unsyncedEvents.add(() -> Events.print(kind, fields));
  }

  private void append(Object change) {
    apply(change);
    orExit(() -> file.write(Codec.encode(change)));
  }

  private void apply(Object change) {
    if (change instanceof RaftEndpointPersistentState state) {
      endpoint = state;
    } else if (change instanceof RaftGroupMembersView view) {
      members = view;
    } else if (change instanceof RaftTermPersistentState state) {
      term = state;
    } else if (change instanceof SnapshotChunk chunk) {
      snapshot = chunk;
    } else if (change instanceof LogEntry entry) {
      entries.put(entry.getIndex(), entry);
    } else if (change instanceof Truncation truncation) {
      entries.tailMap(truncation.from()).clear();
    }
  }

  private void rewrite() throws IOException {
    if (file != null) {
      file.close();
    }
    Path next = path.resolveSibling("journal.new");
    file = new FileOutputStream(next.toFile());
    for (Object state : new Object[] {endpoint, members, term, snapshot}) {
      file.write(Codec.encode(state));
    }
    for (LogEntry entry : entries.values()) {
      file.write(Codec.encode(entry));
    }
    file.getFD().sync();
    Files.move(next, path, ATOMIC_MOVE);
    try (var directory = FileChannel.open(path.getParent())) {
      directory.force(true);
    }
  }

  private static void orExit(FileWork work) {
    try {
      work.run();
    } catch (IOException e) {
      Server.fatal(e);
    }
  }
}
