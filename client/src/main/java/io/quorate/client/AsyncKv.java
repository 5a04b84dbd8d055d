package io.quorate.client;

import static io.quorate.client.SingleKey.ROOT;
import static io.quorate.client.SingleKey.conditional;
import static io.quorate.client.SingleKey.ofOneRevision;
import static io.quorate.client.SingleKey.path;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.RequestId;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The non-blocking key-value API of the signed-in tenant. See {@link AsyncClient} for the
 * guarantees of the futures, and the methods of the same name in {@link Kv} for the operations.
 */
public final class AsyncKv {
  private final Transport transport;

  AsyncKv(Transport transport) {
    this.transport = transport;
  }

  /** Reads a key; empty if it does not exist. */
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

  /**
   * Writes a key, as {@link Kv#put(byte[], byte[], PutOptions)} does. Do not modify the value until
   * the future completes.
   */
  public CompletableFuture<WriteResult> put(byte[] key, byte[] value, PutOptions options) {
    HttpCall call =
        conditional(
                new HttpCall("PUT", path(key) + options.query(), HttpCall.Effect.NOT_IDEMPOTENT)
                    .bytes(value),
                options.condition())
            .once();
    return transport.send(
        call,
        ResponseDecoder.of(SingleKey::written),
        () ->
            NodeOperations.put(
                ClientOperation.put(key, value, options.lifetime()).when(options.condition()),
                call.requestId()));
  }

  public CompletableFuture<Boolean> delete(String key) {
    return delete(bytes(key), Condition.ALWAYS);
  }

  /** Deletes a key; completes with whether it existed. */
  public CompletableFuture<Boolean> delete(byte[] key, Condition condition) {
    HttpCall call = conditional(HttpCall.delete(path(key)), condition).once();
    ResponseDecoder<Boolean> deleted = ResponseDecoder.of(response -> true);
    return transport.send(
        call,
        deleted.orIfAbsent(false),
        () -> NodeOperations.delete(ClientOperation.delete(key).when(condition), call.requestId()));
  }

  public CompletableFuture<Counted> increment(String key, long by) {
    return increment(bytes(key), by, Condition.ALWAYS);
  }

  public CompletableFuture<Counted> increment(byte[] key, long by) {
    return increment(key, by, Condition.ALWAYS);
  }

  /** Increments a counter, as {@link Kv#increment(byte[], long, Condition)} does. */
  public CompletableFuture<Counted> increment(byte[] key, long by, Condition condition) {
    HttpCall call =
        ofOneRevision(HttpCall.post(path(key) + "?op=increment&by=" + by), condition).once();
    return transport.send(
        call,
        ResponseDecoder.of(SingleKey::counted),
        () ->
            NodeOperations.increment(
                ClientOperation.increment(key, by).when(condition), call.requestId()));
  }

  public CompletableFuture<WriteResult> append(String key, byte[] suffix) {
    return append(bytes(key), suffix, Condition.ALWAYS);
  }

  public CompletableFuture<WriteResult> append(byte[] key, byte[] suffix) {
    return append(key, suffix, Condition.ALWAYS);
  }

  /** Appends to a value, as {@link Kv#append(byte[], byte[], Condition)} does. */
  public CompletableFuture<WriteResult> append(byte[] key, byte[] suffix, Condition condition) {
    HttpCall call =
        ofOneRevision(HttpCall.post(path(key) + "?op=append").bytes(suffix), condition).once();
    return transport.send(
        call,
        ResponseDecoder.of(SingleKey::written),
        () ->
            NodeOperations.append(
                ClientOperation.append(key, suffix).when(condition), call.requestId()));
  }

  public CompletableFuture<WriteResult> expire(String key, Duration ttl) {
    return expire(bytes(key), ttl);
  }

  public CompletableFuture<WriteResult> expire(byte[] key, Duration ttl) {
    return expire(key, ttl, Condition.ALWAYS);
  }

  /** Sets a key's TTL, as {@link Kv#expire(byte[], Duration, Condition)} does. */
  public CompletableFuture<WriteResult> expire(byte[] key, Duration ttl, Condition condition) {
    return changeTtl(key, Lifetime.checkTtl(ttl.toMillis()), condition);
  }

  public CompletableFuture<WriteResult> persist(String key) {
    return persist(bytes(key));
  }

  public CompletableFuture<WriteResult> persist(byte[] key) {
    return persist(key, Condition.ALWAYS);
  }

