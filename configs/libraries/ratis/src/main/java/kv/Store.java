package kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.reflect.TypeToken;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/** The replicated map. Values are nonempty, so the empty string stands for a missing key. */
final class Store {
  /** A write, or a compare-and-set if {@code expected} is not null. */
  record Command(String key, String value, String expected) {}

  record Version(long index, String hash) {}

  static final Gson JSON = new Gson();

  private final Map<String, String> values = new HashMap<>();
  private long index;
  // A sum over all pairs, so that a write updates it in constant time.
  private long hash;

  synchronized String get(String key) {
    return values.getOrDefault(key, "");
  }

  synchronized Version version() {
    return new Version(index, Long.toHexString(hash));
  }

  synchronized boolean apply(long index, long term, String entry) {
    var command = JSON.fromJson(entry, Command.class);
    boolean matches = command.expected() == null || command.expected().equals(get(command.key()));
    if (matches) {
      put(command.key(), command.value());
    }
    this.index = index;
    Events.print("apply", Map.of("index", index, "term", term, "hash", version().hash()));
    return matches;
  }

  synchronized byte[] save() {
    return JSON.toJson(values).getBytes(UTF_8);
  }

  synchronized void load(long index, String snapshot) {
    values.clear();
    hash = 0;
    JSON.fromJson(snapshot, new TypeToken<Map<String, String>>() {}).forEach(this::put);
    this.index = index;
  }

  private void put(String key, String value) {
    String old = values.put(key, value);
    hash += digest(key, value) - (old == null ? 0 : digest(key, old));
  }

  private static long digest(String key, String value) {
    return UUID.nameUUIDFromBytes((key + "=" + value).getBytes(UTF_8)).getLeastSignificantBits();
  }
}
