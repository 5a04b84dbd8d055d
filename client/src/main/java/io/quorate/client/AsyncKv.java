package io.quorate.client;

import static io.quorate.client.SingleKey.ROOT;
import static io.quorate.client.SingleKey.conditional;
import static io.quorate.client.SingleKey.ofOneRevision;
import static io.quorate.client.SingleKey.path;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Condition;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/**
 * Keys and values of the tenant that is signed in, without waiting: see {@link AsyncClient} for
 * what the futures promise, and the methods of the same names in {@link Kv} for what they do.
 */
public final class AsyncKv {
  private final Transport transport;

  AsyncKv(Transport transport) {
    this.transport = transport;
  }

  /** The key's record; empty when it is absent. */
  public CompletableFuture<Optional<KeyValue>> get(String key) {
    return get(bytes(key), ReadOptions.LATEST);
  }

  public CompletableFuture<Optional<KeyValue>> get(byte[] key) {
    return get(key, ReadOptions.LATEST);
  }

  public CompletableFuture<Optional<KeyValue>> get(byte[] key, ReadOptions options) {
    byte[] asked = key.clone();
    ResponseDecoder<Optional<KeyValue>> found =
        ResponseDecoder.of(response -> Optional.of(SingleKey.found(asked, response)));
    HttpCall call = HttpCall.get(path(asked) + options.query());
    return transport.send(
        call, found.orIfAbsent(Optional.empty()), () -> NodeOperations.get(asked, options));
  }

  public CompletableFuture<WriteResult> put(String key, byte[] value) {
    return put(bytes(key), value, PutOptions.DEFAULT);
  }

  public CompletableFuture<WriteResult> put(byte[] key, byte[] value) {
    return put(key, value, PutOptions.DEFAULT);
  }

  public CompletableFuture<WriteResult> put(byte[] key, byte[] value, Condition condition) {
    return put(key, value, PutOptions.DEFAULT.when(condition));
  }

  public CompletableFuture<WriteResult> put(String key, byte[] value, PutOptions options) {
    return put(bytes(key), value, options);
  }

  /** Writes; as {@link Kv#put(byte[], byte[], PutOptions)}. The value must not change meanwhile. */
  public CompletableFuture<WriteResult> put(byte[] key, byte[] value, PutOptions options) {
    HttpCall call =
        conditional(
                new HttpCall("PUT", path(key) + options.query(), HttpCall.Effect.ONCE).bytes(value),
                options.condition())
            .once();
    return transport.send(
        call,
        ResponseDecoder.of(SingleKey::written),
        () -> NodeOperations.put(key.clone(), value, options, call.requestId()));
  }

  public CompletableFuture<Boolean> delete(String key) {
    return delete(bytes(key), Condition.ALWAYS);
  }

  /** Whether there was something to delete. */
  public CompletableFuture<Boolean> delete(byte[] key, Condition condition) {
    HttpCall call = conditional(HttpCall.delete(path(key)), condition).once();
    ResponseDecoder<Boolean> deleted = ResponseDecoder.of(response -> true);
    return transport.send(
        call,
        deleted.orIfAbsent(false),
        () -> NodeOperations.delete(key.clone(), condition, call.requestId()));
  }

  public CompletableFuture<Counted> increment(String key, long by) {
    return increment(bytes(key), by, Condition.ALWAYS);
  }

  public CompletableFuture<Counted> increment(byte[] key, long by) {
    return increment(key, by, Condition.ALWAYS);
  }

  /** Adds to a counter; as {@link Kv#increment(byte[], long, Condition)}. */
  public CompletableFuture<Counted> increment(byte[] key, long by, Condition condition) {
    HttpCall call =
        ofOneRevision(HttpCall.post(path(key) + "?op=increment&by=" + by), condition).once();
    return transport.send(
        call,
        ResponseDecoder.of(SingleKey::counted),
        () -> NodeOperations.increment(key.clone(), by, condition, call.requestId()));
  }

  public CompletableFuture<WriteResult> append(String key, byte[] suffix) {
    return append(bytes(key), suffix, Condition.ALWAYS);
  }

  public CompletableFuture<WriteResult> append(byte[] key, byte[] suffix) {
    return append(key, suffix, Condition.ALWAYS);
  }