  /** Removes a key's TTL, as {@link Kv#persist(byte[], Condition)} does. */
  public CompletableFuture<WriteResult> persist(byte[] key, Condition condition) {
    return changeTtl(key, 0, condition);
  }

  private CompletableFuture<WriteResult> changeTtl(byte[] key, long ttlMs, Condition condition) {
    String query = ttlMs == 0 ? "?op=persist" : "?op=expire&ttl=" + ttlMs + "ms";
    HttpCall call = ofOneRevision(HttpCall.post(path(key) + query), condition).once();
    return transport.send(
        call,
        ResponseDecoder.of(SingleKey::written),
        () ->
            NodeOperations.expire(
                ClientOperation.expire(key, ttlMs).when(condition), call.requestId()));
  }

  public CompletableFuture<Optional<Entry.End>> ttl(String key) {
    return ttl(bytes(key));
  }

  /** Reads a key's remaining TTL and its lease, as {@link Kv#ttl(byte[])} does. */
  public CompletableFuture<Optional<Entry.End>> ttl(byte[] key) {
    ResponseDecoder<Optional<Entry.End>> found =
        ResponseDecoder.of(response -> Optional.of(SingleKey.end(response)));
    return transport.send(
        HttpCall.get(path(key) + "?keys_only=true"),
        found.orIfAbsent(Optional.empty()),
        () -> NodeOperations.ttl(key.clone()));
  }

  /** Commits a transaction, as {@link Kv#commit} does. */
  public CompletableFuture<TransactionResult> commit(Transaction transaction) {
    return commit(transaction, UnaryOperator.identity());
  }

  CompletableFuture<TransactionResult> commit(
      Transaction transaction, UnaryOperator<TransactionResult> afterUnknown) {
    HttpCall call =
        new HttpCall("POST", "/v1/txn", transaction.effect()).json(transaction.publisher()).once();
    return transport.send(
        call,
        ResponseDecoder.ofBody(body -> KvResponses.transaction(body, transaction))
            .ifAfterUnknown(afterUnknown),
        () -> NodeOperations.commit(transaction, call.requestId()));
  }

  /** Deletes every key with the prefix, as {@link Kv#deletePrefix(byte[])} does. */
  public CompletableFuture<Long> deletePrefix(byte[] prefix) {
    return deletePrefix(prefix, false).thenApply(PrefixDeleted::keys);
  }

  /** Deletes every key with the prefix, as {@link Kv#deletePrefix(byte[], boolean)} does. */
  public CompletableFuture<PrefixDeleted> deletePrefix(byte[] prefix, boolean online) {
    String encoded = PercentEncoding.query(prefix);
    HttpCall call =
        HttpCall.delete(
                ROOT
                    + "?prefix="
                    + encoded
                    + "&confirm="
                    + encoded
                    + (online ? "&online=true" : ""))
            .once();
    return transport.send(
        call,
        ResponseDecoder.of(response ->
            new PrefixDeleted(
                Json.object(response.body()).path("deleted").asLong(),
                response.headers().firstValue("Quorate-Undo-Position"))));
  }

  /** Compacts the tenant's history, as {@link Kv#compact} does. */
  public CompletableFuture<Map<String, Long>> compact(long revision) {
    return compaction(Map.of("revision", revision), AsyncKv::revisions);
  }

  /** Raises the tenant's revision, as {@link Kv#raiseRevision} does. */
  public CompletableFuture<Map<String, Long>> raiseRevision() {
    return compaction(Map.of("raise", true), AsyncKv::revisions);
  }

  /** Deletes the earlier versions of a key, as {@link Kv#purge} does. */
  public CompletableFuture<PurgeResult> purge(byte[] key) {
    return compaction(Map.of("key", key), KvResponses::purge);
  }

  /** Deletes the earlier versions of the keys with a prefix, as {@link Kv#purgePrefix} does. */
  public CompletableFuture<PurgeResult> purgePrefix(byte[] prefix) {
    if (prefix.length == 0) {
      // A gateway of an earlier release would purge all keys.
      return CompletableFuture.failedFuture(
          QuorateException.invalidField("prefix", "is empty; if you mean all keys, call purgeAll"));
    }
    return compaction(Map.of("prefix", prefix), KvResponses::purge);
  }

  /** Deletes the earlier versions of all keys, as {@link Kv#purgeAll} does. */
  public CompletableFuture<PurgeResult> purgeAll() {
    return compaction(Map.of("all_keys", true), KvResponses::purge);
  }

  private static Map<String, Long> revisions(byte[] body) {
    return KvResponses.revisions(Json.object(body));
  }

