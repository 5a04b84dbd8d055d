package io.quorate.system.etcd;

import static io.quorate.system.etcd.EtcdClient.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.etcd.v3.DeleteRangeRequest;
import io.quorate.etcd.v3.PutRequest;
import io.quorate.etcd.v3.PutResponse;
import io.quorate.etcd.v3.RangeRequest;
import io.quorate.etcd.v3.RangeResponse;
import io.quorate.etcd.v3.RequestOp;
import io.quorate.etcd.v3.TxnResponse;
import io.quorate.system.workload.history.Action;
import io.quorate.system.workload.history.Operation;
import io.quorate.system.workload.history.Recorder;
import io.quorate.system.workload.history.Result;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;

/**
 * Reads and writes a few contended keys through etcd's API, and records what it sees. For one
 * thread.
 */
final class RecordedEtcdClient {
  static final String PREFIX = "r/";
  private static final int KEYS = 12;

  private final int id;
  private final EtcdClient client;
  private final Recorder recorder;
  private final Random random;
  private final Map<String, Long> seenRevisions = new HashMap<>();
  private int sequence;

  RecordedEtcdClient(int id, EtcdClient client, Recorder recorder, long seed) {
    this.id = id;
    this.client = client;
    this.recorder = recorder;
    this.random = new Random(seed * 31 + id);
  }

  /** Performs one operation; false if it has failed. */
  boolean next() {
    String key = PREFIX + random.nextInt(KEYS);
    Action action = choose(seenRevisions.getOrDefault(key, 0L));
    long called = System.nanoTime();
    Result result = attempt(key, action);
    recorder.add(new Operation(id, key, action, called, System.nanoTime(), result));
    if (result instanceof Result.Written written) {
      seenRevisions.put(key, written.revision());
    } else if (result instanceof Result.Found found) {
      seenRevisions.put(key, found.revision());
    }
    return result.isKnown();
  }

  private Action choose(long seen) {
    String value = id + "-" + sequence++;
    return switch (random.nextInt(10)) {
      case 0, 1 -> new Action.Put(value);
      case 2, 3 -> seen == 0 ? new Action.PutIfAbsent(value) : new Action.PutIfMatch(value, seen);
      case 4 -> seen == 0 ? new Action.Read() : new Action.DeleteIfMatch(seen);
      case 5 -> new Action.PutIfAbsent(value);
      default -> new Action.Read();
    };
  }

  private Result attempt(String key, Action action) {
    try {
      return perform(key, action);
    } catch (EtcdClient.Failure e) {
      String text = String.valueOf(e.getMessage());
      if (text.endsWith("etcdserver: no leader")
          || text.endsWith("etcdserver: too many requests")
          || text.contains("quorate: the tenant is paused")
          || text.contains("quorate: timed out waiting for an up-to-date route")) {
        return new Result.NotApplied(text);
      }
      assertThat(text).as("an error that clients retry").startsWith("UNAVAILABLE");
      return new Result.Unknown(text);
    }
  }

  private Result perform(String key, Action action) {
    return switch (action) {
      case Action.Put put -> {
        PutRequest request =
            PutRequest.newBuilder()
                .setKey(bytes(key))
                .setValue(bytes(put.value()))
                .setPrevKv(true)
                .build();
        PutResponse response =
            client.call("etcdserverpb.KV/Put", request, PutResponse.getDefaultInstance());
        yield new Result.Written(response.getHeader().getRevision(), !response.hasPrevKv());
      }
      case Action.PutIfMatch put -> written(client.putIf(key, put.revision(), put.value()), false);
      case Action.PutIfAbsent put -> written(client.putIf(key, 0, put.value()), true);
      case Action.DeleteIfMatch delete -> {
        TxnResponse response =
            client.txnIf(
                key,
                delete.revision(),
                RequestOp.newBuilder()
                    .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(bytes(key))));
        yield response.getSucceeded() ? new Result.Deleted() : failed(response);
      }
      default ->
          client.range(RangeRequest.newBuilder().setKey(bytes(key))).getKvsList().stream()
              .<Result>map(
                  row -> new Result.Found(row.getValue().toStringUtf8(), row.getModRevision()))
              .findFirst()
              .orElseGet(Result.Absent::new);
    };
  }

  private static Result written(TxnResponse response, boolean created) {
    return response.getSucceeded()
        ? new Result.Written(response.getHeader().getRevision(), created)
        : failed(response);
  }

  private static Result failed(TxnResponse response) {
    RangeResponse read = response.getResponses(0).getResponseRange();
    return new Result.ConditionFailed(
        read.getKvsCount() == 0 ? 0 : read.getKvs(0).getModRevision());
  }
}
