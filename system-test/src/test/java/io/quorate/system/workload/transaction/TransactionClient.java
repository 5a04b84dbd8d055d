package io.quorate.system.workload.transaction;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.http.Targets;
import io.quorate.system.workload.RegisterLoad.SignedInGateway;
import io.quorate.system.workload.transaction.Transaction.Completion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Sends each request once, and records its result by the same rules as the client of single keys.
 * Its methods return false if the request was rejected. For one thread.
 */
final class TransactionClient implements AutoCloseable {
  private static final byte[] NONE = {};

  private final int id;
  private final SignedInGateway endpoint;
  private final HttpConnection connection;
  private final TransactionRecorder recorder;

  TransactionClient(int id, SignedInGateway endpoint, TransactionRecorder recorder, int timeoutMs) {
    this.id = id;
    this.endpoint = endpoint;
    this.connection = new HttpConnection(endpoint.gateway(), timeoutMs);
    this.recorder = recorder;
  }

  boolean transact(ListRequest request) {
    byte[] body = request.body().toString().getBytes(UTF_8);
    Sent sent = send("POST", "/v1/txn", body, "Content-Type", "application/json");
    return add(request.id(), sent, request.steps(), response -> request.happened(response.json()));
  }

  /** Records a get as a transaction of one read. */
  boolean get(int transactionId, String key) {
    return add(
        transactionId,
        send("GET", Targets.kv(key), NONE),
        List.of(),
        response ->
            List.of(
                new Step.Read(
                    key, ListKeys.elements(response.status() == 404 ? "" : response.text()))));
  }

  /** Records a snapshot scan as a transaction that reads all lists. */
  boolean scanSnapshot(int transactionId, ListKeys lists) {
    String target =
        "/v1/kv?consistency=snapshot&limit=1000&prefix="
            + Targets.percentEncode(lists.listPrefix());
    Sent sent = send("GET", target, NONE);
    return add(
        transactionId,
        sent,
        List.of(),
        response -> {
          Map<String, String> rows = new HashMap<>();
          response
              .json()
              .required("items")
              .forEach(
                  item -> rows.put(item.required("key").asText(), item.required("value").asText()));
          // A late page ends early, and then says nothing about the lists that it lacks.
          boolean isComplete = !response.json().hasNonNull("next_page_token");
          return lists.reads(rows).stream()
              .filter(read -> isComplete || rows.containsKey(read.key()))
              .toList();
        });
  }

  boolean increment(String key) {
    Sent sent = send("POST", Targets.kv(key) + "?op=increment", NONE);
    Response response = sent.response();
    Long value = response == null ? null : Long.valueOf(response.text());
    recorder.add(new Increment(id, key, sent.calledNanos(), System.nanoTime(), sent.fate(), value));
    return sent.fate() != Completion.ABORTED;
  }

  private boolean add(
      int transactionId, Sent sent, List<Step> requested, Function<Response, List<Step>> happened) {
    long returned = System.nanoTime();
    Response response = sent.response();
    List<Step> steps = response == null ? requested : happened.apply(response);
    recorder.add(
        new Transaction(transactionId, id, steps, sent.calledNanos(), returned, sent.fate()));
    return sent.fate() != Completion.ABORTED;
  }

  private Sent send(String method, String target, byte[] body, String... headers) {
    return Sent.once(endpoint.session(), connection, method, target, body, headers);
  }

  @Override
  public void close() {
    connection.close();
  }
}
