package kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.concurrent.Executors;

/** Serves ordeal's HTTP contract for test servers. */
final class Server {
  private record Body(String value, String expected, String address) {}

  private record Response(int status, String text) {}

  private static final Gson JSON = new Gson();

  private final Replica replica;

  private Server(Replica replica) {
    this.replica = replica;
  }

  public static void main(String[] args) {
    try {
      var flags = Flags.parse(args);
      var replica = new Replica(flags);
      var address = URI.create("http://" + flags.http());
      var http = HttpServer.create(new InetSocketAddress(address.getHost(), address.getPort()), 0);
      http.createContext("/", new Server(replica)::handle);
      // Requests that wait for a quorum must not delay /status.
      http.setExecutor(Executors.newCachedThreadPool());
      http.start();
    } catch (Exception e) {
      fatal(e);
    }
  }

  /** Exits, because the library's threads would keep a failed node alive but useless. */
  static void fatal(Throwable cause) {
    cause.printStackTrace();
    System.err.println("fatal: " + cause);
    Runtime.getRuntime().halt(1);
  }

  private void handle(HttpExchange exchange) throws IOException {
    Response response;
    try {
      String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
      response = route(exchange.getRequestMethod(), exchange.getRequestURI().getPath(),
          JSON.fromJson(body, Body.class));
    } catch (Exception e) {
      response = new Response(500, e.toString());
    }
    try (exchange) {
      byte[] bytes = response.text().getBytes(UTF_8);
      exchange.sendResponseHeaders(response.status(), bytes.length == 0 ? -1 : bytes.length);
      exchange.getResponseBody().write(bytes);
    }
  }

  private Response route(String method, String path, Body body) throws Exception {
    // Only this check may produce 421, because nothing has been proposed yet.
    if (!path.equals("/status") && !replica.isLeader()) {
      return new Response(421, "");
    }
    String[] parts = path.split("/", 3);
    switch (method + " /" + parts[1]) {
      case "GET /status" -> {
        return new Response(200, JSON.toJson(replica.status()));
      }
      case "GET /kv" -> {
        String value = replica.read(parts[2]);
        return new Response(value.isEmpty() ? 404 : 200, value);
      }
      case "PUT /kv" -> {
        if (body == null || body.value() == null || body.value().isEmpty()) {
          return new Response(400, "the body needs a nonempty value");
        }
        var command = new Machine.Command(parts[2], body.value(), body.expected());
        return new Response(replica.write(command) ? 200 : 412, "");
      }
      case "PUT /members" -> replica.addLearner(Integer.parseInt(parts[2]), body.address());
      case "POST /members" -> replica.promote(Integer.parseInt(parts[2].replace("/promote", "")));
      case "DELETE /members" -> replica.remove(Integer.parseInt(parts[2]));
      case "POST /leader" -> replica.transfer(Integer.parseInt(parts[2]));
      default -> {
        return new Response(400, "unknown request: " + method + " " + path);
      }
    }
    return new Response(200, "");
  }
}
