package kv;

import io.microraft.RaftEndpoint;
import io.microraft.model.message.RaftMessage;
import io.microraft.transport.Transport;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.Serializable;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** One TCP connection to each peer. A message that cannot be sent is dropped. Any thread. */
final class Network implements Transport {
  record Peer(int id, String address) implements RaftEndpoint, Serializable {
    @Override
    public Object getId() {
      return id;
    }

    InetSocketAddress socketAddress() {
      var uri = URI.create("tcp://" + address);
      return new InetSocketAddress(uri.getHost(), uri.getPort());
    }
  }

  /** A new server may take over the address of a removed one, so a message names its receiver. */
  private record Envelope(Peer to, RaftMessage message) implements Serializable {}

  private final Map<Peer, BlockingQueue<Envelope>> queues = new ConcurrentHashMap<>();

  void listen(Peer self, Consumer<RaftMessage> receiver) throws IOException {
    var listener = new ServerSocket();
    listener.bind(self.socketAddress());
    spawn(() -> {
      while (true) {
        Socket socket = listener.accept();
        spawn(() -> receive(socket, self, receiver));
      }
    });
  }

  @Override
  public void send(RaftEndpoint target, RaftMessage message) {
    queues.computeIfAbsent((Peer) target, peer -> {
      var queue = new ArrayBlockingQueue<Envelope>(256);
      spawn(() -> forward(peer, queue));
      return queue;
    }).offer(new Envelope((Peer) target, message));
  }

  @Override
  public boolean isReachable(RaftEndpoint endpoint) {
    return true;
  }

  private static Void forward(Peer peer, BlockingQueue<Envelope> queue) throws Exception {
    while (true) {
      Envelope first = queue.take();
      try (var socket = new Socket()) {
        socket.setTcpNoDelay(true);
        socket.connect(peer.socketAddress(), 1000);
        for (Envelope next = first; ; next = queue.take()) {
          socket.getOutputStream().write(Codec.encode(next));
        }
      } catch (IOException e) {
        queue.clear();
      }
    }
  }

  private static Void receive(Socket socket, Peer self, Consumer<RaftMessage> receiver)
      throws ClassNotFoundException {
    try (socket) {
      var input = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
      while (true) {
        if (Codec.decode(input) instanceof Envelope envelope && envelope.to().equals(self)) {
          receiver.accept(envelope.message());
        }
      }
    } catch (IOException e) {
      return null; // The peer connects again.
    }
  }

  private static void spawn(Callable<Void> task) {
    new Thread(() -> {
      try {
        task.call();
      } catch (Exception e) {
        Server.fatal(e);
      }
    }).start();
  }
}
