import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rhea.RegionEngine;
import com.alipay.sofa.jraft.rhea.client.DefaultRheaKVStore;
import com.alipay.sofa.jraft.rhea.metadata.Region;
import com.alipay.sofa.jraft.rhea.options.PlacementDriverOptions;
import com.alipay.sofa.jraft.rhea.options.RegionEngineOptions;
import com.alipay.sofa.jraft.rhea.options.RheaKVStoreOptions;
import com.alipay.sofa.jraft.rhea.options.RocksDBOptions;
import com.alipay.sofa.jraft.rhea.options.StoreEngineOptions;
import com.alipay.sofa.jraft.rhea.storage.BaseKVStoreClosure;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.gson.Gson;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

/** An HTTP front end for an embedded RheaKV store. Arguments: NODE IP DATA PEERS. */
public final class Server {
  private static final int RAFT_PORT = 7100;
  private static final String[] BOUNDARIES = {null, "3", "6", null};

  private final DefaultRheaKVStore store = new DefaultRheaKVStore();
  private final Configuration peers = new Configuration();
  private final Random random = new Random();
  private final String node;

  private Server(String node, String ip, String data, String peerList) {
    this.node = node;
    peers.parse(peerList);
    RheaKVStoreOptions options = new RheaKVStoreOptions();
    options.setInitialServerList(peerList);
    options.setStoreEngineOptions(engineOptions(ip, data));
    options.setPlacementDriverOptions(new PlacementDriverOptions());
    options.getPlacementDriverOptions().setFake(true);
    options.setFailoverRetries(0); // A retried write could take effect twice.
    if (!store.init(options)) {
      System.exit(1);
    }
  }

  private static StoreEngineOptions engineOptions(String ip, String data) {
    List<RegionEngineOptions> regions = new ArrayList<>();
    for (int id = 1; id < BOUNDARIES.length; id++) {
      RegionEngineOptions region = new RegionEngineOptions();
      region.setRegionId((long) id);
      region.setStartKey(BOUNDARIES[id - 1]);
      region.setEndKey(BOUNDARIES[id]);
      regions.add(region);
    }
    StoreEngineOptions options = new StoreEngineOptions();
    options.setServerAddress(new Endpoint(ip, RAFT_PORT));
    options.setRaftDataPath(data + "/raft/");
    options.setRocksDBOptions(new RocksDBOptions());
    options.getRocksDBOptions().setDbPath(data + "/db/");
    options.setRegionEngineOptionsList(regions);
    options.setLeastKeysOnSplit(4);
    return options;
  }

  private static String text(byte[] key) {
    return key == null ? "" : new String(key, UTF_8);
  }

  private List<RegionEngine> regions() {
    return store.getStoreEngine().getAllRegionEngines();
  }

  private Map<String, Object> describe(RegionEngine engine) {
    Region region = engine.getRegion();
    return Map.of(
        "name", region.getId(),
        "members", IntStream.rangeClosed(1, peers.size()).mapToObj(id -> "n" + id).toList(),
        "leader", engine.isLeader() ? node : "",
        "from", text(region.getStartKey()),
        "to", text(region.getEndKey()));
  }

  // The placement driver starts a split with the same call.
  private Status split(String region) throws Exception {
    CompletableFuture<Status> done = new CompletableFuture<>();
    BaseKVStoreClosure closure =
        new BaseKVStoreClosure() {
          @Override
          public void run(Status status) {
            done.complete(status);
          }
        };
    long newId = random.nextLong(1000, 1_000_000_000);
    store.getStoreEngine().applySplit(Long.parseLong(region), newId, closure);
    return done.get(5, SECONDS);
  }

  private Status snapshot() throws Exception {
    for (RegionEngine engine : regions()) {
      CompletableFuture<Status> done = new CompletableFuture<>();
      engine.getNode().snapshot(done::complete);
      if (!done.get(5, SECONDS).isOk()) {
        return done.get();
      }
    }
    return Status.OK();
  }

  private Status transfer(String region, String ip) {
    RegionEngine engine = store.getStoreEngine().getRegionEngine(Long.parseLong(region));
    return engine.getNode().transferLeadershipTo(new PeerId(ip, RAFT_PORT));
  }

  private Object execute(String[] path) throws Exception {
    return switch (path[1]) {
      case "get" -> text(store.get(path[2], /* readOnlySafe= */ true).get(5, SECONDS));
      case "put" -> store.put(path[2], path[3].getBytes(UTF_8)).get(5, SECONDS);
      case "groups" -> new Gson().toJson(regions().stream().map(this::describe).toList());
      case "transfer" -> transfer(path[2], path[3]);
      case "split" -> split(path[2]);
      case "snapshot" -> snapshot();
      default -> throw new IllegalArgumentException("unknown path");
    };
  }

  private void handle(HttpExchange exchange) throws IOException {
    Object result;
    try {
      result = execute(exchange.getRequestURI().getPath().split("/"));
    } catch (Exception error) {
      result = new Status(-1, error.toString());
    }
    boolean failed = result.equals(false) || (result instanceof Status status && !status.isOk());
    byte[] body = result.toString().getBytes(UTF_8);
    try (exchange) {
      exchange.sendResponseHeaders(failed ? 503 : body.length == 0 ? 404 : 200, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  /** Starts the store, and then serves clients on port 8100. */
  public static void main(String[] arguments) {
    try {
      Server server = new Server(arguments[0], arguments[1], arguments[2], arguments[3]);
      HttpServer http = HttpServer.create(new InetSocketAddress(arguments[1], 8100), 1024);
      http.createContext("/", server::handle);
      http.setExecutor(Executors.newCachedThreadPool());
      http.start();
    } catch (IOException | RuntimeException error) {
      error.printStackTrace();
      System.exit(1); // The library's threads would keep the process alive.
    }
  }
}
