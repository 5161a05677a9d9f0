package kv;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** The command line. The cluster maps IDs to peer addresses, and includes this node. */
record Flags(int id, Map<Integer, String> cluster, String http, Path data, boolean join,
    int snapshotEntries, int batchEntries) {

  static Flags parse(String[] args) {
    var given = new HashMap<>(Map.of("--snapshot-entries", "10000", "--join", "false",
        "--batch-entries", "1000"));
    for (String arg : args) {
      String[] pair = arg.split("=", 2);
      given.put(pair[0], pair.length == 2 ? pair[1] : "true");
    }
    var cluster = new TreeMap<Integer, String>();
    for (String member : take(given, "--cluster").split(",")) {
      String[] pair = member.split("=", 2);
      cluster.put(Integer.valueOf(pair[0]), pair[1]);
    }
    var flags = new Flags(Integer.parseInt(take(given, "--id")), cluster, take(given, "--http"),
        Path.of(take(given, "--data")), Boolean.parseBoolean(take(given, "--join")),
        Integer.parseInt(take(given, "--snapshot-entries")),
        Integer.parseInt(take(given, "--batch-entries")));
    if (!given.isEmpty()) {
      throw new IllegalArgumentException("unknown flags: " + given.keySet());
    }
    return flags;
  }

  private static String take(Map<String, String> given, String name) {
    if (!given.containsKey(name)) {
      throw new IllegalArgumentException("missing flag: " + name);
    }
    return given.remove(name);
  }
}
