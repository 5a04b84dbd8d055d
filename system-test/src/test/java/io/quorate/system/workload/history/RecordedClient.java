package io.quorate.system.workload.history;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.NotSentException;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.http.Session;
import io.quorate.system.harness.http.Targets;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * A client that sends each operation once and records its result.
 *
 * <p>A write counts as not applied only after a refused connection, or an error code for which
 * docs/reference/API.md guarantees that. A 500, a 504, a timeout and a reset have an unknown
 * outcome. Any response that the API does not specify fails the test.
 *
 * <p>For one thread.
 */
public final class RecordedClient implements AutoCloseable {

  private final int id;
  private final HttpConnection connection;
  private final Session session;
  private final Recorder recorder;

  public RecordedClient(int id, URI gateway, Session session, Recorder recorder, int timeoutMs) {
    this.id = id;
    this.connection = new HttpConnection(gateway, timeoutMs);
    this.session = session;
    this.recorder = recorder;
  }

  /** Runs and records one operation; what can't be sent for want of a token is not recorded. */
  public Operation perform(String key, Action action) {
    if (!isSignedIn()) {
      long now = System.nanoTime();
      return new Operation(id, key, action, now, now, new Result.NotApplied("no token"));
    }
    long called = System.nanoTime();
    Result result;
    try {
      result = result(action, send(key, action));
    } catch (NotSentException e) {
      result = new Result.NotApplied(e.toString());
    } catch (IOException e) {
      result = new Result.Unknown(e.toString());
    }
    Operation done = new Operation(id, key, action, called, System.nanoTime(), result);
    recorder.add(done);
    return done;
  }

  /**
   * Runs and records a batch; each of its operations may have taken effect at another time. Empty
   * when there is no token to send it with.
   */
  public List<Operation> perform(List<Request> requests) {
    if (!isSignedIn()) {
      return List.of();
    }
    long called = System.nanoTime();
    List<Result> results;
    try {
      results =
          results(
              requests,
              send(
                  "POST",
                  "/v1/batch",
                  BatchCodec.body(requests),
                  "Content-Type",
                  "application/json"));
    } catch (NotSentException e) {
      results = all(requests, new Result.NotApplied(e.toString()));
    } catch (IOException e) {
      results = all(requests, new Result.Unknown(e.toString()));
    }
    long returned = System.nanoTime();
    List<Operation> done = new ArrayList<>();
    for (int i = 0; i < requests.size(); i++) {
      Request request = requests.get(i);
      done.add(
          new Operation(id, request.key(), request.action(), called, returned, results.get(i)));
    }
    done.forEach(recorder::add);
    return List.copyOf(done);
  }

  /** Signs in first if necessary, so that the recorded period of an operation stays short. */
  private boolean isSignedIn() {
    try {
      return !session.authorization().isEmpty();
    } catch (IOException e) {
      return false;
    }
  }

  private List<Result> results(List<Request> requests, Response answer) {
    if (answer.status() != 200) {
      // What a whole request is answered is what each single one would be.
      Result same = result(new Action.Put(""), answer);
      return all(requests, same);
    }
    JsonNode given = answer.json().required("results");
    List<Result> results = new ArrayList<>();
    for (int i = 0; i < requests.size(); i++) {
      results.add(BatchCodec.result(requests.get(i).action(), given.required(i)));
    }
    return results;
  }

  private static List<Result> all(List<Request> requests, Result result) {
    return Collections.nCopies(requests.size(), result);
  }

  /**
   * Scans and records all keys under a prefix that one shard holds, and at most a page of them.
   * Nothing is recorded when it fails: that says nothing.
   */
  public boolean scan(String prefix, String group) {
    if (!isSignedIn()) {
      return false;
    }
    try {
      long called = System.nanoTime();
      String target = "/v1/kv?limit=1000&prefix=" + Targets.percentEncode(prefix);
      Response answer = send("GET", target, "");
      long returned = System.nanoTime();
      if (answer.status() != 200) {
        var _ = result(new Action.Read(), answer);
        return false;
      }
      JsonNode page = answer.json();
      if (page.has("next_page_token")) {
        return false;
      }
      List<RecordedScan.Row> rows = new ArrayList<>();
      for (JsonNode item : page.required("items")) {
        rows.add(
            new RecordedScan.Row(
                item.required("key").textValue(),
                item.required("value").textValue(),
                item.required("mod_revision").asLong()));
      }
      long revision = page.required("revisions").required(group).asLong();
      recorder.add(new RecordedScan(id, prefix, called, returned, revision, rows));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private Response send(String key, Action action) throws IOException {
    String target = Targets.kv(key);
    return switch (action) {
      case Action.Read _ -> send("GET", target, "");
      case Action.Delete _ -> send("DELETE", target, "");
      case Action.DeleteIfMatch delete ->
          send("DELETE", target, "", "If-Match", "\"" + delete.revision() + "\"");
      case Action.PutIfMatch put ->
          send("PUT", target, put.value(), "If-Match", "\"" + put.revision() + "\"");
      case Action.PutIfAbsent put -> send("PUT", target, put.value(), "If-None-Match", "*");
      case Action.PutEnding put -> send("PUT", target + query(put), put.value());
      default -> send("PUT", target, ((Action.Put) action).value());
    };
  }

  private Response send(String method, String target, String body, String... headers)
      throws IOException {
    return session.send(connection, method, target, body.getBytes(StandardCharsets.UTF_8), headers);
  }

  private static String query(Action.PutEnding put) {
    String ttl = put.ttlMs() == 0 ? "" : "&ttl=" + put.ttlMs() / 1_000 + "s";
    String lease = put.leaseId().isEmpty() ? "" : "&lease=" + put.leaseId();
    return (ttl + lease).replaceFirst("&", "?");
  }

  private Result result(Action action, Response answer) {
    boolean isDelete = action.isDelete();
    return switch (answer.status()) {
      case 200, 201 ->
          action.isRead()
              ? new Result.Found(answer.text(), answer.etagRevision())
              : new Result.Written(answer.etagRevision(), answer.status() == 201);
      case 204 -> new Result.Deleted();
      case 404 -> {
        if (action instanceof Action.PutEnding && answer.text().contains("lease_not_found")) {
          yield new Result.NotApplied(answer.toString());
        }
        if (!isDelete && !action.isRead()) {
          throw new IllegalStateException(action + " answered " + answer);
        }
        yield new Result.Absent();
      }
      case 412 -> new Result.ConditionFailed(answer.json().required("current_revision").asLong());
      case 401, 429, 503 -> new Result.NotApplied(answer.toString());
      case 500, 504 -> new Result.Unknown(answer.toString());
      default -> throw new IllegalStateException(action + " answered " + answer);
    };
  }

  @Override
  public void close() {
    connection.close();
  }
}
