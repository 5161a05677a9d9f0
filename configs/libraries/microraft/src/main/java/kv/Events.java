package kv;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/** Prints the Raft events that ordeal checks. */
final class Events {
  private static final Gson JSON = new GsonBuilder().serializeNulls().create();

  private Events() {}

  static void print(String kind, Map<String, ?> fields) {
    var event = new LinkedHashMap<String, Object>();
    event.put("raft", kind); // ordeal recognizes an event by its first key.
    event.put("time", Instant.now().toString());
    event.putAll(fields);
    System.out.print(JSON.toJson(event) + "\n");
  }
}
