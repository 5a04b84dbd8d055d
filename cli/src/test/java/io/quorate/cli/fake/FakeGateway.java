package io.quorate.cli.fake;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Entry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * A gateway over a map in memory that keeps the contract of docs/reference/API.md as far as the CLI
 * uses it: sign-in, single keys with conditions, counters, appends, transactions, leases, pages at
 * one moment, batches, and scripted staff routes.
 */
public final class FakeGateway implements AutoCloseable {
  public static final String PASSWORD = "correct horse";
  static final ObjectMapper JSON = new ObjectMapper();

  private final HttpServer server;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final FakeStore store = new FakeStore();
  private final FakeLeases leases = new FakeLeases();
  private final FakeQueues queues = new FakeQueues(leases);
  private final FakePages pages = new FakePages(store);
  private final FakeBulk bulk = new FakeBulk(store);
  private volatile AtomicInteger handshakes = new AtomicInteger();
  private volatile boolean hasBulk;
  private volatile ErrorCode conditionRefusal;
  private volatile String dataIdMember = "";
  private volatile IntPredicate losesResponse = number -> false;
  private volatile ErrorCode lostAs = ErrorCode.OUTCOME_UNKNOWN;
  private final Map<String, String> staffAnswers = new HashMap<>();
  private final Map<String, String> dataResponses = new ConcurrentHashMap<>();
  private final Map<String, ErrorCode> staffRefusals = new HashMap<>();
  private final List<String> targets = new CopyOnWriteArrayList<>();
  private volatile String lastBody = "";
  private final AtomicInteger unconfirmedChecks = new AtomicInteger();
  private final List<Integer> batchSizes = new CopyOnWriteArrayList<>();
  private final ConcurrentLinkedQueue<ErrorCode> refusals = new ConcurrentLinkedQueue<>();
  private final AtomicReference<Consumer<String>> beforeRequest =
      new AtomicReference<>(request -> {});
  private final AtomicReference<Consumer<Integer>> beforeBatch =
      new AtomicReference<>(number -> {});
  private final AtomicReference<String> watchEvents = new AtomicReference<>("");
  private final AtomicReference<Function<String, ErrorCode>> refuseKey =
      new AtomicReference<>(key -> null);

  private static final String TOKEN =
      "{\"access_token\":\"token-%s\",\"token_type\":\"Bearer\",\"expires_in\":900%s}";

  static {
    // An answer leaves in two parts: without this the second waits 40 ms for the first one's ACK.
    System.setProperty("sun.net.httpserver.nodelay", "true");
  }

  public FakeGateway() throws IOException {
    this(HttpServer.create());
  }

  public static FakeGateway withTls(SSLContext tls) throws IOException {
    HttpsServer https = HttpsServer.create();
    AtomicInteger handshakes = new AtomicInteger();
    https.setHttpsConfigurator(
        new HttpsConfigurator(tls) {
          @Override
          public void configure(HttpsParameters connection) {
            handshakes.incrementAndGet();
            super.configure(connection);
          }
        });
    FakeGateway gateway = new FakeGateway(https);
    gateway.handshakes = handshakes;
    return gateway;
  }

  /** The number of TLS handshakes that clients have begun. */
  public int handshakes() {
    return handshakes.get();
  }

