package io.quorate.system.workload.transaction;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.NotSentException;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.http.Targets;
import io.quorate.system.workload.RegisterLoad.SignedInGateway;
import io.quorate.system.workload.transaction.Transaction.Completion;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends each transaction and increment once, and records its result by the same rules as the client
 * of single keys. For one thread.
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

  /**
   * A guard on a list: the steps happen if the key was written that often at least, else it is only
   * read.
   */
  record Guard(String key, int writes) {}

  /** The response is null unless the request has committed. */
  private record Reply(Completion fate, @Nullable Response answer, long calledNanos) {}

  /** Runs and records a transaction of appends and reads; false when it was refused. */
  boolean transact(int transactionId, List<Step> steps, @Nullable Guard guard) {
    ObjectNode body = Json.object();
    ArrayNode success = body.putArray("success");
    steps.forEach(step -> add(step, success));
    if (guard != null) {
      body.putArray("compare")
          .addObject()
          .put("key", guard.key())
          .put("op", ">=")
          .put("version", guard.writes());
      body.putArray("failure").addObject().putObject("get").put("key", guard.key());
    }
    Reply reply = send("/v1/txn", utf8(body.toString()), "Content-Type", "application/json");
    List<Step> happened = steps;
    if (reply.answer() != null) {
      JsonNode answer = reply.answer().json();
      boolean succeeded = answer.required("succeeded").asBoolean();
      List<Step> branch =
          succeeded || guard == null ? steps : List.of(new Step.Read(guard.key(), List.of()));
      happened = found(branch, answer.required("results"));
    }
    recorder.add(
        new Transaction(
            transactionId, id, happened, reply.calledNanos(), System.nanoTime(), reply.fate()));
    return reply.fate() != Completion.ABORTED;
  }

  /** Runs and records an increment; false when it was refused. */
  boolean increment(String key) {
    Reply reply = send(Targets.kv(key) + "?op=increment", NONE);
    Long value = reply.answer() == null ? null : Long.valueOf(reply.answer().text());
    recorder.add(
        new Increment(id, key, reply.calledNanos(), System.nanoTime(), reply.fate(), value));
    return reply.fate() != Completion.ABORTED;
  }

  private static void add(Step step, ArrayNode operations) {
    if (step instanceof Step.Append append) {
      operations
          .addObject()
          .putObject("append")
          .put("key", append.key())
          .put("value", ListKeys.element(append.value()));
    } else {
      operations.addObject().putObject("get").put("key", step.key());
    }
  }

  private static List<Step> found(List<Step> steps, JsonNode results) {
    List<Step> found = new ArrayList<>();
    for (int i = 0; i < steps.size(); i++) {
      Step step = steps.get(i);
      if (step instanceof Step.Append) {
        found.add(step);
      } else {
        JsonNode record = results.required(i).required("get");
        String list = record.isNull() ? "" : record.required("value").textValue();
        found.add(new Step.Read(step.key(), ListKeys.elements(list)));
      }
    }
    return found;
  }

  private Reply send(String target, byte[] body, String... headers) {
    long called = System.nanoTime();
    try {
      Response answer = endpoint.session().send(connection, "POST", target, body, headers);
      return switch (answer.status()) {
        case 200, 201 -> new Reply(Completion.COMMITTED, answer, called);
        case 401, 429, 503 -> new Reply(Completion.ABORTED, null, called);
        case 500, 504 -> new Reply(Completion.UNKNOWN, null, called);
        default -> throw new IllegalStateException(target + " answered " + answer);
      };
    } catch (NotSentException e) {
      return new Reply(Completion.ABORTED, null, called);
    } catch (IOException e) {
      return new Reply(Completion.UNKNOWN, null, called);
    }
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public void close() {
    connection.close();
  }
}
