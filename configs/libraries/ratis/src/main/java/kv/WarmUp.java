package kv;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;

/** Runs two nodes on loopback, so that build.sh can archive the classes that they load. */
final class WarmUp {
  public static void main(String[] args) {
    try {
      String cluster = "--cluster=1=" + freeAddress() + ",2=" + freeAddress();
      var first = start(1, cluster, args[0]);
      var second = start(2, cluster, args[0]);
      for (int i = 0; i < 30 && !first.isLeader() && !second.isLeader(); i++) {
        Thread.sleep(1000);
      }
      Thread.sleep(2000); // A new leader first commits an entry of its own.
      (first.isLeader() ? first : second).write(new Store.Command("key", "value", null));
      System.out.println(first.read("key") + second.read("key") + first.status());
      System.exit(0);
    } catch (Exception e) {
      Server.fatal(e);
    }
  }

  private static Replica start(int id, String cluster, String directory) throws Exception {
    return new Replica(Flags.parse(new String[] {"--id=" + id, cluster, "--http=",
        "--data=" + Path.of(directory, "n" + id), "--election-timeout-ms=2000",
        "--snapshot-entries=1"}));
  }

  private static String freeAddress() throws Exception {
    try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return "127.0.0.1:" + socket.getLocalPort();
    }
  }
}