  private <T> CompletableFuture<T> compaction(Map<String, ?> members, Function<byte[], T> decoder) {
    HttpCall call =
        new HttpCall("POST", "/v1/compact", HttpCall.Effect.NOT_IDEMPOTENT)
            .json(Json.body(members))
            .once();
    return transport.send(call, ResponseDecoder.ofBody(decoder));
  }

  /** Reads one page of at most {@code rows} rows; {@code pageToken} is null for the first. */
  public CompletableFuture<Page> page(ScanRequest request, int rows, @Nullable String pageToken) {
    return transport.send(
        HttpCall.get(ROOT + request.query(rows, pageToken)),
        ResponseDecoder.ofBody(KvResponses::page));
  }

  /**
   * Publishes the rows of a scan in order; each subscriber gets its own scan. The next page is
   * fetched only on demand, so one page is in memory at a time. All pages are read at the same
   * revisions.
   */
  public Flow.Publisher<KeyValue> scan(ScanRequest request) {
    return subscriber -> ScanFeed.start(this, request, subscriber);
  }

  /**
   * Publishes changes of keys; each subscriber gets its own watch. Every change that is
   * acknowledged after {@code onSubscribe} is delivered, as with {@link Watch}.
   *
   * <p>The stream has backpressure: it reads from the server only on demand, and buffers only the
   * events that arrived with the requested ones. It fails only if the changes to deliver were
   * compacted ({@link ErrorCode#REVISION_COMPACTED}) or the server rejects the watch with a
   * permanent error. It never calls {@code onComplete}.
   */
  public Flow.Publisher<WatchEvent> watch(WatchRequest request) {
    return subscriber -> {
      var _ = WatchFeed.start(transport, request, subscriber);
    };
  }

  /** Sends a batch with an idempotency key, as {@link Kv#batch(Batch)} does. */
  public CompletableFuture<List<BatchResult>> batch(Batch batch) {
    Direct direct = transport.direct();
    Routes routes = direct == null ? null : direct.routes();
    List<int[]> split = routes == null ? null : DirectBatch.split(batch.operations(), routes);
    return split != null && split.size() > 1
        ? DirectBatch.send(batch, split, part -> batch(part, UUID.randomUUID().toString()))
        : batch(batch, UUID.randomUUID().toString());
  }

  /** Sends a batch, as {@link Kv#batch(Batch, String)} does. */
  public CompletableFuture<List<BatchResult>> batch(Batch batch, String idempotencyKey) {
    RequestId.requireKey(idempotencyKey, "the idempotency key");
    int size = batch.size();
    List<ClientOperation> operations = batch.operations();
    boolean writes = operations.stream().anyMatch(operation -> operation.kind().writes());
    HttpCall call =
        new HttpCall(
                "POST", "/v1/batch", writes ? HttpCall.Effect.NOT_IDEMPOTENT : HttpCall.Effect.NONE)
            .json(batch.body().publisher())
            .once(idempotencyKey);
    ResponseDecoder<List<BatchResult>> results =
        ResponseDecoder.ofBody(body -> KvResponses.batch(body, size));
    return transport.send(
        call,
        results.ifAfterUnknown(batch.afterUnknown()),
        () -> NodeOperations.batch(operations, call.requestId()));
  }

  /** Sends a bulk write, as {@link Kv#bulk(BulkWrite)} does. */
  public CompletableFuture<BulkResult> bulk(BulkWrite write) {
    return bulk(write, UUID.randomUUID().toString());
  }

  /** Sends a bulk write, as {@link Kv#bulk(BulkWrite, String)} does. */
  public CompletableFuture<BulkResult> bulk(BulkWrite write, String idempotencyKey) {
    RequestId.requireKey(idempotencyKey, "the idempotency key");
    int size = write.size();
    ResponseDecoder<BulkResult> result =
        ResponseDecoder.ofBody(body -> BulkResult.read(body, size));
    return transport.send(
        write.call().once(idempotencyKey), result.ifAfterUnknown(BulkResult::afterUnknown));
  }

  /** Gets the advice for bulk writes, as {@link Kv#bulkAdvice} does. */
  public CompletableFuture<BulkAdvice> bulkAdvice() {
    return transport.send(
        HttpCall.get("/v1/bulk"),
        ResponseDecoder.ofBody(BulkAdvice::read).orIfAbsent(BulkAdvice.UNAVAILABLE));
  }

  private static byte[] bytes(String key) {
    return key.getBytes(StandardCharsets.UTF_8);
  }
}