  private FakeGateway(HttpServer unbound) throws IOException {
    server = unbound;
    server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::handle);
    server.setExecutor(threads);
    server.start();
  }

  public String url() {
    String scheme = server instanceof HttpsServer ? "https" : "http";
    return scheme + "://127.0.0.1:" + server.getAddress().getPort();
  }

  public FakeStore store() {
    return store;
  }

  /** Serves the bulk route or, like an older gateway and by default, does not. */
  public void serveBulk(boolean isServed) {
    hasBulk = isServed;
  }

  /** Reports this data id. By default it reports none, like an older gateway. */
  public void dataId(String id) {
    dataIdMember = ",\"data_id\":\"" + id + "\"";
  }

  public FakeBulk bulk() {
    return bulk;
  }

  /** The bulk writes with these numbers, from 1, are applied and get that error. */
  public void loseResponses(IntPredicate numbers, ErrorCode error) {
    lostAs = error;
    losesResponse = numbers;
  }

  /** All requests so far: method and target as they were on the wire. */
  public List<String> requests() {
    return targets;
  }

  /** Of the last request. */
  public String lastBody() {
    return lastBody;
  }

  public List<Integer> batchSizes() {
    return batchSizes;
  }

  /** The next data request fails with that. */
  public FakeGateway refuseNext(ErrorCode code) {
    refusals.add(code);
    return this;
  }

  /** Called with the number of each batch, from 1, before it is applied. */
  public void beforeBatch(Consumer<Integer> action) {
    beforeBatch.set(action);
  }

  /** Runs before each request is served, with its method and target. */
  public void beforeRequest(Consumer<String> action) {
    beforeRequest.set(action);
  }

  /** Operations on these keys fail with what the function says; null lets them be. */
  public void refuseKeys(Function<String, ErrorCode> code) {
    refuseKey.set(code);
  }

  /** Pages hold no more rows than this, whatever is asked for. */
  public void pageRows(int rows) {
    pages.maxRows(rows);
  }

  /** What each stream of a watch tells before it ends: server-sent events. */
  public FakeGateway watchEvents(String events) {
    watchEvents.set(events);
    return this;
  }

  public FakeGateway staff(String methodAndPath, String answer) {
    staffAnswers.put(methodAndPath, answer);
    return this;
  }

  /** Scripts the response of a data route, whatever its method and query. */
  public void respond(String path, String body) {
    dataResponses.put(path, body);
  }

  /** The node n4 lacks a revocation in so many checks, which {@link #requests} leaves out. */
  public void unconfirmedFor(int checks) {
    unconfirmedChecks.set(checks);
  }

  /** A staff route fails with that. */
  public void refuseStaff(String methodAndPath, ErrorCode code) {
    staffRefusals.put(methodAndPath, code);
  }

  /** Staff requests with {@code If-Match} fail with that. */
  public void refuseConditions(ErrorCode code) {
    conditionRefusal = code;
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      String target = exchange.getRequestURI().toString();
      if (target.startsWith("/admin/v1/unconfirmed-servers")) {
        String servers = unconfirmedChecks.getAndDecrement() > 0 ? "\"node n4\"" : "";
        json(
            exchange,
            "{\"revision\":7,\"servers\":[%s],\"remaining_ms\":60000}".formatted(servers));
        return;
      }
      targets.add(exchange.getRequestMethod() + " " + target);
      beforeRequest.get().accept(exchange.getRequestMethod() + " " + target);
      byte[] body = exchange.getRequestBody().readAllBytes();
      lastBody = new String(body, StandardCharsets.UTF_8);
      try {
        route(exchange, target, body);
      } catch (Refusal refusal) {
        problem(exchange, refusal);
      }
    }
  }

  private void route(HttpExchange exchange, String target, byte[] body) throws IOException {
    if (target.startsWith("/v1/auth/login") || target.equals("/v1/auth/password")) {
      login(exchange, JSON.readTree(body));
      return;
    }
    if (target.equals("/v1/auth/token")) {
      json(exchange, TOKEN.formatted("default", ""));
      return;
    }
    String token = exchange.getRequestHeaders().getFirst("Authorization");
    if (token == null || !token.startsWith("Bearer token-")) {
      throw new Refusal(ErrorCode.UNAUTHENTICATED, "no token");
    }
    String tenant = token.substring("Bearer token-".length());
    if (target.equals("/v1/auth/logout")) {
      send(exchange, 204, new byte[0]);
      return;
    }
    if (target.equals("/v1/auth/whoami")) {
      json(
          exchange,
          "{\"subject\":\"admin\",\"tenant\":\"%s\",\"roles\":[\"admin\"],\"expires_at\":\"2030-01-01T00:00:00Z\"%s}"
              .formatted(tenant, dataIdMember));
      return;
    }
    String scripted = dataResponses.get(target.split("\\?", 2)[0]);
    if (scripted != null) {
      json(exchange, scripted);
      return;
    }
    boolean staff =
        tenant.equals("system")
            || staffAnswers.containsKey(exchange.getRequestMethod() + " " + target);
    if (staff != target.startsWith("/admin/")) {
      throw new Refusal(ErrorCode.PERMISSION_DENIED, "not with tenant " + tenant);
    }
    if (staff) {
      staff(exchange, target);
      return;
    }
    if (target.equals("/v1/bulk") && !hasBulk) {
      throw new Refusal(ErrorCode.NOT_FOUND, "no " + target);
    }
    if (target.equals("/v1/bulk") && exchange.getRequestMethod().equals("GET")) {
      json(exchange, FakeBulk.ADVICE);
      return;
    }
    ErrorCode refusal = refusals.poll();
    if (refusal != null) {
      throw new Refusal(refusal, "as the test wants it");
    }
    if (target.equals("/v1/batch")) {
      batch(exchange, JSON.readTree(body));
    } else if (target.equals("/v1/bulk")) {
      bulkWrite(exchange, FakeBulk.read(body));
    } else if (target.equals("/v1/txn")) {
      json(exchange, new FakeTransactions(store).commit(JSON.readTree(body)).toString());
    } else if (target.startsWith("/v1/watch")) {
      byte[] events = watchEvents.get().getBytes(StandardCharsets.UTF_8);
      exchange.getResponseHeaders().set("Content-Type", "text/event-stream");
      exchange.sendResponseHeaders(200, events.length);
      exchange.getResponseBody().write(events);
    } else if (target.startsWith("/v1/locks") || target.startsWith("/v1/elections/")) {
      queues.handle(exchange, target, body);
    } else if (target.startsWith("/v1/leases")) {
      leases.handle(exchange, target, body);
    } else if (target.startsWith("/v1/kv/")) {
      byte[] key = FakePages.decode(target.substring("/v1/kv/".length()).split("\\?", 2)[0]);
      ErrorCode refused = refuseKey.get().apply(new String(key, StandardCharsets.UTF_8));
      if (refused != null) {
        throw new Refusal(refused, "as the test wants it");
      }
      leases.attach(target);
      new FakeKeyRoute(store).handle(exchange, target.substring("/v1/kv/".length()), body);
    } else {
      json(exchange, pages.answer(exchange.getRequestMethod(), exchange.getRequestURI()));
    }
  }

  private void login(HttpExchange exchange, JsonNode login) throws IOException {
    if (!login.path("password").asText().equals(PASSWORD)) {
      throw new Refusal(ErrorCode.UNAUTHENTICATED, "wrong tenant, user or password");
    }
    json(exchange, TOKEN.formatted(login.path("tenant").asText(), ",\"refresh_token\":\"r\""));
  }

  private void staff(HttpExchange exchange, String target) throws IOException {
    ErrorCode refusal =
        conditionRefusal != null && exchange.getRequestHeaders().containsKey("If-Match")
            ? conditionRefusal
            : staffRefusals.get(exchange.getRequestMethod() + " " + target);
    if (refusal != null) {
      throw new Refusal(refusal, "as the test wants it");
    }
    String answer = staffAnswers.get(exchange.getRequestMethod() + " " + target);
    if (answer == null) {
      throw new Refusal(ErrorCode.NOT_FOUND, "no " + target);
    }
    json(exchange, answer);
  }

  private void bulkWrite(HttpExchange exchange, List<FakeBulk.Put> puts) throws IOException {
    int number = countBatch(puts.size());
    String idempotencyKey = exchange.getRequestHeaders().getFirst("Idempotency-Key");
    String result = bulk.write(puts, idempotencyKey, key -> refuseKey.get().apply(key) != null);
    if (losesResponse.test(number)) {
      throw new Refusal(lostAs, "as the test wants it");
    }
    json(exchange, result);
  }

  /** Records a batch or a bulk write, and returns its number. */
  private int countBatch(int size) {
    int number;
    synchronized (batchSizes) {
      batchSizes.add(size);
      number = batchSizes.size();
    }
    beforeBatch.get().accept(number);
    return number;
  }

  private void batch(HttpExchange exchange, JsonNode request) throws IOException {
    JsonNode operations = request.path("operations");
    countBatch(operations.size());
    ObjectNode answer = JSON.createObjectNode();
    var results = answer.putArray("results");
    for (JsonNode operation : operations) {
      if (operation.has("get")) {
        byte[] wanted = FakeStore.bytes(operation.path("get").path("key"));
        boolean exists = store().text(new String(wanted, StandardCharsets.UTF_8)) != null;
        // Like a response that has no room for the value.
        ErrorCode code = exists ? ErrorCode.OVERLOADED : ErrorCode.NOT_FOUND;
        results.addObject().put("status", code.httpStatus()).put("code", code.code());
        continue;
      }
      JsonNode put = operation.path("put");
      byte[] key = FakeStore.bytes(put.path("key"));
      ErrorCode refused = refuseKey.get().apply(new String(key, StandardCharsets.UTF_8));
      if (refused != null) {
        results
            .addObject()
            .put("status", refused.httpStatus())
            .put("code", refused.code())
            .put("detail", "as the test wants it");
        continue;
      }
      String ttl = put.path("ttl").asText("-1ms");
      Entry.End end = new Entry.End(Long.parseLong(ttl.substring(0, ttl.length() - 2)), 0);
      FakeStore.Row row = store.put(key, FakeStore.bytes(put.path("value")), end);
      results
          .addObject()
          .put("status", row.version() == 1 ? 201 : 200)
          .put("mod_revision", row.modRevision())
          .put("create_revision", row.createRevision())
          .put("version", row.version());
    }
    json(exchange, answer.toString());
  }

  static void json(HttpExchange exchange, String body) throws IOException {
    exchange.getResponseHeaders().add("Content-Type", "application/json");
    send(exchange, 200, body.getBytes(StandardCharsets.UTF_8));
  }

  static void send(HttpExchange exchange, int status, byte[] body) throws IOException {
    exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
    exchange.getResponseBody().write(body);
  }

  private static void problem(HttpExchange exchange, Refusal refusal) throws IOException {
    ObjectNode problem =
        JSON.createObjectNode()
            .put("status", refusal.code.httpStatus())
            .put("code", refusal.code.code())
            .put("detail", refusal.getMessage());
    if (refusal.code == ErrorCode.PRECONDITION_FAILED) {
      problem.put("current_revision", refusal.currentRevision);
    }
    exchange.getResponseHeaders().add("Content-Type", "application/problem+json");
    exchange.getResponseHeaders().add("Quorate-Request-Id", "fake-1");
    send(exchange, refusal.code.httpStatus(), problem.toString().getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }

  /** An answer that is an error. */
  static final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final ErrorCode code;
    private final long currentRevision;

    Refusal(ErrorCode code, String detail) {
      this(code, detail, 0);
    }

    Refusal(ErrorCode code, String detail, long currentRevision) {
      super(detail);
      this.code = code;
      this.currentRevision = currentRevision;
    }
  }

  /**
   * Scripts the time of the first change that a revert would undo; null as without a version rule.
   */
  public void firstChangeAt(@Nullable String time) {
    ObjectNode preview = JSON.createObjectNode().put("position", "g1:7").put("changed_at", time);
    preview.putArray("items");
    respond("/admin/v1/reverts:preview", preview.toString());
  }
}