  /** Adds at a value's end; as {@link Kv#append(byte[], byte[], Condition)}. */
  public CompletableFuture<WriteResult> append(byte[] key, byte[] suffix, Condition condition) {
    HttpCall call =
        ofOneRevision(HttpCall.post(path(key) + "?op=append").bytes(suffix), condition).once();
    return transport.send(
        call,
        ResponseDecoder.of(SingleKey::written),
        () -> NodeOperations.append(key.clone(), suffix, condition, call.requestId()));
  }

  /** Compares and changes, atomically; as {@link Kv#commit}. */
  public CompletableFuture<TransactionResult> commit(Transaction transaction) {
    HttpCall call =
        new HttpCall("POST", "/v1/txn", transaction.effect()).json(transaction.publisher()).once();
    return transport.send(
        call,
        ResponseDecoder.ofBody(body -> KvResponses.transaction(body, transaction)),
        () -> NodeOperations.commit(transaction, call.requestId()));
  }

  /** Deletes every key with that prefix; as {@link Kv#deletePrefix}. */
  public CompletableFuture<Long> deletePrefix(byte[] prefix) {
    String encoded = PercentEncoding.query(prefix);
    // Deleting again deletes what is left, so an unknown outcome is no reason to stop.
    HttpCall call =
        new HttpCall(
            "DELETE",
            ROOT + "?prefix=" + encoded + "&confirm=" + encoded,
            HttpCall.Effect.REPEATABLE);
    return transport.send(
        call, ResponseDecoder.ofBody(body -> Json.object(body).path("deleted").asLong()));
  }

  /** One page of at most so many rows; {@code pageToken} is null for the first. */
  public CompletableFuture<Page> page(ScanRequest request, int rows, @Nullable String pageToken) {
    return transport.send(
        HttpCall.get(ROOT + request.query(rows, pageToken)),
        ResponseDecoder.ofBody(KvResponses::page));
  }

  /**
   * All rows of a scan in order, to each subscriber anew. A page is fetched when one before it was
   * taken and more is wanted, so a page is in memory at a time; all pages are of one moment.
   */
  public Flow.Publisher<KeyValue> scan(ScanRequest request) {
    return subscriber -> ScanFeed.start(this, request, subscriber);
  }

  /**
   * What happens to keys, to each subscriber from the moment of its {@code onSubscribe} on: every
   * change that is acknowledged after it is told, in the way of {@link Watch}. No more is read from
   * the server than was requested, apart from what came with it. It ends with an error only when
   * what it should tell is not kept any more ({@link ErrorCode#REVISION_COMPACTED}), or the server
   * refuses the watch for good; never with {@code onComplete}.
   */
  public Flow.Publisher<WatchEvent> watch(WatchRequest request) {
    return subscriber -> {
      var unused = WatchFeed.start(transport, request, subscriber);
    };
  }

  /** Sends the operations once; as {@link Kv#batch}. */
  public CompletableFuture<List<BatchResult>> batch(Batch batch) {
    return send(batch, HttpCall.Effect.ONCE);
  }

  /** Sends operations that may be applied more than once; as {@link Kv#batchRepeatable}. */
  public CompletableFuture<List<BatchResult>> batchRepeatable(Batch batch) {
    return send(batch, HttpCall.Effect.REPEATABLE);
  }

  private CompletableFuture<List<BatchResult>> send(Batch batch, HttpCall.Effect effect) {
    Direct direct = transport.direct();
    Routes routes = direct == null ? null : direct.routes();
    List<int[]> split = routes == null ? null : DirectBatch.split(batch.messages(), routes);
    return split != null && split.size() > 1
        ? DirectBatch.send(batch, split, part -> sendWhole(part, effect))
        : sendWhole(batch, effect);
  }

  private CompletableFuture<List<BatchResult>> sendWhole(Batch batch, HttpCall.Effect effect) {
    int size = batch.size();
    HttpCall call = new HttpCall("POST", "/v1/batch", effect).json(batch.body().publisher());
    HttpCall sent = effect == HttpCall.Effect.ONCE ? call.once() : call;
    return transport.send(
        sent,
        ResponseDecoder.ofBody(body -> KvResponses.batch(body, size)),
        () -> NodeOperations.batch(batch.messages(), sent.requestId()));
  }

  private static byte[] bytes(String key) {
    return key.getBytes(StandardCharsets.UTF_8);
  }
}
