package kv;

import io.microraft.statemachine.StateMachine;
import java.io.Serializable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The keys and their values. Only the library's thread calls it. */
final class Machine implements StateMachine {
  /** A write, or with {@code expected} a compare-and-set. An empty value means a missing key. */
  record Command(String key, String value, String expected) implements Serializable {}

  record Read(String key) {}

  private record NewTerm() implements Serializable {}

  private record Snapshot(Map<String, String> values) implements Serializable {}

  private final Map<String, String> values = new HashMap<>();

  @Override
  public Object runOperation(long commitIndex, Object operation) {
    if (operation instanceof Read read) {
      return values.getOrDefault(read.key(), "");
    }
    Events.print("apply", Map.of("index", commitIndex, "hash", operation.toString().hashCode()));
    if (!(operation instanceof Command command)) {
      return null;
    }
    String present = values.getOrDefault(command.key(), "");
    if (command.expected() != null && !command.expected().equals(present)) {
      return false;
    }
    values.put(command.key(), command.value());
    return true;
  }

  @Override
  public void takeSnapshot(long commitIndex, Consumer<Object> chunks) {
    chunks.accept(new Snapshot(new HashMap<>(values)));
  }

  @Override
  public void installSnapshot(long commitIndex, List<Object> chunks) {
    values.clear();
    values.putAll(((Snapshot) chunks.get(0)).values());
  }

  @Override
  public Object getNewTermOperation() {
    return new NewTerm();
  }
}
