package kv;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Map;

/** Runs two nodes on loopback, so that build.sh can archive the classes that they load. */
final class WarmUp {
  public static void main(String[] args) {
    try {
      var cluster = Map.of(1, freeAddress(), 2, freeAddress());
      var first = new Replica(new Flags(1, cluster, "", Path.of(args[0], "1"), false, 2000, 1));
      var second = new Replica(new Flags(2, cluster, "", Path.of(args[0], "2"), false, 2000, 1));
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

  private static String freeAddress() throws Exception {
    try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return "127.0.0.1:" + socket.getLocalPort();
    }
  }
}
